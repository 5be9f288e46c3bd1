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
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

const schedulerGroup = "inference.example.org"

func inferenceKind(kind string) schema.GroupVersionKind {
	return schema.GroupVersionKind{Group: schedulerGroup, Version: "v1alpha1", Kind: kind}
}

func readSchedulerManifest(env *framework.Env, file string, into any) {
	env.T.Helper()
	content, err := os.ReadFile(framework.Path("examples/scheduler/manifests/base/" + file + ".yaml"))
	env.Must(err)
	env.Must(yaml.Unmarshal(content, into))
}

func createSchedulerObject(env *framework.Env, file string) *unstructured.Unstructured {
	env.T.Helper()
	obj := &unstructured.Unstructured{}
	readSchedulerManifest(env, file, obj)
	env.Create(obj)
	return obj
}

func defineSchedulerKind(env *framework.Env, xrdFile, compositionFile string) *v1.Composition {
	env.T.Helper()
	env.WaitCondition(createSchedulerObject(env, xrdFile), "Established", "True", "WatchingCompositeResource")
	c := &v1.Composition{}
	readSchedulerManifest(env, compositionFile, c)
	c.Spec.Pipeline[0].FunctionRef.Name = env.FunctionName("scheduler")
	env.Create(c)
	return c
}

// installScheduler installs the scheduler example, and returns the Composition of ModelDeployments.
// The example's names are fixed, so only one test at a time can install it on a real server.
func installScheduler(env *framework.Env, defineReplicas func(*framework.Env)) *v1.Composition {
	env.T.Helper()
	env.ServeFunction("scheduler", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		return scheduler.Server{}.RunFunction(env.T.Context(), req)
	})
	// A shared operator's watches of these kinds outlive the test's ClusterRoles.
	for _, resource := range []string{"inferenceclusters", "modelreplicas", "modelservers", "modeldeployments"} {
		env.ExpectForbidden(resource)
	}
	defineReplicas(env)
	defineSchedulerKind(env, "inferencecluster", "inferencecluster-composition")
	c := defineSchedulerKind(env, "modeldeployment", "composition")
	env.WaitCreatable(inferenceKind("ModelDeployment"))
	return c
}

// defineReplicaXRs installs the example's own replicas, which become ready when their servers start.
func defineReplicaXRs(env *framework.Env) {
	env.T.Helper()
	createSchedulerObject(env, "access")
	createSchedulerObject(env, "modelserver")
	defineSchedulerKind(env, "modelreplica", "modelreplica-composition")
	env.T.Cleanup(agent.Start(env.T.Context(), env.Client, 100*time.Millisecond))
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
	label.Mark(t, label.Long)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := framework.New(t)
		installScheduler(env, defineReplicaXRs)
		submitDeployments(env)
		expectServing(env, 0)
		createInferenceCluster(env, "east", 4)
		expectServing(env, 4)
		createInferenceCluster(env, "west", 3)
		expectServing(env, 7)
	})
}

func TestSimultaneousDeploymentsDoNotOvercommitACluster(t *testing.T) {
	label.Mark(t, label.Long)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := framework.New(t)
		installScheduler(env, defineReplicaXRs)
		createInferenceCluster(env, "east", 4)
		submitDeployments(env)
		expectServing(env, 4)
	})
}
