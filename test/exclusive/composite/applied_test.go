// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package composite

import (
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// fromSpec composes the objects in the XR's spec.resources and copies spec.status to the status.
// A ConfigMap without data gets the observed password, or else a new one. Responses are cacheable.
func fromSpec(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp := respond.To(req)
	respond.TTL(rsp, time.Hour)
	resources, _, _ := unstructured.NestedMap(respond.Observed(req), "spec", "resources")
	for name, resource := range resources {
		object := resource.(map[string]any)
		if object["kind"] == "ConfigMap" && object["data"] == nil {
			object["data"] = map[string]any{"password": rand.Text()}
			if observed, ok := respond.ObservedComposed(req, name); ok {
				object["data"] = observed["data"]
			}
		}
		respond.Desire(rsp, name, object, fnv1.Ready_READY_TRUE)
	}
	if status, ok, _ := unstructured.NestedMap(respond.Observed(req), "spec", "status"); ok {
		respond.Status(rsp, status)
	}
	return rsp, nil
}

func (env *testEnv) parseYAML(format string, args ...any) map[string]any {
	env.T.Helper()
	var out map[string]any
	env.Must(yaml.Unmarshal(fmt.Appendf(nil, format, args...), &out))
	return out
}

// setSpecFields replaces top-level fields of the XR's spec.
func (env *testEnv) setSpecFields(xr *unstructured.Unstructured, fields map[string]any) {
	env.T.Helper()
	framework.Update(env.Env, xr, func(x *unstructured.Unstructured) { maps.Copy(x.Object["spec"].(map[string]any), fields) })
}

// requestReconcile requests a reconcile by annotation and waits until it is acknowledged.
func (env *testEnv) requestReconcile(xr *unstructured.Unstructured) {
	env.T.Helper()
	token := rand.Text()
	env.setAnnotation(xr, v1.AnnotationReconcileRequestedAt, token)
	env.Eventually("the request to be acknowledged", env.HasField(xr, token, "status", "lastHandledReconcileAt"))
}

func (env *testEnv) setAnnotation(obj *unstructured.Unstructured, name, value string) {
	env.T.Helper()
	patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%q}}}`, name, value)
	env.Must(env.Client.Patch(env.T.Context(), obj, client.RawPatch(types.MergePatchType, patch)))
}

// admissionPolicy installs a policy for one resource in the test's namespace and returns its binding.
func (env *testEnv) admissionPolicy(kind, resource, policySpec, bindingSpec string) client.Object {
	env.T.Helper()
	const header = "{apiVersion: admissionregistration.k8s.io/v1, kind: %s, metadata: {name: %s}, spec: {"
	env.Create(&unstructured.Unstructured{Object: env.parseYAML(header+`matchConstraints: {
		namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %[2]s}},
		resourceRules: [{apiGroups: ["*"], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [%s]}]}, %s}}`,
		kind, env.Namespace, resource, policySpec)})
	binding := &unstructured.Unstructured{Object: env.parseYAML(header+"policyName: %[2]s, %s}}", kind+"Binding", env.Namespace, bindingSpec)}
	env.Create(binding)
	return binding
}

func TestW2AdmissionRewriteIsUndoneAfterThePolicyIsRemoved(t *testing.T) {
	const deployment = `{apiVersion: apps/v1, kind: Deployment, metadata: {name: %s, namespace: %s}, spec: {selector: {matchLabels: {app: web}},
		template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: original}]}}}}`
	imageOf := func(u *unstructured.Unstructured) string {
		containers, _, _ := unstructured.NestedSlice(u.Object, "spec", "template", "spec", "containers")
		return containers[0].(map[string]any)["image"].(string)
	}
	for name, resync := range map[string]bool{"RequestedReconcile": false, "Resync": true} {
		t.Run(name, func(t *testing.T) {
			env, kind, server := newEnvWithFunction(t, "from-spec", fromSpec, func(o *app.Options, _ *rest.Config) {
				if resync {
					o.SyncInterval = time.Second
				}
			})
			admits := func(image string) func() (bool, string) {
				return func() (bool, string) {
					probe := &unstructured.Unstructured{Object: env.parseYAML(deployment, "probe", env.Namespace)}
					err := env.Client.Create(t.Context(), probe, client.DryRunAll)
					return err == nil && imageOf(probe) == image, fmt.Sprint(imageOf(probe), err)
				}
			}
			binding := env.admissionPolicy("MutatingAdmissionPolicy", "deployments", `reinvocationPolicy: Never, mutations: [{patchType: JSONPatch,
				jsonPatch: {expression: '[JSONPatch{op: "replace", path: "/spec/template/spec/containers/0/image", value: "rewritten"}]'}}]`, "")
			env.Eventually("the policy to take effect", admits("rewritten"))

			xr := env.CreateXR(kind, "xr", env.parseYAML("resources: {web: "+deployment+"}", "web", env.Namespace))
			env.WaitReady(xr)
			env.WaitStable(server.TotalCalls)
			web := env.Get(&unstructured.Unstructured{Object: env.parseYAML(deployment, "web", env.Namespace)})
			if resync {
				before := env.reconcileCount("synced")
				env.Eventually("two resyncs", func() (bool, string) { n := env.reconcileCount("synced") - before; return n >= 2, fmt.Sprint(n) })
			} else {
				requests := env.measureCost(server, func() { env.requestReconcile(xr) }).requests
				if n := len(slices.DeleteFunc(requests, func(r string) bool { return r != "patch deployments" })); n != 1 {
					t.Errorf("a requested reconcile applied the Deployment %d times, want 1", n)
				}
			}
			if now := env.Get(web); imageOf(now) != "rewritten" || now.GetGeneration() != 1 {
				t.Errorf("with the policy: image %s at generation %d, want rewritten at 1", imageOf(now), now.GetGeneration())
			}

			env.Delete(binding)
			env.Eventually("the policy to be removed", admits("original"))
			if !resync {
				env.requestReconcile(xr)
			}
			env.Eventually("the desired image", func() (bool, string) { return imageOf(env.Get(web)) == "original", imageOf(env.Get(web)) })
		})
	}
}

func TestW3MapsAndListsAreEmptied(t *testing.T) {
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
	env := newEnv(t)
	env.StartOperator()
	server := env.ServeFunction("from-spec", fromSpec)
	env.Create(framework.XRD("Tagged", v1.ScopeNamespaced, `{"type":"object","properties":{
		"spec":{"type":"object","x-kubernetes-preserve-unknown-fields":true,"properties":{"data":`+fields+`}},
		"status":{"type":"object","properties":{"data":`+fields+`}}}}`))
	kind := env.WaitEstablished("Tagged")
	env.CreateComposition(kind, framework.Step("from-spec", nil))
	spec := func(data string) map[string]any {
		return env.parseYAML(`{status: {data: %s}, resources: {child: {apiVersion: %s/v1, kind: Tagged, metadata: {name: child}, spec: {data: %[1]s}}}}`, data, framework.Group)
	}
	xr, child := env.CreateXR(kind, "xr", spec(full)), env.Object(kind, "child")
	env.WaitReady(xr, child)
	env.Must(env.Client.Patch(t.Context(), child, client.RawPatch(types.MergePatchType, []byte(`{"spec":{"data":{"shared":{"other":"z"}}}}`))))

	env.setSpecFields(xr, spec(fmt.Sprintf(empty, "", 10)))
	env.WaitCondition(xr, "Synced", "False", "ReconcileError")
	if got := env.Field(child, "spec", "data", "tags", "a"); got != "x" {
		t.Errorf("an invalid update changed tags.a to %v", got)
	}

	env.setSpecFields(xr, spec(fmt.Sprintf(empty, "", 1)))
	env.WaitReady(xr)
	env.Eventually("the status", env.HasField(xr, env.parseYAML(empty, "", 1), "status", "data"))
	env.Eventually("the composed resource", env.HasField(child, env.parseYAML(empty, "other: z", 1), "spec", "data"))
	env.measureCost(server, func() {})
	if got := env.measureCost(server, func() { env.setAnnotation(xr, "marker", "1") }); len(got.requests) > 0 {
		t.Errorf("a no-op reconcile made requests: %v", got.requests)
	}
}

func TestW6PollsAndRequestsCallTheFunction(t *testing.T) {
	var external atomic.Int64
	env, kind, server := newEnvWithFunction(t, "external", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		respond.TTL(rsp, time.Hour)
		respond.Status(rsp, map[string]any{"value": strconv.FormatInt(external.Load(), 10)})
		return rsp, nil
	})
	xr := env.CreateXR(kind, "xr", nil)
	env.WaitReady(xr)
	env.WaitStable(server.TotalCalls)
	external.Store(1)
	env.requestReconcile(xr)
	env.Eventually("the value after a request", env.HasField(xr, "1", "status", "value"))

	env.setAnnotation(xr, v1.AnnotationPollInterval, "1s")
	env.awaitMoreCalls(server, 3)
	external.Store(2)
	env.Eventually("the value after a poll", env.HasField(xr, "2", "status", "value"))
}

func TestW24ErrorsOmitSecretValues(t *testing.T) {
	env, kind, _ := newEnvWithFunction(t, "from-spec", fromSpec)
	env.ExpectForbidden("secrets")
	env.Grant(rbacv1.PolicyRule{APIGroups: []string{""}, Resources: []string{"secrets"}, Verbs: []string{"get", "list", "watch", "create", "patch"}})
	env.admissionPolicy("ValidatingAdmissionPolicy", "secrets",
		`validations: [{expression: "false", messageExpression: '"weak: " + string(object.data.pin).substring(0, 8)'}]`, "validationActions: [Deny]")
	env.Eventually("the policy to take effect", func() (bool, string) {
		probe := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: env.Namespace, Name: "probe"}, StringData: map[string]string{"pin": "987654321"}}
		err := env.Client.Create(t.Context(), probe, client.DryRunAll)
		return strings.Contains(fmt.Sprint(err), "weak: "), fmt.Sprint(err)
	})

	xr := env.CreateXR(kind, "xr", env.parseYAML(`resources: {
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
