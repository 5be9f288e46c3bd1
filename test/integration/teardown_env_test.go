// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration || sim

package integration

import (
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/revision"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/usagetest"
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

func newUsageFixture(t *testing.T) usagetest.Fixture {
	t.Helper()
	return usagetest.Fixture{Env: framework.Parallel(t)}
}

const (
	inForeground = client.PropagationPolicy(metav1.DeletePropagationForeground)
	dataResource = "resources: {data: {apiVersion: v1, kind: ConfigMap}}"
)

// teardownEnv has a Composition that calls Echo, so a test drives a teardown by editing the XR.
type teardownEnv struct {
	usagetest.Fixture

	composition *v1.Composition
	function    *functions.Server
}

func newTeardownEnv(t *testing.T, policy v1.DeletionPolicy, grace string) teardownEnv {
	t.Helper()
	f := teardownEnv{Fixture: newUsageFixture(t)}
	f.function = f.ServeFunction("echo", usagetest.Echo)
	f.composition = installation.Composition(framework.AppKind, framework.Step(f.FunctionName("echo"), nil))
	f.composition.Name, f.composition.Spec.DeletionPolicy = f.Namespace, policy
	f.composition.Annotations = map[string]string{v1.AnnotationDeletionGracePeriod: grace}
	f.Create(f.composition)
	return f
}

// addApp returns a new XR and the ConfigMap named data, which it must compose at some depth.
func (f teardownEnv) addApp(resources string) (app, data *unstructured.Unstructured) {
	app, data = f.Add(framework.AppKind, "xr", "%s", usagetest.XRSpec(f.composition.Name, resources)), f.Object(usagetest.ConfigMapKind, "data")
	f.WaitAvailable(app)
	f.WaitUID(data)
	return app, data
}

func (f teardownEnv) waitGuard(obj *unstructured.Unstructured, want any) {
	f.T.Helper()
	f.Eventually("the guard of "+obj.GetName(), f.HasField(obj, want, "metadata", "labels", xr.LabelTeardownGuard))
}
