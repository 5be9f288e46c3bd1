// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runtime

import (
	"context"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	testclock "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
)

// runtimeObjects returns a revision's runtime objects. The revision controls all but the last.
func runtimeObjects(revision *pkgv1.FunctionRevision) (deployment *appsv1.Deployment, others []client.Object) {
	meta := metav1.ObjectMeta{
		Namespace: testNamespace, Name: revision.Name, UID: "of-the-object",
		OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(revision, revisionKind)},
	}
	secret := &corev1.Secret{ObjectMeta: meta}
	secret.Name = *revision.Spec.TLSServerSecretName
	foreign := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: testNamespace, Name: revision.Name}}
	return &appsv1.Deployment{ObjectMeta: meta}, []client.Object{&corev1.Service{ObjectMeta: meta}, secret, foreign}
}

func TestInactiveRevisionDrains(t *testing.T) {
	revision := revisionOf(newFunction(imageOne), 1, pkgv1.RevisionInactive)
	revision.Status.Endpoint = "dns:///walls:9443"
	deployment, others := runtimeObjects(revision)
	c := newClient(t, append(others, revision, deployment)...)
	clock := testclock.NewFakePassiveClock(start)
	r := &runtimeReconciler{client: c, live: c, objects: &objectManager{client: c, live: c, namespace: testNamespace}, clock: clock}
	reconciled := func() time.Duration {
		t.Helper()
		result, err := r.Reconcile(context.Background(), reconcile.Request{NamespacedName: types.NamespacedName{Name: revision.Name}})
		if err != nil {
			t.Fatal(err)
		}
		return result.RequeueAfter
	}
	exists := func(object client.Object) bool {
		t.Helper()
		err := c.Get(context.Background(), client.ObjectKeyFromObject(object), object)
		if client.IgnoreNotFound(err) != nil {
			t.Fatal(err)
		}
		return !apierrors.IsNotFound(err)
	}

	if wait := reconciled(); wait != DrainPeriod {
		t.Errorf("RequeueAfter = %s, want %s", wait, DrainPeriod)
	}
	if !exists(revision) || revision.Status.Endpoint != "" {
		t.Errorf("the inactive revision still has endpoint %q", revision.Status.Endpoint)
	}
	clock.SetTime(start.Add(DrainPeriod - time.Second))
	if wait := reconciled(); wait != time.Second || !exists(deployment) {
		t.Errorf("1s before the drain ends: RequeueAfter = %s, Deployment exists: %t", wait, exists(deployment))
	}
	clock.SetTime(start.Add(DrainPeriod))
	reconciled()
	for _, object := range []client.Object{deployment, others[0], others[1]} {
		if exists(object) {
			t.Errorf("%s was not deleted", describe(object))
		}
	}
	if !exists(others[2]) {
		t.Error("a ServiceAccount that the revision does not control was deleted")
	}
}

func TestUnownedRevisionIsIgnored(t *testing.T) {
	byHand := &pkgv1.FunctionRevision{ObjectMeta: metav1.ObjectMeta{Name: "by-hand"}}
	byHand.Spec.DesiredState, byHand.Status.Endpoint = pkgv1.RevisionActive, "dns:///elsewhere:9443"
	c := newClient(t, byHand)
	r := &runtimeReconciler{client: c, live: c, objects: &objectManager{client: c, live: c, namespace: testNamespace}, clock: testclock.NewFakePassiveClock(start)}
	if _, err := r.Reconcile(context.Background(), reconcile.Request{NamespacedName: types.NamespacedName{Name: "by-hand"}}); err != nil {
		t.Fatal(err)
	}
	after := &pkgv1.FunctionRevision{}
	if err := c.Get(context.Background(), client.ObjectKeyFromObject(byHand), after); err != nil {
		t.Fatal(err)
	}
	if after.Status.Endpoint != byHand.Status.Endpoint || len(after.Status.Conditions) > 0 {
		t.Errorf("the status was modified: %+v", after.Status)
	}
}

