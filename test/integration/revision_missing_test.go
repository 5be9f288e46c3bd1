// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package integration

import (
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/revision"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

// revisionEnv has a Composition whose revisions differ in their labels "id" and "channel".
type revisionEnv struct{ teardownEnv }

// publish returns the new latest revision. Its channel is the first letter of its ID.
func (f revisionEnv) publish(id string) *v1.CompositionRevision {
	f.T.Helper()
	f.MergePatch(f.composition, `{"metadata":{"labels":{"id":%q,"channel":%q}}}`, id, id[:1])
	var all v1.CompositionRevisionList
	f.Eventually("revision "+id, func() (bool, string) {
		f.Must(f.Client.List(f.T.Context(), &all, client.MatchingLabels{v1.LabelCompositionName: f.composition.Name, "id": id}))
		return len(all.Items) == 1 && revision.IsValidated(all.Items[0]), fmt.Sprint(all.Items)
	})
	return &all.Items[0]
}

// add creates an XR that composes a ConfigMap of the same name.
func (f revisionEnv) add(name, selection string) *unstructured.Unstructured {
	return f.Add(framework.AppKind, name, "spec: {resources: {%s: {apiVersion: v1, kind: ConfigMap}}, crossplane: {compositionRef: {name: %s}, %s}}",
		name, f.composition.Name, selection)
}

func (f revisionEnv) uses(app *unstructured.Unstructured, name any) framework.Check {
	return f.HasField(app, name, "spec", "crossplane", "compositionRevisionRef", "name")
}

func (f revisionEnv) waitSynced(app *unstructured.Unstructured, r *v1.CompositionRevision) {
	f.T.Helper()
	f.Eventually(app.GetName()+" to use "+r.Name, f.uses(app, r.Name))
	f.WaitCondition(app, "Synced", "True", "ReconcileSuccess")
}

func TestXRWaitsForItsMissingRevision(t *testing.T) {
	f := revisionEnv{newTeardownEnv(t, "", "0s")}
	older, own := f.publish("s1"), f.publish("s2")
	f.publish("latest")
	const stable = "compositionRevisionSelector: {matchLabels: {channel: s}}"
	pinned := f.add("pinned", "compositionUpdatePolicy: Manual, compositionRevisionRef: {name: "+own.Name+"}")
	selecting, accepting := f.add("selecting", stable), f.add("accepting", stable)
	intact := map[*unstructured.Unstructured]framework.Check{}
	for _, app := range []*unstructured.Unstructured{pinned, selecting, accepting} {
		f.waitSynced(app, own)
		data := f.ConfigMap(app.GetName(), nil, nil)
		intact[app] = f.Intact(data, f.WaitUID(data))
	}

	f.Delete(own)
	for app, check := range intact {
		f.WaitSyncError(app, "cannot find revision", own.Name)
		f.Consistently("the reference stays", 0, f.uses(app, own.Name))
		f.Consistently("the resource stays", 0, check)
	}

	f.Patch(accepting, "spec: {crossplane: {compositionRevisionRef: null}}")
	f.waitSynced(accepting, older)
	f.waitSynced(selecting, f.publish("s3"))
	f.waitSynced(pinned, f.publish("s2"))
}

func TestNoXRChangesRevisionUntilItsDeletedCompositionIsRecreated(t *testing.T) {
	f := revisionEnv{newTeardownEnv(t, "", "0s")}
	recreated := &v1.Composition{ObjectMeta: metav1.ObjectMeta{Name: f.composition.Name}, Spec: *f.composition.Spec.DeepCopy()}
	older, own := f.publish("older"), f.publish("own")
	app, data := f.add("existing", ""), f.ConfigMap("existing", nil, nil)
	f.waitSynced(app, own)
	uid := f.WaitUID(data)

	// The garbage collector deletes revisions in any order. The finalizer makes an older one the last.
	f.MergePatch(older, `{"metadata":{"finalizers":["example.org/hold"]}}`)
	f.Must(f.Client.Delete(t.Context(), f.composition, inForeground))
	f.WaitSyncError(app, "is being deleted")
	f.Consistently("the reference stays", 0, f.uses(app, own.Name))
	late := f.add("late", "")
	f.WaitSyncError(late, "is being deleted")
	f.Consistently("a new XR selects nothing", 0, f.uses(late, nil))

	f.MergePatch(older, `{"metadata":{"finalizers":null}}`)
	f.Eventually("the Composition to be deleted", f.Gone(f.composition))
	f.Create(recreated)
	next := f.publish("next")
	f.waitSynced(app, next)
	f.waitSynced(late, next)
	f.Consistently("the resource stays", 0, f.Intact(data, uid))
}
