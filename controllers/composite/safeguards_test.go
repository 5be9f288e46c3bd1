// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr/funcr"
	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/report"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// The trigger must survive a failed reconcile and the grace period.
func TestDeletionReportsOriginalTrigger(t *testing.T) {
	f := newFixture(t)
	f.reconciler.config.DeletionGracePeriod = 2 * time.Second
	desired := map[string]*fnv1.Resource{"db": {Resource: toStruct(object{"apiVersion": "example.org/v1", "kind": "Thing"})}}
	f.respond = func(*fnv1.RunFunctionRequest) *fnv1.RunFunctionResponse {
		return &fnv1.RunFunctionResponse{Desired: &fnv1.State{Resources: desired}}
	}
	f.mustReconcile(t)

	desired, f.runErr = nil, errors.New("unavailable")
	f.trigger = &engine.Cause{Kind: schema.GroupVersionKind{Kind: "ConfigMap"}, Object: types.NamespacedName{Namespace: "other", Name: "private"}}
	if _, err := f.reconcile(t); err == nil {
		t.Fatal("the reconcile succeeded")
	}
	f.trigger, f.runErr = &engine.Cause{Kind: emptyXR().GroupVersionKind(), Object: key}, nil
	if result := f.mustReconcile(t); result.RequeueAfter != 2*time.Second {
		t.Errorf("requeued after %s, want the grace period", result.RequeueAfter)
	}
	f.takeEvents()

	f.clock.SetTime(f.clock.Now().Add(2 * time.Second))
	var logged string
	ctx := log.IntoContext(t.Context(), funcr.New(func(_, line string) { logged += line }, funcr.Options{}))
	if _, err := f.reconciler.Reconcile(ctx, reconcile.Request{NamespacedName: key}); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(logged, "Deleted a composed resource") || !strings.Contains(logged, "ConfigMap other/private") {
		t.Errorf("the log does not name the deletion and its trigger: %s", logged)
	}
	events := strings.Join(f.takeEvents(), "\n")
	if !strings.Contains(events, report.ReasonResourceDeleted) || !strings.Contains(events, "ConfigMap") || strings.Contains(events, "private") {
		t.Errorf("want a deletion event with only the kind of the trigger, got: %s", events)
	}
}

// An input is deleted, restored with a mistake that fails the pipeline, and deleted again.
func TestFailedPipelineRestartsGracePeriod(t *testing.T) {
	const grace = 10 * time.Second
	f := newFixture(t)
	f.reconciler.config.DeletionGracePeriod = grace
	desired := map[string]*fnv1.Resource{"db": {Resource: toStruct(object{"apiVersion": "example.org/v1", "kind": "Thing"})}}
	f.respond = func(*fnv1.RunFunctionRequest) *fnv1.RunFunctionResponse {
		return &fnv1.RunFunctionResponse{Desired: &fnv1.State{Resources: desired}}
	}
	deletesAfter := func(wait time.Duration) bool {
		f.clock.SetTime(f.clock.Now().Add(wait))
		f.mustReconcile(t)
		return strings.Contains(strings.Join(f.takeEvents(), "\n"), report.ReasonResourceDeleted)
	}
	f.mustReconcile(t)
	desired = nil
	f.mustReconcile(t)

	f.runErr = errors.New("invalid input")
	if _, err := f.reconcile(t); err == nil {
		t.Fatal("the reconcile succeeded")
	}
	f.runErr = nil
	if deletesAfter(time.Minute) {
		t.Fatal("the time in which the pipeline failed counted as grace period")
	}
	if !deletesAfter(grace) {
		t.Error("the resource was not deleted after the new grace period")
	}
}

func TestDeletionIsStoredBeforeItHappens(t *testing.T) {
	for _, grace := range []time.Duration{0, 10 * time.Second} {
		t.Run(grace.String(), func(t *testing.T) {
			f := newFixture(t)
			f.reconciler.config.DeletionGracePeriod = grace
			desired := map[string]*fnv1.Resource{"db": {Resource: toStruct(object{"apiVersion": "example.org/v1", "kind": "Thing"})}}
			f.respond = func(*fnv1.RunFunctionRequest) *fnv1.RunFunctionResponse {
				return &fnv1.RunFunctionResponse{Desired: &fnv1.State{Resources: desired}}
			}
			f.mustReconcile(t)
			things, name, start := apps.GroupVersion().WithResource("things"), f.app().ResourceRefs()[0].Name, f.clock.Now()
			want := xr.Deletion{
				ObjectID: xr.IDOf(f.Get(things, key.Namespace, name)), ResourceName: "db", Effect: xr.EffectDestroys,
				StartedAt: metav1.NewMicroTime(start), DueAt: metav1.NewMicroTime(start.Add(grace)),
			}
			expect := func(state xr.DeletionState) reconcile.Result {
				t.Helper()
				result := f.mustReconcile(t)
				want.State = state
				if diff := cmp.Diff([]xr.Deletion{want}, f.app().Records().Deletions); diff != "" {
					t.Fatalf("deletions (-want, +got):\n%s", diff)
				}
				db := f.Get(things, key.Namespace, name)
				if exists := db != nil && db.GetDeletionTimestamp() == nil; exists != (state == xr.DeletionPending) {
					t.Fatalf("the deletion is %s, and the existence of the resource is %t", state, exists)
				}
				return result
			}
			desired = nil
			if result := expect(xr.DeletionPending); result.RequeueAfter != max(grace, minRequeueDelay) {
				t.Errorf("requeued after %s", result.RequeueAfter)
			}
			f.restart()
			f.reconciler.config.DeletionGracePeriod = grace
			if f.clock.SetTime(start.Add(time.Minute)); grace > 0 {
				expect(xr.DeletionPending)
				f.clock.SetTime(f.clock.Now().Add(grace))
			}
			expect(xr.DeletionDone)
			f.mustReconcile(t)
			f.writes()
			if expect(xr.DeletionDone); len(f.writes()) > 0 {
				t.Error("an XR at rest wrote its records")
			}
		})
	}
}
