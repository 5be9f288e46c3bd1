// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package composite

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

func TestAdmissionRewriteIsUndoneAfterThePolicyIsRemoved(t *testing.T) {
	policies := schema.GroupKind{Group: "admissionregistration.k8s.io", Kind: "MutatingAdmissionPolicy"}
	if _, err := framework.SharedCluster().Admin.RESTMapper().RESTMapping(policies, "v1"); meta.IsNoMatchError(err) {
		t.Skip("this version of Kubernetes does not serve MutatingAdmissionPolicy v1")
	}
	const deployment = `{apiVersion: apps/v1, kind: Deployment, metadata: {name: %s, namespace: %s}, spec: {selector: {matchLabels: {app: web}},
		template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: original}]}}}}`
	imageOf := func(u *unstructured.Unstructured) string {
		containers, _, _ := unstructured.NestedSlice(u.Object, "spec", "template", "spec", "containers")
		return containers[0].(map[string]any)["image"].(string)
	}
	for name, resync := range map[string]bool{"RequestedReconcile": false, "Resync": true} {
		t.Run(name, func(t *testing.T) {
			env, kind, _ := newEnvWithFunction(t, "from-spec", framework.FromSpecFunction, framework.ExactCounts, func(o *app.Options, _ *rest.Config) {
				if resync {
					o.SyncInterval = time.Second
				}
			})
			admits := func(image string) func() (bool, string) {
				return func() (bool, string) {
					probe := &unstructured.Unstructured{Object: env.ParseYAML(deployment, "probe", env.Namespace)}
					err := env.Client.Create(t.Context(), probe, client.DryRunAll)
					return err == nil && imageOf(probe) == image, fmt.Sprint(imageOf(probe), err)
				}
			}
			binding := env.AdmissionPolicy("MutatingAdmissionPolicy", "deployments", `reinvocationPolicy: Never, mutations: [{patchType: JSONPatch,
				jsonPatch: {expression: '[JSONPatch{op: "replace", path: "/spec/template/spec/containers/0/image", value: "rewritten"}]'}}]`, "")
			env.Eventually("the policy to take effect", admits("rewritten"))

			xr := env.CreateXR(kind, "xr", env.ParseYAML("resources: {web: "+deployment+"}", "web", env.Namespace))
			env.WaitReady(xr)
			env.Settle()
			web := env.Get(&unstructured.Unstructured{Object: env.ParseYAML(deployment, "web", env.Namespace)})
			if resync {
				before := env.reconcileCount("synced")
				env.Eventually("two resyncs", func() (bool, string) { n := env.reconcileCount("synced") - before; return n >= 2, fmt.Sprint(n) })
			} else {
				requests := env.RequestsDuring(func() { env.Reconcile(xr) })
				if n := len(slices.DeleteFunc(requests, func(r string) bool { return r != "patch deployments" })); n != 1 {
					t.Errorf("a requested reconcile applied the Deployment %d times, want 1", n)
				}
			}
			if now := env.Get(web); imageOf(now) != "rewritten" || now.GetGeneration() != 1 {
				t.Errorf("with the policy: image %s at generation %d, want rewritten at 1", imageOf(now), now.GetGeneration())
			}

			env.Delete(binding)
			env.Eventually("the policy to be removed", admits("original"))
			if !resync {
				env.Reconcile(xr)
			}
			env.Eventually("the desired image", func() (bool, string) { return imageOf(env.Get(web)) == "original", imageOf(env.Get(web)) })
		})
	}
}
