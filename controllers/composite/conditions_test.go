// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/composer"
	"github.com/crosswatch-io/crosswatch/internal/function"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
)

func TestReady(t *testing.T) {
	resource := func(name string, ready bool) composer.ComposedStatus {
		return composer.ComposedStatus{Name: name, Ready: ready}
	}
	var many []composer.ComposedStatus
	for i := range 12 {
		many = append(many, resource(fmt.Sprintf("r%02d", 11-i), false))
	}
	before := commonv1.True(commonv1.TypeReady, commonv1.ReasonAvailable).WithObservedGeneration(3)
	cases := map[string]struct {
		reason      string
		previous    []commonv1.Condition
		out         composer.Output
		want        string
		wantMessage string
	}{
		"AllReady": {
			reason: "All desired resources are ready.",
			out:    composer.Output{Complete: true, Resources: []composer.ComposedStatus{resource("a", true)}},
			want:   commonv1.ReasonAvailable,
		},
		"NoResources": {reason: "An XR without resources is ready.", out: composer.Output{Complete: true}, want: commonv1.ReasonAvailable},
		"Unready": {
			reason: "Unready resources are listed in sorted order.",
			out: composer.Output{Complete: true, Resources: []composer.ComposedStatus{
				resource("b", false), resource("c", true), resource("a", false),
			}},
			want: commonv1.ReasonCreating, wantMessage: "a, b",
		},
		"Many": {
			reason: "A long list is truncated.",
			out:    composer.Output{Complete: true, Resources: many},
			want:   commonv1.ReasonCreating, wantMessage: "r09 and 2 more",
		},
		"PipelineSetsReady": {
			reason: "The pipeline overrides resource readiness.",
			out:    composer.Output{Complete: true, Ready: ptr.To(true), Resources: []composer.ComposedStatus{resource("a", false)}},
			want:   commonv1.ReasonAvailable,
		},
		"PipelineSetsUnready": {
			reason: "The pipeline overrides resource readiness.",
			out:    composer.Output{Complete: true, Ready: ptr.To(false), Resources: []composer.ComposedStatus{resource("a", true)}},
			want:   commonv1.ReasonCreating,
		},
		"ApplyFailed": {
			reason:   "A ready XR stays ready if an apply fails.",
			previous: []commonv1.Condition{before},
			out:      composer.Output{Complete: true, Resources: []composer.ComposedStatus{{Name: "a", Err: errors.New("forbidden")}}},
			want:     commonv1.ReasonAvailable,
		},
		"Failed":      {reason: "A failed reconcile preserves the condition.", previous: []commonv1.Condition{before}, want: commonv1.ReasonAvailable},
		"FailedFirst": {reason: "A new XR is not ready.", want: commonv1.ReasonCreating},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := readyCondition(tc.previous, tc.out, 7)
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
	out := composer.Output{Conditions: []commonv1.Condition{commonv1.True("Reached", "New")}}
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
