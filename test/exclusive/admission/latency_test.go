// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build exclusive

package admission

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/go-logr/logr"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/shard"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/webhooks"
)

// TestMeasureDeletionLatency measures the latency that the deletion webhook adds with 100,000 tracked
// XRs, ten per deleted object. The XRs exist only in the tracker and deletions are dry runs, so no
// reconciles are measured.
func TestMeasureDeletionLatency(t *testing.T) {
	if os.Getenv("MEASURE") == "" {
		t.Skip("set MEASURE, or run make bench BENCH=deletions")
	}
	const xrs, objects = 100_000, 10_000
	first := startOperator(t)
	waitForXRKind(t)
	first.Stop()
	for _, object := range []client.Object{namespace("many"), configMap("many", "settings"), configMap(installation.Namespace, "settings")} {
		framework.Must(t, cluster.Admin.Create(t.Context(), object))
	}
	trackers := dependency.NewRegistry()
	for i := range xrs {
		settings := dependency.Reference{GVK: corev1.SchemeGroupVersion.WithKind("ConfigMap"), Namespace: "many", Name: "settings-" + strconv.Itoa(i%objects)}
		trackers.Tracker("composite/apps").Track(dependency.XR{Namespace: "many", Name: "app-" + strconv.Itoa(i)}, nil,
			[]dependency.Requirement{{Step: "deploy", Name: "settings", Reference: settings}})
	}
	for i := range objects {
		framework.Must(t, cluster.Admin.Create(t.Context(), configMap("many", "settings-"+strconv.Itoa(i))))
	}
	startWebhooks(t, trackers).waitForWebhooks("configmaps")
	var counter warningCounter
	user := newWarningClient(t, &counter)
	framework.Eventually(t, "the deletion webhook to be called", func() (bool, string) {
		timeDeletion(t, user, "many", "settings-0")
		return counter.count.Load() > 0, ""
	})
	counter.count.Store(0)

	// The webhook excludes the operator's namespace, which provides the baseline. Requests
	// alternate so that both series see the same load.
	var withWebhook, baseline []float64
	for i := range objects {
		withWebhook = append(withWebhook, timeDeletion(t, user, "many", "settings-"+strconv.Itoa(i)))
		baseline = append(baseline, timeDeletion(t, user, installation.Namespace, "settings"))
	}
	if got := counter.count.Load(); got != objects {
		t.Errorf("%d of %d deletions returned a warning", got, objects)
	}
	slices.Sort(withWebhook)
	slices.Sort(baseline)
	for _, percent := range []int{50, 99} {
		with, without := withWebhook[objects*percent/100], baseline[objects*percent/100]
		fmt.Printf("figure deletion_added_p%d=%.2f ms\n", percent, with-without)
		fmt.Printf("figure deletion_ratio_p%d=%.2f x\n", percent, with/without)
	}
}

// timeDeletion returns the latency of a dry-run ConfigMap deletion in milliseconds.
func timeDeletion(t *testing.T, user client.Client, namespace, name string) float64 {
	t.Helper()
	start := time.Now()
	framework.Must(t, user.Delete(t.Context(), configMap(namespace, name), client.DryRunAll))
	return float64(time.Since(start)) / float64(time.Millisecond)
}

// startWebhooks runs only the webhooks, backed by the given trackers.
func startWebhooks(t *testing.T, trackers *dependency.Registry) *operator {
	t.Helper()
	cfg, err := cluster.OperatorConfig(t.Context())
	framework.Must(t, err)
	scheme, err := app.NewScheme()
	framework.Must(t, err)
	mgr, err := ctrl.NewManager(cfg, ctrl.Options{Scheme: scheme, Metrics: metricsserver.Options{BindAddress: "0"}})
	framework.Must(t, err)
	disco, err := discovery.NewDiscoveryClientForConfig(cfg)
	framework.Must(t, err)
	clients, err := store.NewClients(cfg, nil, store.DefaultMaxDecodedBytes)
	framework.Must(t, err)
	e := engine.New(engine.Config{
		Clients:   clients,
		Discovery: disco, Trackers: trackers, SweepInterval: time.Minute, FailureTolerance: time.Minute, Log: logr.Discard(),
	})
	caches := map[string]cache.Cache{}
	for _, name := range []string{webhooks.ValidationName, webhooks.DeletionName} {
		caches[name], err = cache.New(cfg, cache.Options{Scheme: scheme, ByObject: map[client.Object]cache.ByObject{
			&admissionv1.ValidatingWebhookConfiguration{}: {Field: fields.OneTermEqualSelector("metadata.name", name)},
		}})
		framework.Must(t, err)
		framework.Must(t, mgr.Add(caches[name]))
	}
	o := app.NewOptions()
	op := &operator{t: t, url: "https://localhost:" + portOf(t, framework.FreeAddress(t))}
	framework.Must(t, webhooks.Setup(mgr, webhooks.Config{
		Shard: shard.Default,
		Topology: func(context.Context) (shard.Topology, error) {
			return shard.Topology{Self: shard.Default, Shards: shard.Names(nil)}, nil
		},
		Address: "127.0.0.1:" + portOf(t, op.url[len("https://"):]), URL: op.url, Namespace: o.Namespace, Lifetimes: o.WebhookLifetimes, Clock: clock.RealClock{},
		Client: mgr.GetClient(), Live: mgr.GetAPIReader(), Caches: caches, Discovery: disco, Engine: reconciledEngine{e},
		IsSynced: func() bool { return true }, Converged: func() bool { return true },
		Metadata: clients.Metadata, Dynamic: clients.Dynamic, XRs: func(string) []*unstructured.Unstructured { return nil },
	}))
	framework.Must(t, mgr.Add(manager.RunnableFunc(e.Run)))
	done := make(chan error, 1)
	go func() { done <- mgr.Start(t.Context()) }()
	t.Cleanup(func() { framework.Must(t, <-done) })
	_, err = e.Start(engine.CompositeID("apps"), engine.ControllerOptions{
		Kind: apps, MaxConcurrentReconciles: 1, RateLimiter: workqueue.DefaultTypedControllerRateLimiter[reconcile.Request](),
		Hash: xr.ChangeHash,
		Reconciler: func(*engine.Controller) reconcile.Reconciler {
			return reconcile.Func(func(context.Context, reconcile.Request) (reconcile.Result, error) { return reconcile.Result{}, nil })
		},
	})
	framework.Must(t, err)
	return op
}

// reconciledEngine reports that every XR has been reconciled.
type reconciledEngine struct{ *engine.Engine }

func (reconciledEngine) AllReconciled(context.Context) bool { return true }
