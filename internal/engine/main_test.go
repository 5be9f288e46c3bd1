// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine_test

import (
	"testing"
	"testing/synctest"

	"github.com/go-logr/logr"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/crosswatch-io/crosswatch/test/framework/enginetest"
	"github.com/crosswatch-io/crosswatch/test/framework/simapi"
)

// Almost every test uses these names.
var (
	configMaps = enginetest.ConfigMaps
	secrets    = enginetest.Secrets
	leases     = enginetest.Leases
	someXR     = enginetest.SomeXR
	otherXR    = enginetest.OtherXR
	marker     = enginetest.Marker
	must       = enginetest.Must
	named      = enginetest.Named
	object     = enginetest.Object
	requires   = enginetest.Requires
)

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard())
	// One default handler sleeps until a time that it has read from the clock of another bubble.
	utilruntime.ErrorHandlers = nil //nolint:reassign // The package offers no other way.
	m.Run()
}

// simulate runs the test in simulated time, with an API server of its own.
func simulate(t *testing.T, test func(t *testing.T, admin *rest.Config)) {
	t.Helper()
	t.Parallel()
	synctest.Test(t, func(t *testing.T) { test(t, newServer()) })
}

// newServer returns the admin config of a new API server in memory. It collects no garbage, so an
// owner need not exist.
func newServer() *rest.Config { return simapi.New(1).Config("admin") }
