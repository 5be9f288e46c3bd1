// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/claimtest"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

// These tests send the applies of Crossplane 2d040d2 as dry runs, so that the operator cannot repair
// their effects. The managers are spelled out, because the operator's constants are under test.
const crossplaneXRManager = "apiextensions.crossplane.io/composite"

func crossplaneComposedManager(xr *unstructured.Unstructured) string {
	return fmt.Sprintf("apiextensions.crossplane.io/composed/%x", sha256.Sum256([]byte(xr.GetName()+xr.GetKind()+"."+xr.GroupVersionKind().Group)))
}

// survivesRollback is a check that applying only resourceRefs, at the path, changes nothing in the XR
// but to remove the operator's annotations.
func survivesRollback(env *framework.Env, xr *unstructured.Unstructured, path ...string) framework.Check {
	return func() (bool, string) {
		before, after := env.Get(xr), env.Object(xr.GroupVersionKind(), xr.GetName())
		after.SetNamespace(xr.GetNamespace())
		refs, _, _ := unstructured.NestedSlice(before.Object, path...)
		env.Must(unstructured.SetNestedSlice(after.Object, refs, path...))
		scenario.DryRunApply(env, after, crossplaneXRManager)
		essence := func(u *unstructured.Unstructured) []any {
			return []any{u.Object["spec"], u.GetLabels(), u.GetFinalizers()}
		}
		diff := cmp.Diff(essence(before), essence(after))
		return diff == "" && !strings.Contains(fmt.Sprint(after.GetAnnotations()), "crosswatch.io/"), fmt.Sprint(diff, after.GetAnnotations())
	}
}

// losesKeyAfterRollback is a check that Crossplane could remove the key b from the XR's ConfigMap.
func losesKeyAfterRollback(env *framework.Env, xr *unstructured.Unstructured) framework.Check {
	return func() (bool, string) {
		desired := env.Object(scenario.ConfigMapKind, xr.GetName())
		desired.Object["data"] = map[string]any{"a": "1"}
		scenario.DryRunApply(env, desired, crossplaneComposedManager(xr))
		return cmp.Equal(desired.Object["data"], map[string]any{"a": "1"}), fmt.Sprint(desired.Object)
	}
}

// createPinnedXR creates a Manual XR whose ConfigMap has its name. A second one has a generated name.
func createPinnedXR(env *framework.Env, name string) *unstructured.Unstructured {
	env.T.Helper()
	xr := env.CreateXR(framework.AppKind, name, env.ParseYAML(`{crossplane: {compositionUpdatePolicy: Manual}, resources: {
		named: {apiVersion: v1, kind: ConfigMap, metadata: {name: %s}, data: {a: "1", b: "2"}}, generated: {apiVersion: v1, kind: ConfigMap}}}`, name))
	env.WaitReady(xr)
	return xr
}

func TestRollbackKeepsSelectionAndRemovesFields(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env, _ := scenario.NewApp(t, "from-spec", framework.FromSpecFunction)
		xr := createPinnedXR(env, "xr")
		env.Eventually("the XR to survive a rollback", survivesRollback(env, xr, "spec", "crossplane", "resourceRefs"))
		env.Eventually("the key to be removable", losesKeyAfterRollback(env, xr))
	})
}

// The operator also chooses the connection Secret of a claim's XR.
func TestRollbackKeepsSelectionOfAClaimsXR(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := claimtest.NewTeams(t)
		claim := env.CreateClaim("db", map[string]any{
			"size": "s", "compositionUpdatePolicy": "Manual", "composeIn": env.Namespace, "writeConnectionSecretToRef": claimtest.Named("login"),
		})
		env.WaitReady(claim)
		env.Eventually("the XR to survive a rollback", survivesRollback(env.Env.Env, env.XROf(claim), "spec", "resourceRefs"))
	})
}
