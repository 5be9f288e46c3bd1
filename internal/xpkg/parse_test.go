// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xpkg

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

const (
	providerMeta = "{apiVersion: meta.pkg.crossplane.io/v1, kind: Provider}"
	crd          = "{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: a}}"
	composition  = "{apiVersion: apiextensions.crossplane.io/v1, kind: Composition, metadata: {name: b}}"
	fullMeta     = `apiVersion: meta.pkg.crossplane.io/v1alpha1
kind: Provider
metadata:
  creationTimestamp: null
  labels: &shared {family: acme}
  annotations: *shared
spec:
  controller: {image: ignored}
  crossplane: {version: ">=v1.14.0-0"}
  capabilities: [SafeStart]
  dependsOn:
  - {provider: r.io/p, version: v1}
  - {function: r.io/f, version: v2}
  - {configuration: r.io/c, version: v3}
  - {apiVersion: pkg.crossplane.io/v1beta1, kind: Function, package: r.io/g, version: v4}`
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantEqual[T any](t *testing.T, got, want T) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func wantError(t *testing.T, err, class error, text string) {
	t.Helper()
	if !errors.Is(err, class) || !strings.Contains(err.Error(), text) {
		t.Fatalf("got %v, want %q with %q", err, class, text)
	}
}

func parseBytes(t *testing.T, data []byte) (Meta, []Object, error) {
	t.Helper()
	var out bytes.Buffer
	x, err := parse(t.Context(), bytes.NewReader(data), &out)
	if err != nil {
		return Meta{}, nil, err
	}
	return x.Meta, x.objects(out.Bytes()), nil
}

func TestParse(t *testing.T) {
	family := map[string]string{"family": "acme"}
	for name, tc := range map[string]struct {
		meta    any
		want    Meta
		objects []string
	}{
		"provider": {fullMeta, Meta{
			Kind: "Provider", Labels: family, Annotations: family, CrossplaneVersion: ">=v1.14.0-0",
			Capabilities: []string{"SafeStart"}, Skipped: []string{"Composition b"},
			Dependencies: []Dependency{
				{"pkg.crossplane.io/v1", "Provider", "r.io/p", "v1"},
				{"pkg.crossplane.io/v1", "Function", "r.io/f", "v2"},
				{"pkg.crossplane.io/v1", "Configuration", "r.io/c", "v3"},
				{"pkg.crossplane.io/v1beta1", "Function", "r.io/g", "v4"},
			},
		}, []string{"a"}},
		"configuration": {registry.Meta("Configuration", nil), Meta{Kind: "Configuration", Skipped: []string{"CustomResourceDefinition a"}}, []string{"b"}},
		"function":      {registry.Meta("Function", nil), Meta{Kind: "Function", Capabilities: []string{"composition"}, Skipped: []string{"Composition b"}}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			meta, objects, err := parseBytes(t, registry.YAML("", crd, "# comment", tc.meta, composition, " "))
			must(t, err)
			wantEqual(t, meta, tc.want)
			var names []string
			for _, o := range objects {
				names = append(names, o.Name)
			}
			wantEqual(t, names, tc.objects)
		})
	}
}

func TestLastDuplicateWinsAndIsSanitized(t *testing.T) {
	_, objects, err := parseBytes(t, registry.YAML(providerMeta, crd, `{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition,
  metadata: {name: a, uid: u, finalizers: [f], ownerReferences: [{name: o}], labels: {l: v}}, spec: {max: 9007199254740993}, status: {}}`))
	must(t, err)
	wantEqual(t, len(objects), 1)
	u, err := objects[0].Unstructured()
	must(t, err)
	wantEqual(t, u.Object, map[string]any{
		"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
		"metadata": map[string]any{"name": "a", "labels": map[string]any{"l": "v"}},
		"spec":     map[string]any{"max": int64(9007199254740993)},
	})
}

func TestParseRejects(t *testing.T) {
	for name, tc := range map[string]struct{ document, want string }{
		"no meta object":        {crd, "no meta object"},
		"two meta objects":      {providerMeta + "\n---\n" + providerMeta, "document 2 of package.yaml: found a second meta object"},
		"unknown meta version":  {"{apiVersion: meta.pkg.crossplane.io/v9, kind: Provider}", "unsupported meta object"},
		"empty dependency":      {fullMeta + "\n  - {version: v1}", "dependsOn[4]"},
		"many dependencies":     {fullMeta + strings.Repeat("\n  - {provider: a}", maxDependencies), "more than 300 entries"},
		"large dependency":      {fullMeta + "\n  - provider: " + strings.Repeat("a", maxDependencyBytes), "dependsOn[4] is larger"},
		"unrelated kind":        {"{apiVersion: v1, kind: ConfigMap, metadata: {name: x}}", `ConfigMap "x" (v1) is not allowed`},
		"no kind":               {"a: b", "kind are required"},
		"no name":               {strings.Replace(crd, "name: a", "", 1), "metadata.name"},
		"scalar":                {"text", "cannot unmarshal"},
		"syntax":                {"a: [", "yaml:"},
		"not UTF-8":             {"\xff\xfe", "UTF-8"},
		"long line":             {strings.Repeat("a", 2*maxDocumentBytes), "exceeds"},
		"many values":           {"[" + strings.Repeat("0,", maxDocumentNodes) + "]", "exceeds"},
		"many documents":        {strings.Repeat("#\n---\n", maxDocuments), "documents"},
		"repeated large scalar": {fmt.Sprintf("[&a %s%s]", strings.Repeat("a", 1<<16), strings.Repeat(", *a", 200)), "aliases"},
		"recursive alias":       {"&a [*a]", "aliases"},
	} {
		t.Run(name, func(t *testing.T) {
			_, _, err := parseBytes(t, registry.YAML(tc.document))
			wantError(t, err, ErrInvalid, tc.want)
		})
	}
}

// FuzzParse checks that a package yields only objects that its kind may install.
func FuzzParse(f *testing.F) {
	f.Add(registry.YAML(fullMeta, crd, composition))
	f.Add(registry.YAML(composition, registry.Meta("Configuration", nil)))
	f.Add(registry.YAML(providerMeta, "{<<: "+crd+", Kind: Secret, data: !!binary aGk=}"))
	f.Fuzz(func(t *testing.T, data []byte) {
		meta, objects, err := parseBytes(t, data)
		if err != nil {
			wantError(t, err, ErrInvalid, "package.yaml")
		}
		for _, o := range objects {
			u, err := o.Unstructured()
			must(t, err)
			wantEqual(t, u.GroupVersionKind(), o.GroupVersionKind())
			wantEqual(t, installedBy[u.GroupVersionKind().GroupKind()], meta.Kind)
		}
	})
}
