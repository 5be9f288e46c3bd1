// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
)

// An AddressPart is one of the string fields by which an MR finds its external resource.
type AddressPart struct {
	// Name is the term for the part in messages.
	Name string
	Path []string

	// canonical, if set, maps equivalent values to the same string.
	canonical func(mr *unstructured.Unstructured, value string) string
	// role is zero unless the part is directly below spec.forProvider.
	role fieldRole
}

// A fieldRole is what a field directly below spec.forProvider says about an external resource.
type fieldRole uint8

const (
	// An attribute says nothing, although no pipeline may change it.
	attribute fieldRole = iota + 1
	// A possibleParent is any field of an MR whose parents are not known.
	possibleParent
	// A place identifies the resource, but the provider may fill it in.
	place
	// A parent names the resource that contains this one.
	parent
)

// ExternalName is the part of the address that a provider may assign.
var ExternalName = &AddressPart{Name: "external name", Path: []string{"metadata", "annotations", v1.AnnotationExternalName}}

var (
	configParts = []*AddressPart{
		{Name: "ProviderConfig", Path: specPath("providerConfigRef.name"), canonical: canonicalConfig},
		{Name: "ProviderConfig kind", Path: specPath("providerConfigRef.kind")},
	}
	manifestParts = []*AddressPart{
		{Name: "manifest API group", Path: specPath("forProvider.manifest.apiVersion"), canonical: canonicalGroup},
		{Name: "manifest kind", Path: specPath("forProvider.manifest.kind")},
		{Name: "manifest namespace", Path: specPath("forProvider.manifest.metadata.namespace"), canonical: canonicalNamespace},
		{Name: "manifest name", Path: specPath("forProvider.manifest.metadata.name"), canonical: canonicalName},
	}
)

func parameterPart(field string, r fieldRole) *AddressPart {
	part := &AddressPart{Name: field, Path: []string{"spec", "forProvider", field}, role: r}
	switch {
	case field == "location":
		part.canonical = canonicalLocation
	case field == "namespace":
		part.canonical = canonicalTarget
	case r == parent:
		part.canonical = canonicalParent
	}
	return part
}

func specPath(path string) []string { return strings.Split("spec."+path, ".") }

func canonicalConfig(_ *unstructured.Unstructured, name string) string {
	return cmp.Or(name, "default")
}

// canonicalParent ignores case, as Azure does. It also reports IDs in another case than it was given.
func canonicalParent(_ *unstructured.Unstructured, name string) string { return strings.ToLower(name) }

func canonicalLocation(_ *unstructured.Unstructured, location string) string {
	return strings.ToLower(strings.ReplaceAll(location, " ", ""))
}

// canonicalTarget follows provider-helm, which installs a namespaced Release in its own namespace by
// default, and does not late-initialize the field.
func canonicalTarget(mr *unstructured.Unstructured, namespace string) string {
	if mr.GroupVersionKind().GroupKind() == (schema.GroupKind{Group: "helm.m.crossplane.io", Kind: "Release"}) {
		return cmp.Or(namespace, mr.GetNamespace())
	}
	return namespace
}

func canonicalGroup(_ *unstructured.Unstructured, apiVersion string) string {
	return cmp.Or(schema.FromAPIVersionAndKind(apiVersion, "").Group, "core")
}

func canonicalNamespace(mr *unstructured.Unstructured, namespace string) string {
	if slices.Contains(clusterScopedKinds, manifest(mr).GroupVersionKind().GroupKind().String()) {
		return ""
	}
	return namespace
}

// canonicalName follows the provider, which names an unnamed manifest after its Object.
func canonicalName(mr *unstructured.Unstructured, name string) string {
	return cmp.Or(name, mr.GetName())
}

// PartsOf returns the parts that the address of obj can have, or nil if obj is not an MR. The
// result is shared, and must not be modified.
func PartsOf(obj *unstructured.Unstructured) []*AddressPart {
	if !IsManaged(obj) {
		return nil
	}
	parts := infoOf(obj.GroupVersionKind().GroupKind()).parts
	if manifest(obj) != nil {
		return slices.Concat(parts, manifestParts)
	}
	return parts
}

// A ParentChoice is how an MR chooses the MR of a parent. Name is that of its reference, and has priority.
type ParentChoice struct {
	Name   string
	labels labels.Set
}

// ParentChoices returns the parents of an MR that have a reference or a selector, by their field.
func ParentChoices(mr *unstructured.Unstructured) map[string]ParentChoice {
	choices := map[string]ParentChoice{}
	parameters := parametersOf(mr)
	for _, part := range PartsOf(mr) {
		name, hasName, _ := unstructured.NestedString(parameters, part.Name+"Ref", "name")
		matchLabels, _, _ := unstructured.NestedStringMap(parameters, part.Name+"Selector", "matchLabels")
		if part.role == parent && (hasName || parameters[part.Name+"Selector"] != nil) {
			choices[part.Name] = ParentChoice{name, matchLabels}
		}
	}
	return choices
}

// Matches reports whether the provider could choose the object, if that has the parent's kind.
func (c ParentChoice) Matches(obj *unstructured.Unstructured) bool {
	if c.Name != "" {
		return c.Name == obj.GetName()
	}
	return c.labels.AsSelector().Matches(labels.Set(obj.GetLabels()))
}

// ReadsExternalName reports whether obj is an MR whose provider finds the external resource by its external name.
func ReadsExternalName(obj *unstructured.Unstructured) bool {
	return slices.Contains(PartsOf(obj), ExternalName)
}

// In returns the part's value in obj, or "" if it is absent or not a string.
func (p *AddressPart) In(obj *unstructured.Unstructured) string {
	value, _, _ := unstructured.NestedString(obj.Object, p.Path...)
	return value
}

// ConfigField returns the part's field of spec.providerConfigRef, or "" for any other part.
func (p *AddressPart) ConfigField() string {
	if p.Path[1] != "providerConfigRef" {
		return ""
	}
	return p.Path[2]
}

// Changes reports whether the stored MR has the part, and the value is not equivalent to it.
func (p *AddressPart) Changes(stored *unstructured.Unstructured, value string) bool {
	old := p.In(stored)
	if p.canonical != nil {
		old = p.canonical(stored, old)
		value = p.canonical(stored, value)
	}
	return old != "" && old != value
}

// MayChangeAddress reports whether an update can give a stored MR another address without
// abandoning data: the MR only observes, before and after, or has only ever failed to create its
// external resource.
func MayChangeAddress(stored, desired *unstructured.Unstructured) bool {
	staysObserver := onlyObserves(stored) && onlyObserves(desired)
	return staysObserver || wasNeverCreated(stored)
}

// MayLoseName reports whether an update can remove the external name of a stored MR.
func MayLoseName(stored *unstructured.Unstructured) bool { return wasNeverCreated(stored) }

// MayCorrect reports whether an update can change this part of a stored MR, even if the rest of its
// address must stay. That is true of the ProviderConfig until a provider has acted on the MR. Upjet
// reports nothing if the ProviderConfig does not exist, so there is no failure to wait for.
func (p *AddressPart) MayCorrect(stored *unstructured.Unstructured) bool {
	return p.ConfigField() != "" && isUntouched(stored)
}