func TestCrossplaneRevisionFinalizerIsRemoved(t *testing.T) {
	foreign := revisionOf(newFunction(imageOne), 1, pkgv1.RevisionInactive)
	foreign.Finalizers = []string{pkgv1.FinalizerRevision}
	foreign.DeletionTimestamp = &metav1.Time{Time: start}
	c := newClient(t, foreign)
	r := &runtimeReconciler{client: c, live: c, objects: &objectManager{client: c, live: c, namespace: testNamespace}, clock: testclock.NewFakePassiveClock(start)}
	if _, err := r.Reconcile(context.Background(), reconcile.Request{NamespacedName: client.ObjectKeyFromObject(foreign)}); err != nil {
		t.Fatal(err)
	}
	if err := c.Get(context.Background(), client.ObjectKeyFromObject(foreign), foreign); !apierrors.IsNotFound(err) {
		t.Errorf("want the revision to be deleted, got error %v", err)
	}
}

func TestPublishEndpointUsesLiveRead(t *testing.T) {
	revision := revisionOf(newFunction(imageOne), 1, pkgv1.RevisionActive)
	deployment, _ := runtimeObjects(revision)
	deployment.Status = appsv1.DeploymentStatus{
		AvailableReplicas: 1,
		Conditions:        []appsv1.DeploymentCondition{{Type: appsv1.DeploymentAvailable, Status: corev1.ConditionTrue}},
	}
	ours := "dns:///" + revision.Name + ".crosswatch-system:9443"
	const earlier = "dns:///walls.of-an-earlier-installation:9443"
	cases := map[string]struct {
		live             []client.Object
		before, endpoint string
	}{
		"Available":                {live: []client.Object{deployment}, endpoint: ours},
		"StaleCache":               {},
		"ReplacesPreviousEndpoint": {live: []client.Object{deployment}, before: earlier, endpoint: ours},
		"KeepsPreviousEndpoint":    {before: earlier, endpoint: earlier},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := revision.DeepCopy()
			r := &runtimeReconciler{live: newClient(t, tc.live...), objects: &objectManager{namespace: testNamespace}, clock: testclock.NewFakePassiveClock(start)}
			got.Status.Endpoint = tc.before
			if err := r.markServing(context.Background(), got, deployment); err != nil {
				t.Fatal(err)
			}
			if got.Status.Endpoint != tc.endpoint {
				t.Errorf("the endpoint is %q, want %q", got.Status.Endpoint, tc.endpoint)
			}
			if healthy := got.Status.GetCondition(commonv1.TypeRuntimeHealthy).Status == corev1.ConditionTrue; healthy != (tc.endpoint == ours) {
				t.Errorf("RuntimeHealthy = %t", healthy)
			}
		})
	}
}

func TestDevelopmentFunctionsAreNotRun(t *testing.T) {
	fn := newFunction(imageOne)
	fn.Annotations = map[string]string{
		pkgv1.AnnotationRuntime: pkgv1.RuntimeDevelopment, pkgv1.AnnotationRuntimeDevelopmentTarget: "127.0.0.1:9443",
	}
	earlier := revisionOf(fn, 1, pkgv1.RevisionActive)
	c := newClient(t, fn, earlier)
	r := &installer{client: c, live: c, objects: &objectManager{client: c, live: c, namespace: testNamespace}, clock: testclock.NewFakePassiveClock(start), allowDevelopment: true}
	if _, err := r.Reconcile(context.Background(), reconcile.Request{NamespacedName: types.NamespacedName{Name: fn.Name}}); err != nil {
		t.Fatal(err)
	}
	revisions := &pkgv1.FunctionRevisionList{}
	if err := c.List(context.Background(), revisions); err != nil {
		t.Fatal(err)
	}
	if len(revisions.Items) != 1 || revisions.Items[0].Spec.DesiredState != pkgv1.RevisionInactive {
		t.Errorf("its revisions are %v, want only the earlier one, inactive", revisions.Items)
	}
	if err := c.Get(context.Background(), client.ObjectKeyFromObject(fn), fn); err != nil {
		t.Fatal(err)
	}
	if reason := fn.Status.GetCondition(commonv1.TypeInstalled).Reason; reason != commonv1.ReasonDevelopmentRuntime {
		t.Errorf("Installed has reason %q", reason)
	}
}
