// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
)

func TestHealthFailsByATimerAfterTheCreationGracePeriod(t *testing.T) {
	f := newFixture()
	f.reconciler.config.CreationGracePeriod, f.reconciler.config.SyncInterval = 5*time.Minute, 1000*time.Hour
	disk := emptyXR()
	disk.SetKind("Disk")
	f.respond = func(*fnv1.RunFunctionRequest) *fnv1.RunFunctionResponse {
		return &fnv1.RunFunctionResponse{Desired: &fnv1.State{Resources: map[string]*fnv1.Resource{"disk": {Resource: toStruct(disk.Object)}}}}
	}
	f.mustReconcile(t)
	f.Edit(apps.GroupVersion().WithResource("disks"), disk.DeepCopy(), "provider", func(o object) {
		o["metadata"].(object)["creationTimestamp"] = f.clock.Now().Add(-time.Minute).Format(time.RFC3339)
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
