// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package outage

import (
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	watchv1alpha1 "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

// testEnv is a namespace with its own XR kind, Composition and function.
type testEnv struct {
	*framework.Env

	kind   schema.GroupVersionKind
	server *functions.Server
	name   string // name of the XRD and its DependencyWatchStatus
}

// newEnv returns an environment whose function runs until the control plane stops.
func newEnv(t *testing.T, kind string, handler functions.Handler) *testEnv {
	t.Helper()
	env := &testEnv{Env: framework.New(t), kind: schema.GroupVersionKind{Group: framework.Group, Version: "v1", Kind: kind}}
	env.serve(strings.ToLower(kind), handler)
	return env
}

// serve starts a function server and creates its Function object.
func (env *testEnv) serve(name string, handler functions.Handler) {
	env.T.Helper()
	var err error
	env.server, err = cluster.Serve(env.T.Context(), handler)
	env.Must(err)
	cluster.servers = append(cluster.servers, env.server)
	_, err = cluster.RegisterFunction(env.T.Context(), name, env.server.Target())
	env.Must(err)
}

// define creates the XRD and a single-step Composition.
func (env *testEnv) define() {
	env.T.Helper()
	const schema = `{"type":"object","properties":{
		"spec":{"type":"object","x-kubernetes-preserve-unknown-fields":true},
		"status":{"type":"object","properties":{"value":{"type":"string"},"colored":{"type":"string"},"reading":{"type":"string"}}}}}`
	xrd := installation.Definition(framework.Group, env.kind.Kind, v1.ScopeNamespaced, schema)
	env.name = xrd.Name
	env.createShared(xrd)
	function := strings.ToLower(env.kind.Kind)
	env.createShared(installation.Composition(env.kind, v1.PipelineStep{Step: function, FunctionRef: v1.FunctionReference{Name: function}}))
}

// createFirstXR retries creating an XR until its kind is served.
func (env *testEnv) createFirstXR(xr *unstructured.Unstructured) {
	env.T.Helper()
	env.Eventually("the first XR to be created", func() (bool, string) {
		err := env.Client.Create(env.T.Context(), xr)
		return err == nil, fmt.Sprint(err)
	})
}

// waitTracked waits until the metrics and the DependencyWatchStatus report xrs known and tracked
// XRs. The timeout restarts whenever there is progress.
func (env *testEnv) waitTracked(xrs int) {
	env.T.Helper()
	for left := distance(env.reportedCounts(), xrs); left > 0; {
		env.Eventually(fmt.Sprintf("%d XRs to be known and tracked", xrs), func() (bool, string) {
			counts, before := env.reportedCounts(), left
			left = min(left, distance(counts, xrs))
			return left < before, fmt.Sprint(counts)
		})
	}
}

// reportedCounts returns the known and tracked XR counts from the status and the metrics.
func (env *testEnv) reportedCounts() []int {
	env.T.Helper()
	dws := &watchv1alpha1.DependencyWatchStatus{}
	env.Must(client.IgnoreNotFound(env.Client.Get(env.T.Context(), client.ObjectKey{Name: env.name}, dws)))
	return []int{
		int(dws.Status.Composites.Known), int(dws.Status.Composites.Tracked),
		env.gauge("crosswatch_composites_known", "controller", "composite/"+env.name), env.gauge("crosswatch_composites_tracked", "controller", "composite/"+env.name),
	}
}

// distance returns the sum of the absolute differences from want.
func distance(numbers []int, want int) int {
	sum := 0
	for _, n := range numbers {
		sum += max(n-want, want-n)
	}
	return sum
}

// createShared creates an object that outlives the test.
func (env *testEnv) createShared(obj client.Object) {
	env.T.Helper()
	env.Must(env.Client.Create(env.T.Context(), obj))
}

// deleteAsync deletes the object without waiting for its finalizers.
func (env *testEnv) deleteAsync(obj client.Object) {
	env.T.Helper()
	env.Must(client.IgnoreNotFound(env.Client.Delete(env.T.Context(), obj)))
}

// list returns the objects of a kind in the test's namespace by name.
func (env *testEnv) list(gvk schema.GroupVersionKind) map[string]*unstructured.Unstructured {
	env.T.Helper()
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(gvk)
	env.Must(env.Client.List(env.T.Context(), list, client.InNamespace(env.Namespace)))
	byName := map[string]*unstructured.Unstructured{}
	for i := range list.Items {
		byName[list.Items[i].GetName()] = &list.Items[i]
	}
	return byName
}

// condition reads a condition of a cluster-scoped object. The result is empty if it is not set.
func (env *testEnv) condition(gvk schema.GroupVersionKind, name, kind string) map[string]any {
	env.T.Helper()
	u := &unstructured.Unstructured{}
	u.SetGroupVersionKind(gvk)
	env.Must(client.IgnoreNotFound(env.Client.Get(env.T.Context(), client.ObjectKey{Name: name}, u)))
	return framework.FindCondition(u, kind)
}

// waitCondition waits until a condition of a cluster-scoped object has the status.
func (env *testEnv) waitCondition(gvk schema.GroupVersionKind, name, kind, status string) map[string]any {
	env.T.Helper()
	var c map[string]any
	env.Eventually(fmt.Sprintf("%s of %s %s to be %s", kind, gvk.Kind, name, status), func() (bool, string) {
		c = env.condition(gvk, name, kind)
		return c["status"] == status, fmt.Sprint(c)
	})
	return c
}

// ready queries the operator's readiness probe.
func ready(t *testing.T) (ok bool, body string) {
	t.Helper()
	code, body := framework.HTTPGet(t, "http://"+cluster.probes+"/readyz?verbose", "")
	return code == http.StatusOK, body
}

// gauge sums the series of a metric that have the label value.
func (env *testEnv) gauge(name, label, value string) int {
	env.T.Helper()
	return int(framework.Metric(env.T, name, map[string]string{label: value}))
}

// watches returns the number of watches in the state.
func (env *testEnv) watches(state string) int { return env.gauge("crosswatch_watches", "state", state) }

func skipUnlessSoak(t *testing.T) {
	t.Helper()
	if os.Getenv("SOAK") == "" {
		t.Skip("SOAK is not set")
	}
}
