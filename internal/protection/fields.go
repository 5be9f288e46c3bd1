// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// fields has the parameters of an MR within which its external name may be unique, if it has a value or a reference.
type fields map[string]addressField

type addressField struct {
	role  fieldRole
	value string
	// refers is true if another object decides on the value. target names that, and is empty until a selector is resolved.
	refers bool
	target string
	// isDefault is true if the provider has filled in the value.
	isDefault bool
}

func (all fields) compare(other fields) Relation {
	relation := Same
	for _, names := range []fields{all, other} {
		for name := range names {
			relation = min(relation, all[name].compare(other[name]))
		}
	}
	return relation
}

func (f addressField) compare(other addressField) Relation {
	switch {
	case f.value != "" && other.value != "":
		return f.compareValues(other)
	case f.refers || other.refers:
		if f.target != "" && f.target == other.target {
			return Same
		}
	case f.isDefault || other.isDefault: // The one that omits the field will get that default too.
		return Same
	}
	return Unknown
}

func (f addressField) compareValues(other addressField) Relation {
	relation := compareNames(f.value, other.value)
	if f.role == possibleParent || other.role == possibleParent {
		return max(relation, Unknown)
	}
	return relation
}

// compareNames allows for providers that use either the name of a resource, or a path that ends in it.
func compareNames(a, b string) Relation {
	switch {
	case a == b:
		return Same
	case strings.HasSuffix(a, "/"+b), strings.HasSuffix(b, "/"+a):
		return Unknown
	}
	return Different
}

func fieldsOf(mr *unstructured.Unstructured) fields {
	if wrapped := manifest(mr); wrapped != nil {
		return manifestFields(mr, wrapped)
	}
	r := fieldReader{mr: mr, parameters: parametersOf(mr), applied: pipelineFields(mr), out: fields{}}
	info := infoOf(mr.GroupVersionKind().GroupKind())
	for _, part := range info.parts {
		if part.role == place || part.role == parent {
			r.add(part)
		}
	}
	// A provider that has replaced a kind's parent field leaves all the listed ones empty.
	hasListedParent := slices.ContainsFunc(info.Parents, func(name string) bool { return r.out[name].role != 0 })
	if !info.isChecked || !isBuiltin(mr) || len(info.Parents) > 0 && !hasListedParent {
		r.addPossibleParents(info)
	}
	return r.out
}

// manifestFields has the namespace of a provider-kubernetes Object's manifest. That is unknown if the provider
// patches the name or the namespace.
func manifestFields(mr, wrapped *unstructured.Unstructured) fields {
	references, _, _ := unstructured.NestedFieldNoCopy(mr.Object, "spec", "references")
	items, _ := references.([]any)
	for _, item := range items {
		reference, _ := item.(map[string]any)
		source, _ := reference["patchesFrom"].(map[string]any)
		if strings.HasPrefix(cmp.Or(textOf(reference, "toFieldPath"), textOf(source, "fieldPath")), "metadata.name") {
			return fields{"namespace": {role: parent, refers: true}}
		}
	}
	if namespace := canonicalNamespace(mr, cmp.Or(wrapped.GetNamespace(), mr.GetNamespace())); namespace != "" {
		return fields{"namespace": {role: parent, value: namespace}}
	}
	return nil
}

// parametersOf returns spec.forProvider, with the further fields of spec.initProvider.
func parametersOf(mr *unstructured.Unstructured) map[string]any {
	spec, _ := mr.Object["spec"].(map[string]any)
	parameters, _ := spec["forProvider"].(map[string]any)
	initial, _ := spec["initProvider"].(map[string]any)
	if len(initial) == 0 {
		return parameters
	}
	merged := maps.Clone(initial)
	maps.Copy(merged, parameters)
	return merged
}

func pipelineFields(mr *unstructured.Unstructured) []xr.ManagedFieldsEntry {
	return slices.DeleteFunc(xr.ManagedFields(mr), func(e xr.ManagedFieldsEntry) bool { return !e.Applied || !v1.IsOwner(e.Manager) })
}

// A fieldReader builds the fields of one MR.
type fieldReader struct {
	mr         *unstructured.Unstructured
	parameters map[string]any
	applied    []xr.ManagedFieldsEntry
	out        fields
}

// addPossibleParents adds each string and reference that is no part of the address.
func (r *fieldReader) addPossibleParents(info *kindInfo) {
	for parameter := range r.parameters {
		name := strings.TrimSuffix(strings.TrimSuffix(parameter, "Ref"), "Selector")
		isPart := slices.ContainsFunc(info.parts, func(p *AddressPart) bool { return p.Name == name })
		if !isPart && !strings.HasSuffix(parameter, "SecretRef") {
			r.add(parameterPart(name, possibleParent))
		}
	}
	for _, name := range info.PossibleParents {
		if list, _ := r.parameters[name].([]any); len(list) > 0 {
			r.out[name] = addressField{role: possibleParent, value: fmt.Sprintf("%q", list)}
		}
	}
}

func (r *fieldReader) add(part *AddressPart) {
	f := addressField{role: part.role, value: textOf(r.parameters, part.Name)}
	f.isDefault = f.value != "" && part.In(r.mr) != "" && r.isOmittedByPipeline(part)
	if part.canonical != nil {
		f.value = part.canonical(r.mr, f.value)
	}
	if part.role != possibleParent {
		f.value = strings.ToLower(f.value)
	}
	reference, _ := r.parameters[part.Name+"Ref"].(map[string]any)
	f.refers = reference != nil || r.parameters[part.Name+"Selector"] != nil
	if name := textOf(reference, "name"); name != "" {
		f.target = cmp.Or(textOf(reference, "namespace"), r.mr.GetNamespace()) + "/" + name
	}
	if f.value != "" || f.refers {
		r.out[part.Name] = f
	}
}

// isOmittedByPipeline is false for an MR that no pipeline has applied, whose author may have chosen the value.
func (r *fieldReader) isOmittedByPipeline(part *AddressPart) bool {
	return len(r.applied) > 0 && !slices.ContainsFunc(r.applied, func(e xr.ManagedFieldsEntry) bool { return e.Owns(part.Path...) })
}
