// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine_test

import (
	"strconv"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/breaker"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
	"github.com/crosswatch-io/crosswatch/test/framework/enginetest"
)

// loopFixture simulates an XR that writes to a Secret whenever the Secret changes.
type loopFixture struct {
	*enginetest.Fixture

	c         *engine.Controller
	name      types.NamespacedName
	obj       *unstructured.Unstructured // the XR
	contested *unstructured.Unstructured
	times     int
	// circuit returns the current state without starting a reconcile, which would change it.
	circuit func() engine.Circuit
}

// withoutRefill makes the circuit open after a fixed number of writes, and stay open, at any speed.
func withoutRefill(c *engine.Config) {
	c.Breaker = breaker.Settings{Budget: 3, Refill: time.Hour, MaxDelay: time.Hour, Recovery: 2 * time.Hour}
}

// newOpenCircuit returns a fixture whose circuit has just opened.
func newOpenCircuit(t *testing.T, admin *rest.Config, controller string, settings ...func(*engine.Config)) *loopFixture {
	t.Helper()
	l := newLoopFixture(t, admin, controller, settings...)
	l.reconcile(l.contested)
	for !l.circuit().Open {
		l.change(l.contested)
		l.reconcile(l.contested)
	}
	return l
}

func newLoopFixture(t *testing.T, admin *rest.Config, controller string, settings ...func(*engine.Config)) *loopFixture {
	t.Helper()
	fx := enginetest.New(t, admin, settings...)
	ns := fx.Namespace()
	l := &loopFixture{Fixture: fx, c: fx.Start(controller, configMaps), name: types.NamespacedName{Namespace: ns, Name: "xr"}}
	fx.WaitForState(configMaps, watch.Active)
	l.obj = fx.Create(configMaps, ns, "xr", nil)
	fx.Expect(l.name)
	l.circuit = l.c.Begin(l.name).Circuit
	fx.Require(l.c, l.name, requires(named(secrets, ns, "contested")))
	l.contested = fx.Create(secrets, ns, "contested", nil)
	return l
}

func (l *loopFixture) change(obj *unstructured.Unstructured) {
	l.T.Helper()
	l.times++
	obj.SetAnnotations(map[string]string{"times": strconv.Itoa(l.times)})
	must(l.T, l.Client.Update(l.T.Context(), obj))
}

// reconcile waits for the XR's reconcile and records writes to the objects.
func (l *loopFixture) reconcile(wrote ...*unstructured.Unstructured) {
	l.T.Helper()
	l.Expect(l.name)
	l.begin(wrote...)
}

func (l *loopFixture) begin(wrote ...*unstructured.Unstructured) {
	l.T.Helper()
	r := l.c.Begin(l.name)
	r.Cause()
	r.Finish(engine.Outcome{Writes: writes(wrote...)})
}

func writes(objects ...*unstructured.Unstructured) []dependency.Write {
	out := make([]dependency.Write, 0, len(objects))
	for _, obj := range objects {
		ref := named(obj.GroupVersionKind(), obj.GetNamespace(), obj.GetName())
		out = append(out, dependency.Write{Reference: ref})
	}
	return out
}

func TestCircuitReportsLoopObject(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		l := newOpenCircuit(t, admin, "names", withoutRefill)
		want := breaker.Loop{Object: breaker.Object{Kind: secrets, Name: types.NamespacedName{Namespace: l.name.Namespace, Name: "contested"}}, Rewritten: true, Unstable: true}
		if diff := cmp.Diff(want, l.circuit().Loop); diff != "" {
			t.Errorf("(-want +got):\n%s", diff)
		}
		if l.times > 10 {
			t.Errorf("the circuit opened after %d changes, want at most 10", l.times)
		}
		series := l.SeriesOf("controller", "composite/names")
		if open, openings := series["crosswatch_circuits_open"], series["circuit_breaker_opens_total"]; open != 1 || openings != 1 {
			t.Errorf("got %v open circuits and %v openings, want 1 and 1", open, openings)
		}
	})
}

