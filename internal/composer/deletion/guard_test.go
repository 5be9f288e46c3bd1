// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package deletion

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	clocktesting "k8s.io/utils/clock/testing"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// fixture is one reconciled XR and its BudgetStore.
type fixture struct {
	t        *testing.T
	clock    *clocktesting.FakeClock
	guard    *Guard
	queue    *Queue // nil before the first reconcile
	budget   *v1alpha1.DeletionBudget
	writeErr error
	xr       xr.XR
	revision string
	inputs   []dependency.Input
	grace    time.Duration
}

func newFixture(t *testing.T, maxDeletions int32, grace time.Duration) *fixture {
	t.Helper()
	f := &fixture{
		t: t, clock: clocktesting.NewFakeClock(time.Unix(1e9, 0)), revision: "one", grace: grace,
		budget: &v1alpha1.DeletionBudget{Spec: v1alpha1.DeletionBudgetSpec{MaxDeletions: maxDeletions, Window: metav1.Duration{Duration: time.Hour}}},
		xr:     xr.New(&unstructured.Unstructured{Object: map[string]any{}}, false),
	}
	f.xr.SetCompositionRef("first")
	f.inputs = []dependency.Input{dependency.NewInput("settings", 1)}
	f.restart()
	f.expect("")
	return f
}

func (f *fixture) restart() { f.guard, f.queue = NewGuard(f, f.clock), nil }

func (f *fixture) begin() *Queue {
	if f.queue == nil {
		f.queue = f.guard.NewQueue(f.xr)
	}
	f.queue.Begin(f.xr, Trigger{})
	return f.queue
}

func (f *fixture) Update(_ context.Context, change func(*v1alpha1.DeletionBudget) bool) (bool, error) {
	if next := f.budget.DeepCopy(); change(next) && f.writeErr == nil {
		f.budget = next
	}
	return true, f.writeErr
}

func (f *fixture) expect(want string, undesired ...types.UID) {
	f.t.Helper()
	q := f.begin()
	q.Update(undesired, f.revision, slices.Clone(f.inputs))
	due := slices.DeleteFunc(slices.Clone(undesired), func(uid types.UID) bool { return !q.IsDue(f.t.Context(), uid, f.grace) })
	allowed, err := q.Charge(f.t.Context(), due)
	if !errors.Is(err, f.writeErr) {
		f.t.Fatalf("got error %v, want %v", err, f.writeErr)
	}
	var states []string
	for _, uid := range undesired {
		switch {
		case slices.Contains(allowed, uid):
			states = append(states, "allowed")
		case q.Get(uid).Held:
			states = append(states, "held")
		default:
			states = append(states, "waiting")
		}
	}
	if got := strings.Join(states, " "); got != want {
		f.t.Errorf("%v: got %q, want %q", undesired, got, want)
	}
}

func TestGracePeriodRestarts(t *testing.T) {
	for name, interrupt := range map[string]func(*fixture){
		"desired again":    func(f *fixture) { f.expect("") },
		"operator restart": (*fixture).restart,
		"failed pipeline":  func(f *fixture) { f.begin().Interrupt() },
		"stalled watch": func(f *fixture) {
			q := f.begin()
			q.Stall()
			f.clock.Step(time.Hour)
			q.Resume()
			f.clock.Step(-time.Hour)
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t, 1, time.Minute)
			f.expect("waiting", "a")
			interrupt(f)
			f.clock.Step(time.Hour)
			f.expect("waiting", "a")
			f.clock.Step(time.Minute - 1)
			f.expect("waiting", "a")
			f.clock.Step(1)
			f.expect("allowed", "a")
		})
	}
}

