// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"fmt"
	"sync"
	"testing"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

// failures has the top-level tests of this package that have failed on a real server.
var failures = struct {
	sync.Mutex // guards names

	names sets.Set[string]
}{names: sets.New[string]()}

// UsesRealServer lets the gate run the test again if it fails, unless it has label.Safety. New and
// StartControlPlane call it.
func UsesRealServer(t *testing.T) {
	t.Helper()
	t.Cleanup(func() {
		failures.Lock()
		defer failures.Unlock()
		if t.Failed() {
			failures.names.Insert(label.TopLevel(t))
		}
	})
}

// reportFailures prints the lines without which hack/rerun.sh runs no test again. It must be called only
// if the package has run to its end, and has had no error outside its tests.
func reportFailures() {
	failures.Lock()
	defer failures.Unlock()
	for _, name := range sets.List(failures.names) {
		if label.Has(name, label.Safety) {
			fmt.Println(name, "has failed, and is a test of lost data or tenant isolation")
		} else {
			fmt.Println(name, "has failed, and may be flaky")
		}
	}
}
