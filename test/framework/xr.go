// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

// ServeFunction serves a function with mutual TLS until the test ends. The test's Compositions can
// refer to it by the name. Its Function is called FunctionName(name).
func (env *Env) ServeFunction(name string, handler functions.Handler) *functions.Server {
	env.T.Helper()
	if env.sdkTTL {
		handler = withSDKTTL(handler)
	}
	serve := env.Cluster.Serve
	if env.Cluster.Operator != nil {
		env.functions[name], handler = name+"-"+env.Namespace, env.unreliable(handler)
		if !env.Cluster.IsSimulated() {
			return env.installFunction(env.functions[name], handler)
		}
		serve = env.Cluster.simulation.serve
	}
	server, err := serve(env.T.Context(), handler)
	env.Must(err)
	env.T.Cleanup(server.Stop)
	env.RegisterFunction(env.FunctionName(name), server.Target())
	return server
}

// FunctionName returns the name of the Function that ServeFunction created. With a shared operator,
// it ends with the test's namespace.
func (env *Env) FunctionName(name string) string { return cmp.Or(env.functions[name], name) }

// composition returns a Composition whose steps refer to the test's Functions.
func (env *Env) composition(kind schema.GroupVersionKind, steps []v1.PipelineStep) *v1.Composition {
	steps = slices.Clone(steps)
	for i := range steps {
		steps[i].FunctionRef.Name = env.FunctionName(steps[i].FunctionRef.Name)
	}
	return installation.Composition(kind, steps...)
}

// RegisterFunction creates a Function and an active revision for a server at host:port.
func (env *Env) RegisterFunction(name, target string) {
	env.T.Helper()
	created, err := env.Cluster.RegisterFunction(env.T.Context(), name, target)
	for _, obj := range created {
		env.T.Cleanup(func() { env.Delete(obj) })
	}
	env.Must(err)
}

// Step returns a pipeline step that is named after its function.
func Step(function string, input map[string]any) v1.PipelineStep {
	s := v1.PipelineStep{Step: function, FunctionRef: v1.FunctionReference{Name: function}}
	if input != nil {
		input["apiVersion"], input["kind"] = "e2e.crosswatch.io/v1", "Input"
		raw, err := json.Marshal(input)
		if err != nil {
			panic(err)
		}
		s.Input = &runtime.RawExtension{Raw: raw}
	}
	return s
}

// CreateComposition creates the test's Composition for a kind, and waits until XRs can be created.
// CreateXR and CreateXRs use it unless the spec has a Composition reference or selector.
func (env *Env) CreateComposition(gvk schema.GroupVersionKind, steps ...v1.PipelineStep) *v1.Composition {
	env.T.Helper()
	c := env.composition(gvk, steps)
	c.Name += "-" + env.Namespace // revisions from other tests may still exist
	env.Create(c)
	if env.Cluster.Operator != nil {
		env.compositions[gvk.GroupKind()] = c.Name
	}
	env.WaitCreatable(gvk)
	return c
}

// AddComposition creates one of several Compositions for a kind, and returns its full name.
func (env *Env) AddComposition(kind schema.GroupVersionKind, name string, steps ...v1.PipelineStep) string {
	env.T.Helper()
	c := env.composition(kind, steps)
	c.Name += "-" + name + "-" + env.Namespace
	env.Create(c)
	return c.Name
}

// Compose serves a function, creates a Composition that has it as its only step, and returns the
// Composition's name.
func (env *Env) Compose(kind schema.GroupVersionKind, name string, handler functions.Handler) string {
	env.T.Helper()
	env.ServeFunction(name, handler)
	return env.AddComposition(kind, name, Step(name, nil))
}

// xrSpec returns a copy of the spec that references the test's Composition, if other tests have
// Compositions for the kind.
func (env *Env) xrSpec(gvk schema.GroupVersionKind, spec map[string]any) map[string]any {
	out := map[string]any{} // spec is required
	maps.Copy(out, spec)
	kind, fields := gvk.GroupKind(), out
	if gvk == TeamKind {
		kind = XTeamKind.GroupKind()
	}
	name, ok := env.compositions[kind]
	if !ok || !slices.Contains([]schema.GroupVersionKind{AppKind, RestorableKind, ClusterAppKind, XTeamKind, TeamKind}, gvk) {
		return out
	}
	if kind != XTeamKind.GroupKind() {
		given, _ := spec["crossplane"].(map[string]any)
		fields = map[string]any{}
		maps.Copy(fields, given)
		out["crossplane"] = fields
	}
	if fields["compositionRef"] == nil && fields["compositionSelector"] == nil {
		fields["compositionRef"] = map[string]any{"name": name}
	}
	return out
}

// ComposedBy returns an XR spec that references the Composition.
func ComposedBy(composition string) map[string]any {
	return map[string]any{"crossplane": map[string]any{"compositionRef": map[string]any{"name": composition}}}
}

// XRObject returns an XR in the test's namespace, without creating it.
func (env *Env) XRObject(gvk schema.GroupVersionKind, name string, spec map[string]any) *unstructured.Unstructured {
	u := env.Object(gvk, name)
	u.Object["spec"] = env.xrSpec(gvk, spec)
	return u
}

// CreateXR creates an XR in the test's namespace.
func (env *Env) CreateXR(gvk schema.GroupVersionKind, name string, spec map[string]any) *unstructured.Unstructured {
	env.T.Helper()
	u := env.XRObject(gvk, name, spec)
	env.Create(u)
	return u
}

// WaitReady waits until the XRs are Synced and Ready.
func (env *Env) WaitReady(xrs ...*unstructured.Unstructured) {
	env.T.Helper()
	for _, xr := range xrs {
		env.WaitCondition(xr, "Synced", "True", "ReconcileSuccess")
		env.WaitCondition(xr, "Ready", "True", "Available")
	}
}

// WaitSyncError waits until the XR's Synced condition reports an error that contains all the words.
func (env *Env) WaitSyncError(xr *unstructured.Unstructured, words ...string) {
	env.T.Helper()
	env.WaitConditionMessage(xr, "Synced", words...)
}

// SettledRevision returns the XR's revision after a reconcile that must succeed.
func (env *Env) SettledRevision(xr *unstructured.Unstructured) string {
	env.T.Helper()
	env.Reconcile(xr)
	env.WaitCondition(xr, "Synced", "True", "ReconcileSuccess")
	return fmt.Sprint(env.Field(xr, "spec", "crossplane", "compositionRevisionRef", "name"))
}
