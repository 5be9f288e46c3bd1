// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"sync/atomic"
	"testing"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/version"
	apiversion "k8s.io/apimachinery/pkg/version"
	"k8s.io/client-go/discovery"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
)

// Env is one test's view of the shared cluster. Its methods fail the test on error, and the objects
// that they create are deleted when the test ends.
type Env struct {
	T       *testing.T
	Cluster *Cluster
	// Namespace is unique to the test.
	Namespace string
	// Client has cluster-admin permissions and no cache.
	Client client.WithWatch
	// AuditLog starts at the beginning of the test. It requires Options.Audit.
	AuditLog controlplane.AuditLog
	// Operators lists the operators that the test has started, in order.
	Operators []interface{ Stop() }

	// With a shared operator, these hold the names that ServeFunction and CreateComposition chose.
	functions    map[string]string
	compositions map[schema.GroupKind]string
	// sdkTTL is true after AsShipped.
	sdkTTL bool
	// failCall, unless it holds nil, selects the calls of the test's functions that fail.
	failCall *atomic.Pointer[func() bool]
}

// New creates a namespace for the test on its cluster.
func New(t *testing.T) *Env {
	t.Helper()
	cluster := clusterOf(t)
	env := &Env{
		T: t, Cluster: cluster, Client: cluster.Admin,
		functions: map[string]string{}, compositions: map[schema.GroupKind]string{}, failCall: &atomic.Pointer[func() bool]{},
	}
	if !cluster.IsSimulated() {
		UsesRealServer(t)
	}
	// This cleanup follows all later ones, because only a running operator removes finalizers.
	t.Cleanup(func() {
		for _, o := range env.Operators {
			o.Stop()
		}
	})
	if cluster.AuditLog.Path != "" || cluster.IsSimulated() {
		var err error
		env.AuditLog, err = cluster.AuditLog.FromNow()
		env.Must(err)
	}
	ns := &corev1.Namespace{GenerateName: "e2e-"}
	env.Must(env.Client.Create(t.Context(), ns))
	env.Namespace = ns.Name
	return env
}

// Must stops the test if err is not nil.
func Must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Must stops the test if err is not nil.
func (env *Env) Must(err error) {
	env.T.Helper()
	Must(env.T, err)
}

// ServerVersion returns the version of the API server.
func (env *Env) ServerVersion() *apiversion.Info {
	env.T.Helper()
	info, err := discovery.NewDiscoveryClientForConfigOrDie(env.Cluster.AdminConfig()).ServerVersion()
	env.Must(err)
	return info
}

// IsOlderThan reports whether the API server has an earlier version than one such as "1.33".
func (env *Env) IsOlderThan(minor string) bool {
	env.T.Helper()
	return version.MustParseGeneric(env.ServerVersion().GitVersion).LessThan(version.MustParseGeneric(minor))
}

// CleanupContext returns a context that stays valid in cleanup functions.
func CleanupContext(t *testing.T) context.Context {
	t.Helper()
	return context.WithoutCancel(t.Context())
}

// Concurrently calls do for each index below n, 16 at a time, and waits for all calls.
func (env *Env) Concurrently(n int, do func(i int) error) {
	env.T.Helper()
	var all errgroup.Group
	all.SetLimit(16)
	for i := range n {
		all.Go(func() error { return do(i) })
	}
	env.Must(all.Wait())
}
