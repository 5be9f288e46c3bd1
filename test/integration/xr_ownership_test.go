// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

// newRestoreEnv is scenario.NewApp for framework.RestorableKind.
func newRestoreEnv(t *testing.T, name string, handler functions.Handler) *framework.Env {
	t.Helper()
	env := framework.Parallel(t)
	env.ServeFunction(name, handler)
	env.CreateComposition(framework.RestorableKind, framework.Step(name, nil))
	return env
}

func TestForegroundDeletionIsReportedInReady(t *testing.T) {
	env, _ := scenario.NewApp(t, "from-spec", framework.FromSpecFunction)
	xr := env.CreateXR(framework.AppKind, "xr", env.ParseYAML(`resources: {a: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, finalizers: [example.org/hold]}}}`))
	env.WaitReady(xr)
	// The garbage collector may not know the ConfigMap yet, and would then release the XR at once.
	framework.Update(env, xr, func(u *unstructured.Unstructured) { u.SetFinalizers(append(u.GetFinalizers(), "example.org/hold")) })
	env.Must(env.Client.Delete(t.Context(), xr, client.PropagationPolicy(metav1.DeletePropagationForeground)))
	env.WaitCondition(xr, "Ready", "False", "Deleting")
	env.MergePatch(xr, `{"metadata":{"finalizers":null}}`)
	env.MergePatch(env.ConfigMap("a", nil, nil), `{"metadata":{"finalizers":null}}`)
}

func TestUserFieldsOfAnXRAreNotCoOwned(t *testing.T) {
	env, _ := scenario.NewApp(t, "from-spec", framework.FromSpecFunction)
	a, b := env.AddComposition(framework.AppKind, "a", framework.Step("from-spec", nil)), env.AddComposition(framework.AppKind, "b", framework.Step("from-spec", nil))
	apply := func(name, composition string, options ...client.ApplyOption) error {
		xr := env.Object(framework.AppKind, name)
		xr.Object["spec"] = env.ParseYAML("crossplane: {compositionRef: {name: %s}}", composition)
		if name == "set" {
			xr.SetLabels(map[string]string{v1.LabelComposite: composition})
		}
		return env.Client.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(xr), append(options, client.FieldOwner("gitops"))...)
	}

	set := env.Object(framework.AppKind, "set")
	env.Must(apply("set", a))
	t.Cleanup(func() { env.Delete(set) })
	env.WaitReady(set)
	env.Must(apply("set", b))

	// As on Crossplane, a user who applies what the operator selected, and then omits it, changes nothing.
	env.MergePatch(&v1.Composition{Name: a}, `{"metadata":{"labels":{"test":%q}}}`, env.Namespace)
	pinned := env.CreateXR(framework.AppKind, "pinned", env.ParseYAML("crossplane: {compositionSelector: {matchLabels: {test: %s}}}", env.Namespace))
	env.WaitReady(pinned)
	env.Must(apply("pinned", a))
	env.Reconcile(pinned)
	omitted := env.Object(framework.AppKind, "pinned")
	scenario.DryRunApply(env, omitted, "gitops")
	if name, _, _ := unstructured.NestedString(omitted.Object, "spec", "crossplane", "compositionRef", "name"); name != a {
		t.Errorf("the XR references Composition %q, want %q", name, a)
	}

	// A user who has replaced the reference can remove it again.
	env.Must(apply("pinned", b, client.ForceOwnership))
	env.Eventually("the operator to release the reference", framework.Succeeds(func() error {
		empty := client.ApplyConfigurationFromUnstructured(env.Object(framework.AppKind, "pinned"))
		return env.Client.Apply(t.Context(), empty, client.FieldOwner("gitops"), client.DryRunAll)
	}))
}

func TestClientSideFieldsOfCrossplaneAreRemoved(t *testing.T) {
	label.Mark(t, label.Safety)
	env := newRestoreEnv(t, "from-spec", framework.FromSpecFunction)
	existing := env.ConfigMap("settings", map[string]string{"crossplane.io/in-use": "true"}, map[string]string{"a": "1", "b": "2"})
	existing.Annotations = map[string]string{v1.AnnotationCompositionResourceName: "settings"}
	existing.Finalizers = []string{"example.org/hold"}
	env.Must(env.Client.Create(t.Context(), existing, client.FieldOwner("crossplane")))
	framework.Update(env, existing, func(c *corev1.ConfigMap) { c.Data["other"] = "3" })
	env.ApproveRestore(framework.RestorableKind) // The object predates the XR, so it has no controller.

	xr := env.CreateXR(framework.RestorableKind, "xr", env.ParseYAML(`resources: {settings: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {a: "1"}}}`))
	env.WaitReady(xr)
	env.Eventually("b to be removed", env.HasField(existing, map[string]string{"a": "1", "other": "3"}, "data"))
	if live := env.Get(existing); len(live.GetFinalizers()) != 1 || live.GetLabels()["crossplane.io/in-use"] != "true" {
		t.Errorf("fields of other controllers were removed: %v", live.Object["metadata"])
	}

	env.Must(env.Client.Status().Patch(t.Context(), xr, client.RawPatch(types.MergePatchType, []byte(`{"status":{"reading":"old"}}`)), client.FieldOwner("crossplane")))
	env.Eventually("the stale status field to be removed", env.HasField(xr, nil, "status", "reading"))
}

