// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package engine_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"strconv"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/prometheus/client_golang/prometheus"
	"go.uber.org/goleak"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/discovery"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/breaker"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
)

// clientGoLog is global because klog's logger cannot be replaced while it is in use.
var clientGoLog = &logRecorder{}

// admin is the admin config of the API server that all tests share.
var admin *rest.Config

// parallelism can exceed the CPU count because the tests mostly wait. Tests must not be parallel if
// they measure time or use process-wide state: watch metrics, klog or the goroutine count.
const parallelism = 4

func TestMain(m *testing.M) {
	os.Exit(runTests(m))
}

func runTests(m *testing.M) int {
	ctrl.SetLogger(logr.Discard())
	klog.SetLogger(clientGoLog.logger())
	if err := flag.Set("test.parallel", strconv.Itoa(parallelism)); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	cp, err := controlplane.Start(context.Background(), controlplane.Config{})
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer func() {
		if err := cp.Stop(); err != nil {
			fmt.Fprintln(os.Stderr, err)
		}
	}()
	admin = cp.AdminConfig()
	before := goleak.IgnoreCurrent()
	code := m.Run()
	if err := goleak.Find(before, goleak.IgnoreTopFunction("net/http.(*persistConn).readLoop"),
		goleak.IgnoreTopFunction("net/http.(*persistConn).writeLoop"),
		goleak.IgnoreAnyFunction("golang.org/x/net/http2.(*clientConnReadLoop).run")); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return code
}

// tolerance is shorter than an informer's retry interval, so the second consecutive error fails the
// watch.
const tolerance = 500 * time.Millisecond

// quickBreaker opens and recovers quickly.
var quickBreaker = breaker.Settings{Budget: 3, Refill: 300 * time.Millisecond, MaxDelay: 300 * time.Millisecond, Recovery: time.Second}

// waitTimeout is generous to allow for busy machines.
const waitTimeout = time.Minute

// fixture holds a test's engine and records its reconciles.
type fixture struct {
	t          *testing.T
	engine     *engine.Engine
	client     client.Client
	reconciled chan types.NamespacedName
	trackers   *dependency.Registry
	metrics    *prometheus.Registry
}

var (
	configMaps = schema.GroupVersionKind{Version: "v1", Kind: "ConfigMap"}
	secrets    = schema.GroupVersionKind{Version: "v1", Kind: "Secret"}
)

// newFixture runs an engine until the test ends, then checks for leaked goroutines. Tests must call
// Sweep explicitly.
func newFixture(t *testing.T, cfg *rest.Config, settings ...func(*engine.Config)) *fixture {
	t.Helper()
	owned := ownGoroutines(t)
	httpClient, err := rest.HTTPClientFor(cfg)
	must(t, err)
	clients, err := store.NewClients(cfg, httpClient, store.DefaultMaxDecodedBytes)
	must(t, err)
	disco, err := discovery.NewDiscoveryClientForConfigAndClient(cfg, httpClient)
	must(t, err)

	fx := &fixture{t: t, client: newClient(t), reconciled: make(chan types.NamespacedName, 10_000), trackers: dependency.NewRegistry()}
	fx.metrics = prometheus.NewPedanticRegistry()
	config := engine.Config{
		Clients: clients, Discovery: disco, Trackers: fx.trackers, SweepInterval: time.Hour, FailureTolerance: tolerance, Log: logr.Discard(),
		Breaker: quickBreaker, Metrics: engine.NewMetrics(fx.metrics),
	}
	for _, set := range settings {
		set(&config)
	}
	fx.engine = engine.New(config)
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- fx.engine.Run(ctx) }()
	t.Cleanup(func() {
		cancel()
		must(t, <-done)
		httpClient.CloseIdleConnections()
		owned.expectNone()
	})
	return fx
}

// newClient returns an admin client. Its RESTMapper caches the scope of each kind.
func newClient(t *testing.T) client.Client {
	t.Helper()
	scheme := runtime.NewScheme()
	must(t, clientgoscheme.AddToScheme(scheme))
	must(t, apiextensionsv1.AddToScheme(scheme))
	c, err := client.New(admin, client.Options{Scheme: scheme})
	must(t, err)
	return c
}

// start starts a controller for the kind. Each reconcile is sent to the reconciled channel.
func (fx *fixture) start(name string, kind schema.GroupVersionKind) *engine.Controller {
	fx.t.Helper()
	return fx.startWith(name, kind, func(*engine.Controller, types.NamespacedName) {})
}

// startWith is like start, and calls run in each reconcile.
func (fx *fixture) startWith(name string, kind schema.GroupVersionKind, run func(*engine.Controller, types.NamespacedName)) *engine.Controller {
	fx.t.Helper()
	c, err := fx.engine.Start(engine.CompositeID(name), engine.ControllerOptions{
		Kind:                    kind,
		Hash:                    xr.ChangeHash,
		MaxConcurrentReconciles: 4,
		RateLimiter:             workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](time.Millisecond, time.Second),
		Reconciler: func(c *engine.Controller) reconcile.Reconciler {
			return reconcile.Func(func(_ context.Context, r reconcile.Request) (reconcile.Result, error) {
				run(c, r.NamespacedName)
				fx.reconciled <- r.NamespacedName
				return reconcile.Result{}, nil
			})
		},
	})
	must(fx.t, err)
	return c
}

