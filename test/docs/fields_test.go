// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package docs

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/yaml"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr/xcrd"
)

const fieldMapping = "testdata/fields.yaml"

// kubernetesTypes lists the path suffixes of fields whose structure Kubernetes defines. Each counts
// as one field.
var kubernetesTypes = []string{
	".status.conditions",
	".spec.packagePullSecrets",
	"CompositeResourceDefinition.spec.names",
	"CompositeResourceDefinition.spec.claimNames",
	"CompositeResourceDefinition.spec.conversion",
	"CompositeResourceDefinition.spec.defaultCompositionRevisionSelector",
	"CompositeResourceDefinition.spec.versions.additionalPrinterColumns",
	"CompositeResourceDefinition.spec.versions.subresources.scale",
	"ManagedResourceDefinition.spec.names",
	"ManagedResourceDefinition.spec.conversion",
	"ManagedResourceDefinition.spec.versions.additionalPrinterColumns",
	"ManagedResourceDefinition.spec.versions.selectableFields",
	"ManagedResourceDefinition.spec.versions.subresources",
	"DeploymentRuntimeConfig.spec.deploymentTemplate.spec",
	"ProtectionPolicy.spec.protect.selector",
	"ProtectionPolicy.spec.exempt.selector",
	"RolloutPolicy.spec.steps.selector",
	"RolloutPolicy.spec.steps.namespaceSelector",
}

// TestEveryFieldIsTestedOrListedAsNotImplemented guards against fields that the API accepts and the
// operator silently ignores.
func TestEveryFieldIsTestedOrListedAsNotImplemented(t *testing.T) {
	all := crdFields(t).Insert(xrFields(t)...).Insert(protocolFields()...)
	tested, unimplemented := testedFields(t), unimplementedFields(t, all)

	for _, field := range sets.List(all.Difference(tested).Difference(unimplemented)) {
		t.Errorf("%s: add a test of its effect to %s, or list it as not implemented in docs/migrate/compatibility.md", field, fieldMapping)
	}
	for _, field := range sets.List(tested.Difference(all)) {
		t.Errorf("%s: field %s does not exist", fieldMapping, field)
	}
	for _, field := range sets.List(tested.Intersection(unimplemented)) {
		t.Errorf("%s has a test in %s, but docs/migrate/compatibility.md lists it as not implemented", field, fieldMapping)
	}
}

// crdFields returns the fields of every version of the shipped CRDs, as Kind.path.
func crdFields(t *testing.T) sets.Set[string] {
	t.Helper()
	fields := sets.New[string]()
	for _, content := range readAll(t, "config/crd/bases/*.yaml") {
		var crd extv1.CustomResourceDefinition
		if err := yaml.Unmarshal([]byte(content), &crd); err != nil {
			t.Fatal(err)
		}
		for _, version := range crd.Spec.Versions {
			fields.Insert(objectFields(crd.Spec.Names.Kind, version.Schema.OpenAPIV3Schema)...)
		}
	}
	return fields
}

// xrFields returns the fields that the operator adds to the CRD of an XR kind, as XR.path. Paths
// omit the "crossplane" segment so that a field has one name in every scope.
func xrFields(t *testing.T) []string {
	t.Helper()
	var fields []string
	for _, scope := range []v1.Scope{v1.ScopeNamespaced, v1.ScopeCluster, v1.ScopeLegacyCluster} {
		crd, err := xcrd.ForComposite(&v1.CompositeResourceDefinition{Spec: v1.CompositeResourceDefinitionSpec{
			Scope: &scope,
			Versions: []v1.CompositeResourceDefinitionVersion{{
				Schema: &v1.CompositeResourceValidation{OpenAPIV3Schema: runtime.RawExtension{Raw: []byte("{}")}},
			}},
		}})
		if err != nil {
			t.Fatal(err)
		}
		for _, field := range objectFields("XR", crd.Spec.Versions[0].Schema.OpenAPIV3Schema) {
			fields = append(fields, strings.Replace(field, ".spec.crossplane.", ".spec.", 1))
		}
	}
	return fields
}

func objectFields(kind string, schema *extv1.JSONSchemaProps) []string {
	var fields []string
	for name, property := range schema.Properties {
		if name != "apiVersion" && name != "kind" && name != "metadata" {
			fields = append(fields, leafFields(kind+"."+name, &property)...)
		}
	}
	return fields
}

