// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scheduling

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/autoready"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/templates"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/tutorial"
)

// presetPrefix starts the names of the XRs that are placed without counting the replicas, so that the
// time to create a large fleet is not quadratic.
const presetPrefix = "preset"

var (
	inference       = schema.GroupVersion{Group: "inference.example.org", Version: "v1alpha1"}
	modelDeployment = inference.WithKind("ModelDeployment")
	modelReplica    = inference.WithKind("ModelReplica")
)

func readYAML(t *testing.T, path string, into any) {
	t.Helper()
	content, err := os.ReadFile(path)
	framework.Must(t, err)
	framework.Must(t, yaml.UnmarshalStrict(content, into))
}

// readSample decodes the YAML block with the name on a page of the docs.
func readSample(t *testing.T, page, name string, into any) {
	t.Helper()
	readYAML(t, filepath.Join(tutorial.SaveFiles(t, framework.Path(page)), name), into)
}

func leanComposition(t *testing.T) *v1.Composition {
	t.Helper()
	c := &v1.Composition{}
	readYAML(t, framework.Path("examples/scheduler/manifests/lean.yaml"), c)
	return c
}

// A leanGuide runs the guide's lean scheduler on the kinds of the scheduler example. Their names are
// fixed, so its scenario must be exclusive.
type leanGuide struct {
	*framework.Env

	// runs has one call for each pipeline run of a deployment.
	runs *functions.Server
}

func installLeanGuide(t *testing.T) *leanGuide {
	t.Helper()
	g := &leanGuide{Env: framework.New(t)}
	for _, name := range []string{"inferencecluster", "modelreplica", "modeldeployment"} {
		g.ExpectForbidden(name + "s") // A shared operator's watch outlives the XRD's ClusterRoles.
		xrd := &unstructured.Unstructured{}
		readYAML(t, framework.Path("examples/scheduler/manifests/base/"+name+".yaml"), xrd)
		g.Create(xrd)
		g.WaitCondition(xrd, "Established", "True", "WatchingCompositeResource")
	}
	g.ServeFunction("pool", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		if xr := respond.Observed(req); xr["kind"] == "InferenceCluster" {
			respond.Status(rsp, object{"gpus": xr["spec"].(object)["gpus"]})
		}
		return rsp, nil
	})
	g.CreateComposition(inference.WithKind("InferenceCluster"), framework.Step("pool", nil))
	g.CreateComposition(modelReplica, framework.Step("pool", nil))

	g.ServeFunction("function-go-templating", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp, err := templates.Handle(req)
		if strings.HasPrefix(functions.XR(req).Name, presetPrefix) {
			delete(rsp.GetRequirements().GetResources(), "replicas")
		}
		return rsp, err
	})
	g.runs = g.ServeFunction("function-auto-ready", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp, err := autoready.HandleConditions(req)
		respond.TTL(rsp, 0)
		return rsp, err
	})
	c := leanComposition(t)
	for i := range c.Spec.Pipeline {
		ref := &c.Spec.Pipeline[i].FunctionRef
		ref.Name = g.FunctionName(ref.Name)
	}
	g.Create(c)
	g.WaitCreatable(modelDeployment)
	return g
}

func (g *leanGuide) addCluster(name string, gpus int) {
	g.T.Helper()
	cluster := &unstructured.Unstructured{Object: g.ParseYAML(`{metadata: {name: %s, labels: {ready: "true"}}, spec: {gpus: %d}}`, name, gpus)}
	cluster.SetGroupVersionKind(inference.WithKind("InferenceCluster"))
	g.Create(cluster)
	g.WaitReady(cluster)
}

// deploy creates deployments that need one GPU each.
func (g *leanGuide) deploy(prefix string, count int) (xrs []*unstructured.Unstructured) {
	g.T.Helper()
	for i := range count {
		xrs = append(xrs, g.CreateXR(modelDeployment, fmt.Sprint(prefix, "-", i), object{"replicas": int64(1), "gpusPerReplica": int64(1)}))
	}
	return xrs
}

