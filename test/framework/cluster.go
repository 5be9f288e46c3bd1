// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/wait"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

// Options configures the cluster that the tests of a package share.
type Options struct {
	ControlPlane controlplane.Config
	// Kustomizations lists the directories to apply, in order. If it is empty, nothing is installed
	// and only Cluster.Plane is set.
	Kustomizations []string
	// Audit enables the audit log. Main then fails if the API server denied the operator a request
	// that no test declared with Env.ExpectForbidden.
	Audit bool
	// Setup, if set, runs before the first test.
	Setup func(context.Context, *Cluster) error
	// Teardown, if set, runs after the last test, before the control plane stops.
	Teardown func() error
}

// DefaultOptions installs config/default and the kinds and RBAC rules that the fixtures in this
// package need. The environment variable STORE selects a store mode for all kinds.
func DefaultOptions() Options {
	return Options{
		ControlPlane: controlplane.Config{
			ControllerManager: true,
			// By default, the API server deletes the objects of a collection sequentially.
			APIServerFlags: map[string][]string{"delete-collection-workers": {"8"}},
		},
		Kustomizations: []string{Path("config/default"), Path("test/framework/manifests")},
		Audit:          true,
		Setup: func(ctx context.Context, c *Cluster) error {
			if os.Getenv("STORE") == "" {
				return nil
			}
			return c.setStoreMode(ctx, DefaultStoreMode())
		},
	}
}

// Cluster is the control plane that Main starts, or the simulated one of a Scenario. It is not safe for concurrent use.
type Cluster struct {
	*installation.Installation

	// AuditLog covers all tests of the package. It requires Options.Audit.
	AuditLog controlplane.AuditLog
	// Operator is nil unless the options come from SharedOperatorOptions.
	Operator *SharedOperator
	// SharedKinds holds the XR kinds that Env.SharedKind has defined.
	SharedKinds sets.Set[string]

	simulation        *simulation            // nil on a real server
	delays            *faults.Proxy          // nil unless a real server has random delays
	expectedForbidden sets.Set[string]       // resource names
	mu                sync.Mutex             // guards expectedForbidden while tests run
	binary            func() (string, error) // builds the operator on first use
}

// shared is set by Main before the first test runs.
var shared *Cluster

// SharedCluster returns the cluster that Main started.
func SharedCluster() *Cluster { return shared }

// Await reads the object until ok returns true, or for Timeout.
func (c *Cluster) Await(ctx context.Context, obj client.Object, ok func() bool) error {
	err := wait.PollUntilContextTimeout(ctx, pollInterval, Timeout, true, func(ctx context.Context) (bool, error) {
		err := c.Admin.Get(ctx, client.ObjectKeyFromObject(obj), obj)
		return err == nil && ok(), client.IgnoreNotFound(err)
	})
	if err != nil {
		return fmt.Errorf("cannot wait for %T %s: %w", obj, obj.GetName(), err)
	}
	return nil
}

// RestartGarbageCollector makes the garbage collector discover new kinds. The simulated one needs no restart.
func (c *Cluster) RestartGarbageCollector(ctx context.Context) error {
	if c.IsSimulated() {
		return nil
	}
	return c.Plane.RestartControllerManager(ctx)
}

// Main starts a cluster, runs the tests of a package and returns the exit code.
func Main(m *testing.M, o Options) int {
	var code int
	if err := run(o, func() { code = m.Run() }); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	reportFailures()
	return code
}

func run(o Options, runTests func()) (err error) {
	ctrl.SetLogger(logr.Discard())
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "crosswatch-test-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	if o.Audit {
		o.ControlPlane.AuditLog = filepath.Join(dir, "audit.log")
	}
	plane, err := controlplane.Start(ctx, o.ControlPlane)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, plane.Stop()) }()

	shared = &Cluster{
		Installation:      &installation.Installation{Plane: plane},
		AuditLog:          controlplane.AuditLog{Path: o.ControlPlane.AuditLog},
		SharedKinds:       sets.New[string](),
		expectedForbidden: sets.New[string](),
		binary:            sync.OnceValues(func() (string, error) { return Build(ctx, dir, "./cmd/crosswatch") }),
	}
	if len(o.Kustomizations) > 0 {
		if shared.Installation, err = installation.Install(ctx, plane, o.Kustomizations...); err != nil {
			return err
		}
		if hasRandomDelays() {
			if err := shared.startDelays(ctx); err != nil {
				return err
			}
			defer func() { err = errors.Join(err, shared.delays.Stop()) }()
		}
	}
	if o.Setup != nil {
		if err := o.Setup(ctx, shared); err != nil {
			return err
		}
	}
	runTests()
	if o.Teardown != nil {
		err = errors.Join(err, o.Teardown())
	}
	if o.Audit {
		err = errors.Join(err, shared.checkForbidden())
	}
	return err
}

// StartControlPlane starts an empty control plane that runs until the test ends.
func StartControlPlane(t *testing.T, cfg controlplane.Config) *controlplane.ControlPlane {
	t.Helper()
	UsesRealServer(t)
	ctrl.SetLogger(logr.Discard())
	plane, err := controlplane.Start(t.Context(), cfg)
	Must(t, err)
	t.Cleanup(func() { Must(t, plane.Stop()) })
	return plane
}

// Path resolves a path relative to the repository root. It panics outside a Go module.
func Path(relative string) string {
	dir, err := os.Getwd()
	if err != nil {
		panic(err)
	}
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return filepath.Join(dir, relative)
		}
	}
	panic("the working directory is not in a Go module")
}
