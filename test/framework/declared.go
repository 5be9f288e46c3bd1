// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"maps"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// FromSpecFunction composes the objects in the XR's spec.resources and copies spec.status to the
// status. A ConfigMap without data gets the observed password, or else a new one. Responses are
// cacheable.
func FromSpecFunction(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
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

// EchoingFunction is FromSpecFunction, but returns the observed name and namespace of each
// resource, as function-patch-and-transform does. The resource "fresh" is exempt, to model a mixed
// pipeline.
func EchoingFunction(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp, err := FromSpecFunction(req)
	for name, desired := range maps.Clone(rsp.GetDesired().GetResources()) {
		if observed, ok := respond.ObservedComposed(req, name); ok && name != "fresh" {
			object, metadata := desired.GetResource().AsMap(), observed["metadata"].(map[string]any)
			object["metadata"] = map[string]any{"name": metadata["name"], "namespace": metadata["namespace"]}
			respond.Desire(rsp, name, object, fnv1.Ready_READY_TRUE)
		}
	}
	return rsp, err
}

// PasswordFunction composes a Secret with the observed password, or else a new one.
func PasswordFunction(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp := respond.To(req)
	respond.TTL(rsp, time.Hour)
	var data any = map[string]any{"pw": base64.StdEncoding.EncodeToString([]byte(rand.Text()))}
	if observed, ok := respond.ObservedComposed(req, "password"); ok {
		data = observed["data"]
	}
	respond.Desire(rsp, "password", map[string]any{
		"apiVersion": "v1", "kind": "Secret", "metadata": map[string]any{"name": "password"}, "data": data,
	}, fnv1.Ready_READY_TRUE)
	return rsp, nil
}

// PartsFunction composes spec.parts ConfigMaps if the ConfigMap "settings" exists, and copies its
// value to the status.
func PartsFunction(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp, xr := respond.To(req), functions.XR(req)
	respond.Require(rsp, "settings", ConfigMapSelector(xr.Namespace, "settings"))
	found, _ := respond.Required(req, "settings")
	respond.Status(rsp, map[string]any{"value": Value(found)})
	parts, _, _ := unstructured.NestedNumberAsFloat64(respond.Observed(req), "spec", "parts")
	for i := range int(parts) * len(found) {
		respond.Desire(rsp, strconv.Itoa(i), map[string]any{
			"apiVersion": "v1", "kind": "ConfigMap",
			"metadata": map[string]any{"name": fmt.Sprintf("%s-%d", xr.Name, i)},
			"data":     map[string]any{"value": Value(found)},
		}, fnv1.Ready_READY_TRUE)
	}
	return rsp, nil
}

// UnnamedConfigMaps returns a spec for FromSpecFunction with one ConfigMap per resource name.
func UnnamedConfigMaps(names ...string) map[string]any {
	resources := map[string]any{}
	for _, name := range names {
		resources[name] = map[string]any{"apiVersion": "v1", "kind": "ConfigMap"}
	}
	return map[string]any{"resources": resources}
}

// ConfigMapsInNamespace is UnnamedConfigMaps for a cluster-scoped XR.
func (env *Env) ConfigMapsInNamespace(names ...string) map[string]any {
	spec := UnnamedConfigMaps(names...)
	for _, resource := range spec["resources"].(map[string]any) {
		resource.(map[string]any)["metadata"] = map[string]any{"namespace": env.Namespace}
	}
	return spec
}

// ComposedConfigMaps returns the names of the composed ConfigMaps by resource name.
func (env *Env) ComposedConfigMaps() map[string][]string {
	env.T.Helper()
	var list corev1.ConfigMapList
	env.Must(env.Client.List(env.T.Context(), &list, client.InNamespace(env.Namespace), client.HasLabels{v1.LabelComposite}))
	names := map[string][]string{}
	for _, item := range list.Items {
		if resource := item.Annotations[v1.AnnotationCompositionResourceName]; item.DeletionTimestamp == nil {
			names[resource] = append(names[resource], item.Name)
		}
	}
	return names
}

// ParseYAML formats and parses a YAML object.
func (env *Env) ParseYAML(format string, args ...any) map[string]any {
	env.T.Helper()
	var out map[string]any
	env.Must(yaml.Unmarshal(fmt.Appendf(nil, format, args...), &out))
	return out
}

// SetSpecFields replaces top-level fields of the XR's spec.
func (env *Env) SetSpecFields(xr *unstructured.Unstructured, fields map[string]any) {
	env.T.Helper()
	Update(env, xr, func(x *unstructured.Unstructured) { maps.Copy(x.Object["spec"].(map[string]any), fields) })
}

// AdmissionPolicy installs a policy for one resource in the test's namespace and returns its
// binding.
func (env *Env) AdmissionPolicy(kind, resource, policySpec, bindingSpec string) client.Object {
	env.T.Helper()
	requireRealServer(env.T, "admission")
	const header = "{apiVersion: admissionregistration.k8s.io/v1, kind: %s, metadata: {name: %s}, spec: {"
	env.Create(&unstructured.Unstructured{Object: env.ParseYAML(header+`matchConstraints: {
		namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %[2]s}},
		resourceRules: [{apiGroups: ["*"], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [%s]}]}, %s}}`,
		kind, env.Namespace, resource, policySpec)})
	binding := &unstructured.Unstructured{Object: env.ParseYAML(header+"policyName: %[2]s, %s}}", kind+"Binding", env.Namespace, bindingSpec)}
	env.Create(binding)
	return binding
}
