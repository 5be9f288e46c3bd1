// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package composite

import (
	"crypto/rand"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

func TestW10GeneratedConnectionPasswordIsStable(t *testing.T) {
	env := newEnv(t)
	env.StartOperator()
	env.ExpectForbidden("secrets")
	env.Grant(rbacv1.PolicyRule{APIGroups: []string{""}, Resources: []string{"secrets"}, Verbs: []string{"get", "list", "watch", "create", "patch"}})
	env.ServeFunction("connection", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		password, ok := req.GetObserved().GetComposite().GetConnectionDetails()["password"]
		if !ok {
			password = []byte(rand.Text())
		}
		respond.Connection(rsp, "password", password)
		return rsp, nil
	})
	env.Create(framework.XRD("Connected", v1.ScopeLegacyCluster, framework.OpenSchema))
	kind := env.WaitEstablished("Connected")
	env.CreateComposition(kind, framework.Step("connection", nil))
	xr := env.CreateXR(kind, "xr", env.parseYAML("writeConnectionSecretToRef: {namespace: %s, name: details}", env.Namespace))
	env.WaitReady(xr)

	secret := env.Get(env.Object(corev1.SchemeGroupVersion.WithKind("Secret"), "details"))
	env.requestReconcile(xr)
	if now := env.Get(secret); now.GetResourceVersion() != secret.GetResourceVersion() {
		t.Errorf("the Secret changed from %v to %v", secret.Object["data"], now.Object["data"])
	}
}

func TestW11PausedXRIsNotFinalized(t *testing.T) {
	env, kind, _ := newEnvWithFunction(t, "from-spec", fromSpec)
	xr := env.CreateXR(kind, "xr", nil)
	env.WaitReady(xr)
	// The operator first sees the XR when it is both paused and deleted, so the condition proves
	// that it has reconciled the deletion.
	env.Operators[0].Stop()
	env.setAnnotation(xr, v1.AnnotationPaused, "true")
	env.Must(env.Client.Delete(t.Context(), xr))
	env.StartOperator()
	env.WaitCondition(xr, "Synced", "False", "ReconcilePaused")

	env.setAnnotation(xr, v1.AnnotationPaused, "false")
	env.Eventually("the XR to be deleted", env.HasField(xr, nil, "metadata", "uid"))
}

func TestW13ForegroundDeletionIsReportedInReady(t *testing.T) {
	env, kind, _ := newEnvWithFunction(t, "from-spec", fromSpec)
	xr := env.CreateXR(kind, "xr", env.parseYAML(`resources: {a: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, finalizers: [example.org/hold]}}}`))
	env.WaitReady(xr)
	env.Must(env.Client.Delete(t.Context(), xr, client.PropagationPolicy(metav1.DeletePropagationForeground)))
	env.WaitCondition(xr, "Ready", "False", "Deleting")
	// Do not wait for the garbage collector to discover the kind.
	framework.Update(env.Env, xr, func(x *unstructured.Unstructured) { x.SetFinalizers(nil) })
}

func TestW19UserFieldsOfAnXRAreNotCoOwned(t *testing.T) {
	env, kind, _ := newEnvWithFunction(t, "from-spec", fromSpec)
	a, b := env.AddComposition(kind, "a", framework.Step("from-spec", nil)), env.AddComposition(kind, "b", framework.Step("from-spec", nil))
	apply := func(name, composition string, options ...client.ApplyOption) error {
		xr := env.Object(kind, name)
		xr.Object["spec"] = env.parseYAML("crossplane: {compositionRef: {name: %s}}", composition)
		if name == "set" {
			xr.SetLabels(map[string]string{v1.LabelComposite: composition})
		}
		return env.Client.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(xr), append(options, client.FieldOwner("gitops"))...)
	}

	set := env.Object(kind, "set")
	env.Must(apply("set", a))
	t.Cleanup(func() { env.Delete(set) })
	env.WaitReady(set)
	env.Must(apply("set", b))

	// The user first pins the Composition that the operator selected.
	pinned := env.CreateXR(kind, "pinned", nil)
	env.WaitReady(pinned)
	selected := env.Field(pinned, "spec", "crossplane", "compositionRef", "name").(string)
	env.Must(apply("pinned", selected))
	env.Eventually("the operator to release the field", framework.Succeeds(func() error { return apply("pinned", selected+"-2", client.DryRunAll) }))
}

func TestW20ClientSideFieldsOfCrossplaneAreRemoved(t *testing.T) {
	env, kind, _ := newEnvWithFunction(t, "from-spec", fromSpec)
	existing := env.ConfigMap("settings", map[string]string{"crossplane.io/in-use": "true"}, map[string]string{"a": "1", "b": "2"})
	existing.Annotations = map[string]string{v1.AnnotationCompositionResourceName: "settings"}
	existing.Finalizers = []string{"example.org/hold"}
	env.Must(env.Client.Create(t.Context(), existing, client.FieldOwner("crossplane")))
	framework.Update(env.Env, existing, func(c *corev1.ConfigMap) { c.Data["other"] = "3" })
	env.ApproveRestore(kind) // The object predates the XR, so it has no controller.

	xr := env.CreateXR(kind, "xr", env.parseYAML(`resources: {settings: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {a: "1"}}}`))
	env.WaitReady(xr)
	env.Eventually("b to be removed", env.HasField(existing, map[string]string{"a": "1", "other": "3"}, "data"))
	if live := env.Get(existing); len(live.GetFinalizers()) != 1 || live.GetLabels()["crossplane.io/in-use"] != "true" {
		t.Errorf("fields of other controllers were removed: %v", live.Object["metadata"])
	}

	env.Must(env.Client.Status().Patch(t.Context(), xr, client.RawPatch(types.MergePatchType, []byte(`{"status":{"reading":"old"}}`)), client.FieldOwner("crossplane")))
	env.Eventually("the stale status field to be removed", env.HasField(xr, nil, "status", "reading"))
}

