// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenario

import (
	"cmp"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

// A Script is the input of RunScript. The XR's status.value reports what a run saw.
type Script struct {
	// Name identifies the version of the script.
	Name string `json:"name,omitempty"`
	// Namespace holds the required object and the composed resources.
	Namespace string `json:"namespace,omitempty"`
	// Source is the kind of the required object, whose name is "source". Nothing is required without it.
	Source    schema.GroupVersionKind `json:"source,omitzero"`
	Resources map[string]Resource     `json:"resources,omitempty"`
}

// Resources holds the desired resources by name.
type Resources = map[string]Resource

// A Resource is a desired resource of a Script.
type Resource struct {
	APIVersion  string            `json:"apiVersion"`
	Kind        string            `json:"kind"`
	Name        string            `json:"name,omitempty"`
	Spec        map[string]any    `json:"spec,omitempty"`
	Labels      map[string]string `json:"labels,omitempty"`
	Annotations map[string]string `json:"annotations,omitempty"`
	// IfSource desires the resource only while the required object exists, and IfField only while the
	// named field of the XR's spec is true.
	IfSource bool   `json:"ifSource,omitempty"`
	IfField  string `json:"ifField,omitempty"`
	// PassSource sets spec.enabled to whether the required object exists.
	PassSource bool `json:"passSource,omitempty"`
	// CopySource sets spec.color to the required object's label "color".
	CopySource bool `json:"copySource,omitempty"`
	// Password sets spec.password to that of the observed resource, or else to a random one.
	Password bool `json:"password,omitempty"`
}

// NewResource returns a resource that is always desired. Without a name, the operator generates one.
func NewResource(kind schema.GroupVersionKind, name string) Resource {
	return Resource{APIVersion: kind.GroupVersion().String(), Kind: kind.Kind, Name: name}
}

// RunScript composes the script's resources, and passes on their connection details. It sets
// status.value to "<script name>/<number of required objects>/<observed kinds by resource name>".
func RunScript(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	var input struct{ Script Script }
	if err := respond.Input(req, &input); err != nil {
		return nil, err
	}
	s, rsp := input.Script, respond.To(req)
	if !s.Source.Empty() {
		respond.Require(rsp, "source", respond.Selector{APIVersion: s.Source.GroupVersion().String(), Kind: s.Source.Kind, Namespace: s.Namespace, Name: "source"})
	}
	found, _ := respond.Required(req, "source")
	for name, r := range s.Resources {
		if enabled, _, _ := unstructured.NestedBool(respond.Observed(req), "spec", r.IfField); r.IfField != "" && !enabled || r.IfSource && len(found) == 0 {
			continue
		}
		observed, _ := respond.ObservedComposed(req, name)
		respond.Desire(rsp, name, r.object(s.Namespace, observed, found), fnv1.Ready_READY_TRUE)
	}
	observed := map[string]string{}
	for name, r := range req.GetObserved().GetResources() {
		observed[name] = (&unstructured.Unstructured{Object: r.GetResource().AsMap()}).GroupVersionKind().GroupKind().String()
		for key, value := range r.GetConnectionDetails() {
			respond.Connection(rsp, key, value)
		}
	}
	respond.Status(rsp, map[string]any{"value": fmt.Sprintf("%s/%d/%v", s.Name, len(found), observed)})
	return rsp, nil
}

func (r Resource) object(namespace string, observed map[string]any, sources []map[string]any) map[string]any {
	u := &unstructured.Unstructured{Object: map[string]any{"apiVersion": r.APIVersion, "kind": r.Kind}}
	u.SetNamespace(namespace)
	u.SetName(r.Name)
	u.SetLabels(r.Labels)
	u.SetAnnotations(r.Annotations)
	if r.Spec != nil {
		u.Object["spec"] = r.Spec
	}
	if r.PassSource {
		_ = unstructured.SetNestedField(u.Object, len(sources) > 0, "spec", "enabled")
	}
	if r.CopySource && len(sources) > 0 {
		_ = unstructured.SetNestedField(u.Object, (&unstructured.Unstructured{Object: sources[0]}).GetLabels()["color"], "spec", "color")
	}
	if r.Password {
		password, _, _ := unstructured.NestedString(observed, "spec", "password")
		_ = unstructured.SetNestedField(u.Object, cmp.Or(password, rand.Text()), "spec", "password")
	}
	return u.Object
}

// Step returns a pipeline step that passes the script to the function.
func (s Script) Step(function string) v1.PipelineStep {
	return framework.Step(function, map[string]any{"script": s})
}

// ComposeScript creates a Composition that runs the script in the test's namespace.
func ComposeScript(env *framework.Env, kind schema.GroupVersionKind, name string, s Script) *v1.Composition {
	env.T.Helper()
	s.Namespace = env.Namespace
	env.ServeFunction(name, RunScript)
	c := &v1.Composition{}
	c.Name = env.AddComposition(kind, name, s.Step(name))
	env.Must(env.Client.Get(env.T.Context(), client.ObjectKeyFromObject(c), c))
	return c
}

// EditScript replaces the script of a Composition from ComposeScript.
func EditScript(env *framework.Env, c *v1.Composition, s Script) {
	env.T.Helper()
	s.Namespace = env.Namespace
	pipeline, err := json.Marshal([]v1.PipelineStep{s.Step(c.Spec.Pipeline[0].FunctionRef.Name)})
	env.Must(err)
	env.MergePatch(c, `{"spec":{"pipeline":%s}}`, pipeline)
}

// WaitRun waits until status.value starts with the prefix.
func WaitRun(env *framework.Env, xr client.Object, prefix string) {
	env.T.Helper()
	env.Eventually(fmt.Sprintf("a pipeline run of %s with %q", xr.GetName(), prefix), func() (bool, string) {
		value, _ := env.Field(xr, "status", "value").(string)
		return strings.HasPrefix(value, prefix), fmt.Sprint(env.Field(xr, "status"))
	})
}

// PrivateKind defines a kind in an API group that only this test uses, so that the test can break
// the kind's watch. The operator may compose the kind.
func PrivateKind(env *framework.Env, group, kind string, scope extv1.ResourceScope) schema.GroupVersionKind {
	env.T.Helper()
	return InstallKind(env, group+"."+env.Namespace+".example.org", kind, scope)
}

// InstallKind is like PrivateKind for a whole API group, which no other test may use.
func InstallKind(env *framework.Env, group, kind string, scope extv1.ResourceScope) schema.GroupVersionKind {
	env.T.Helper()
	crd := registry.CRD(group, kind)
	crd.Spec.Scope = scope
	role := framework.ClusterRole(crd.Name)
	role.Labels = map[string]string{"crosswatch.io/aggregate-to-crosswatch": "true"}
	role.Rules = []rbacv1.PolicyRule{{APIGroups: []string{crd.Spec.Group}, Resources: []string{crd.Spec.Names.Plural}, Verbs: []string{"*"}}}
	env.Must(env.Client.Create(env.T.Context(), role)) // It stays, because the watch outlasts the test.
	env.Create(crd)
	env.WaitCondition(crd, "Established", "True", "InitialNamesAccepted")
	env.WaitAllowed("watch", crd.Spec.Group, crd.Spec.Names.Plural)
	return schema.GroupVersionKind{Group: crd.Spec.Group, Version: "v1", Kind: kind}
}

// CreateSource creates the object that scripts require.
func CreateSource(env *framework.Env, kind schema.GroupVersionKind) {
	env.T.Helper()
	env.Eventually("the required object", framework.Succeeds(func() error { return env.Client.Create(env.T.Context(), env.Object(kind, "source")) }))
}

// WatchesOf matches the watch requests for a kind whose plural is its name followed by "s".
func WatchesOf(kind schema.GroupVersionKind) faults.Predicate {
	return faults.All(faults.Watches, faults.Resource(kind.Group, strings.ToLower(kind.Kind)+"s"))
}
