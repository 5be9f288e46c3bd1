// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package report

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	watchv1alpha1 "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/function"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
)

func TestReady(t *testing.T) {
	resource := func(name string, ready bool) model.Applied {
		return model.Applied{Name: name, Ready: ready}
	}
	var many []model.Applied
	for i := range 12 {
		many = append(many, resource(fmt.Sprintf("r%02d", 11-i), false))
	}
	before := commonv1.True(commonv1.TypeReady, commonv1.ReasonAvailable).WithObservedGeneration(3)
	cases := map[string]struct {
		reason      string
		previous    []commonv1.Condition
		out         model.Results
		ready       *bool
		want        string
		wantMessage string
	}{
		"AllReady": {
			reason: "All desired resources are ready.",
			out:    model.Results{Complete: true, Resources: []model.Applied{resource("a", true)}},
			want:   commonv1.ReasonAvailable,
		},
		"NoResources": {reason: "An XR without resources is ready.", out: model.Results{Complete: true}, want: commonv1.ReasonAvailable},
		"Unready": {
			reason: "Unready resources are listed in sorted order.",
			out: model.Results{Complete: true, Resources: []model.Applied{
				resource("b", false), resource("c", true), resource("a", false),
			}},
			want: commonv1.ReasonCreating, wantMessage: "a, b",
		},
		"Many": {
			reason: "A long list is truncated.",
			out:    model.Results{Complete: true, Resources: many},
			want:   commonv1.ReasonCreating, wantMessage: "r09 and 2 more",
		},
		"PipelineSetsReady": {
			ready:  new(true),
			reason: "The pipeline overrides resource readiness.",
			out:    model.Results{Complete: true, Resources: []model.Applied{resource("a", false)}},
			want:   commonv1.ReasonAvailable,
		},
		"PipelineSetsUnready": {
			ready:  new(false),
			reason: "The pipeline overrides resource readiness.",
			out:    model.Results{Complete: true, Resources: []model.Applied{resource("a", true)}},
			want:   commonv1.ReasonCreating,
		},
		"ApplyFailed": {
			reason:   "A ready XR stays ready if an apply fails.",
			previous: []commonv1.Condition{before},
			out:      model.Results{Complete: true, Resources: []model.Applied{{Name: "a", Err: errors.New("forbidden")}}},
			want:     commonv1.ReasonAvailable,
		},
		"Failed":      {reason: "A failed reconcile preserves the condition.", previous: []commonv1.Condition{before}, want: commonv1.ReasonAvailable},
		"FailedFirst": {reason: "A new XR is not ready.", want: commonv1.ReasonCreating},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := readyCondition(tc.previous, &model.Values{Results: tc.out, Desired: model.Desired{Status: model.Status{Ready: tc.ready}}}, 7)
			if got.Reason != tc.want || !strings.Contains(got.Message, tc.wantMessage) {
				t.Errorf("%s Got %+v", tc.reason, got)
			}
		})
	}
}

func TestSyncedDescribesItsGenerationAndIsFalseOnlyForFailures(t *testing.T) {
	for want, err := range map[string]error{
		"True ReconcileSuccess 7":      nil,
		"False ReconcileError 7":       errors.New("no"),
		"Unknown WaitingForWatch 7":    &apierror.WatchError{State: "Starting"},
		"Unknown WaitingForFunction 7": fmt.Errorf("pipeline: %w", function.InstallingError("no endpoint yet")),
	} {
		c := syncedCondition(err, 7)
		if got := fmt.Sprintf("%s %s %d", c.Status, c.Reason, c.ObservedGeneration); got != want {
			t.Errorf("Synced after %v = %s, want %s", err, got, want)
		}
	}
}

func TestCustomConditionsAfterFailure(t *testing.T) {
	previous := []commonv1.Condition{
		commonv1.True("Reached", "Old"), commonv1.True("Unreached", "Old"), commonv1.True(commonv1.TypeSynced, "Old"),
	}
	out := []commonv1.Condition{commonv1.True("Reached", "New")}
	cases := map[string]struct {
		reason string
		err    error
		want   map[string]string
	}{
		"Fatal": {
			reason: "A fatal result makes unset conditions Unknown.",
			err:    fmt.Errorf("pipeline: %w", &pipeline.FatalError{Step: "s", Message: "m"}),
			want:   map[string]string{"Reached": "New", "Unreached": commonv1.ReasonFatalError},
		},
		"Error": {
			reason: "A call error preserves unset conditions.",
			err:    errors.New("unreachable"),
			want:   map[string]string{"Reached": "New", "Unreached": "Old"},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := map[string]string{}
			for _, c := range customConditions(previous, out, tc.err) {
				got[c.Type] = c.Reason
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s (-want +got):\n%s", tc.reason, diff)
			}
		})
	}
}