func TestRestoredXRKeepsGeneratedNames(t *testing.T) {
	label.Mark(t, label.Safety)
	env := newRestoreEnv(t, "from-spec", framework.FromSpecFunction)
	xr := env.CreateXR(framework.RestorableKind, "xr", framework.UnnamedConfigMaps("a", "b", "c", "later"))
	env.WaitReady(xr)
	want, backup := env.ComposedConfigMaps(), env.Get(xr)
	env.Delete(xr)
	env.Must(env.Client.DeleteAllOf(t.Context(), &corev1.ConfigMap{}, client.InNamespace(env.Namespace)))

	restored := env.Object(framework.RestorableKind, "xr")
	restored.SetAnnotations(backup.GetAnnotations())
	restored.Object["spec"] = backup.Object["spec"]
	// A staged pipeline does not desire every resource right after a restore.
	unstructured.RemoveNestedField(restored.Object, "spec", "resources", "later")
	env.ApproveRestore(framework.RestorableKind)
	env.Create(restored)
	env.WaitReady(restored)
	env.SetSpecFields(restored, framework.UnnamedConfigMaps("a", "b", "c", "later"))
	env.Reconcile(restored)
	env.WaitReady(restored)
	if diff := cmp.Diff(want, env.ComposedConfigMaps()); diff != "" {
		t.Errorf("composed resources (-before +after):\n%s", diff)
	}
}

func TestRestoredXRWaitsForItsNestedXR(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.Parallel(t)
	composition := env.Compose(framework.RestorableKind, "from-spec", framework.FromSpecFunction)
	parent := env.CreateXR(framework.RestorableKind, "parent", env.ParseYAML(`{crossplane: {compositionRef: {name: %s}},
		resources: {child: {apiVersion: %s/v1, kind: Restorable, metadata: {name: child},
			spec: {crossplane: {compositionRef: {name: %[1]s}}, resources: {a: {apiVersion: v1, kind: ConfigMap}}}}}}`, composition, framework.Group))
	child := env.Object(framework.RestorableKind, "child")
	env.WaitReady(parent, child)
	env.Eventually("the nested kind to be recorded", env.HasField(parent, framework.RestorableKind.GroupKind(), "metadata", "annotations", v1.AnnotationRestoreAfter))
	want := env.ComposedConfigMaps()
	backups := []*unstructured.Unstructured{env.Get(parent), env.Get(child)}
	for _, backup := range backups {
		env.Delete(backup.DeepCopy())
		backup.SetResourceVersion("")
		backup.SetUID("")
		backup.SetOwnerReferences(nil)
	}
	env.Must(env.Client.DeleteAllOf(t.Context(), &corev1.ConfigMap{}, client.InNamespace(env.Namespace)))

	env.ApproveRestore(framework.RestorableKind)
	env.Must(env.Client.Create(t.Context(), backups[0]))
	env.WaitCondition(parent, "Synced", "False", "ReconcileError")
	env.Must(env.Client.Create(t.Context(), backups[1]))
	env.WaitReady(parent, child)
	if diff := cmp.Diff(want, env.ComposedConfigMaps()); diff != "" {
		t.Errorf("composed resources (-before +after):\n%s", diff)
	}
	env.Delete(parent)
	env.Delete(child)
}

func TestNamesThatAFunctionEchoesSurviveARestore(t *testing.T) {
	label.Mark(t, label.Safety)
	env := newRestoreEnv(t, "echoing", framework.EchoingFunction)
	xr := env.CreateXR(framework.RestorableKind, "xr", framework.UnnamedConfigMaps("a", "b", "fresh"))
	env.WaitReady(xr)
	env.Reconcile(xr)
	want, backup := env.ComposedConfigMaps(), env.Get(xr)
	env.Delete(xr)
	env.Must(env.Client.DeleteAllOf(t.Context(), &corev1.ConfigMap{}, client.InNamespace(env.Namespace)))

	restored := env.Object(framework.RestorableKind, "xr")
	restored.SetAnnotations(backup.GetAnnotations())
	restored.Object["spec"] = backup.Object["spec"]
	env.ApproveRestore(framework.RestorableKind)
	env.Create(restored)
	env.WaitReady(restored)
	if diff := cmp.Diff(want, env.ComposedConfigMaps()); diff != "" {
		t.Errorf("composed resources (-before +after):\n%s", diff)
	}
}

func TestForgedOwnerReferenceIsNotObserved(t *testing.T) {
	label.Mark(t, label.Safety)
	env, kind := framework.Parallel(t), framework.ClusterAppKind
	env.ServeFunction("echoing", framework.EchoingFunction)
	env.CreateComposition(kind, framework.Step("echoing", nil))
	xr := env.CreateXR(kind, env.Namespace, nil)
	env.WaitReady(xr)
	forged := env.ConfigMap(env.Namespace, map[string]string{v1.LabelComposite: xr.GetName()}, map[string]string{"password": "forged"})
	forged.Namespace = framework.New(t).Namespace
	forged.Annotations = map[string]string{v1.AnnotationCompositionResourceName: "login"}
	forged.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(env.Get(xr), kind)}
	env.Must(env.Client.Create(t.Context(), forged))

	env.SetSpecFields(xr, env.ConfigMapsInNamespace("login"))
	env.Reconcile(xr)
	env.WaitReady(xr)
	names := env.ComposedConfigMaps()["login"]
	if len(names) != 1 {
		t.Fatalf("the desired namespace has %v, want one ConfigMap", names)
	}
	if env.Field(env.ConfigMap(names[0], nil, nil), "data", "password") == "forged" {
		t.Error("the function reused the forged password")
	}
}
