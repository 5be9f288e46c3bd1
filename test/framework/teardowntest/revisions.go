// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package teardowntest

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

// Revisions has a Composition whose revisions differ in their labels "id" and "channel".
type Revisions struct{ Env }

// Publish returns the new latest revision. Its channel is the first letter of its ID.
func (f Revisions) Publish(id string) *v1.CompositionRevision {
	f.T.Helper()
	f.MergePatch(f.Composition, `{"metadata":{"labels":{"id":%q,"channel":%q}}}`, id, id[:1])
	var all v1.CompositionRevisionList
	f.Eventually("revision "+id, func() (bool, string) {
		f.Must(f.Client.List(f.T.Context(), &all, client.MatchingLabels{v1.LabelCompositionName: f.Composition.Name, "id": id}))
		return len(all.Items) == 1 && all.Items[0].Status.GetCondition(commonv1.TypeValidPipeline).Status != corev1.ConditionUnknown, fmt.Sprint(all.Items)
	})
	return &all.Items[0]
}

// AddXR creates an XR that composes a ConfigMap of the same name.
func (f Revisions) AddXR(name, selection string) *unstructured.Unstructured {
	return f.Add(framework.AppKind, name, "spec: {resources: {%s: {apiVersion: v1, kind: ConfigMap}}, crossplane: {compositionRef: {name: %s}, %s}}",
		name, f.Composition.Name, selection)
}

// Uses is a check that the XR references the revision.
func (f Revisions) Uses(app *unstructured.Unstructured, name any) framework.Check {
	return f.HasField(app, name, "spec", "crossplane", "compositionRevisionRef", "name")
}

// WaitSynced waits until the XR uses the revision and is synced.
func (f Revisions) WaitSynced(app *unstructured.Unstructured, r *v1.CompositionRevision) {
	f.T.Helper()
	f.Eventually(app.GetName()+" to use "+r.Name, f.Uses(app, r.Name))
	f.WaitCondition(app, "Synced", "True", "ReconcileSuccess")
}
