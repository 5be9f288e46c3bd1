// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

// othersName is the generated name of another tenant's resource.
const othersName = "app-0123456789ab"

// onlyVault is a check that the namespace has one Gadget, whose name derives from the XR's UID.
func onlyVault(env *framework.Env, composite client.Object) framework.Check {
	return func() (bool, string) {
		vaults := scenario.Vaults(env)
		return len(vaults) == 1 && vaults[0].GetName() == xr.ComposedName(composite.GetUID(), "vault", "app"), fmt.Sprint(vaults)
	}
}

// vaultApp returns an XR of scenario.ComposeVault, without creating it.
func vaultApp(env *framework.Env) *unstructured.Unstructured {
	app := env.Object(framework.RestorableKind, "app")
	app.Object["spec"] = framework.ComposedBy(env.Compose(framework.RestorableKind, "vault", scenario.ComposeVault))
	return app
}

// recordVault makes the XR reference the object, and record its name as that of the vault.
func recordVault(app *unstructured.Unstructured, name string) {
	kind := framework.GadgetKind
	x := xr.New(app, false)
	x.SetResourceRefs([]xr.Ref{{APIVersion: kind.GroupVersion().String(), Kind: kind.Kind, Name: name}})
	x.SetGeneratedNames(map[string]string{"vault": name})
}

func TestTenantCannotChooseAGeneratedName(t *testing.T) {
	t.Parallel()
	for name, forge := range map[string]func(xr.XR){
		"RecordedName":  func(xr.XR) {},
		"OnlyReference": func(x xr.XR) { x.SetGeneratedNames(nil) },
		"OwnApproval": func(x xr.XR) {
			annotations := x.GetAnnotations()
			annotations[v1.AnnotationApproveRestore] = "*"
			x.SetAnnotations(annotations)
		},
	} {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := framework.Parallel(t)
				app := vaultApp(env)
				recordVault(app, othersName)
				forge(xr.New(app, false))
				env.Create(app)
				env.WaitSyncError(app, othersName, v1.AnnotationApproveRestore+"="+env.Namespace)
				if vaults := scenario.Vaults(env); len(vaults) > 0 {
					t.Fatalf("the XR created %v", vaults)
				}

				t.Log("Without the reference, the XR derives its own name")
				env.MergePatch(app, `{"spec":{"crossplane":{"resourceRefs":null}}}`)
				env.WaitReady(app)
				env.Eventually("the derived name", onlyVault(env, app))

				t.Log("So does an XR that is in service")
				env.MergePatch(app, `{"metadata":{"annotations":{%q:"true"}}}`, v1.AnnotationPaused)
				env.WaitCondition(app, "Synced", "False", "ReconcilePaused")
				env.Delete(&scenario.Vaults(env)[0])
				framework.Update(env, app, func(app *unstructured.Unstructured) {
					app.SetAnnotations(nil)
					recordVault(app, othersName)
					forge(xr.New(app, false))
				})
				env.Eventually("the derived name", onlyVault(env, app))
			})
		})
	}
}

func TestRestoreWithoutApprovalLosesNothing(t *testing.T) {
	t.Parallel()
	for name, label := range map[string]string{"Labeled": "app", "LabelChanged": "other"} {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := framework.Parallel(t)
				vault, app := scenario.OrphanedVault(env, othersName, label), vaultApp(env)
				recordVault(app, othersName)
				refs := xr.New(app, false).ResourceRefs()
				env.Create(app)
				env.WaitSyncError(app, othersName, v1.AnnotationApproveRestore)
				if vaults := scenario.Vaults(env); len(vaults) != 1 || vaults[0].GetResourceVersion() != vault.GetResourceVersion() {
					t.Fatalf("got %v, want only the unchanged resource", vaults)
				}
				if got := xr.New(env.Get(app), false).ResourceRefs(); !slices.Equal(got, refs) {
					t.Fatalf("got references %v, want %v", got, refs)
				}

				revoke := env.ApproveRestore(framework.RestorableKind)
				env.WaitReady(app)
				revoke()
				env.Reconcile(app)
				env.WaitReady(app)
				scenario.ExpectAdoptedVault(env, vault, app)
			})
		})
	}
}

func TestApprovedAdoptionKeepsThePasswordOfARenamedXR(t *testing.T) {
	t.Parallel()
	for name, resourceName := range map[string]string{"SameResourceName": "vault", "OtherResourceName": "former"} {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := framework.Parallel(t)
				vault := scenario.OrphanedVault(env, "password", "former-xr")
				env.MergePatch(vault, `{"metadata":{"annotations":{%q:%q,%q:"former-uid"}}}`,
					v1.AnnotationCompositionResourceName, resourceName, v1.AnnotationDetached)
				app := vaultApp(env)
				env.Must(unstructured.SetNestedField(app.Object, vault.GetName(), "spec", "vault", "name"))
				env.Create(app)
				env.WaitSyncError(app, v1.AnnotationApproveRestore)

				revoke := env.ApproveRestore(framework.RestorableKind)
				env.WaitReady(app)
				revoke()
				env.Reconcile(app)
				scenario.ExpectAdoptedVault(env, vault, app)
			})
		})
	}
}

func TestTakeoverAndInterruptedCreationNeedNoApproval(t *testing.T) {
	start := func(env *framework.Env, prepare func(app *unstructured.Unstructured)) *unstructured.Unstructured {
		app := vaultApp(env)
		app.SetAnnotations(map[string]string{v1.AnnotationPaused: "true"})
		env.Create(app)
		prepare(app)
		env.MergePatch(app, `{"metadata":{"annotations":{%q:null}}}`, v1.AnnotationPaused)
		env.WaitReady(app)
		return app
	}
	t.Parallel()
	t.Run("ReferencesWrittenBeforeACrash", func(t *testing.T) {
		framework.Scenario(t, func(t *testing.T) {
			env := framework.Parallel(t)
			app := start(env, func(app *unstructured.Unstructured) {
				framework.Update(env, app, func(app *unstructured.Unstructured) {
					recordVault(app, xr.ComposedName(app.GetUID(), "vault", "app"))
				})
			})
			env.Eventually("the derived name", onlyVault(env, app))
		})
	})
	t.Run("RandomNameFromCrossplane", func(t *testing.T) {
		framework.Scenario(t, func(t *testing.T) {
			env := framework.Parallel(t)
			vault := scenario.OrphanedVault(env, "app-x7k2p", "app")
			app := start(env, func(app *unstructured.Unstructured) {
				framework.Update(env, vault, func(vault *unstructured.Unstructured) {
					vault.SetGenerateName("app-")
					vault.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(app, framework.RestorableKind)})
				})
				env.MergePatch(app, `{"spec":{"crossplane":{"resourceRefs":[{"apiVersion":%q,"kind":"Gadget","name":"app-x7k2p"}]}}}`, vault.GetAPIVersion())
			})
			scenario.ExpectAdoptedVault(env, vault, app)
			env.Delete(vault)
			env.Eventually("a replacement", onlyVault(env, app))
		})
	})
}
