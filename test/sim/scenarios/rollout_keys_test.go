// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"testing"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

// composeInput composes the object in its input as the resource "db".
func composeInput(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	var in struct{ Object map[string]any }
	if err := respond.Input(req, &in); err != nil {
		return nil, err
	}
	rsp := respond.To(req)
	respond.Desire(rsp, "db", in.Object, fnv1.Ready_READY_TRUE)
	return rsp, nil
}

func TestRolloutThatLosesAKeyAwaitsApproval(t *testing.T) {
	label.Mark(t, label.Long)
	t.Parallel()
	for name, tc := range map[string]struct{ group, kind, field, wrapper string }{
		"Release": {"helm.m.crossplane.io", "Release", "values", "%s"},
		"NestedWorkspace": {"opentofu.m.upbound.io", "Workspace", "varmap",
			"{apiVersion: " + framework.AppKind.GroupVersion().String() + ", kind: App, spec: {$APP, resources: {db: %s}}}"},
	} {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := rollouttest.New(framework.Parallel(t))
				declared := scenario.NewDeclared(env.Env)
				kind := scenario.InstallKind(env.Env, tc.group, tc.kind, extv1.NamespaceScoped)
				env.ServeFunction("input", composeInput)
				step := func(keys string) v1.PipelineStep {
					object := fmt.Sprintf("{apiVersion: %s, kind: %s, metadata: {name: db}, spec: {forProvider: {%s: {primary: {%s}}}}}",
						kind.GroupVersion(), kind.Kind, tc.field, keys)
					return framework.Step(env.FunctionName("input"), declared.Parse("object: "+tc.wrapper, object))
				}
				publish := func(keys string) { env.Retarget(func() { env.SetStep(step(keys)) }) }
				expect := func(keys string) {
					t.Helper()
					env.Settle()
					env.Eventually("the keys "+keys, func() (bool, string) {
						got := fmt.Sprint(env.Field(env.Object(kind, "db"), "spec", "forProvider", tc.field, "primary"))
						return got == fmt.Sprint(declared.Parse("%s", keys)), got
					})
				}
				env.Define(framework.AppKind, step("persistence: small"))
				env.WaitReady(env.CreateXR(framework.AppKind, "app", framework.ComposedBy(env.Composition.Name)))
				db := env.Object(kind, "db")
				env.WaitUID(db)
				// Conditions without a generation stand in for a provider that accepts every update.
				env.Must(env.Client.Status().Patch(t.Context(), db, client.RawPatch(types.MergePatchType,
					[]byte(`{"status":{"conditions":[{"type":"Ready","status":"True"},{"type":"Synced","status":"True"}]}}`))))
				env.Govern("maxInFlight: 1")

				t.Log("A changed value and a new key need no approval.")
				publish("persistence: large, tier: a")
				env.Wait(v1alpha1.ReasonRolloutComplete)

				for _, mistake := range []string{"storage: large, tier: a", "persistence: null, tier: a", "tier: b"} {
					publish(mistake)
					env.Wait(v1alpha1.ReasonWouldDelete, "(primary.persistence)", `resource "db"`)
					expect("persistence: large, tier: a")
				}
				env.ApproveDeletions("db")
				env.Wait(v1alpha1.ReasonRolloutComplete)
				expect("tier: b")

				t.Log("An exempt resource needs no approval.")
				env.Create(&v1alpha1.ProtectionPolicy{
					Name: env.Namespace,
					Spec: v1alpha1.ProtectionPolicySpec{Exempt: []v1alpha1.ProtectionRule{{Namespaces: []string{env.Namespace}}}},
				})
				publish("plan: b")
				env.Wait(v1alpha1.ReasonRolloutComplete)
				expect("plan: b")
			})
		})
	}
}
