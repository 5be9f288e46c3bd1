// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package integration

import (
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// othersName is the generated name of another tenant's resource.
const othersName = "app-0123456789ab"

// composeVault composes the Gadget "vault" with a generated password in spec.color. It has the XR's
// spec.vault as metadata or, with spec.echo, the observed name, as many functions return it.
func composeVault(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp := respond.To(req)
	observed, _ := respond.ObservedComposed(req, "vault")
	password, found, _ := unstructured.NestedString(observed, "spec", "color")
	if !found {
		password = rand.Text()
	}
	vault := framework.Gadget("", map[string]any{"color": password})
	if metadata, ok, _ := unstructured.NestedMap(respond.Observed(req), "spec", "vault"); ok {
		vault["metadata"] = metadata
	}
	if echo, _, _ := unstructured.NestedBool(respond.Observed(req), "spec", "echo"); echo {
		name, _, _ := unstructured.NestedString(observed, "metadata", "name")
		vault["metadata"] = map[string]any{"name": name}
	}
	respond.Desire(rsp, "vault", vault, fnv1.Ready_READY_TRUE)
	return rsp, nil
}

func (env safetyEnv) vaults() []unstructured.Unstructured {
	env.T.Helper()
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(framework.GadgetKind)
	env.Must(env.Client.List(env.T.Context(), list, client.InNamespace(env.Namespace)))
	return list.Items
}

// onlyVault is a check that the namespace has one Gadget, whose name derives from the XR's UID.
func (env safetyEnv) onlyVault(composite client.Object) framework.Check {
	return func() (bool, string) {
		vaults := env.vaults()
		return len(vaults) == 1 && vaults[0].GetName() == xr.ComposedName(composite.GetUID(), "vault", "app"), fmt.Sprint(vaults)
	}
}

// vaultApp returns an XR of composeVault, without creating it.
func (env safetyEnv) vaultApp() *unstructured.Unstructured {
	app := env.Object(framework.RestorableKind, "app")
	app.Object["spec"] = framework.ComposedBy(env.Compose(framework.RestorableKind, "vault", composeVault))
	return app
}

// recordVault makes the XR reference the object, and record its name as that of the vault.
func recordVault(app *unstructured.Unstructured, kind schema.GroupVersionKind, name string) {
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
			env := safetyEnv{framework.Parallel(t)}
			app := env.vaultApp()
			recordVault(app, framework.GadgetKind, othersName)
			forge(xr.New(app, false))
			env.Create(app)
			env.WaitSyncError(app, othersName, v1.AnnotationApproveRestore+"="+env.Namespace)
			if vaults := env.vaults(); len(vaults) > 0 {
				t.Fatalf("the XR created %v", vaults)
			}

			t.Log("Without the reference, the XR derives its own name")
			env.MergePatch(app, `{"spec":{"crossplane":{"resourceRefs":null}}}`)
			env.WaitReady(app)
			env.Eventually("the derived name", env.onlyVault(app))

			t.Log("So does an XR that is in service")
			env.MergePatch(app, `{"metadata":{"annotations":{%q:"true"}}}`, v1.AnnotationPaused)
			env.WaitCondition(app, "Synced", "False", "ReconcilePaused")
			env.Delete(&env.vaults()[0])
			framework.Update(env.Env, app, func(app *unstructured.Unstructured) {
				app.SetAnnotations(nil)
				recordVault(app, framework.GadgetKind, othersName)
				forge(xr.New(app, false))
			})
			env.Eventually("the derived name", env.onlyVault(app))
		})
	}
}

func TestGeneratedNameDoesNotPassFromADecoy(t *testing.T) {
	env := safetyEnv{framework.Parallel(t)}
	app := env.vaultApp()
	recordVault(app, corev1.SchemeGroupVersion.WithKind("ConfigMap"), othersName)
	app.SetAnnotations(map[string]string{v1.AnnotationPaused: "true"})
	app.Object["spec"].(map[string]any)["echo"] = true
	env.Create(app)
	decoy := env.ConfigMap(othersName, nil, nil)
	decoy.Annotations = map[string]string{v1.AnnotationCompositionResourceName: "vault"}
	decoy.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(app, framework.RestorableKind)}
	env.Create(decoy)
	env.MergePatch(app, `{"metadata":{"annotations":null}}`)

	env.WaitSyncError(app, othersName, v1.AnnotationApproveRestore)
	if vaults := env.vaults(); len(vaults) > 0 {
		t.Errorf("the XR created %v", vaults)
	}
}

