// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package composite

import (
	"context"
	"errors"
	"net/http"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/examples/scheduler/burst"
	"github.com/crosswatch-io/crosswatch/examples/scheduler/function/scheduler"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
)

const schedulerGroup = "inference.example.org"

// schedulerEnv has the scheduler example installed from its manifests.
type schedulerEnv struct {
	*framework.Env

	xrd *unstructured.Unstructured
}

func installScheduler(env *framework.Env) *schedulerEnv {
	env.T.Helper()
	create := func(file string) *unstructured.Unstructured {
		content, err := os.ReadFile(framework.Path("examples/scheduler/manifests/" + file + ".yaml"))
		env.Must(err)
		obj := &unstructured.Unstructured{}
		env.Must(yaml.Unmarshal(content, obj))
		env.Create(obj)
		return obj
	}
	env.ServeFunction("scheduler", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		return scheduler.Server{}.RunFunction(env.T.Context(), req)
	})
	for _, file := range []string{"base/access", "base/inferencecluster", "base/modelreplica", "base/composition"} {
		create(file)
	}
	xrd := create("base/modeldeployment")
	env.WaitCondition(xrd, "Established", "True", "WatchingCompositeResource")
	env.WaitCreatable(schema.GroupVersionKind{Group: schedulerGroup, Kind: "ModelDeployment"})
	return &schedulerEnv{Env: env, xrd: xrd}
}

// setMode changes the XRD's reconcile mode and waits for its controller to be replaced.
func (env *schedulerEnv) setMode(mode string) {
	env.T.Helper()
	framework.Update(env.Env, env.xrd, func(u *unstructured.Unstructured) {
		u.SetAnnotations(map[string]string{v1.AnnotationReconcileMode: mode})
	})
	env.Eventually("the controller to be "+mode, func() (bool, string) {
		workers := framework.Metric(env.T, "controller_runtime_max_concurrent_reconciles", map[string]string{"controller": "composite/" + env.xrd.GetName()})
		return (workers == 1) == (mode == v1.ReconcileModeSerial), "the previous number of workers"
	})
}

// runBurst runs the scenario, and returns it with the time that it took to fill the first four
// clusters. submit must call Burst.Submit.
func (env *schedulerEnv) runBurst(submit func(*burst.Burst, context.Context) error) (*burst.Burst, time.Duration) {
	env.T.Helper()
	ctx, cancel := context.WithTimeout(env.T.Context(), framework.Timeout)
	defer cancel()
	cfg := env.Cluster.Plane.AdminConfig()
	cfg.QPS = -1
	b, err := burst.Start(ctx, dynamic.NewForConfigOrDie(cfg), env.Namespace)
	env.Must(err)
	start := time.Now()
	env.Must(submit(b, ctx))
	env.Must(b.WaitFull(ctx))
	took := time.Since(start)
	env.Must(b.AddCluster(ctx))
	env.Must(b.WaitFull(ctx))
	env.Must(b.Finish(ctx))
	return b, took
}

// lateWriter makes one write to a replica fail for the operator, and take effect afterwards.
type lateWriter struct {
	countdown atomic.Int64 // the write that decrements it to zero is affected
	pending   sync.WaitGroup
	committed atomic.Bool
}

type lateTransport struct {
	*lateWriter

	next http.RoundTripper
}

func (l lateTransport) WrappedRoundTripper() http.RoundTripper { return l.next }

func (l lateTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Method != http.MethodPatch || !strings.Contains(r.URL.Path, "/modelreplicas/") || l.countdown.Add(-1) != 0 {
		return l.next.RoundTrip(r)
	}
	late := r.Clone(context.WithoutCancel(r.Context()))
	time.AfterFunc(time.Second, func() {
		defer l.pending.Done()
		if response, err := l.next.RoundTrip(late); err == nil {
			l.committed.Store(response.StatusCode == http.StatusCreated)
			_ = response.Body.Close()
		}
	})
	return nil, errors.New("the connection was lost")
}

