// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"encoding/json"
	"fmt"
	"go/version"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	watchv1alpha1 "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/usagetest"
)

func deeplyNested(depth int) json.RawMessage {
	return json.RawMessage(strings.Repeat(`{"f:a":`, depth-1) + "{}" + strings.Repeat("}", depth-1))
}

func deepManagedFields(apiVersion string, depth int) []metav1.ManagedFieldsEntry {
	fields := &metav1.FieldsV1{}
	fields.SetRawBytes(deeplyNested(depth))
	return []metav1.ManagedFieldsEntry{{
		Manager: "deep", Operation: metav1.ManagedFieldsOperationUpdate, APIVersion: apiVersion, FieldsType: "FieldsV1", FieldsV1: fields,
	}}
}

// limitsEncodedDepth reports whether the API server encodes no JSON that is more than 10,000 levels deep in all,
// with the watch event around an object. That holds if it was built with Go 1.27, as Kubernetes 1.38 is.
func limitsEncodedDepth(env *framework.Env) bool {
	return version.Compare(env.ServerVersion().GoVersion, "go1.27") >= 0
}

func emptyObjects(count int) string { return "[" + strings.Repeat("{},", count-1) + "{}]" }

// reportNames sets status.value to the names of the kind's objects with the label "selected", and
// composes one ConfigMap while there are any.
func reportNames(kind schema.GroupVersionKind) functions.Handler {
	return func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		respond.Require(rsp, "all", respond.Selector{
			APIVersion: kind.GroupVersion().String(), Kind: kind.Kind, Namespace: functions.XR(req).Namespace, Labels: map[string]string{"selected": "true"},
		})
		found, _ := respond.Required(req, "all")
		var names []string
		for _, obj := range found {
			names = append(names, (&unstructured.Unstructured{Object: obj}).GetName())
		}
		if len(names) > 0 {
			respond.Desire(rsp, "derived", map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": "derived"}}, fnv1.Ready_READY_TRUE)
		}
		respond.Status(rsp, map[string]any{"value": "[" + strings.Join(names, " ") + "]"})
		return rsp, nil
	}
}

// composeMarker composes a ConfigMap in the namespace, and sets status.value to spec.value.
func composeMarker(namespace string) functions.Handler {
	return func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		metadata := map[string]any{"name": "marker", "namespace": namespace}
		respond.Desire(rsp, "marker", map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata}, fnv1.Ready_READY_TRUE)
		value, _, _ := unstructured.NestedString(respond.Observed(req), "spec", "value")
		respond.Status(rsp, map[string]any{"value": value})
		return rsp, nil
	}
}

// The limit tests are not parallel. Each request for one of their objects takes the API server
// seconds of CPU time, and would time out or starve the other tests.

func TestUndecodableObjectDoesNotEndWatch(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.New(t)
	bystander := framework.New(t)
	kind := env.DefineKind("Chasm")
	selected := func(env *framework.Env, name string) *unstructured.Unstructured {
		obj := env.Object(kind, name)
		obj.SetLabels(map[string]string{"selected": "true"})
		obj.Object["spec"] = map[string]any{}
		return obj
	}
	spec := framework.ComposedBy(env.Compose(framework.AppKind, "names", reportNames(kind)))
	own, other := env.CreateXR(framework.AppKind, "reader", spec), bystander.CreateXR(framework.AppKind, "reader", spec)
	env.WaitReady(own)
	bystander.WaitReady(other)
	watches := func() (n int) {
		requests, _ := env.Requests("chasms")
		for _, r := range requests {
			if r.Verb == "watch" {
				n++
			}
		}
		return n
	}
	env.Settle()
	before := watches()

	deep := selected(env, "deep")
	deep.SetManagedFields(deepManagedFields(deep.GetAPIVersion(), 9996))
	env.Create(deep)
	env.Eventually("the object to be required", env.HasField(own, "[deep]", "status", "value"))
	env.WaitConditionMessage(deep, "Synced", "Composition") // it is also an XR
	derived := env.ConfigMap("derived", nil, nil)
	uid := env.WaitUID(derived)

	env.MergePatch(deep, `{"spec":{"nested":%s}}`, strings.Repeat("[", 9998)+strings.Repeat("]", 9998))
	env.WaitSyncError(own, env.Namespace+"/deep", "levels deep")
	env.WaitSyncError(deep, "levels deep")
	bystander.Create(selected(bystander, "plain"))
	bystander.Eventually("the other tenant's change", bystander.HasField(other, "[plain]", "status", "value"))
	env.Consistently("the derived resource", framework.GracePeriod+2*time.Second, env.Intact(derived, uid))

	env.Delete(deep)
	env.Eventually("the deletion to be observed", env.HasField(own, "[]", "status", "value"))
	if after := watches(); after != before && !limitsEncodedDepth(env) {
		t.Errorf("the operator started %d more watches, want none", after-before)
	}
}