// The claim gives its XR the name and the label of the deleted XR that composed the orphan.
func TestClaimCannotAdoptAnOrphanByName(t *testing.T) {
	env := safetyEnv{framework.Parallel(t)}
	orphan := env.orphanedVault("vault", env.Namespace)
	claim := env.CreateXR(framework.TeamKind, "claim", map[string]any{
		"compositionRef": map[string]any{"name": env.Compose(framework.XTeamKind, "vault", composeVault)},
		"resourceRef":    map[string]any{"apiVersion": framework.XTeamKind.GroupVersion().String(), "kind": framework.XTeamKind.Kind, "name": env.Namespace},
		"vault":          map[string]any{"namespace": env.Namespace, "name": "vault"},
	})
	composite := env.Object(framework.XTeamKind, env.Namespace)
	composite.SetNamespace("")
	env.WaitSyncError(composite, "vault", v1.AnnotationApproveRestore)
	if got := env.Get(orphan); got.GetResourceVersion() != orphan.GetResourceVersion() {
		t.Fatalf("the orphan changed: %v", got)
	}

	t.Log("The command in the message approves the claim's namespace")
	command := strings.Split(env.Condition(composite, "Synced")["message"].(string), "`")[1]
	_, err := env.Cluster.Plane.Kubectl(t.Context(), strings.Fields(strings.ReplaceAll(command, "'", ""))[1:]...)
	env.Must(err)
	env.WaitReady(claim)
	env.expectAdoptedVault(orphan, composite)
}

// orphanedVault creates a composed resource as a backup tool restores it.
func (env safetyEnv) orphanedVault(name, composite string) *unstructured.Unstructured {
	env.T.Helper()
	vault := env.Object(framework.GadgetKind, name)
	vault.SetLabels(map[string]string{v1.LabelComposite: composite})
	vault.SetAnnotations(map[string]string{v1.AnnotationCompositionResourceName: "vault"})
	vault.Object["spec"] = map[string]any{"color": "original"}
	env.Create(vault)
	return vault
}

func (env safetyEnv) expectAdoptedVault(vault, composite client.Object) {
	env.T.Helper()
	vaults := env.vaults()
	if len(vaults) != 1 || vaults[0].GetUID() != vault.GetUID() || !metav1.IsControlledBy(&vaults[0], env.Get(composite)) ||
		env.Field(vault, "spec", "color") != "original" {
		env.T.Errorf("got %v, want only the original resource with its password, controlled by the XR", vaults)
	}
}

func TestRestoreWithoutApprovalLosesNothing(t *testing.T) {
	t.Parallel()
	for name, label := range map[string]string{"Labeled": "app", "LabelChanged": "other"} {
		t.Run(name, func(t *testing.T) {
			env := safetyEnv{framework.Parallel(t)}
			vault, app := env.orphanedVault(othersName, label), env.vaultApp()
			recordVault(app, framework.GadgetKind, othersName)
			refs := xr.New(app, false).ResourceRefs()
			env.Create(app)
			env.WaitSyncError(app, othersName, v1.AnnotationApproveRestore)
			if vaults := env.vaults(); len(vaults) != 1 || vaults[0].GetResourceVersion() != vault.GetResourceVersion() {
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
			env.expectAdoptedVault(vault, app)
		})
	}
}

func TestTakeoverAndInterruptedCreationNeedNoApproval(t *testing.T) {
	start := func(env safetyEnv, prepare func(app *unstructured.Unstructured)) *unstructured.Unstructured {
		app := env.vaultApp()
		app.SetAnnotations(map[string]string{v1.AnnotationPaused: "true"})
		env.Create(app)
		prepare(app)
		env.MergePatch(app, `{"metadata":{"annotations":{%q:null}}}`, v1.AnnotationPaused)
		env.WaitReady(app)
		return app
	}
	t.Parallel()
	t.Run("ReferencesWrittenBeforeACrash", func(t *testing.T) {
		env := safetyEnv{framework.Parallel(t)}
		app := start(env, func(app *unstructured.Unstructured) {
			framework.Update(env.Env, app, func(app *unstructured.Unstructured) {
				recordVault(app, framework.GadgetKind, xr.ComposedName(app.GetUID(), "vault", "app"))
			})
		})
		env.Eventually("the derived name", env.onlyVault(app))
	})
	t.Run("RandomNameFromCrossplane", func(t *testing.T) {
		env := safetyEnv{framework.Parallel(t)}
		vault := env.orphanedVault("app-x7k2p", "app")
		app := start(env, func(app *unstructured.Unstructured) {
			framework.Update(env.Env, vault, func(vault *unstructured.Unstructured) {
				vault.SetGenerateName("app-")
				vault.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(app, framework.RestorableKind)})
			})
			env.MergePatch(app, `{"spec":{"crossplane":{"resourceRefs":[{"apiVersion":%q,"kind":"Gadget","name":"app-x7k2p"}]}}}`, vault.GetAPIVersion())
		})
		env.expectAdoptedVault(vault, app)
		env.Delete(vault)
		env.Eventually("a replacement", env.onlyVault(app))
	})
}
