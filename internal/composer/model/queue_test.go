// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package model

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/crosswatch-io/crosswatch/internal/xr"
)

type fixture struct {
	xr       xr.XR
	revision string
	clock    *clocktesting.FakeClock
	queue    *DeletionQueue
}

// newFixture returns the queue of an XR whose pipeline has desired everything once.
func newFixture() *fixture {
	f := &fixture{revision: "one", clock: clocktesting.NewFakeClock(time.Now())}
	f.xr = xr.New(&unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{}}}, false)
	f.xr.SetCompositionRef("first")
	f.xr.SetGeneration(1)
	f.restart()
	f.omit()
	return f
}

func (f *fixture) restart() { f.queue = new(NewDeletionQueue(f.xr)) }

func (f *fixture) begin() *DeletionQueue {
	f.queue.Begin(f.xr, Trigger{}, f.clock.Now())
	return f.queue
}

func (f *fixture) omit(undesired ...types.UID) {
	f.begin().Update(undesired, f.revision, f.clock.Now())
}

func TestGracePeriodRestarts(t *testing.T) {
	for name, interrupt := range map[string]func(*fixture){
		"desired again":    func(f *fixture) { f.omit() },
		"operator restart": (*fixture).restart,
		"failed pipeline":  func(f *fixture) { f.queue.Interrupt() },
		"stalled watch":    func(f *fixture) { f.queue.Stall(); f.queue.Resume(f.clock.Now()) },
		"teardown":         func(f *fixture) { f.xr.SetDeletionTimestamp(new(metav1.Now())) },
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture()
			f.omit("a")
			f.clock.Step(time.Hour)
			interrupt(f)
			for i, step := range []time.Duration{0, time.Minute - 1, 1} {
				f.clock.Step(step)
				f.omit("a")
				if got, want := f.queue.InGracePeriod("a", time.Minute), i < 2; got != want {
					t.Errorf("step %d: in the grace period: %t, want %t", i, got, want)
				}
			}
		})
	}
}

func TestTriggerIsAnEditOnlyIfAUserChangedTheSpec(t *testing.T) {
	edit := func(f *fixture) { f.xr.Object["spec"].(map[string]any)["size"] = "large"; f.xr.SetGeneration(2) }
	reselect := func(f *fixture) { f.xr.SetCompositionRef("second"); f.xr.SetGeneration(2); f.revision = "two" }
	for name, tc := range map[string]struct {
		change func(*fixture)
		want   bool
	}{
		"edit":                    {edit, true},
		"edit and failure":        {func(f *fixture) { edit(f); f.begin() }, true},
		"edit of the selection":   {reselect, true},
		"edit and a new revision": {func(f *fixture) { edit(f); f.revision = "two" }, false},
		"earlier edit":            {func(f *fixture) { edit(f); f.omit() }, false},
		"edit during grace":       {func(f *fixture) { f.omit("a"); edit(f) }, false},
		"edit before a restart":   {func(f *fixture) { edit(f); f.restart() }, false},
		"enforced Composition":    {func(f *fixture) { q := f.begin(); reselect(f); q.SetBaseline(f.xr) }, false},
		"new default in the spec": {func(f *fixture) { f.xr.SetCompositionRef("second") }, false},
		"resourceRefs":            {func(f *fixture) { f.xr.SetResourceRefs([]xr.Ref{{Name: "a"}}); f.xr.SetGeneration(2) }, false},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture()
			tc.change(f)
			f.omit("a")
			if got := f.queue.Get("a").Trigger.Event; strings.Contains(got, "an edit") != tc.want {
				t.Errorf("got the trigger %q, want an edit: %t", got, tc.want)
			}
		})
	}
}
