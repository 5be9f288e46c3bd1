// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

const declaredData = "resources: {data: {apiVersion: v1, kind: ConfigMap, metadata: {name: data}}}"

// usedResource is an XR's ConfigMap that a Usage with replayDeletion protects.
type usedResource struct {
	scenario.Declared

	xr, data, usage *unstructured.Unstructured
}

func newUsedResource(t *testing.T) usedResource {
	t.Helper()
	label.Mark(t, label.Safety)
	r := usedResource{Declared: scenario.NewDeclared(framework.New(t))}
	r.CreateComposition(framework.RestorableKind, framework.Step("declared", nil))
	r.xr = r.declareXR()
	r.WaitReady(r.xr)
	r.data = r.Get(r.Object(corev1.SchemeGroupVersion.WithKind("ConfigMap"), "data"))
	r.usage = r.Declare(v1beta1.GroupVersion.WithKind("Usage"), "keep",
		"of: {apiVersion: v1, kind: ConfigMap, resourceRef: {name: data}}, reason: precious, replayDeletion: true")
	r.WaitCondition(r.usage, "Ready", "True", "Available")
	return r
}

func (r usedResource) declareXR() *unstructured.Unstructured {
	r.T.Helper()
	return r.CreateXR(framework.RestorableKind, "app", r.Parse(declaredData))
}

func (r usedResource) hasAttempt(policy any) func() (bool, string) {
	return r.HasField(r.data, policy, "metadata", "annotations", v1beta1.AnnotationDeletionAttempt)
}

// expectNoReplay deletes the Usage, which replays before it removes its finalizer.
func (r usedResource) expectNoReplay() {
	r.T.Helper()
	r.Delete(r.usage)
	r.Expect(r.Intact(r.data, r.data.GetUID()))
}

func TestDeniedDeletionOfADesiredResourceIsNotReplayed(t *testing.T) {
	t.Parallel()
	t.Run("ByTheOperator", func(t *testing.T) {
		t.Parallel()
		r := newUsedResource(t)
		r.Edit(r.xr, "spec: {resources: null}")
		r.WaitSyncError(r.xr, "is in use")
		// The paused XR cannot cancel anything, as if the operator had not reconciled it yet.
		r.Edit(r.xr, `metadata: {annotations: {crossplane.io/paused: "true"}}, spec: {`+declaredData+"}")
		r.WaitCondition(r.xr, "Synced", "False", "ReconcilePaused")
		r.expectNoReplay()
		r.Edit(r.xr, "metadata: {annotations: {crossplane.io/paused: null}}")
	})
	t.Run("ByAUser", func(t *testing.T) {
		t.Parallel()
		r := newUsedResource(t)
		r.Eventually("the Usage to be enforced", r.Prints("is in use", "delete", "configmap", "data", "-n", r.Namespace, "--dry-run=server"))
		r.Expect(r.Prints("is in use", "delete", "configmap", "data", "-n", r.Namespace))
		r.Reconcile(r.xr)
		r.expectNoReplay()
	})
	t.Run("RecordedByCrossplane", func(t *testing.T) {
		t.Parallel()
		r := newUsedResource(t)
		r.Edit(r.data, "metadata: {annotations: {%s: Foreground}}", v1beta1.AnnotationDeletionAttempt)
		r.Eventually("the attempt to be forgotten", r.hasAttempt(nil))
		r.expectNoReplay()
	})
	t.Run("ByTheGarbageCollector", func(t *testing.T) {
		t.Parallel()
		r := newUsedResource(t)
		r.Delete(r.xr)
		r.Eventually("the attempt to be recorded", r.hasAttempt("Background"))
		r.Edit(r.data, "metadata: {ownerReferences: null}")
		defer r.ApproveRestore(framework.RestorableKind)()
		r.WaitReady(r.declareXR())
		r.expectNoReplay()
	})
}

func TestDeniedDeletionOfAnUndesiredResourceProceedsAfterTheUsage(t *testing.T) {
	t.Parallel()
	r := newUsedResource(t)
	r.Edit(r.xr, "spec: {resources: null}")
	r.WaitSyncError(r.xr, "is in use")
	r.Delete(r.usage)
	r.Eventually("the resource to be deleted", r.Gone(r.data))
}
