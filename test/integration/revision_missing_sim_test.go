// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build sim

package integration

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

func TestXRWaitsForItsMissingRevision(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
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
	})
}

func TestNoXRChangesRevisionUntilItsDeletedCompositionIsRecreated(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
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
	})
}
