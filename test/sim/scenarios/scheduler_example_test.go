// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"os"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/examples/scheduler/agent"
	"github.com/crosswatch-io/crosswatch/examples/scheduler/function/scheduler"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

const schedulerGroup = "inference.example.org"

func inferenceKind(kind string) schema.GroupVersionKind {
	return schema.GroupVersionKind{Group: schedulerGroup, Version: "v1alpha1", Kind: kind}
}

// installScheduler installs the scheduler example, and returns the Composition of ModelDeployments.
// The example's names are fixed, so only one test at a time can install it on a real server.
func installScheduler(env *framework.Env) *v1.Composition {
	env.T.Helper()
	read := func(file string, into any) {
		content, err := os.ReadFile(framework.Path("examples/scheduler/manifests/base/" + file + ".yaml"))
		env.Must(err)
		env.Must(yaml.Unmarshal(content, into))
	}
	create := func(file string) *unstructured.Unstructured {
		obj := &unstructured.Unstructured{}
		read(file, obj)
		env.Create(obj)
		// A shared operator's watches of the example's kinds outlive the test's ClusterRoles.
		if plural, found, _ := unstructured.NestedString(obj.Object, "spec", "names", "plural"); found {
			env.ExpectForbidden(plural)
		}
		return obj
	}
	compose := func(file string) *v1.Composition {
		c := &v1.Composition{}
		read(file, c)
		c.Spec.Pipeline[0].FunctionRef.Name = env.FunctionName("scheduler")
		env.Create(c)
		return c
	}
	env.ServeFunction("scheduler", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		return scheduler.Server{}.RunFunction(env.T.Context(), req)
	})
	create("access")
	create("modelserver")
	for _, file := range []string{"inferencecluster", "modelreplica", "modeldeployment"} {
		env.WaitCondition(create(file), "Established", "True", "WatchingCompositeResource")
	}
	env.WaitCreatable(inferenceKind("ModelDeployment"))
	env.T.Cleanup(agent.Start(env.T.Context(), env.Client, 100*time.Millisecond))
	compose("inferencecluster-composition")
	compose("modelreplica-composition")
	return compose("composition")
}

func createInferenceCluster(env *framework.Env, name string, gpus int) {
	env.T.Helper()
	cluster := &unstructured.Unstructured{Object: env.ParseYAML(`{metadata: {name: %s, labels: {ready: "true"}}, spec: {gpus: %d}}`, name, gpus)}
	cluster.SetGroupVersionKind(inferenceKind("InferenceCluster"))
	env.Create(cluster)
	env.WaitReady(cluster)
}

// submitDeployments creates 20 deployments that need one GPU each, and waits until each has run.
func submitDeployments(env *framework.Env) {
	env.T.Helper()
	xrs := env.CreateXRs(inferenceKind("ModelDeployment"), "model", 20, func(int) map[string]any {
		return map[string]any{"replicas": int64(1), "gpusPerReplica": int64(1)}
	})
	xrs.Eventually("the Scheduled condition", func(xr *unstructured.Unstructured) (bool, string) {
		return framework.FindCondition(xr, "Scheduled")["status"] != nil, fmt.Sprint(xr.Object["status"])
	})
}

// expectServing checks the numbers of replicas and of Ready deployments at rest. The example never
// evicts a replica, so an overcommitted cluster stays overcommitted.
func expectServing(env *framework.Env, want int) {
	env.T.Helper()
	count := func(kind string) (all, ready int) {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(inferenceKind(kind))
		env.Must(env.Client.List(env.T.Context(), list, client.InNamespace(env.Namespace)))
		for i := range list.Items {
			if framework.FindCondition(&list.Items[i], "Ready")["status"] == "True" {
				ready++
			}
		}
		return len(list.Items), ready
	}
	env.Eventually("the deployments that fit to be Ready", func() (bool, string) {
		_, ready := count("ModelDeployment")
		return ready >= want, fmt.Sprintf("%d are Ready", ready)
	})
	env.WaitAtRest()
	replicas, _ := count("ModelReplica")
	_, ready := count("ModelDeployment")
	if replicas != want || ready != want {
		env.T.Fatalf("%d replicas are placed and %d deployments are Ready, want %d", replicas, ready, want)
	}
}

func TestWaitingDeploymentsDoNotOvercommitANewCluster(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := framework.New(t)
		installScheduler(env)
		submitDeployments(env)
		expectServing(env, 0)
		createInferenceCluster(env, "east", 4)
		expectServing(env, 4)
		createInferenceCluster(env, "west", 3)
		expectServing(env, 7)
	})
}

func TestSimultaneousDeploymentsDoNotOvercommitACluster(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := framework.New(t)
		installScheduler(env)
		createInferenceCluster(env, "east", 4)
		submitDeployments(env)
		expectServing(env, 4)
	})
}