func TestEventsOfAnOpenCircuitAreCounted(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		l := newOpenCircuit(t, admin, "counts", withoutRefill)
		count := func(result string) float64 { return l.SeriesOf("result", result)["circuit_breaker_events_total"] }
		if got := count("Allowed"); got < float64(l.times) {
			t.Errorf("got %v allowed events, want at least %d", got, l.times)
		}
		editComposition(l.c, l.name)
		if got := count("HalfOpenAllowed"); got != 1 {
			t.Errorf("got %v events that bypassed the circuit, want 1", got)
		}
		l.Eventually(func() bool {
			l.begin(l.contested) // starts a new delay
			l.change(l.contested)
			return count("Dropped") > 0
		}, func() string { return "no event was delayed" })
	})
}

// The loop names the object whose drift is corrected, even if another object triggers the
// reconciles.
func TestCircuitReportsDriftCorrectedObject(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		l := newLoopFixture(t, admin, "restores", withoutRefill)
		restored := named(secrets, l.name.Namespace, "restored")
		other := dependency.Write{Reference: named(secrets, l.name.Namespace, "other")}
		for !l.circuit().Open {
			l.Expect(l.name)
			r := l.c.Begin(l.name)
			r.Cause()
			r.Finish(engine.Outcome{Writes: []dependency.Write{other, {Reference: restored, DriftCorrected: true}}})
			l.change(l.contested)
		}
		want := breaker.Loop{Object: breaker.Object{Kind: secrets, Name: types.NamespacedName{Namespace: l.name.Namespace, Name: "restored"}}, Rewritten: true}
		if diff := cmp.Diff(want, l.circuit().Loop); diff != "" {
			t.Errorf("(-want +got):\n%s", diff)
		}
	})
}

func TestDriftCorrectionWithoutEventIsCharged(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		l := newLoopFixture(t, admin, "requeued")
		l.reconcile()
		write := dependency.Write{Reference: named(secrets, l.name.Namespace, "contested")}
		for _, write.DriftCorrected = range []bool{false, true} {
			for range 100 {
				l.c.Begin(l.name).Finish(engine.Outcome{Writes: []dependency.Write{write}})
			}
			if open := l.circuit().Open; open != write.DriftCorrected {
				t.Errorf("the circuit is open: %v, after writes that correct drift: %v", open, write.DriftCorrected)
			}
		}
	})
}

func TestOpenCircuitDelaysEvents(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		// The reconcile that checks for recovery has no cause, and must not precede the event's.
		l := newOpenCircuit(t, admin, "waits", func(c *engine.Config) { c.Breaker.Recovery = time.Hour })
		start := time.Now()
		wait := l.circuit().Wait
		l.change(l.contested)
		l.Expect(l.name)
		if took := time.Since(start); took < wait-10*time.Millisecond {
			t.Errorf("reconciled after %s, want %s", took, wait)
		}
		if cause := l.c.Begin(l.name).Cause(); cause == nil || cause.Object.Name != "contested" {
			t.Errorf("got cause %v, want the changed Secret", cause)
		}
	})
}

func TestOpenCircuitPassesTheEventThatAReconcileAwaits(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		l := newLoopFixture(t, admin, "awaits", withoutRefill)
		relabel := func() {
			l.times++
			l.obj.SetLabels(map[string]string{"times": strconv.Itoa(l.times)})
			must(t, l.Client.Update(t.Context(), l.obj))
		}
		l.reconcile()
		for !l.circuit().Open {
			relabel()
			l.reconcile(l.obj)
		}

		// The write is recorded before it is sent, so that the cache certainly lacks it.
		version, err := strconv.Atoi(l.obj.GetResourceVersion())
		must(t, err)
		written := l.obj.DeepCopy()
		written.SetResourceVersion(strconv.Itoa(version + 1))
		l.c.Begin(l.name).Wrote(written)
		if _, fresh := l.c.Begin(l.name).Object(); fresh {
			t.Fatal("the reconcile does not wait for the cache")
		}
		relabel()
		l.reconcile(l.obj)

		relabel()
		isDelayed := func() bool { return l.SeriesOf("result", "Dropped")["circuit_breaker_events_total"] == 1 }
		l.Eventually(isDelayed, func() string { return "the circuit did not delay exactly the next event" })
	})
}

