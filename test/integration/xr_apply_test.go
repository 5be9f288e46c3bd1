// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package integration

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

// defineFromSpecKind defines an XR kind in the test's own API group, which FromSpecFunction composes.
func defineFromSpecKind(env *framework.Env, name, openAPI string) schema.GroupVersionKind {
	env.T.Helper()
	xrd := installation.Definition(env.Namespace+".example.org", name, v1.ScopeNamespaced, openAPI)
	env.Create(xrd)
	env.ServeFunction("from-spec", framework.FromSpecFunction)
	env.WaitCondition(xrd, "Established", "True", "WatchingCompositeResource")
	kind := xrd.GetCompositeGroupVersionKind()
	env.CreateComposition(kind, framework.Step("from-spec", nil))
	return kind
}

func TestMapsAndListsAreEmptied(t *testing.T) {
	label.Mark(t, label.Safety)
	const (
		tags   = `{"type":"object","additionalProperties":{"type":"string"}}`
		fields = `{"type":"object","required":["tags"],"x-kubernetes-validations":[{"rule":"size(self.tags) < 9"}],"properties":{
			"tags":` + tags + `,"shared":` + tags + `,"size":{"type":"integer","maximum":9},
			"nested":{"type":"object","additionalProperties":` + tags + `},
			"free":{"type":"object","x-kubernetes-preserve-unknown-fields":true},
			"set":{"type":"array","x-kubernetes-list-type":"set","items":{"type":"string"}},
			"items":{"type":"array","x-kubernetes-list-type":"map","x-kubernetes-list-map-keys":["name"],
				"items":{"type":"object","required":["name"],"properties":{"name":{"type":"string"},"tags":` + tags + `}}}}}`
		full  = `{tags: {a: x}, shared: {a: x}, nested: {a/b: {a: x}}, free: {m: {a: x}}, set: [a], items: [{name: a, tags: {a: x}}, {name: b, tags: {a: x}}]}`
		empty = `{tags: {}, shared: {%s}, nested: {a/b: {}}, free: {m: {}}, set: [], items: [{name: b, tags: {}}], size: %d}`
	)
	env := framework.Parallel(t)
	kind := defineFromSpecKind(env, "Tagged", `{"type":"object","properties":{
		"spec":{"type":"object","x-kubernetes-preserve-unknown-fields":true,"properties":{"data":`+fields+`}},
		"status":{"type":"object","properties":{"data":`+fields+`}}}}`)
	spec := func(data string) map[string]any {
		return env.ParseYAML(`{status: {data: %s}, resources: {child: {apiVersion: %s/v1, kind: Tagged, metadata: {name: child}, spec: {data: %[1]s}}}}`, data, kind.Group)
	}
	child := env.Object(kind, "child")
	t.Cleanup(func() { env.Delete(child) }) // The garbage collector may not know the kind yet.
	xr := env.CreateXR(kind, "xr", spec(full))
	env.WaitReady(xr, child)
	env.Must(env.Client.Patch(t.Context(), child, client.RawPatch(types.MergePatchType, []byte(`{"spec":{"data":{"shared":{"other":"z"}}}}`))))

	env.SetSpecFields(xr, spec(fmt.Sprintf(empty, "", 10)))
	env.WaitCondition(xr, "Synced", "False", "ReconcileError")
	if got := env.Field(child, "spec", "data", "tags", "a"); got != "x" {
		t.Errorf("an invalid update changed tags.a to %v", got)
	}

	env.SetSpecFields(xr, spec(fmt.Sprintf(empty, "", 1)))
	env.WaitReady(xr)
	env.Eventually("the status", env.HasField(xr, env.ParseYAML(empty, "", 1), "status", "data"))
	env.Eventually("the composed resource", env.HasField(child, env.ParseYAML(empty, "other: z", 1), "spec", "data"))
	if got := env.RequestsDuring(func() { env.MergePatch(xr, `{"metadata":{"annotations":{"marker":"1"}}}`) }); len(got) > 0 {
		t.Errorf("a no-op reconcile made requests: %v", got)
	}
}

