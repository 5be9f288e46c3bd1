// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"testing"
	"time"

	rbacv1 "k8s.io/api/rbac/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
)

// definePlainReplicas makes replicas custom resources that are healthy at once. A replica that has
// to start would restart its deployment's settling time whenever a tenant scales up.
func definePlainReplicas(env *framework.Env) {
	env.T.Helper()
	crd := &apiextensionsv1.CustomResourceDefinition{}
	readSchedulerManifest(env, "modelreplica", crd)
	crd.SetGroupVersionKind(apiextensionsv1.SchemeGroupVersion.WithKind("CustomResourceDefinition"))
	crd.Spec.Versions[0].Storage = true
	env.Create(crd)
	role := &rbacv1.ClusterRole{}
	readSchedulerManifest(env, "access", role)
	role.Rules[0].Resources = []string{crd.Spec.Names.Plural}
	env.Create(role)
}

// routeReplicas composes a ConfigMap for each scheduled replica of the deployment "model-0". It also requires
// the other deployments, which makes the XR a consumer of all.
func routeReplicas(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp := respond.To(req)
	for _, name := range []string{"model-0", "model-1", "model-2"} {
		respond.Require(rsp, name, respond.Selector{
			APIVersion: schedulerGroup + "/v1alpha1", Kind: "ModelDeployment", Namespace: functions.XR(req).Namespace, Name: name,
		})
	}
	found, _ := respond.Required(req, "model-0")
	for _, deployment := range found {
		scheduled, _, _ := unstructured.NestedFloat64(deployment, "status", "scheduled")
		for i := range int(scheduled) {
			route := map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": fmt.Sprint("route-", i)}}
			respond.Desire(rsp, fmt.Sprint("route-", i), route, fnv1.Ready_READY_TRUE)
		}
	}
	return rsp, nil
}

// labelReplicas also marks the replicas as ready, because plain ones have no conditions.
func labelReplicas(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	var input struct{ Release string }
	if err := respond.Input(req, &input); err != nil {
		return nil, err
	}
	rsp := respond.To(req)
	for _, r := range rsp.GetDesired().GetResources() {
		replica := unstructured.Unstructured{Object: r.GetResource().AsMap()}
		replica.SetLabels(map[string]string{"release": input.Release})
		r.Resource = respond.Struct(replica.Object)
		r.Ready = fnv1.Ready_READY_TRUE
	}
	return rsp, nil
}

func TestRolloutOfTheSchedulerFinishesWhileTenantsScale(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		base := framework.New(t)
		env := &rollouttest.Env{Env: base, Composition: installScheduler(base, definePlainReplicas)}
		version := schema.GroupVersion{Group: schedulerGroup, Version: "v1alpha1"}
		createInferenceCluster(base, "east", 16)
		env.ServeFunction("label", labelReplicas)
		setRelease := func(release string) {
			framework.Update(base, env.Composition, func(c *v1.Composition) {
				rollouttest.ShortenGracePeriod(c)
				c.Spec.Pipeline = append(c.Spec.Pipeline[:1], framework.Step(env.FunctionName("label"), map[string]any{"release": release}))
			})
		}
		setRelease("first")
		xrs := env.CreateXRs(version.WithKind("ModelDeployment"), "model", 3, func(int) map[string]any {
			return map[string]any{"replicas": int64(2), "gpusPerReplica": int64(1)}
		})
		xrs.WaitReady()
		env.ServeFunction("router", routeReplicas)
		framework.Update(base, env.CreateComposition(framework.AppKind, framework.Step("router", nil)), rollouttest.ShortenGracePeriod)
		env.CreateXR(framework.AppKind, "router", nil)
		route := env.ConfigMap("route-1", nil, nil)
		env.WaitUID(route)
		env.Govern("maxInFlight: 1")

		publish := func(release string) {
			env.Retarget(func() { setRelease(release) })
		}
		// finish keeps scaling the first deployments up and down, until the rollout is complete.
		finish := func(release string, scaled int) {
			t.Helper()
			// The pauses of Eventually grow, and would give the rollout a quiet period.
			for replicas, start := 1, time.Now(); ; replicas = 4 - replicas {
				for i := range scaled {
					env.MergePatch(xrs.XR(i), `{"spec": {"replicas": %d}}`, replicas)
				}
				env.Eventually("the deployments and the router to scale", func() (bool, string) {
					n, routed := len(env.List(version.WithKind("ModelReplica"))), env.Get(route).GetUID() != ""
					return n == scaled*replicas+(3-scaled)*2 && routed == (replicas > 1), fmt.Sprintf("%d replicas with %+v", n, env.Current().Status)
				})
				s := env.Current().Status
				if s.Phase == v1alpha1.RolloutComplete {
					break
				}
				if s.Phase == v1alpha1.RolloutHalted || time.Since(start) > framework.Timeout {
					t.Fatalf("the rollout does not finish: %+v", s)
				}
			}
			for _, replica := range env.List(version.WithKind("ModelReplica")) {
				if replica.GetLabels()["release"] != release {
					t.Errorf("replica %s has the labels %v", replica.GetName(), replica.GetLabels())
				}
			}
		}

		t.Log("After the first trial, neither the XR that has passed nor its consumer halts the rollout with a deletion.")
		publish("second")
		env.Eventually("the first trial to end", func() (bool, string) {
			s := env.Current().Status
			return s.ConsumersPassed || s.Phase == v1alpha1.RolloutComplete, fmt.Sprintf("%+v", s)
		})
		finish("second", 1)

		t.Log("If the policy allows deletions, the XRs on trial can scale too.")
		env.MergePatch(env.Policy, `{"spec": {"onDeletion": "Proceed", "steps": [{"count": 1, "soak": "2s"}]}}`)
		publish("third")
		finish("third", 3)
	})
}