func TestWithTransitionTimes(t *testing.T) {
	then, now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), time.Date(2026, 1, 2, 0, 0, 0, 0, time.UTC)
	same := commonv1.True("Same", "Why")
	same.LastTransitionTime = metav1.NewTime(then)
	live := []commonv1.Condition{same, commonv1.True("Changed", "Why")}
	got := withTransitionTimes([]commonv1.Condition{
		commonv1.True("Same", "Why").WithObservedGeneration(9), commonv1.True("Changed", "Other"), commonv1.True("Added", "Why"),
	}, live, now)
	want := map[string]time.Time{"Same": then, "Changed": now, "Added": now}
	for _, c := range got {
		if !c.LastTransitionTime.Time.Equal(want[c.Type]) {
			t.Errorf("%s: lastTransitionTime = %s, want %s", c.Type, c.LastTransitionTime, want[c.Type])
		}
	}
}

func TestConditionChanged(t *testing.T) {
	condition := func(conditionType string, status corev1.ConditionStatus, reason, message string) commonv1.Condition {
		return commonv1.Condition{Type: conditionType, Status: status, Reason: reason, Message: message}
	}
	var (
		synced  = condition("Synced", corev1.ConditionTrue, "ReconcileSuccess", "")
		failed  = condition("Synced", corev1.ConditionFalse, "ReconcileError", "a")
		waiting = condition("Synced", corev1.ConditionUnknown, "WaitingForWatch", "a")
		ready   = condition("Ready", corev1.ConditionTrue, "Available", "")
		unready = condition("Ready", corev1.ConditionFalse, "Creating", "a")
	)
	tests := map[string]struct {
		old  *commonv1.Condition
		now  commonv1.Condition
		want bool
	}{
		"FirstSuccess":            {now: synced},
		"FirstFailure":            {now: failed, want: true},
		"FirstUnready":            {now: unready},
		"BecameReady":             {old: &unready, now: ready, want: true},
		"StillReady":              {old: &ready, now: ready},
		"MessageChanged":          {old: &unready, now: unready.WithMessage("b")},
		"OtherFailure":            {old: &failed, now: failed.WithMessage("b"), want: true},
		"SameFailure":             {old: &failed, now: failed},
		"Recovered":               {old: &failed, now: synced, want: true},
		"StartsWaiting":           {old: &synced, now: waiting},
		"WaitedAndSucceeded":      {old: &waiting, now: synced},
		"WaitedAndFailed":         {old: &waiting, now: failed, want: true},
		"UnknownAfterFatalResult": {old: &ready, now: condition("Ready", corev1.ConditionUnknown, "FatalError", "")},
		"FirstThrottled":          {now: condition("Responsive", corev1.ConditionFalse, "WatchCircuitOpen", "a"), want: true},
		"OtherReasonForFalse":     {old: &unready, now: condition("Ready", corev1.ConditionFalse, "Deleting", "a"), want: true},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			if got := conditionChanged(tc.old, tc.now); got != tc.want {
				t.Errorf("got %t, want %t", got, tc.want)
			}
		})
	}
}

func TestIsOnlyWatchErrors(t *testing.T) {
	watch := &apierror.WatchError{State: watchv1alpha1.WatchForbidden}
	other := errors.New("other")
	cases := map[string]struct {
		err  error
		want bool
	}{
		"Watch":   {err: watch, want: true},
		"Wrapped": {err: fmt.Errorf("step: %w", watch), want: true},
		"Joined":  {err: fmt.Errorf("all: %w", errors.Join(watch, fmt.Errorf("one: %w", watch))), want: true},
		"Mixed":   {err: errors.Join(watch, other)},
		"Other":   {err: fmt.Errorf("step: %w", other)},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := IsOnlyWatchErrors(tc.err); got != tc.want {
				t.Errorf("got %v, want %v", got, tc.want)
			}
		})
	}
}