// Written as protobuf, managed fields can be too deep for the API server's own JSON events.
func TestDeepManagedFieldsInEveryStoreMode(t *testing.T) {
	env := framework.New(t)
	kind := corev1.SchemeGroupVersion.WithKind("ServiceAccount")
	xr := env.CreateXR(framework.AppKind, "reader", framework.ComposedBy(env.Compose(framework.AppKind, "names", reportNames(kind))))
	policy := env.Object(watchv1alpha1.GroupVersion.WithKind("WatchPolicy"), env.Namespace)
	policy.SetNamespace("")
	policy.Object["spec"] = map[string]any{"kinds": []any{map[string]any{"group": "", "kind": kind.Kind}}, "store": "Full"}
	env.Create(policy)

	var names []string
	observed := func() {
		t.Helper()
		env.Eventually(fmt.Sprint("the XR to see ", names), env.HasField(xr, fmt.Sprint(slices.Sorted(slices.Values(names))), "status", "value"))
	}
	// Unlike env.Client, the dynamic client does not decode the deleted object.
	accounts := dynamic.NewForConfigOrDie(env.Cluster.Plane.AdminConfig()).Resource(kind.GroupVersion().WithResource("serviceaccounts"))
	remove := func(name string) {
		env.Must(accounts.Namespace(env.Namespace).Delete(t.Context(), name, metav1.DeleteOptions{}))
	}
	create := func(name string, depth int) {
		account := &corev1.ServiceAccount{
			Namespace: env.Namespace, Name: name, Labels: map[string]string{"selected": "true"}, ManagedFields: deepManagedFields("v1", depth),
		}
		env.Must(env.Client.Create(t.Context(), account))
		if !slices.ContainsFunc(account.ManagedFields, func(e metav1.ManagedFieldsEntry) bool { return e.Manager == "deep" }) {
			t.Fatalf("the API server dropped managed fields of depth %d", depth)
		}
		names = append(names, name)
		observed()
	}
	observed()
	depths := []int{9996, 9999}
	if limitsEncodedDepth(env) {
		depths = depths[:1] // No client could list a deeper object as JSON.
	}
	create("listed", slices.Max(depths))
	defer remove("listed")
	for _, mode := range []string{"OnDemand", "Projected", "Full"} {
		env.MergePatch(policy, `{"spec":{"store":%q}}`, mode)
		for _, depth := range depths {
			create(strings.ToLower(mode)+strconv.Itoa(depth), depth)
			remove(names[1])
			names = names[:1]
			observed()
		}
	}
}

func TestOversizedXRStopsAndLosesNothing(t *testing.T) {
	label.Mark(t, label.Safety)
	references := make([]string, 9000)
	for i := range references {
		references[i] = fmt.Sprintf(`{"apiVersion":"v1","kind":"ConfigMap","name":"missing-%d"}`, i)
	}
	rules := "[" + strings.Repeat(`{"from":"10.0.0.0/8","port":443,"tags":["a"]},`, 4999) + "{}]"
	for name, tc := range map[string]struct{ exceed, restore, flag string }{
		"Size":       {`"items":` + emptyObjects(260000), `"items":` + rules, "--max-decoded-object-bytes"},
		"References": {`"crossplane":{"resourceRefs":[` + strings.Join(references, ",") + `]}`, `"crossplane":{"resourceRefs":[]}`, "--max-composed-resources"},
	} {
		t.Run(name, func(t *testing.T) {
			env := framework.New(t)
			spec := framework.ComposedBy(env.Compose(framework.AppKind, "marker", composeMarker(env.Namespace)))
			spec["value"] = "first"
			xr, marker := env.CreateXR(framework.AppKind, "app", spec), env.ConfigMap("marker", nil, nil)
			env.WaitReady(xr)
			uid := env.WaitUID(marker)

			env.MergePatch(xr, `{"spec":{"value":"second",%s}}`, tc.exceed)
			env.WaitSyncError(xr, tc.flag)
			env.Eventually("the status to be kept", env.HasField(xr, "first", "status", "value"))

			env.MergePatch(xr, `{"spec":{%s}}`, tc.restore)
			env.Eventually("the XR to recover", env.HasField(xr, "second", "status", "value"))
			env.Eventually("the resource to be kept", env.Intact(marker, uid))

			env.MergePatch(xr, `{"spec":{%s}}`, tc.exceed)
			env.WaitSyncError(xr, tc.flag)
			env.Delete(xr)
			env.Eventually("the resource to be deleted", env.Gone(marker))
		})
	}
}

