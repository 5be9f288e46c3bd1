// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package composite

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/autoready"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/environment"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/expressions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/patches"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/templates"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

// examples/compositions implements one XR kind with each of the common functions.
func TestExampleCompositionsProduceSameResources(t *testing.T) {
	env := newEnv(t)
	env.StartOperator()
	for name, handler := range map[string]functions.Handler{
		"function-patch-and-transform": patches.Handle,
		"function-go-templating":       templates.Handle,
		"function-cel":                 expressions.Handle,
		"function-environment-configs": environment.Handle,
		"function-auto-ready":          autoready.Handle,
	} {
		env.ServeFunction(name, handler)
	}
	const dir = "../../../examples/compositions"
	styles := []string{"patches", "template", "expression", "environment"}
	files := []string{"access.yaml", "definition.yaml"}
	for _, style := range styles {
		files = append(files, style+".yaml")
	}
	for _, file := range files {
		path := filepath.Join(dir, file)
		env.kubectl("apply", "-f", path)
		t.Cleanup(func() {
			_, _ = env.Cluster.Plane.Kubectl(framework.CleanupContext(t), "delete", "-f", path, "--timeout=2m")
		})
	}
	env.kubectl("wait", "--for=condition=Established", "--timeout=2m", "xrd/websites.example.org")
	operator := "--as=system:serviceaccount:" + installation.Namespace + ":" + installation.ServiceAccount
	env.Eventually("the operator to have the example's RBAC permissions", func() (bool, string) {
		out, err := env.Cluster.Plane.Kubectl(t.Context(), "auth", "can-i", "watch", "deployments.apps", "--all-namespaces", operator)
		return err == nil, out
	})

	// A cascading deletion of the XRD would wait for the garbage collector to discover the kind.
	t.Cleanup(func() {
		_, _ = env.Cluster.Plane.Kubectl(framework.CleanupContext(t), "delete", "websites", "--all", "--namespace", env.Namespace, "--timeout=2m")
	})
	env.kubectl("apply", "--namespace", env.Namespace, "-f", filepath.Join(dir, "websites.yaml"))
	var first map[string]any
	for _, style := range styles {
		xr := env.Object(schema.GroupVersionKind{Group: "example.org", Version: "v1", Kind: "Website"}, "by-"+style)
		env.WaitReady(xr)
		composed := env.specsComposedBy(xr)
		if first == nil {
			first = composed
		}
		if diff := cmp.Diff(first, composed); diff != "" {
			t.Errorf("the output of style %s differs from style %s (-%s +%s):\n%s", style, styles[0], styles[0], style, diff)
		}
	}
	address := env.Object(schema.GroupVersionKind{Group: "example.org", Version: "v1", Kind: "Website"}, "by-patches")
	env.Eventually("an address", func() (bool, string) {
		got, _ := env.Field(address, "status", "address").(string)
		return strings.HasPrefix(got, "http://"), got
	})
}

func (env *testEnv) kubectl(args ...string) {
	env.T.Helper()
	_, err := env.Cluster.Plane.Kubectl(env.T.Context(), args...)
	env.Must(err)
}

// specsComposedBy returns the specs of the XR's composed resources by kind, without
// instance-specific values.
func (env *testEnv) specsComposedBy(xr *unstructured.Unstructured) map[string]any {
	env.T.Helper()
	refs, _ := env.Field(xr, "spec", "crossplane", "resourceRefs").([]any)
	specs := map[string]any{}
	for _, r := range refs {
		ref, _ := r.(map[string]any)
		apiVersion, _ := ref["apiVersion"].(string)
		kind, _ := ref["kind"].(string)
		name, _ := ref["name"].(string)
		obj := env.Get(env.Object(schema.FromAPIVersionAndKind(apiVersion, kind), name))
		spec, _ := obj.Object["spec"].(map[string]any)
		for _, own := range []string{"clusterIP", "clusterIPs"} {
			delete(spec, own)
		}
		specs[kind] = withoutName(spec, xr.GetName())
	}
	return specs
}

// withoutName replaces name with a placeholder in all strings.
func withoutName(value any, name string) any {
	switch v := value.(type) {
	case map[string]any:
		out := map[string]any{}
		for key, item := range v {
			out[key] = withoutName(item, name)
		}
		return out
	case []any:
		out := make([]any, len(v))
		for i, item := range v {
			out[i] = withoutName(item, name)
		}
		return out
	case string:
		return strings.ReplaceAll(v, name, "NAME")
	}
	return value
}