// expectAtRest checks the GPUs that are taken on each cluster, and the number of Ready deployments.
func (g *leanGuide) expectAtRest(wantUsed map[string]int64, wantReady int) {
	g.T.Helper()
	g.WaitAtRest()
	list := func(kind schema.GroupVersionKind) []unstructured.Unstructured {
		all := &unstructured.UnstructuredList{}
		all.SetGroupVersionKind(kind)
		g.Must(g.Client.List(g.T.Context(), all, client.InNamespace(g.Namespace)))
		return all.Items
	}
	g.Eventually(fmt.Sprintf("the GPUs %v to be used, and %d XRs to be Ready", wantUsed, wantReady), func() (bool, string) {
		used := map[string]int64{}
		for _, replica := range list(modelReplica) {
			gpus, _, _ := unstructured.NestedInt64(replica.Object, "spec", "gpus")
			used[text(replica.Object, "spec", "clusterName")] += gpus
		}
		ready := 0
		for _, xr := range list(modelDeployment) {
			if framework.FindCondition(&xr, "Ready")["status"] == "True" {
				ready++
			}
		}
		return cmp.Equal(used, wantUsed) && ready == wantReady, fmt.Sprint(used, " and ", ready)
	})
}

func TestLeanSchedulerOfTheGuideFillsClustersExactly(t *testing.T) {
	label.Mark(t, label.Long)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		g := installLeanGuide(t)
		xrs := g.deploy("model", 6)
		resize := func(gpus int) {
			for _, xr := range xrs {
				g.MergePatch(xr, `{"spec":{"gpusPerReplica":%d}}`, gpus)
			}
		}
		g.expectAtRest(map[string]int64{}, 0)
		g.addCluster("east", 4)
		g.expectAtRest(map[string]int64{"east": 4}, 4)
		g.addCluster("west", 5)
		g.expectAtRest(map[string]int64{"east": 4, "west": 2}, 6)

		t.Log("Only one replica has room to grow, and the others keep their size")
		resize(3)
		g.expectAtRest(map[string]int64{"east": 4, "west": 4}, 1)
		resize(1)
		g.expectAtRest(map[string]int64{"east": 4, "west": 2}, 6)
	})
}

// expectSameCostOfArrival compares the pipeline runs for one more XR in two fleets.
func expectSameCostOfArrival(t *testing.T, small, large int) {
	t.Helper()
	runs := map[int]int{}
	for _, size := range []int{small, large} {
		t.Run(fmt.Sprint("XRs", size), func(t *testing.T) {
			framework.SeededScenario(t, framework.FirstSeed, func(t *testing.T) {
				const counting = 5
				g := installLeanGuide(t)
				g.addCluster("east", size+1)
				g.WaitReady(g.deploy(presetPrefix, size-counting)...)
				g.WaitReady(g.deploy("model", counting)...)
				g.WaitAtRest()
				g.runs.Reset()

				arrival := g.deploy("arrival", 1)[0]
				g.expectAtRest(map[string]int64{"east": int64(size + 1)}, size+1)
				runs[size] = g.runs.TotalCalls()
				t.Logf("The arrival caused %d runs", runs[size])
				if others := runs[size] - g.runs.Calls(client.ObjectKeyFromObject(arrival)); others > 0 {
					t.Errorf("the arrival caused %d runs of placed XRs", others)
				}
			})
		})
	}
	// The timing decides whether two events of the new XR share a run.
	const coalescing = 2
	if framework.IsSimulated() && runs[large] > runs[small]+coalescing {
		t.Errorf("got these runs for each size of the fleet: %v", runs)
	}
}

func TestArrivalAtALeanFleetRunsOnlyTheNewXR(t *testing.T) {
	label.Mark(t, label.Long)
	parallelIfSimulated(t)
	if testing.Short() || !framework.IsSimulated() {
		expectSameCostOfArrival(t, 5, 20)
		return
	}
	expectSameCostOfArrival(t, 10, 100)
}