func TestExemptEventsBypassOpenCircuit(t *testing.T) {
	for name, act := range map[string]func(*loopFixture){
		"NewRevision": func(l *loopFixture) {
			editComposition(l.c, l.name)
		},
		"XRDeleted": func(l *loopFixture) { must(l.T, l.Client.Delete(l.T.Context(), l.obj)) },
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(t *testing.T, admin *rest.Config) {
				l := newOpenCircuit(t, admin, "exempt", withoutRefill)
				act(l)
				l.Expect(l.name)
			})
		})
	}
}

func TestExemptWritesAreNotCharged(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		l := newLoopFixture(t, admin, "uncharged", withoutRefill)
		for range 10 {
			l.Expect(l.name)
			r := l.c.Begin(l.name)
			r.Cause()
			r.Finish(engine.Outcome{Writes: writes(l.contested), Exempt: true})
			if r.Circuit().Open {
				t.Fatal("the circuit is open")
			}
			l.change(l.contested)
		}
	})
}

func TestCircuitClosesWithoutEvents(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		l := newOpenCircuit(t, admin, "ends")
		l.Expect(l.name)
		if cause := l.c.Begin(l.name).Cause(); cause != nil {
			t.Errorf("got cause %v, want nil", cause)
		}
		if l.circuit().Open {
			t.Error("the circuit is still open after the reconcile")
		}
		series := l.SeriesOf("controller", "composite/ends")
		if open, closes := series["crosswatch_circuits_open"], series["circuit_breaker_closes_total"]; open != 0 || closes != 1 {
			t.Errorf("got %v open circuits and %v closes, want 0 and 1", open, closes)
		}
	})
}

// Circuit breaker state is deleted with the XR.
func TestRecreatedXRHasClosedCircuit(t *testing.T) {
	for name, act := range map[string]func(*loopFixture){
		"DeletionReconciled": func(l *loopFixture) { l.c.Begin(l.name).Forget() },
		"Recreated": func(l *loopFixture) {
			must(l.T, l.Client.Delete(l.T.Context(), l.obj))
			l.Create(configMaps, l.name.Namespace, l.name.Name, nil)
			l.Eventually(func() bool {
				obj, _ := l.c.Begin(l.name).Object()
				return obj != nil && obj.GetUID() != l.obj.GetUID()
			}, func() string { return "the informer never saw the other XR" })
		},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(t *testing.T, admin *rest.Config) {
				l := newOpenCircuit(t, admin, "forgets", withoutRefill)
				act(l)
				if l.circuit().Open {
					t.Error("the circuit is open")
				}
				if open := l.SeriesOf("controller", "composite/forgets")["crosswatch_circuits_open"]; open != 0 {
					t.Errorf("%v circuits are open", open)
				}
			})
		})
	}
}

func TestCircuitChargesOnlyEventTriggeredWrites(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		fx := enginetest.New(t, admin)
		ns := fx.Namespace()
		c := fx.Start("free", configMaps)
		fx.WaitForState(configMaps, watch.Active)
		obj := fx.Create(configMaps, ns, "xr", nil)
		l := &loopFixture{Fixture: fx, c: c, name: types.NamespacedName{Namespace: ns, Name: "xr"}, obj: obj}
		fx.Expect(l.name)
		c.Begin(l.name).Cause()
		for range 10 {
			c.Enqueue(l.name)
			l.reconcile(obj)
			editComposition(c, l.name)
			l.reconcile(obj)
			l.change(obj)
			l.reconcile()
		}
		if c.Begin(l.name).Circuit().Open {
			t.Error("the circuit opened")
		}
	})
}

func TestBudgetGrowsWithTrackedDependencies(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		const perDependency = 10
		l := newLoopFixture(t, admin, "grows", withoutRefill, func(c *engine.Config) { c.Breaker.PerDependency = perDependency })
		composed := []dependency.Reference{named(secrets, l.name.Namespace, "contested"), named(secrets, l.name.Namespace, "other")}
		l.c.Begin(l.name).Track(composed, nil)
		for range perDependency * len(composed) {
			l.reconcile(l.obj)
			if l.circuit().Open {
				t.Fatalf("the circuit opened after %d changes", l.times)
			}
			l.change(l.contested)
		}
	})
}

func editComposition(c *engine.Controller, xr types.NamespacedName) {
	var fanOut engine.FanOut
	fanOut.Add(c, xr)
	fanOut.EnqueueForChange(configMaps, types.NamespacedName{Name: "composition"})
}
