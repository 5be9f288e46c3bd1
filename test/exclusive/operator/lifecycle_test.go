// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package operator

import (
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"
	"k8s.io/utils/ptr"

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

func TestUpdatedOrRecreatedXRDMissesNoEvents(t *testing.T) {
	env := newEnv(t)
	env.StartOperator()
	env.ServeFunction("reader", framework.ReaderFunction)
	kind := env.DefineKind("Reborn")
	env.CreateComposition(kind, framework.Step("reader", nil))
	config := env.ConfigMap("settings", nil, map[string]string{"value": "one"})
	env.Create(config)
	spec := map[string]any{"settings": "settings"}
	xr := env.CreateXR(kind, "xr", spec)
	env.Eventually("the XR to be composed", env.HasField(xr, "one", "status", "value"))
	change := func(value string) {
		framework.Update(env.Env, config, func(c *corev1.ConfigMap) { c.Data["value"] = value })
	}

	xrd := framework.XRD("Reborn", v1.ScopeNamespaced, framework.OpenSchema)
	const fewFields = `{"type":"object","properties":{
		"spec":{"type":"object","required":["settings"],"properties":{"settings":{"type":"string"}}},
		"status":{"type":"object","properties":{"requested":{"type":"boolean"},"value":{"type":"string"}}}}}`
	framework.Update(env.Env, xrd, func(d *v1.CompositeResourceDefinition) {
		d.Spec.Versions[0].Schema.OpenAPIV3Schema.Raw = []byte(fewFields)
	})
	change("two")
	env.Eventually("a reconcile during the schema update", env.HasField(xr, "two", "status", "value"))

	env.AllowCascade(xrd)
	env.Must(env.Client.Delete(t.Context(), xrd))
	again := framework.XRD("Reborn", v1.ScopeNamespaced, framework.OpenSchema)
	env.Eventually("the XRD to be recreated", func() (bool, string) {
		err := env.Client.Create(t.Context(), again)
		return err == nil, fmt.Sprint(err)
	})
	env.WaitEstablished("Reborn")
	env.WaitCreatable(kind)
	xr = env.CreateXR(kind, "xr", spec)
	env.Eventually("the XR to be composed", env.HasField(xr, "two", "status", "value"))
	change("three")
	env.Eventually("a reconcile after the XRD was recreated", env.HasField(xr, "three", "status", "value"))
}

// The XRD update alone must enqueue the XR.
func TestEnforcedCompositionAppliesToExistingXR(t *testing.T) {
	env := newEnv(t)
	env.StartOperator()
	env.ServeFunction("ready", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		respond.Ready(rsp, fnv1.Ready_READY_TRUE)
		return rsp, nil
	})
	kind := env.DefineKind("Enforced")
	first, second := env.AddComposition(kind, "first", framework.Step("ready", nil)), env.AddComposition(kind, "second", framework.Step("ready", nil))
	xr := env.CreateXR(kind, "xr", framework.ComposedBy(first))
	env.WaitReady(xr)
	framework.Update(env.Env, framework.XRD(kind.Kind, v1.ScopeNamespaced, framework.OpenSchema), func(d *v1.CompositeResourceDefinition) {
		d.Spec.EnforcedCompositionRef = &v1.CompositionReference{Name: second}
	})
	env.Eventually("the XR to be composed with the other Composition", env.HasField(xr, second, "spec", "crossplane", "compositionRef", "name"))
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

// A CA injector owns caBundle. Removing only the operator's fields would leave an invalid
// conversion.
func TestConversionWithInjectedCABundleCanBeRemoved(t *testing.T) {
	env := newEnv(t)
	env.StartOperator()
	kind := env.DefineKind("Converted")
	xrd := framework.XRD(kind.Kind, v1.ScopeNamespaced, framework.OpenSchema)
	crd := &apiextensionsv1.CustomResourceDefinition{ObjectMeta: metav1.ObjectMeta{Name: xrd.Name}}
	framework.Update(env.Env, xrd, func(d *v1.CompositeResourceDefinition) {
		d.Spec.Conversion = &apiextensionsv1.CustomResourceConversion{Strategy: apiextensionsv1.WebhookConverter, Webhook: &apiextensionsv1.WebhookConversion{
			ConversionReviewVersions: []string{"v1"}, ClientConfig: &apiextensionsv1.WebhookClientConfig{URL: ptr.To("https://localhost:1/convert")},
		}}
	})
	env.Eventually("the conversion", env.HasField(crd, "Webhook", "spec", "conversion", "strategy"))
	framework.Update(env.Env, crd, func(c *apiextensionsv1.CustomResourceDefinition) {
		c.Spec.Conversion.Webhook.ClientConfig.CABundle = env.Cluster.Plane.AdminConfig().CAData
	})
	framework.Update(env.Env, xrd, func(d *v1.CompositeResourceDefinition) { d.Spec.Conversion = nil })
	env.Eventually("the conversion webhook to be removed", env.HasField(crd, "map[strategy:None]", "spec", "conversion"))

	// CRD finalization stalls if the API server's watch cache is not initialized yet.
	xrs := &unstructured.UnstructuredList{}
	xrs.SetGroupVersionKind(kind)
	env.Must(env.Client.List(t.Context(), xrs))
}

// XRs wait for a missing kind. Once that kind is removed again, neither the failed watch nor
// unreadable resources may block the deletion of the XRs and their XRD.
func TestA4DependencyCRDIsInstalledLateAndDeletedEarly(t *testing.T) {
	env := newEnv(t)
	env.ExpectForbidden("lates") // creating an object of a terminating CRD is forbidden
	env.StartOperator(framework.RetryAfter(time.Hour))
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

func TestXRsAreReconciledInNewReferenceableVersion(t *testing.T) {
	env := newEnv(t)
	env.StartOperator()
	env.ServeFunction("reader", framework.ReaderFunction)
	kind := env.DefineKind("Moved")
	env.AddComposition(kind, "first", framework.Step("reader", nil))
	env.Create(env.ConfigMap("settings", nil, map[string]string{"value": "one"}))
	spec := map[string]any{"settings": "settings"}
	env.Eventually("the XR to be composed", env.HasField(env.CreateXR(kind, "xr", spec), "one", "status", "value"))

	framework.Update(env.Env, framework.XRD(kind.Kind, v1.ScopeNamespaced, framework.OpenSchema), func(d *v1.CompositeResourceDefinition) {
		next := *d.Spec.Versions[0].DeepCopy()
		next.Name = "v2"
		d.Spec.Versions[0].Referenceable, d.Spec.Versions[0].Served = false, false
		d.Spec.Versions = append(d.Spec.Versions, next)
	})
	kind.Version = "v2"
	env.AddComposition(kind, "second", framework.Step("reader", nil))
	later := env.Object(kind, "later")
	later.Object["spec"] = spec
	env.Eventually("v2 to be served", func() (bool, string) {
		err := env.Client.Create(t.Context(), later)
		return err == nil, fmt.Sprint(err)
	})
	env.Eventually("an XR of the other version to be composed", env.HasField(later, "one", "status", "value"))
}

func TestWatchStartsWhenMissingCRDIsInstalled(t *testing.T) {
	env := newEnv(t)
	env.ExpectForbidden("lates")
	env.StartOperator(framework.RetryAfter(time.Hour))
	env.ServeFunction("late-kind", framework.LateFunction)
	kind := env.SharedKind(framework.Sample)
	env.CreateComposition(kind, framework.Step("late-kind", nil))
	failures := func() float64 {
		return framework.Metric(env.T, "crosswatch_watch_failures_total", map[string]string{"state": "NotFound"})
	}
	before := failures()
	xr := env.CreateXR(kind, "xr", nil)
	env.WaitSyncError(xr, framework.LateKind.Kind)
	env.Eventually("seven attempts", func() (bool, string) { n := failures() - before; return n >= 7, fmt.Sprint(n) })
	env.Create(framework.LateCRD())
	env.Eventually("the XR to be composed", func() (bool, string) {
		c := env.Condition(xr, "Synced")
		return c["status"] == "True", fmt.Sprint(c)
	})
}