// Server-side apply removes a keyed list along with its last item, and records no owner for an
// empty one.
func TestEmptyKeyedListIsKeptAndRepaired(t *testing.T) {
	env := framework.Parallel(t)
	kind := defineFromSpecKind(env, "Roster", `{"type":"object","properties":{
		"spec":{"type":"object","x-kubernetes-preserve-unknown-fields":true},
		"status":{"type":"object","properties":{"members":{"type":"array","x-kubernetes-list-type":"set","items":{"type":"string"}}}}}}`)
	xr := env.CreateXR(kind, "xr", env.ParseYAML(`{status: {members: [a]}}`))
	env.Eventually("the list", env.HasField(xr, []any{"a"}, "status", "members"))

	env.SetSpecFields(xr, env.ParseYAML(`{status: {members: []}}`))
	env.Eventually("the list to be empty", env.HasField(xr, []any{}, "status", "members"))

	env.Must(env.Client.Status().Patch(t.Context(), xr, client.RawPatch(types.MergePatchType, []byte(`{"status":{"members":null}}`))))
	env.Eventually("the list to be repaired", env.HasField(xr, []any{}, "status", "members"))
}

func TestErrorsOmitSecretValues(t *testing.T) {
	label.Mark(t, label.Safety)
	env, _ := scenario.NewApp(t, "from-spec", framework.FromSpecFunction)
	env.AdmissionPolicy("ValidatingAdmissionPolicy", "secrets",
		`validations: [{expression: "false", messageExpression: '"weak: " + string(object.data.pin).substring(0, 8)'}]`, "validationActions: [Deny]")
	env.Eventually("the policy to take effect", func() (bool, string) {
		probe := &corev1.Secret{Namespace: env.Namespace, Name: "probe", StringData: map[string]string{"pin": "987654321"}}
		err := env.Client.Create(t.Context(), probe, client.DryRunAll)
		return strings.Contains(fmt.Sprint(err), "weak: "), fmt.Sprint(err)
	})

	xr := env.CreateXR(framework.AppKind, "xr", env.ParseYAML(`resources: {
		number: {apiVersion: v1, kind: Secret, metadata: {name: a}, stringData: {pin: 987654}},
		nested: {apiVersion: v1, kind: Secret, metadata: {name: b}, data: {pin: {value: "987654"}}},
		scalar: {apiVersion: v1, kind: Secret, metadata: {name: c}, stringData: "987654"},
		plain: {apiVersion: v1, kind: Secret, metadata: {name: d}, data: {pin: "987654!"}},
		denied: {apiVersion: v1, kind: Secret, metadata: {name: e}, stringData: {pin: "987654321"}}}`))
	var reported string
	env.Eventually("the errors in the condition and in events", func() (bool, string) {
		message, events := fmt.Sprint(env.Condition(xr, "Synced")["message"]), strings.Join(env.EventsFor(xr), "\n")
		reported = message + "\n" + events
		return strings.Contains(message, "denied request") && strings.Contains(events, "denied request"), reported
	})
	if strings.Contains(reported, "987654") || strings.Contains(reported, base64.StdEncoding.EncodeToString([]byte("987654"))) {
		t.Errorf("a value was reported:\n%s", reported)
	}
	if !strings.Contains(reported, "stringData[pin]") {
		t.Errorf("the path was not reported:\n%s", reported)
	}
}

// Fields that Crossplane applied under a different field manager must be removed once they are no
// longer desired.
func TestUndesiredFieldsOfPreviousManagerAreRemoved(t *testing.T) {
	env, _ := scenario.NewApp(t, "relay", framework.RelayFunction)
	xr := env.CreateXR(framework.AppKind, "xr", nil)
	env.WaitReady(xr)

	composed := env.Object(framework.GadgetKind, "xr-a")
	was := &unstructured.Unstructured{Object: framework.Gadget("xr-a", map[string]any{"size": "small", "color": "red"})}
	was.SetNamespace(env.Namespace)
	env.Must(env.Client.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(was),
		client.FieldOwner(v1.ComposedFieldManagerPrefix+"another")))
	env.Eventually("the composed resource's field to be removed", env.HasField(composed, nil, "spec", "color"))
	if size := env.Field(composed, "spec", "size"); size != "small" {
		t.Errorf("size is %v, want small", size)
	}

	for _, entry := range env.Get(composed).GetManagedFields() {
		if entry.Manager == v1.ComposedFieldManagerPrefix+"another" {
			t.Errorf("%s still has fields of %s", composed.GetName(), entry.Manager)
		}
	}
}
