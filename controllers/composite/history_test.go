// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"errors"
	"testing"
	"time"

	queryv1alpha1 "github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/composer/report"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/history"
	"github.com/crosswatch-io/crosswatch/internal/priority"
)

func TestHistoryTriggers(t *testing.T) {
	f, store := newFixture(t), history.NewStore(history.DefaultBytes, history.NewMetrics(nil))
	config := f.reconciler.config
	config.History.Store = store
	f.reconciler = newReconciler(config, f)
	uid := f.app().GetUID()
	expect := func(after time.Duration, want queryv1alpha1.TriggerReason) {
		t.Helper()
		f.clock.SetTime(f.clock.Now().Add(after))
		if _, err := f.reconcile(t); !errors.Is(err, f.runErr) {
			t.Fatalf("got error %v, want %v", err, f.runErr)
		}
		got := store.Reconciles(uid)[0]
		if message := f.condition(t, "Synced").Message; got.Trigger.Reason != want || got.Error != message {
			t.Errorf("got trigger %s and error %q, want %s and %q", got.Trigger.Reason, got.Error, want, message)
		}
	}
	expect(0, queryv1alpha1.TriggerStartup)
	expect(0, queryv1alpha1.TriggerRequeue)
	expect(time.Hour, queryv1alpha1.TriggerResync)
	expect(f.ttl, queryv1alpha1.TriggerResponseExpired)
	f.trigger, f.runErr = &engine.Cause{Deleted: true}, errors.New("unreachable")
	expect(0, queryv1alpha1.TriggerDeleted)
	f.runErr = nil
	expect(0, queryv1alpha1.TriggerRetry)
	f.annotate("crossplane.io/poll-interval", "1m")
	expect(time.Minute, queryv1alpha1.TriggerPoll)

	f.delete(t)
	f.mustReconcile(t) // removes the finalizer
	f.state.Release()
	if got := store.Reconciles(uid); len(got) != 0 {
		t.Errorf("a deleted XR has %d reconciles", len(got))
	}
}

func TestHistoryHasThePriority(t *testing.T) {
	f, store := newFixture(t), history.NewStore(history.DefaultBytes, history.NewMetrics(nil))
	config := f.reconciler.config
	config.History.Store = store
	f.reconciler = newReconciler(config, f)
	for level, want := range map[priority.Level]queryv1alpha1.Priority{priority.Urgent: "Urgent", priority.Bulk: "Bulk", priority.Periodic: "Periodic"} {
		f.priority = level
		f.mustReconcile(t)
		if got := store.Reconciles(f.app().GetUID())[0].Priority; got != want {
			t.Errorf("got priority %q, want %q", got, want)
		}
	}
}

func TestHistoryOmitsErrorThatSyncedDoesNotReport(t *testing.T) {
	o := report.Outcome{Ending: report.Unreported, Err: errors.New("cannot write the status: invalid value hunter2")}
	if got := historyOutcome(&model.Values{}, o).Error; got != messageUnreportedError {
		t.Errorf("got error %q", got)
	}
}
