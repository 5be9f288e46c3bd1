// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build exclusive

package safeguards

import (
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
)

func TestRolloutOfTheSchedulerFinishesWhileTenantsScale(t *testing.T) {
	base := framework.New(t)
	base.StartOperator()
	installScheduler(base)
	env := &rollouttest.Env{Env: base, Composition: &v1.Composition{ObjectMeta: metav1.ObjectMeta{Name: "modeldeployments"}}}
	framework.Update(base, env.Composition, rollouttest.ShortenGracePeriod)
	version := schema.GroupVersion{Group: schedulerGroup, Version: "v1alpha1"}
	env.Create(&unstructured.Unstructured{Object: env.ParseYAML(
		`{apiVersion: %s, kind: InferenceCluster, metadata: {name: east, labels: {ready: "true"}}, spec: {gpus: 16}}`, version)})
	env.ServeFunction("label", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		for _, r := range rsp.GetDesired().GetResources() {
			replica := unstructured.Unstructured{Object: r.GetResource().AsMap()}
			replica.SetLabels(map[string]string{"release": "next"})
			r.Resource = respond.Struct(replica.Object)
		}
		return rsp, nil
	})
	xrs := env.CreateXRs(version.WithKind("ModelDeployment"), "model", 3, func(int) map[string]any {
		return map[string]any{"replicas": int64(2), "gpusPerReplica": int64(1)}
	})
	xrs.WaitReady()
	env.Govern("steps: [{count: 1, soak: 2s}]")
	env.Retarget(func() {
		framework.Update(base, env.Composition, func(c *v1.Composition) { c.Spec.Pipeline = append(c.Spec.Pipeline, framework.Step("label", nil)) })
	})

	replicas := 3
	env.Eventually("the rollout to finish", func() (bool, string) {
		replicas = 4 - replicas
		for i := range 3 {
			env.MergePatch(xrs.XR(i), `{"spec": {"replicas": %d}}`, replicas)
		}
		env.Eventually("the deployments to scale", func() (bool, string) {
			n := len(env.List(version.WithKind("ModelReplica")))
			return n == 3*replicas, fmt.Sprintf("%d replicas with %+v", n, env.Current().Status)
		})
		s := env.Current().Status
		return s.Phase == v1alpha1.RolloutComplete, fmt.Sprintf("%+v", s)
	})
	for _, replica := range env.List(version.WithKind("ModelReplica")) {
		if replica.GetLabels()["release"] != "next" {
			t.Errorf("replica %s has the labels %v", replica.GetName(), replica.GetLabels())
		}
	}
}