func TestOnlyUserEditIsExemptFromBudget(t *testing.T) {
	edit := func(f *fixture) { f.xr.Object["spec"].(map[string]any)["size"] = "large"; f.xr.SetGeneration(2) }
	reselect := func(f *fixture) { f.xr.SetCompositionRef("second"); f.xr.SetGeneration(2); f.revision = "two" }
	changeInput := func(f *fixture) { f.inputs[0] = dependency.NewInput("settings", 2) }
	for name, tc := range map[string]struct {
		change func(*fixture)
		want   string
	}{
		"edit":                     {edit, "allowed"},
		"edit and failure":         {func(f *fixture) { edit(f); f.begin() }, "allowed"},
		"edit of the selection":    {reselect, "allowed"},
		"edit of the requirements": {func(f *fixture) { edit(f); f.inputs[0] = dependency.NewInput("other", 2) }, "allowed"},
		"edit after an own write": {func(f *fixture) {
			f.begin().ForgetInput(f.inputs[0])
			changeInput(f)
			edit(f)
		}, "allowed"},
		"edit by a parent": {func(f *fixture) {
			f.xr.SetAnnotations(map[string]string{v1.AnnotationCompositionResourceName: "child"})
			edit(f)
		}, "held"},
		"edit and another input":  {func(f *fixture) { edit(f); changeInput(f) }, "held"},
		"edit and a new revision": {func(f *fixture) { edit(f); f.revision = "two" }, "held"},
		"earlier edit":            {func(f *fixture) { edit(f); f.expect("") }, "held"},
		"edit during grace":       {func(f *fixture) { f.expect("waiting", "a"); edit(f) }, "held"},
		"edit before a restart":   {func(f *fixture) { edit(f); f.restart() }, "held"},
		"enforced Composition":    {func(f *fixture) { q := f.begin(); reselect(f); q.SetBaseline(f.xr) }, "held"},
		"new default in the spec": {func(f *fixture) { f.xr.SetCompositionRef("second") }, "held"},
		"resourceRefs":            {func(f *fixture) { f.xr.SetResourceRefs([]xr.Ref{{Name: "a"}}); f.xr.SetGeneration(2) }, "held"},
		"revision":                {func(f *fixture) { f.revision = "two"; f.xr.SetCompositionRevisionRef("two"); f.xr.SetGeneration(2) }, "held"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t, 0, time.Minute)
			tc.change(f)
			f.expect("waiting", "a") // no cause skips the grace period
			f.clock.Step(time.Minute)
			f.expect(tc.want, "a")
		})
	}
}

func TestWindowSlidesButHoldPersists(t *testing.T) {
	f := newFixture(t, 2, 0)
	f.expect("allowed", "a")
	f.clock.Step(40 * time.Minute)
	f.expect("allowed allowed", "a", "b") //nolint:dupword // Retrying a does not count again.
	f.clock.Step(40 * time.Minute)
	f.restart()
	f.expect("allowed held", "c", "d")
	if since := f.budget.Status.Hold.Since; !since.Time.Equal(f.clock.Now()) {
		t.Errorf("the hold started at %s, want %s", since, f.clock.Now())
	}
	f.clock.Step(24 * time.Hour)
	f.restart()
	f.expect("held", "d")
}

func TestUncountedDeletionIsNotAllowed(t *testing.T) {
	f := newFixture(t, 1, 0)
	f.writeErr = errors.New("timeout")
	f.expect("waiting", "a")
	f.writeErr = nil
	f.expect("allowed", "a")
}

func TestHoldSurvivesRestart(t *testing.T) {
	f := newFixture(t, 0, 0)
	expectHold := func(want bool) {
		t.Helper()
		if err := f.guard.ReleaseHold(t.Context(), 1); err != nil || (f.budget.Status.Hold != nil) != want {
			t.Fatalf("got hold %v and error %v, want a hold: %t", f.budget.Status.Hold, err, want)
		}
	}
	f.expect("held", "a")
	f.xr.SetConditions(commonv1.True(commonv1.TypeDeletionsHeld, commonv1.ReasonBudgetExceeded))
	f.grace = time.Minute
	f.restart()
	expectHold(true) // the XR has not been reconciled
	f.begin()
	expectHold(true) // its pipeline has not completed
	f.expect("held", "a")
	expectHold(true) // its grace period has restarted
	f.queue.Release()
	f.queue = nil
	if held := f.guard.Held(); held != 0 {
		t.Errorf("a deleted XR has %d held deletions", held)
	}
	expectHold(true) // a released queue does not stand in for the next XR's
	f.expect("")
	expectHold(false)
}

func TestTeardownWaivesTheBudgetButNotTheGracePeriod(t *testing.T) {
	f := newFixture(t, 0, time.Minute)
	f.expect("waiting", "a")
	f.clock.Step(time.Minute)
	f.expect("held", "a")
	f.xr.SetDeletionTimestamp(new(metav1.Now()))
	f.expect("waiting", "a")
	f.clock.Step(time.Minute)
	f.expect("allowed", "a")
	if held := f.guard.Held(); held != 0 {
		t.Errorf("%d deletions are held, want none", held)
	}
}
