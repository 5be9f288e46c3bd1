// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package plugin

import (
	"net/http"
	"testing"

	corev1 "k8s.io/api/core/v1"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	queryclient "github.com/crosswatch-io/crosswatch/internal/query/client"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// Every change to an XRD briefly interrupts the watch of its XRs. The faults prolong that state.
// This test is not parallel, because it restarts the operator.
func TestPreviewNeedsNoLiveWatchOfAnXRKind(t *testing.T) {
	proxy := restartBehindProxy(t)
	outer, inner := newPreviewEnv(t, "OuterFleet"), newPreviewEnv(t, "InnerFleet")
	outer.function.Handle(func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		if spec, _ := respond.Observed(req)["spec"].(map[string]any); spec["child"] != nil {
			respond.Desire(rsp, "child", inner.xr("child", map[string]any{"flagship": "a"}).Object, fnv1.Ready_READY_TRUE)
		}
		return rsp, nil
	})
	outer.WaitReady(outer.CreateXR(outer.kind, "parent", nil))
	inner.WaitReady(inner.CreateXR(inner.kind, "one", map[string]any{"flagship": "a"}))
	expectPartial := func(name string, request v1alpha1.DiffRequest, want bool) {
		t.Helper()
		page, err := queryclient.Do[v1alpha1.DiffResponse](t.Context(), outer.queries, v1alpha1.Diffs, request)
		if outer.Must(err); page.Partial != want {
			t.Errorf("%s: got partial=%t, want %t", name, page.Partial, want)
		}
	}

	t.Log("The kind cannot be listed.")
	status, fleets := framework.WatchStatus(inner.kind), faults.Resource(framework.Group, "innerfleets")
	// A shared watch gets the CRD before it starts.
	defer proxy.Inject(faults.Fault{Status: http.StatusInternalServerError, On: func(r faults.Request) bool {
		return r.Verb == "get" && r.Resource == "customresourcedefinitions" && r.Name == status.Name
	}}).Heal()
	forbidden := proxy.Inject(faults.Fault{Status: http.StatusForbidden, On: fleets})
	defer forbidden.Heal()
	proxy.Cut(faults.Abruptly, fleets)
	inner.WaitCondition(status, "Watching", "False", "WatchesFailed")
	expectPartial("another kind", proposeApply(outer.composition("teal")), false)
	expectPartial("the unlisted kind", proposeApply(inner.composition("teal")), true)
	expectPartial("a namespace", proposeDelete(inner.Object(corev1.SchemeGroupVersion.WithKind("Namespace"), inner.Namespace)), true)

	t.Log("The kind can be listed, but has no watch.")
	forbidden.Heal()
	expectPartial("the unwatched kind", proposeApply(inner.composition("teal")), false)
	inner.expect(proposeApply(inner.composition("teal")), "modified flagship")
	inner.function.Handle(fleetFunction(outer.Namespace))
	outer.expect(proposeApply(outer.xr("parent", map[string]any{"child": "yes"})), "added child", "added flagship")
	inner.WaitCondition(status, "Watching", "False", "WatchesFailed")
}

// restartBehindProxy routes the shared operator's requests through a proxy until the test ends.
func restartBehindProxy(t *testing.T) *faults.Proxy {
	t.Helper()
	env := framework.New(t)
	cfg, err := env.Cluster.OperatorConfig(t.Context())
	env.Must(err)
	proxy, err := faults.Start(cfg, 1)
	env.Must(err)
	sharedOperator.Stop()
	t.Cleanup(func() {
		sharedOperator.Stop()
		env.Must(startSharedOperator(framework.CleanupContext(t), env.Cluster))
		env.Must(proxy.Stop())
	})
	env.Must(runSharedOperator(t.Context(), env.Cluster, proxy.Config()))
	return proxy
}
