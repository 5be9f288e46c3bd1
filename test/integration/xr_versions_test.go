// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/kube/apply"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/claimtest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

// migrateStorage stores the objects, which are in v2, in the CRD's storage version v2.
func migrateStorage(env *framework.Env, crd *extv1.CustomResourceDefinition, objects ...*unstructured.Unstructured) {
	env.T.Helper()
	for _, obj := range objects {
		// The API server serves a version only once it also uses the storage version of the same update.
		env.Eventually("v2 to be served", framework.Succeeds(func() error {
			return env.Client.Patch(env.T.Context(), obj, client.RawPatch(types.MergePatchType, []byte(`{}`)))
		}))
	}
	env.Must(env.Client.Status().Patch(env.T.Context(), crd, client.RawPatch(types.MergePatchType, []byte(`{"status":{"storedVersions":["v2"]}}`))))
}

// omitsV1 is a check that nothing in the object names v1 of the API group, except for the managed
// fields of the manager "user".
func omitsV1(env *framework.Env, obj *unstructured.Unstructured, group string) framework.Check {
	return func() (bool, string) {
		live := env.Get(obj)
		live.SetManagedFields(slices.DeleteFunc(live.GetManagedFields(), func(e metav1.ManagedFieldsEntry) bool { return e.Manager == "user" }))
		text := fmt.Sprint(live.Object)
		return live.GetUID() != "" && !strings.Contains(text, group+"/v1"), text
	}
}

func TestComposedKindRemovesTheAppliedVersion(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.Parallel(t)
	kind := scenario.PrivateKind(env, "disks", "Disk", extv1.NamespaceScoped)
	script := func(spec map[string]any) scenario.Script {
		disk := scenario.NewResource(kind, "disk")
		disk.Spec = spec
		return scenario.Script{Resources: scenario.Resources{"disk": disk}}
	}
	composition := scenario.ComposeScript(env, framework.AppKind, "disk", script(map[string]any{"a": "1", "b": "2"}))
	xr := env.CreateXR(framework.AppKind, "xr", framework.ComposedBy(composition.Name))
	env.WaitReady(xr)
	env.Must(env.Client.Patch(t.Context(), env.Object(kind, "disk"), client.RawPatch(types.MergePatchType, []byte(`{"spec":{"c":"3"}}`)), client.FieldOwner("provider")))
	// This object has the managed fields of an XR that was last written in v1.
	earlier := env.Object(kind, "earlier")
	earlier.SetLabels(map[string]string{v1.LabelComposite: "earlier"})
	env.Must(env.Client.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(earlier), client.FieldOwner(v1.CompositeFieldManager)))
	env.MergePatch(earlier, `{"spec":{"a":"1"}}`)

	crd := &extv1.CustomResourceDefinition{Name: "disks." + kind.Group}
	framework.Update(env, crd, func(c *extv1.CustomResourceDefinition) {
		c.Spec.Versions = append(c.Spec.Versions, *c.Spec.Versions[0].DeepCopy())
		c.Spec.Versions[0].Storage, c.Spec.Versions[1].Name = false, "v2"
	})
	kind.Version = "v2"
	disk, earlier := env.Object(kind, "disk"), env.Object(kind, "earlier")
	migrateStorage(env, crd, disk, earlier)
	framework.Update(env, crd, func(c *extv1.CustomResourceDefinition) { c.Spec.Versions = c.Spec.Versions[1:] })
	env.Eventually("the API server to reject applies", func() (bool, string) {
		err := env.Client.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(env.Object(kind, "earlier")), client.FieldOwner("user"), client.DryRunAll)
		return err != nil && strings.Contains(err.Error(), "invalid group/version"), fmt.Sprint(err)
	})

	scenario.EditScript(env, composition, script(map[string]any{"a": "2"}))
	env.Eventually("the operator to remove only its own field", env.HasField(disk, map[string]any{"a": "2", "c": "3"}, "spec"))
	env.WaitReady(xr)
	env.Eventually("the resource to omit v1", omitsV1(env, disk, kind.Group))
	env.Eventually("the XR to omit v1", omitsV1(env, xr, kind.Group))

	t.Log("The migration of an XR takes effect although a user's entry names the removed version")
	migrated, err := apply.NewApplier(dynamic.NewForConfigOrDie(env.Cluster.AdminConfig())).MigrateXR(t.Context(), kind.GroupVersion().WithResource("disks"), env.Get(earlier))
	env.Must(err)
	if !slices.ContainsFunc(migrated.GetManagedFields(), func(e metav1.ManagedFieldsEntry) bool {
		return e.Manager == v1.CompositeFieldManager && e.APIVersion == migrated.GetAPIVersion()
	}) {
		t.Errorf("the operator's entry was not moved to v2: %v", migrated.GetManagedFields())
	}
}

// The fields must move before the version is removed, because they would block a user's applies.
func TestXRsAndClaimsLeaveTheirPreviousVersion(t *testing.T) {
	env := claimtest.NewTeams(t)
	xrd := claimtest.XRD(env.Group(), "Store")
	env.Create(xrd)
	env.WaitOffered(xrd)
	xrKind := xrd.GetCompositeGroupVersionKind()
	env.Create(claimtest.Composition(xrd.Name, xrKind, env.Function))
	claim := env.Object(xrKind.GroupVersion().WithKind("Store"), "db") // deleted with the XRD
	claim.Object["spec"] = map[string]any{"size": "s", "composeIn": env.Namespace, "writeConnectionSecretToRef": claimtest.Named("login")}
	env.Eventually("the claim to be created", framework.Succeeds(func() error { return env.Client.Create(t.Context(), claim, client.FieldOwner("user")) }))
	env.WaitReady(claim)
	env.WaitSecret("login", "s")
	xrName, _ := env.Field(claim, "spec", "resourceRef", "name").(string)

	framework.Update(env.Env.Env, xrd, func(d *v1.CompositeResourceDefinition) {
		d.Spec.Versions = append(d.Spec.Versions, *d.Spec.Versions[0].DeepCopy())
		d.Spec.Versions[0].Referenceable, d.Spec.Versions[1].Name = false, "v2"
	})
	xrKind.Version = "v2"
	env.Create(claimtest.Composition("v2."+xrd.Name, xrKind, env.Function))
	claim, xr := env.Object(xrKind.GroupVersion().WithKind("Store"), "db"), env.Object(xrKind, xrName)
	xr.SetNamespace("")
	env.Eventually("v2 to be served", framework.Succeeds(func() error {
		patch := fmt.Appendf(nil, `{"spec":{"compositionRef":{"name":"v2.%s"}}}`, xrd.Name)
		return env.Client.Patch(t.Context(), claim, client.RawPatch(types.MergePatchType, patch), client.FieldOwner("user"))
	}))
	composed := env.Object(scenario.ConfigMapKind, env.ComposedConfigMaps()["data"][0])
	for _, obj := range []*unstructured.Unstructured{claim, xr, composed, env.Get(env.Secret("login"))} {
		env.Eventually(obj.GetKind()+" to omit v1", omitsV1(env.Env.Env, obj, env.Group()))
	}
}