// require retries Require until it succeeds, because the initial sync may time out under load.
func (fx *fixture) require(c *engine.Controller, xr types.NamespacedName, r dependency.Requirement) *store.Informer {
	fx.t.Helper()
	var informer *store.Informer
	var err error
	fx.eventually(func() bool {
		informer, err = c.Begin(xr).Require(fx.t.Context(), r)
		return err == nil
	}, func() string { return err.Error() })
	return informer
}

// requireError retries Require until it reports why the kind cannot be watched.
func (fx *fixture) requireError(c *engine.Controller, xr types.NamespacedName, r dependency.Requirement) error {
	fx.t.Helper()
	var err error
	fx.eventually(func() bool {
		_, err = c.Begin(xr).Require(fx.t.Context(), r)
		var watchErr *apierror.WatchError
		return errors.As(err, &watchErr) && !watchErr.Waiting()
	}, func() string { return fmt.Sprintf("got %v, want a WatchError in a failure state", err) })
	return err
}

// expect waits until the XRs are reconciled, in any order. It ignores other XRs.
func (fx *fixture) expect(names ...types.NamespacedName) {
	fx.t.Helper()
	missing := sets.New(names...)
	deadline := time.After(waitTimeout)
	for missing.Len() > 0 {
		select {
		case got := <-fx.reconciled:
			missing.Delete(got)
		case <-deadline:
			fx.t.Fatalf("timed out waiting for reconciles of %v", missing.UnsortedList())
		}
	}
}

// flush enqueues a marker twice and returns the XRs reconciled in the meantime. The second marker
// catches low-priority requests that the first one overtook.
func (fx *fixture) flush(c *engine.Controller, marker types.NamespacedName) []types.NamespacedName {
	fx.t.Helper()
	return append(fx.flushOnce(c, marker), fx.flushOnce(c, marker)...)
}

// waitIdle waits until no more XRs are reconciled.
func (fx *fixture) waitIdle(c *engine.Controller) {
	fx.t.Helper()
	fx.eventually(func() bool { return len(fx.flush(c, marker)) == 0 }, func() string { return "XRs are still being reconciled" })
}

func (fx *fixture) flushOnce(c *engine.Controller, marker types.NamespacedName) []types.NamespacedName {
	fx.t.Helper()
	c.Enqueue(marker)
	var reconciled []types.NamespacedName
	deadline := time.After(waitTimeout)
	for {
		select {
		case got := <-fx.reconciled:
			if got == marker {
				return reconciled
			}
			reconciled = append(reconciled, got)
		case <-deadline:
			fx.t.Fatalf("the marker %s was not reconciled", marker)
		}
	}
}

// waitForState waits for the state of the kind's watch. An empty state means no watch.
func (fx *fixture) waitForState(gvk schema.GroupVersionKind, want watch.State) {
	fx.t.Helper()
	var got watch.State
	fx.eventually(func() bool {
		got = ""
		for _, info := range fx.engine.Watches() {
			if info.GVK == gvk {
				got = info.State
			}
		}
		return got == want
	}, func() string { return fmt.Sprintf("the watch of %s is %q, want %q", gvk, got, want) })
}

func (fx *fixture) eventually(ok func() bool, what func() string) {
	fx.t.Helper()
	eventually(fx.t, ok, what)
}

func eventually(t *testing.T, ok func() bool, what func() string) {
	t.Helper()
	ctx := context.WithoutCancel(t.Context()) // also used in cleanup functions
	err := wait.PollUntilContextTimeout(ctx, 5*time.Millisecond, waitTimeout, true, func(context.Context) (bool, error) {
		return ok(), nil
	})
	if err != nil {
		t.Fatal(what())
	}
}

func (fx *fixture) namespace() string {
	fx.t.Helper()
	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "engine-"}}
	must(fx.t, fx.client.Create(fx.t.Context(), ns))
	return ns.Name
}

func (fx *fixture) create(gvk schema.GroupVersionKind, namespace, name string, labels map[string]string) *unstructured.Unstructured {
	fx.t.Helper()
	u := object(gvk, namespace, name)
	u.SetLabels(labels)
	must(fx.t, fx.client.Create(fx.t.Context(), u))
	return u
}

func object(gvk schema.GroupVersionKind, namespace, name string) *unstructured.Unstructured {
	u := &unstructured.Unstructured{}
	u.SetGroupVersionKind(gvk)
	u.SetNamespace(namespace)
	u.SetName(name)
	return u
}

func named(gvk schema.GroupVersionKind, namespace, name string) dependency.Reference {
	return dependency.Reference{GVK: gvk, Namespace: namespace, Name: name}
}

func requires(ref dependency.Reference) dependency.Requirement {
	return dependency.Requirement{Step: "step", Name: "it", From: dependency.Resources, Reference: ref}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
