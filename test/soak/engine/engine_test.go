// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build soak

package engine

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/prometheus/client_golang/prometheus"
	"go.uber.org/goleak"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/test/framework/watchserver"
	"github.com/crosswatch-io/crosswatch/test/soak"
)

func TestMain(m *testing.M) {
	klog.SetLogger(logr.Discard())
	ctrl.SetLogger(logr.Discard())
	goleak.VerifyTestMain(m)
}

// waitTimeout limits how long XRs may take to converge. It exceeds the longest watch backoff.
const waitTimeout = time.Minute

// fixture holds the state of one soak test.
type fixture struct {
	soak.Runner

	t           *testing.T
	seed        uint64
	log         logr.Logger // passed to the engine
	faults      *faults
	server      *watchserver.Server
	operator    *operator
	digests     sync.Map
	waitTimeout time.Duration
	// metrics outlives restarts of the operator.
	metrics  *engine.Metrics
	registry *prometheus.Registry
}

func TestEngineMissesNoChange(t *testing.T) {
	soakEngine(t, soak.Seed(t), 30*time.Second)
}

func TestSoakEngine(t *testing.T) {
	soakEngine(t, soak.Seed(t), soak.Duration(t))
}

func soakEngine(t *testing.T, seed uint64, length time.Duration) {
	s := newFixture(t, seed, logr.Discard())
	defer s.stop()
	// Most batches are small, so that a later change is unlikely to hide a missed one.
	s.Run(length, []soak.Weighted{
		{Weight: 90, Do: func(*soak.Script) { s.ChangeN(1 + s.Rand.IntN(500)) }},
		{Weight: 7, Do: func(*soak.Script) { s.ChangeN(20_000) }},
		{Weight: 3, Do: func(*soak.Script) { s.changeWithFaults(1 + s.Rand.IntN(2000)) }},
	}, s.checkpoint)
	for _, mismatch := range s.mismatches() {
		t.Error(mismatch)
	}
	if s.Missed > 0 {
		t.Errorf("%d XRs missed a change", s.Missed)
	}
}

// verifierMisses returns the number of missed changes that the fixture's engines detected.
func (f *fixture) verifierMisses() int {
	f.t.Helper()
	families, err := f.registry.Gather()
	must(f.t, err)
	var sum float64
	for _, family := range families {
		if family.GetName() == "crosswatch_missed_changes_total" {
			for _, m := range family.GetMetric() {
				sum += m.GetCounter().GetValue()
			}
		}
	}
	return int(sum)
}

func newFixture(t *testing.T, seed uint64, log logr.Logger) *fixture {
	t.Helper()
	server, err := watchserver.Start(t.Context())
	must(t, err)
	s := &fixture{
		Runner: soak.Runner{Script: soak.NewScript(seed, server)},
		t:      t, seed: seed, log: log, server: server, waitTimeout: waitTimeout, registry: prometheus.NewRegistry(),
	}
	s.metrics = engine.NewMetrics(s.registry)
	s.faults = newFaults(s.Script, server)
	s.operator, err = startOperator(server, s.metrics, s.log, s.reconciler)
	must(t, err)
	return s
}

func (f *fixture) reconciler(c *engine.Controller) reconcile.Reconciler {
	return &reconciler{controller: c, server: f.server, digests: &f.digests, ordering: newOrdering()}
}

func (f *fixture) stop() {
	must(f.t, f.operator.stop())
	must(f.t, f.server.Close())
	f.t.Logf("%d checkpoints took %s", f.Checkpoints, f.CheckpointTime.Round(time.Second))
	soak.Report(f.Changes, f.Missed, f.seed)
}

// changeWithFaults makes changes, with occasional faults and restarts.
func (f *fixture) changeWithFaults(times int) {
	for i := 0; i < times && f.Running(); i++ {
		f.Change()
		switch at := f.Rand.IntN(400); {
		case at < 4:
			f.faults.injectRandom()
			f.operator.notifyChanged()
		case at == 4:
			f.restart()
		case at == 5:
			f.restartController()
		}
	}
}

// restart replaces the operator, discarding all in-memory state.
func (f *fixture) restart() {
	must(f.t, f.operator.stop())
	var err error
	f.operator, err = startOperator(f.server, f.metrics, f.log, f.reconciler)
	must(f.t, err)
}

func (f *fixture) restartController() {
	kind := soak.Pick(f.Script, soak.XRKinds)
	f.operator.engine.Stop(engine.CompositeID(kind))
	must(f.t, f.operator.start(kind))
}

// checkpoint waits for all XRs to match the model, and counts those that do not.
func (f *fixture) checkpoint() {
	f.t.Helper()
	f.faults.heal()
	f.operator.notifyChanged()
	f.Checkpoint(f.converge)
}

func (f *fixture) converge() (missed int) {
	f.t.Helper()
	err := wait.PollUntilContextTimeout(f.t.Context(), time.Millisecond, f.waitTimeout, true, func(context.Context) (bool, error) {
		missed = len(f.mismatches())
		return missed == 0, nil
	})
	if err != nil {
		return missed
	}
	// XRs that the verifier enqueued now match, but still missed a change.
	return f.verifierMisses()
}

// mismatches describes the XRs whose digest or composed resources differ from the model.
func (f *fixture) mismatches() []string {
	model := soak.Model{Objects: map[schema.GroupVersionKind][]*unstructured.Unstructured{}, Unreadable: f.faults.unreadable}
	for _, kind := range soak.AllKinds() {
		model.Objects[soak.GVK(kind)] = f.server.Objects(soak.GVK(kind))
	}
	var out []string
	for _, kind := range soak.XRKinds {
		for _, xr := range model.Objects[soak.GVK(kind)] {
			if value, want := f.digestOf(xr), model.Expected(xr, composedOf(xr, soak.PlanOf(xr))); value != want {
				out = append(out, fmt.Sprintf("%s %s/%s has digest %q, want %q; plan: %+v",
					kind, xr.GetNamespace(), xr.GetName(), value, want, soak.PlanOf(xr)))
			}
		}
	}
	return out
}

// digestOf returns the digest that an XR last reported.
func (f *fixture) digestOf(xr *unstructured.Unstructured) string {
	if xr.GetKind() != soak.SilentKind {
		return soak.DigestOf(xr)
	}
	value, _ := f.digests.Load(xr.GetUID())
	text, _ := value.(string)
	return text
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