// leafFields returns the paths of a schema's leaves. Lists and maps add no path segment.
func leafFields(path string, schema *extv1.JSONSchemaProps) []string {
	switch {
	case slices.ContainsFunc(kubernetesTypes, func(suffix string) bool { return strings.HasSuffix(path, suffix) }):
		return []string{path}
	case schema.Items != nil:
		return leafFields(path, schema.Items.Schema)
	case schema.AdditionalProperties != nil && schema.AdditionalProperties.Schema != nil:
		return leafFields(path, schema.AdditionalProperties.Schema)
	case len(schema.Properties) == 0:
		return []string{path}
	}
	var fields []string
	for name, property := range schema.Properties {
		fields = append(fields, leafFields(path+"."+name, &property)...)
	}
	return fields
}

// protocolFields returns the paths of all request and response fields. A message that occurs in
// several places is expanded in each, because each place has its own implementation.
func protocolFields() []string {
	return slices.Concat(
		messageFields("RunFunctionRequest", (&fnv1.RunFunctionRequest{}).ProtoReflect().Descriptor()),
		messageFields("RunFunctionResponse", (&fnv1.RunFunctionResponse{}).ProtoReflect().Descriptor()),
	)
}

func messageFields(path string, message protoreflect.MessageDescriptor) []string {
	if message == nil || message.ParentFile().Package() == "google.protobuf" {
		return []string{path}
	}
	var fields []string
	for i := range message.Fields().Len() {
		field := message.Fields().Get(i)
		value := field
		if field.IsMap() {
			value = field.MapValue()
		}
		fields = append(fields, messageFields(path+"."+string(field.Name()), value.Message())...)
	}
	return fields
}

// testedFields returns the fields in the mapping, and checks that the tests it names exist.
func testedFields(t *testing.T) sets.Set[string] {
	t.Helper()
	var entries []struct {
		Case   string   `json:"case"`
		Test   string   `json:"test"`
		Kinds  []string `json:"kinds"`
		Fields []string `json:"fields"`
	}
	if err := yaml.UnmarshalStrict([]byte(read(t, fieldMapping)), &entries); err != nil {
		t.Fatal(err)
	}
	fields := sets.New[string]()
	for _, entry := range entries {
		if (entry.Case == "") == (entry.Test == "") || len(entry.Fields) == 0 {
			t.Errorf("%s: entry %+v must have fields, and either a case or a test", fieldMapping, entry)
			continue
		}
		files, declaration := "test/conformance/cases/*.yaml", "case: "+entry.Case+"\n"
		if entry.Test != "" {
			dir, name, _ := strings.Cut(entry.Test, ".")
			files, declaration = dir+"/*_test.go", "func "+name+"(t *testing.T)"
		}
		if !strings.Contains("\n"+strings.Join(readAll(t, files), "\n"), "\n"+declaration) {
			t.Errorf("%s: %q not found in %s", fieldMapping, declaration, files)
		}
		if len(entry.Kinds) == 0 {
			fields.Insert(entry.Fields...)
		}
		for _, kind := range entry.Kinds {
			for _, field := range entry.Fields {
				fields.Insert(kind + "." + field)
			}
		}
	}
	return fields
}

// unimplementedFields returns the fields in the first column of the "Not implemented" table,
// including the fields nested in them.
func unimplementedFields(t *testing.T, all sets.Set[string]) sets.Set[string] {
	t.Helper()
	_, section, _ := strings.Cut(read(t, filepath.Join(root, "docs/migrate/compatibility.md")), "\n## Not implemented\n")
	section, _, _ = strings.Cut(section, "\n## ")
	column := strings.Join(regexp.MustCompile(`(?m)^\|[^|]*`).FindAllString(section, -1), "")

	fields := sets.New[string]()
	for _, match := range regexp.MustCompile("`([^`]+)`").FindAllStringSubmatch(column, -1) {
		covered := slices.DeleteFunc(all.UnsortedList(), func(field string) bool {
			return !strings.HasPrefix(field+".", match[1]+".")
		})
		if len(covered) == 0 {
			t.Errorf("docs/migrate/compatibility.md: field %s does not exist", match[1])
		}
		fields.Insert(covered...)
	}
	return fields
}

// readAll returns the contents of the files that match a pattern relative to the repository root.
func readAll(t *testing.T, pattern string) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(root, pattern))
	if err != nil {
		t.Fatal(err)
	}
	var contents []string
	for _, file := range files {
		contents = append(contents, read(t, file))
	}
	return contents
}