func TestOversizedClaimKeepsAndDeletesItsXR(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.New(t)
	composition := env.Compose(framework.XTeamKind, "marker", composeMarker(env.Namespace))
	claim := env.CreateXR(framework.TeamKind, "team", map[string]any{"value": "first", "compositionRef": map[string]any{"name": composition}})
	env.WaitReady(claim)
	xr := env.Object(framework.XTeamKind, env.Field(claim, "spec", "resourceRef", "name").(string))
	xr.SetNamespace("")
	spec := env.Field(xr, "spec")

	env.MergePatch(claim, `{"spec":{"value":"second","items":%s}}`, emptyObjects(260000))
	env.WaitSyncError(claim, "--max-decoded-object-bytes")
	env.Eventually("the claim's status to be kept", env.HasField(claim, "first", "status", "value"))
	if got := env.Field(xr, "spec"); fmt.Sprint(got) != fmt.Sprint(spec) {
		t.Errorf("the XR's spec changed from %v to %.200v", spec, fmt.Sprint(got))
	}

	env.Delete(claim)
	env.Eventually("the XR to be deleted", env.Gone(xr))
}

func TestOversizedXRIsNeverAbsentFromASafetyCheck(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.New(t)
	const (
		items = `"items":{"type":"array","items":{"type":"object"}}`
		extra = `"extra":{"type":"string"}`
	)
	schemaWith := func(properties string) string {
		return `{"type":"object","properties":{"spec":{"type":"object","properties":{` + properties + `}}}}`
	}
	xrd := framework.XRD("Heap", v1.ScopeNamespaced, schemaWith(items+","+extra))
	env.Create(xrd)
	xr := env.Object(env.WaitEstablished("Heap"), "large")
	xr.Object["spec"] = map[string]any{}
	env.Create(xr)
	env.MergePatch(xr, `{"spec":{"items":%s}}`, emptyObjects(260000))
	env.WaitSyncError(xr, "--max-decoded-object-bytes")

	// The XR has no data and no value in the field, but the operator cannot know that.
	namespace := &corev1.Namespace{Name: env.Namespace}
	if message := env.ExpectDeletionDenied(namespace); !strings.Contains(message, "1 Heap") {
		t.Errorf("the denial does not count the XR: %s", message)
	}
	env.ConfirmDeletion(xr)
	env.Eventually("the confirmation to allow the deletion", func() (bool, string) {
		err := env.Client.Delete(t.Context(), namespace, client.DryRunAll)
		return err == nil, fmt.Sprint(err)
	})

	env.MergePatch(xrd, `{"spec":{"versions":[{"name":"v1","served":true,"referenceable":true,"schema":{"openAPIV3Schema":%s}}]}}`, schemaWith(items))
	env.WaitConditionMessage(xrd, "Established", "--max-decoded-object-bytes", "spec.extra", v1.AnnotationAllowErasure)
	env.MergePatch(xrd, `{"metadata":{"annotations":{%q:"spec.extra"}}}`, v1.AnnotationAllowErasure)
	env.WaitEstablished("Heap")
}

func TestUsageWithDeepManagedFieldsProtects(t *testing.T) {
	label.Mark(t, label.Safety)
	f := usagetest.Fixture{Env: framework.New(t)}
	used := f.AddConfigMap("used")
	usage := f.Build(usagetest.Kind, "deep", "spec: {reason: test, of: "+usagetest.Ref(used)+"}")
	depth := 9996
	if f.IsOlderThan("1.33") {
		depth = 9990 // The API server itself cannot encode a list with a deeper object.
	}
	usage.SetManagedFields(deepManagedFields(usage.GetAPIVersion(), depth))
	f.Create(usage)
	f.WaitAvailable(usage)
	f.AssertDenied(used, "deep")

	// The label without a Usage makes the webhook list all Usages from the API server.
	unused := f.Add(usagetest.ConfigMapKind, "unused", "metadata: {labels: {crossplane.io/in-use: 'true'}}")
	f.Must(f.Client.Delete(t.Context(), unused))
}