func TestSerialSchedulerNeverOvercommits(t *testing.T) {
	proxy := framework.StartFaultProxy(t)
	late := &lateWriter{}
	withFaults := func(o *app.Options, cfg *rest.Config) {
		o.LeaderElect = true
		*cfg = *proxy.Config()
		cfg.Wrap(func(next http.RoundTripper) http.RoundTripper { return lateTransport{late, next} })
	}
	base := framework.New(t)
	leader := base.StartOperator(framework.NoGracePeriod, withFaults)
	env := installScheduler(base)

	scenarios := []struct {
		name   string
		submit func(*burst.Burst, context.Context) error
	}{
		{"no fault", (*burst.Burst).Submit},
		{"frozen replica watch", func(b *burst.Burst, ctx context.Context) error {
			frozen := proxy.Inject(faults.Fault{On: faults.All(faults.Watches, faults.Resource(schedulerGroup, "modelreplicas")), Hang: true})
			defer frozen.Heal()
			return errors.Join(b.Submit(ctx), b.WaitFull(ctx))
		}},
		{"write with an unknown outcome", func(b *burst.Burst, ctx context.Context) error {
			late.pending.Add(1)
			late.countdown.Store(16) // the write that takes the last free GPUs
			env.Must(errors.Join(b.Submit(ctx), b.WaitFull(ctx)))
			if late.pending.Wait(); !late.committed.Swap(false) {
				return errors.New("the late write did not create its replica")
			}
			return nil
		}},
		{"restart", func(b *burst.Burst, ctx context.Context) error {
			err := errors.Join(b.Submit(ctx), b.WaitCreated(ctx, 3))
			leader.Stop()
			leader = env.StartOperator(framework.NoGracePeriod, withFaults)
			return err
		}},
	}
	for _, scenario := range scenarios {
		b, took := env.runBurst(scenario.submit)
		t.Logf("%s: peak %d GPUs, %d evictions, %s", scenario.name, b.PeakGPUs, b.Evictions, took)
		env.Must(b.Check())
	}

	// The control: the same scenario must fail the check without serial reconciliation.
	env.setMode(v1.ReconcileModeParallel)
	b, _ := env.runBurst(func(b *burst.Burst, ctx context.Context) error {
		slow := proxy.Inject(faults.Fault{On: faults.All(faults.Writes, faults.Resource(schedulerGroup, "modelreplicas")), Delay: time.Hour})
		defer slow.Heal()
		err := b.Submit(ctx)
		env.Eventually("five deployments to choose the same cluster", func() (bool, string) { return slow.Hits() >= 5, "fewer writes" })
		return err
	})
	if b.Check() == nil {
		t.Error("parallel reconciliation did not overcommit a cluster")
	}
}

func TestSerialResyncMakesNoRequests(t *testing.T) {
	env := framework.New(t)
	env.StartOperator(func(o *app.Options, _ *rest.Config) { o.SyncInterval = time.Second })
	xrd := framework.XRD("Sequential", v1.ScopeNamespaced, framework.OpenSchema)
	xrd.Annotations = map[string]string{v1.AnnotationReconcileMode: v1.ReconcileModeSerial}
	env.Create(xrd)
	kind := env.WaitEstablished("Sequential")
	env.ServeFunction("reader", framework.ReaderFunction)
	env.CreateComposition(kind, framework.Step("reader", nil))
	env.Create(env.ConfigMap("settings", map[string]string{"color": "teal"}, map[string]string{"value": "one"}))
	env.WaitReady(
		env.CreateXR(kind, "valid", map[string]any{"settings": "settings", "color": "teal"}),
		// As in parallel mode, an impossible name or label matches nothing.
		env.CreateXR(kind, "impossible", map[string]any{"settings": "a%b", "color": "not a label"}),
	)

	reads := func() float64 {
		return framework.Metric(t, "crosswatch_api_requests_total", map[string]string{"reason": "read"})
	}
	reconciles := func() float64 {
		return framework.Metric(t, "crosswatch_reconciles_total", map[string]string{"controller": "composite/" + xrd.Name})
	}
	env.Eventually("four reconciles without a read", func() (bool, string) {
		before, start := reads(), reconciles()
		env.Eventually("four reconciles", func() (bool, string) { return reconciles() >= start+4, "fewer" })
		return reads() == before, "reads"
	})
}
