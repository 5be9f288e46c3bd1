// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package operator

import (
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	rbacv1 "k8s.io/api/rbac/v1"
	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

func TestForbiddenApplyRecoversAfterGrant(t *testing.T) {
	env := newEnv(t)
	const resource = "networkpolicies"
	env.ExpectForbidden(resource)
	env.StartOperator(framework.RetryAfter(time.Hour))
	env.ServeFunction("guard", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		respond.Desire(rsp, "policy", map[string]any{
			"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "spec": map[string]any{"podSelector": map[string]any{}},
		}, fnv1.Ready_READY_TRUE)
		return rsp, nil
	})
	kind := env.SharedKind(framework.Sample)
	env.CreateComposition(kind, framework.Step("guard", nil))
	rule := rbacv1.PolicyRule{APIGroups: []string{"networking.k8s.io"}, Resources: []string{resource}, Verbs: []string{"get", "list", "watch"}}
	env.Grant(rule)
	xr := env.CreateXR(kind, "xr", nil)
	env.WaitSyncError(xr, "NetworkPolicy", "forbidden")

	env.Eventually("a denied write", func() (bool, string) {
		_, forbidden := env.Requests(resource)
		return slices.ContainsFunc(forbidden, func(r auditv1.Event) bool { return r.Verb == "patch" }), strconv.Itoa(len(forbidden))
	})
	framework.Update(env.Env, framework.ClusterRole(env.Namespace+"-"+resource), func(r *rbacv1.ClusterRole) {
		r.Rules[0].Verbs = append(r.Rules[0].Verbs, "create", "patch", "delete")
	})
	// The operator may see the change before the authorizer does, and retries are disabled. A second
	// RBAC change covers that case.
	env.WaitAllowed("patch", rule.APIGroups[0], resource)
	env.Grant(rbacv1.PolicyRule{APIGroups: rule.APIGroups, Resources: []string{"ingresses"}, Verbs: []string{"get"}})
	env.Eventually("the XR to be composed", func() (bool, string) {
		c := env.Condition(xr, "Synced")
		return c["status"] == "True", fmt.Sprint(c)
	})
}

// The CRD cannot drop its stored version, so the XRD is invalid. The operator must still remove the
// XRs' finalizers.
func TestXRDWithRenamedVersionCanBeDeleted(t *testing.T) {
	env := newEnv(t)
	env.StartOperator()
	env.ServeFunction("idle", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) { return respond.To(req), nil })
	kind := env.DefineKind("Renamed")
	env.CreateComposition(kind, framework.Step("idle", nil))
	xr := env.CreateXR(kind, "xr", nil)
	env.Eventually("its finalizer", env.HasField(xr, "["+v1.FinalizerComposite+"]", "metadata", "finalizers"))
	xrd := framework.XRD(kind.Kind, v1.ScopeNamespaced, framework.OpenSchema)
	framework.Update(env.Env, xrd, func(d *v1.CompositeResourceDefinition) { d.Spec.Versions[0].Name = "v2" })
	env.Eventually("the XRD to be rejected", func() (bool, string) {
		established := env.Condition(xrd, "Established")
		return established["reason"] == "InvalidDefinition", fmt.Sprint(established)
	})
	env.AllowCascade(xrd)
	env.Delete(xrd)
}

// XRs wait for a missing kind. Once that kind is removed again, neither the failed watch nor
// unreadable resources may block the deletion of the XRs and their XRD.
func TestDependencyCRDIsInstalledLateAndDeletedEarly(t *testing.T) {
	env := newEnv(t)
	env.ExpectForbidden("lates") // creating an object of a terminating CRD is forbidden
	env.StartOperator(framework.RetryAfter(time.Hour), framework.ExactCounts)
	env.ServeFunction("late-kind", framework.LateFunction)
	kind := env.DefineKind("Bereft")
	env.CreateComposition(kind, framework.Step("late-kind", nil))
	xr := env.CreateXR(kind, "xr", nil)
	missing := []string{"late-kind", `"it"`, framework.LateKind.Kind}
	env.WaitSyncError(xr, missing...)
	crd := framework.LateCRD()
	env.Create(crd)
	env.WaitReady(xr)

	env.Delete(crd)
	env.WaitSyncError(xr, missing...)
	env.WaitSyncError(env.CreateXR(kind, "younger", nil), missing...)
	xrd := framework.XRD(kind.Kind, v1.ScopeNamespaced, framework.OpenSchema)
	env.AllowCascade(xrd)
	env.Delete(xrd)
	if n := framework.Metric(env.T, "crosswatch_watches", map[string]string{"state": "NotFound"}); n != 0 {
		t.Errorf("%.0f watches of nonexistent kinds remain", n)
	}
}
