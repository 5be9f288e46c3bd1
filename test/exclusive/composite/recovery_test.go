// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package composite

import (
	"maps"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// echoingNames is fromSpec, but returns the observed name and namespace of each resource, as
// function-patch-and-transform does. The resource "fresh" is exempt, to model a mixed pipeline.
func echoingNames(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp, err := fromSpec(req)
	for name, desired := range maps.Clone(rsp.GetDesired().GetResources()) {
		if observed, ok := respond.ObservedComposed(req, name); ok && name != "fresh" {
			object, metadata := desired.GetResource().AsMap(), observed["metadata"].(map[string]any)
			object["metadata"] = map[string]any{"name": metadata["name"], "namespace": metadata["namespace"]}
			respond.Desire(rsp, name, object, fnv1.Ready_READY_TRUE)
		}
	}
	return rsp, err
}

func TestW22NamesThatAFunctionEchoesSurviveARestore(t *testing.T) {
	env, kind, _ := newEnvWithFunction(t, "echoing", echoingNames)
	xr := env.CreateXR(kind, "xr", unnamedConfigMaps("a", "b", "fresh"))
	env.WaitReady(xr)
	env.requestReconcile(xr)
	want, backup := env.composedConfigMaps(), env.Get(xr)
	env.Delete(xr)
	env.Must(env.Client.DeleteAllOf(t.Context(), &corev1.ConfigMap{}, client.InNamespace(env.Namespace)))

	restored := env.Object(kind, "xr")
	restored.SetAnnotations(backup.GetAnnotations())
	restored.Object["spec"] = backup.Object["spec"]
	env.ApproveRestore(kind)
	env.Create(restored)
	env.WaitReady(restored)
	if diff := cmp.Diff(want, env.composedConfigMaps()); diff != "" {
		t.Errorf("composed resources (-before +after):\n%s", diff)
	}
}

// clusterScopedEchoing defines a cluster-scoped kind that echoingNames composes.
func clusterScopedEchoing(t *testing.T, name string) (*testEnv, schema.GroupVersionKind) {
	t.Helper()
	env := newEnv(t)
	env.StartOperator()
	env.ServeFunction("echoing", echoingNames)
	env.Create(framework.XRD(name, v1.ScopeCluster, framework.OpenSchema))
	kind := env.WaitEstablished(name)
	env.CreateComposition(kind, framework.Step("echoing", nil))
	return env, kind
}

// configMapsInNamespace is unnamedConfigMaps for a cluster-scoped XR.
func (env *testEnv) configMapsInNamespace(names ...string) map[string]any {
	spec := unnamedConfigMaps(names...)
	for _, resource := range spec["resources"].(map[string]any) {
		resource.(map[string]any)["metadata"] = map[string]any{"namespace": env.Namespace}
	}
	return spec
}

func TestW23ForgedOwnerReferenceIsNotObserved(t *testing.T) {
	env, kind := clusterScopedEchoing(t, "Targeted")
	xr := env.CreateXR(kind, "xr", nil)
	env.WaitReady(xr)
	forged := env.ConfigMap(env.Namespace, map[string]string{v1.LabelComposite: "xr"}, map[string]string{"password": "forged"})
	forged.Namespace = metav1.NamespaceDefault
	forged.Annotations = map[string]string{v1.AnnotationCompositionResourceName: "login"}
	forged.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(env.Get(xr), kind)}
	env.Must(env.Client.Create(t.Context(), forged))

	env.setSpecFields(xr, env.configMapsInNamespace("login"))
	env.requestReconcile(xr)
	names := env.composedConfigMaps()["login"]
	if len(names) != 1 {
		t.Fatalf("the desired namespace has %v, want one ConfigMap", names)
	}
	if env.Field(env.ConfigMap(names[0], nil, nil), "data", "password") == "forged" {
		t.Error("the function reused the forged password")
	}
}

func TestW23ReplacedClusterScopedXRFindsItsResources(t *testing.T) {
	env, kind := clusterScopedEchoing(t, "ClusterReplaced")
	xr := env.CreateXR(kind, "xr", env.configMapsInNamespace("login", "first", "second"))
	env.WaitReady(xr)
	want := env.composedConfigMaps()
	login := env.ConfigMap(want["login"][0], nil, nil)
	password := env.Field(login, "data", "password")
	replace := func(names ...string) {
		framework.Update(env.Env, xr, func(x *unstructured.Unstructured) { x.Object["spec"] = env.configMapsInNamespace(names...) })
	}
	check := func(removed string) {
		env.requestReconcile(xr)
		delete(want, removed)
		if diff := cmp.Diff(want, env.composedConfigMaps()); diff != "" {
			t.Errorf("composed resources without %s (-want +got):\n%s", removed, diff)
		}
		if got := env.Field(login, "data", "password"); got != password {
			t.Errorf("the password changed from %v to %v", password, got)
		}
	}

	replace("login", "second")
	check("first")

	env.Operators[0].Stop()
	replace("login")
	env.StartOperator()
	check("second")
}

func TestW23ReplacedXRFindsResourcesThatTheCacheLacks(t *testing.T) {
	proxy := framework.StartFaultProxy(t)
	env, kind, _ := newEnvWithFunction(t, "from-spec", fromSpec, func(_ *app.Options, cfg *rest.Config) { *cfg = *proxy.Config() })

	// The specs name one ConfigMap, which exists before the XR adopts it.
	specOf := func(names ...string) map[string]any {
		spec := unnamedConfigMaps(append(names, "adopted")...)
		env.Must(unstructured.SetNestedField(spec, "adopted", "resources", "adopted", "metadata", "name"))
		return spec
	}
	env.Create(env.ConfigMap("adopted", nil, nil))
	xr := env.CreateXR(kind, "xr", unnamedConfigMaps("cached"))
	env.WaitReady(xr)
	env.Eventually("a watch to freeze", func() (bool, string) {
		return proxy.Freeze(faults.Resource("", "configmaps")) > 0, "no open watch"
	})
	env.setSpecFields(xr, specOf("cached", "created", "optional"))
	env.requestReconcile(xr)
	passwords := func() map[string]any {
		byName := map[string]any{}
		for _, names := range env.composedConfigMaps() {
			for _, name := range names {
				byName[name] = env.Field(env.ConfigMap(name, nil, nil), "data", "password")
			}
		}
		return byName
	}
	want := passwords()
	optional := env.composedConfigMaps()["optional"][0]

	framework.Update(env.Env, xr, func(x *unstructured.Unstructured) { x.Object["spec"] = specOf("cached", "created") })
	env.requestReconcile(xr)
	if diff := cmp.Diff(want, passwords()); diff != "" {
		t.Errorf("passwords by ConfigMap (-want +got):\n%s", diff)
	}

	// The XR has found the resource that it no longer desires, and deletes it once the watch is current.
	if message := env.WaitCondition(xr, "DeletionsHeld", "True", "WatchNotCurrent"); !strings.Contains(message, optional) {
		t.Errorf("the condition does not name %s: %s", optional, message)
	}
	proxy.Cut(faults.Abruptly, faults.Resource("", "configmaps"))
	delete(want, optional)
	env.Eventually("the undesired resource to be deleted", func() (bool, string) {
		diff := cmp.Diff(want, passwords())
		return diff == "", diff
	})
}