// composedConfigMaps returns the names of the composed ConfigMaps by resource name.
func (env *testEnv) composedConfigMaps() map[string][]string {
	env.T.Helper()
	var list corev1.ConfigMapList
	env.Must(env.Client.List(env.T.Context(), &list, client.InNamespace(env.Namespace), client.HasLabels{v1.LabelComposite}))
	names := map[string][]string{}
	for _, item := range list.Items {
		if resource := item.Annotations[v1.AnnotationCompositionResourceName]; item.DeletionTimestamp == nil {
			names[resource] = append(names[resource], item.Name)
		}
	}
	return names
}

// unnamedConfigMaps returns a spec for fromSpec with one generated password per resource name.
func unnamedConfigMaps(names ...string) map[string]any {
	resources := map[string]any{}
	for _, name := range names {
		resources[name] = map[string]any{"apiVersion": "v1", "kind": "ConfigMap"}
	}
	return map[string]any{"resources": resources}
}

func TestW22RestoredXRKeepsGeneratedNames(t *testing.T) {
	env, kind, _ := newEnvWithFunction(t, "from-spec", fromSpec)
	xr := env.CreateXR(kind, "xr", unnamedConfigMaps("a", "b", "c", "later"))
	env.WaitReady(xr)
	want, backup := env.composedConfigMaps(), env.Get(xr)
	env.Delete(xr)
	env.Must(env.Client.DeleteAllOf(t.Context(), &corev1.ConfigMap{}, client.InNamespace(env.Namespace)))

	restored := env.Object(kind, "xr")
	restored.SetAnnotations(backup.GetAnnotations())
	restored.Object["spec"] = backup.Object["spec"]
	// A staged pipeline does not desire every resource right after a restore.
	unstructured.RemoveNestedField(restored.Object, "spec", "resources", "later")
	env.ApproveRestore(kind)
	env.Create(restored)
	env.WaitReady(restored)
	env.setSpecFields(restored, unnamedConfigMaps("a", "b", "c", "later"))
	env.requestReconcile(restored)
	if diff := cmp.Diff(want, env.composedConfigMaps()); diff != "" {
		t.Errorf("composed resources (-before +after):\n%s", diff)
	}
}

func TestW22RestoredXRWaitsForItsNestedXR(t *testing.T) {
	env, kind, _ := newEnvWithFunction(t, "from-spec", fromSpec)
	parent, child := env.CreateXR(kind, "parent", env.parseYAML(`resources: {child: {apiVersion: %s/v1, kind: Sample, metadata: {name: child},
		spec: {resources: {a: {apiVersion: v1, kind: ConfigMap}}}}}`, framework.Group)), env.Object(kind, "child")
	env.WaitReady(parent, child)
	env.Eventually("the nested kind to be recorded", env.HasField(parent, kind.GroupKind(), "metadata", "annotations", v1.AnnotationRestoreAfter))
	want := env.composedConfigMaps()
	backups := []*unstructured.Unstructured{env.Get(parent), env.Get(child)}
	for _, backup := range backups {
		env.Delete(backup.DeepCopy())
		backup.SetResourceVersion("")
		backup.SetUID("")
		backup.SetOwnerReferences(nil)
	}
	env.Must(env.Client.DeleteAllOf(t.Context(), &corev1.ConfigMap{}, client.InNamespace(env.Namespace)))

	env.ApproveRestore(kind)
	env.Must(env.Client.Create(t.Context(), backups[0]))
	env.WaitCondition(parent, "Synced", "False", "ReconcileError")
	env.Must(env.Client.Create(t.Context(), backups[1]))
	env.WaitReady(parent, child)
	if diff := cmp.Diff(want, env.composedConfigMaps()); diff != "" {
		t.Errorf("composed resources (-before +after):\n%s", diff)
	}
	env.Delete(parent)
	env.Delete(child)
}

func TestW23ReplacedXRFindsItsResources(t *testing.T) {
	for name, restart := range map[string]bool{"WhileRunning": false, "WhileStopped": true} {
		t.Run(name, func(t *testing.T) {
			env, kind, _ := newEnvWithFunction(t, "from-spec", fromSpec)
			xr := env.CreateXR(kind, "xr", unnamedConfigMaps("login", "optional"))
			env.WaitReady(xr)
			login := env.ConfigMap(env.composedConfigMaps()["login"][0], nil, nil)
			password := env.Field(login, "data", "password")

			if restart {
				env.Operators[0].Stop()
			}
			framework.Update(env.Env, xr, func(x *unstructured.Unstructured) {
				x.SetLabels(nil)
				x.SetAnnotations(nil)
				x.SetFinalizers(nil)
				x.Object["spec"] = unnamedConfigMaps("login")
			})
			if restart {
				env.StartOperator()
			}
			env.requestReconcile(xr)
			if got := env.Field(login, "data", "password"); got != password {
				t.Errorf("the password changed from %v to %v", password, got)
			}
			if diff := cmp.Diff(map[string][]string{"login": {login.Name}}, env.composedConfigMaps()); diff != "" {
				t.Errorf("composed resources (-want +got):\n%s", diff)
			}
		})
	}
}
