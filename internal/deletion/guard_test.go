// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package deletion

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	clocktesting "k8s.io/utils/clock/testing"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// fixture is one reconciled XR and its BudgetStore.
type fixture struct {
	t        *testing.T
	clock    *clocktesting.FakeClock
	guard    *Guard
	budget   *v1alpha1.DeletionBudget
	writeErr error
	xr       xr.XR
	revision string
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
	f.restart()
	f.expect("")
	return f
}

func (f *fixture) restart() { f.guard = NewGuard(f, f.clock) }

func (f *fixture) Update(_ context.Context, change func(*v1alpha1.DeletionBudget) bool) (bool, error) {
	if next := f.budget.DeepCopy(); change(next) && f.writeErr == nil {
		f.budget = next
	}
	return true, f.writeErr
}

func (f *fixture) expect(want string, undesired ...types.UID) {
	f.t.Helper()
	q := f.guard.Begin(f.xr, Trigger{})
	if err := q.Admit(f.t.Context(), undesired, f.revision, f.grace); !errors.Is(err, f.writeErr) {
		f.t.Fatalf("got error %v, want %v", err, f.writeErr)
	}
	var states []string
	for _, uid := range undesired {
		switch p := q.Get(uid); {
		case p.Allowed:
			states = append(states, "allowed")
		case p.Held:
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

func TestExemptions(t *testing.T) {
	edit := func(f *fixture) { f.xr.SetCompositionRef("second"); f.xr.SetGeneration(2) }
	for name, tc := range map[string]struct {
		change func(*fixture)
		want   string
	}{
		"edit":                    {edit, "allowed"},
		"edit and failure":        {func(f *fixture) { edit(f); f.guard.Begin(f.xr, Trigger{}) }, "allowed"},
		"earlier edit":            {func(f *fixture) { edit(f); f.expect("") }, "waiting"},
		"edit during grace":       {func(f *fixture) { f.expect("waiting", "a"); edit(f) }, "waiting"},
		"edit before a restart":   {func(f *fixture) { edit(f); f.restart() }, "waiting"},
		"enforced Composition":    {func(f *fixture) { q := f.guard.Begin(f.xr, Trigger{}); edit(f); q.SetBaseline(f.xr) }, "waiting"},
		"new default in the spec": {func(f *fixture) { f.xr.SetCompositionRef("second") }, "waiting"},
		"resourceRefs":            {func(f *fixture) { f.xr.SetResourceRefs([]xr.Ref{{Name: "a"}}); f.xr.SetGeneration(2) }, "waiting"},
		"revision":                {func(f *fixture) { f.revision = "two"; f.xr.SetCompositionRevisionRef("two"); f.xr.SetGeneration(2) }, "held"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t, 0, time.Minute)
			tc.change(f)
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
	f.guard.Begin(f.xr, Trigger{})
	expectHold(true) // its pipeline has not completed
	f.expect("held", "a")
	expectHold(true) // its grace period has restarted
	f.guard.Forget(f.xr.GetUID())
	if held := f.guard.Held(); held != 0 {
		t.Errorf("a deleted XR has %d held deletions", held)
	}
	f.expect("")
	expectHold(false)
}
