// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"errors"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/report"
)

func TestHealthFailsByATimerAfterTheCreationGracePeriod(t *testing.T) {
	f := newFixture(t)
	f.reconciler.config.Composer.Reporter.CreationGracePeriod, f.reconciler.config.SyncInterval = 5*time.Minute, 1000*time.Hour
	disk := emptyXR()
	disk.SetKind("Disk")
	f.respond = func(*fnv1.RunFunctionRequest) *fnv1.RunFunctionResponse {
		return &fnv1.RunFunctionResponse{Desired: &fnv1.State{Resources: map[string]*fnv1.Resource{"disk": {Resource: toStruct(disk.Object)}}}}
	}
	f.mustReconcile(t)
	disks := apps.GroupVersion().WithResource("disks")
	f.clock.SetTime(f.Get(disks, key.Namespace, key.Name).GetCreationTimestamp().Add(time.Minute))
	f.EditStatus(disks, disk, "provider", func(o object) {
		o["status"] = object{"conditions": []any{object{"type": "Synced", "status": "False", "reason": "Denied"}}}
	})
	for _, want := range []struct {
		status  corev1.ConditionStatus
		requeue time.Duration
	}{{corev1.ConditionUnknown, 4 * time.Minute}, {corev1.ConditionFalse, f.ttl}} {
		requeue := f.mustReconcile(t).RequeueAfter
		if c := f.condition(t, commonv1.TypeHealthy); c.Status != want.status || c.Message != "Denied at Disk/shop" || requeue != want.requeue {
			t.Fatalf("got %+v and a requeue after %v, want %s and %v", c, requeue, want.status, want.requeue)
		}
		f.writes()
		f.mustReconcile(t)
		if writes := f.writes(); len(writes) > 0 {
			t.Errorf("writes at rest: %v", writes)
		}
		f.clock.SetTime(f.clock.Now().Add(requeue))
	}
}

func TestUnresolvedReferenceStallsAfterADelay(t *testing.T) {
	misspelled := object{"name": "misspelled"}
	for name, tc := range map[string]struct {
		fields object
		ready  bool
		delay  time.Duration
	}{
		"Composition": {object{"compositionRef": misspelled}, true, report.StallDelay},
		"revision":    {object{"compositionUpdatePolicy": "Manual", "compositionRevisionRef": misspelled}, true, report.StallDelay},
		"selector":    {object{"compositionRevisionSelector": object{"matchLabels": misspelled}}, true, report.StallDelay},
		"new XR":      {object{"compositionRef": misspelled}, false, 5 * time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.reconciler.config.Composer.Reporter.CreationGracePeriod = 5 * time.Minute
			if tc.ready {
				f.mustReconcile(t)
			}
			expectAfter := func(wait time.Duration, stalled bool) {
				t.Helper()
				f.clock.SetTime(f.clock.Now().Add(wait))
				_, err := f.reconcile(t)
				if c := findCondition(f.app().Conditions(), commonv1.TypeStalled); (c != nil) != stalled {
					t.Fatalf("after %v and the error %v, Stalled is %+v", wait, err, c)
				}
			}
			f.Edit(apps, emptyXR(), "user", func(o object) { o["spec"] = object{"crossplane": tc.fields} })
			expectAfter(time.Hour, false)
			expectAfter(tc.delay-time.Second, false)
			expectAfter(time.Second, true)
			f.restart()
			expectAfter(0, true)
			f.Edit(apps, emptyXR(), "user", func(o object) { o["spec"] = object{} })
			expectAfter(0, false)
		})
	}
}

func TestRecordsHaveTheLastLossOfHealthAndTheEndOfAPause(t *testing.T) {
	f := newFixture(t)
	step := func(wantNow bool) {
		t.Helper()
		f.clock.SetTime(f.clock.Now().Add(time.Minute))
		_, _ = f.reconcile(t)
		if got := f.app().Records().HealthLostAt; got.Time.Equal(f.clock.Now()) != wantNow {
			t.Fatalf("health was lost at %s, and it is now %s", got, f.clock.Now())
		}
	}
	step(false)
	f.runErr = errors.New("unavailable")
	step(true)
	step(false)
	f.annotate(v1.AnnotationPaused, "true")
	step(false)
	f.annotate(v1.AnnotationPaused, "false")
	step(true)
	f.runErr = nil
	step(false)
}

func TestChangeIsCompleteOnceResourcesHaveObservedIt(t *testing.T) {
	f := newFixture(t)
	disk := emptyXR()
	disk.SetKind("Disk")
	f.respond = func(*fnv1.RunFunctionRequest) *fnv1.RunFunctionResponse {
		resource := &fnv1.Resource{Resource: toStruct(disk.Object), Ready: fnv1.Ready_READY_TRUE}
		return &fnv1.RunFunctionResponse{Desired: &fnv1.State{Resources: map[string]*fnv1.Resource{"disk": resource}}}
	}
	expectReady := func(when string, want bool) {
		t.Helper()
		f.mustReconcile(t)
		if got := f.outcome(t).Ready; got != want {
			t.Errorf("%s: Ready is %t", when, got)
		}
	}
	observe := func(generation int64) {
		f.EditStatus(apps.GroupVersion().WithResource("disks"), disk, "provider", func(o object) {
			o["status"] = object{"observedGeneration": generation}
		})
	}
	expectReady("at the creation", false)
	observe(1)
	expectReady("after the creation", true)
	disk.Object["spec"] = object{"size": "large"}
	expectReady("at the update", false)
	expectReady("before the provider's reconcile", false)
	observe(2)
	expectReady("after the update", true)
}
