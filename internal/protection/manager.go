// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A Manager is what an MR says about the external resource that it manages, for a comparison with the MRs of
// the same kind under other root XRs. It is immutable, and does not keep the object in memory.
type Manager struct {
	// Name is equal for the same ProviderConfig object and external name.
	Name string
	// ExternalName is for messages.
	ExternalName string
	// Presumed is true if the MR has no external name yet. Its provider will use the object's name, or assign an ID.
	Presumed bool

	id string
	// joins is true if the MR only makes sure that a container exists, which it never deletes.
	joins bool
	// scope has the fields within which the name may be unique, if the MR has a value or a reference.
	scope map[string]scopeField
}

type scopeField struct {
	value string
	// refers is true if the field has a reference or a selector. target is empty until the selector is resolved.
	refers bool
	target string
	// isDefault is true if the provider has filled in the value.
	isDefault bool
	isParent  bool
}

// Shares reports whether both MRs manage one external resource. It is false if it cannot tell, because a false
// refusal stops an honest team.
func (m *Manager) Shares(other *Manager) bool {
	if m == nil || other == nil || m.Name != other.Name || m.joins && other.joins {
		return false
	}
	if m.id != "" && other.id != "" && m.id != other.id {
		return false
	}
	for _, scope := range []map[string]scopeField{m.scope, other.scope} {
		for field := range scope {
			if !m.scope[field].equals(other.scope[field]) {
				return false
			}
		}
	}
	return true
}

func (f scopeField) equals(other scopeField) bool {
	switch {
	case f.value != "" && other.value != "":
		return f.value == other.value
	case f.refers || other.refers:
		return f.target != "" && f.target == other.target
	}
	return f.isDefault || other.isDefault // The one that omits the field will get that default too.
}

// IndexKeys returns the keys by which the cache finds an object: the label of a kept Secret, or the Keys of a
// managed resource.
func IndexKeys(obj *unstructured.Unstructured) []string {
	if IsSecret(obj) && IsKept(obj) {
		return []string{string(xr.KeptFor(obj))}
	}
	return ManagerOf(obj).Keys()
}

// Keys returns the keys for an index, so that a search need not compare the databases of all servers. One has
// the values of the parents, and one prefers their references. MRs without a common key count as different.
func (m *Manager) Keys() (keys []string) {
	if m == nil {
		return nil
	}
	byValue, byTarget := []string{m.Name}, []string{m.Name}
	for _, name := range slices.Sorted(maps.Keys(m.scope)) {
		if f := m.scope[name]; f.isParent {
			byValue = append(byValue, name, f.value)
			byTarget = append(byTarget, name, cmp.Or(f.target, f.value))
		}
	}
	for _, parts := range [][]string{byValue, byTarget} {
		if !slices.Contains(parts, "") {
			keys = append(keys, strings.Join(parts, "\x00"))
		}
	}
	return slices.Compact(keys)
}

// ManagerOf returns nil unless the stored object is an MR that manages an external resource whose name it shows. One
// that has only failed may still lack a part of its address, such as a parent that a later patch sets.
func ManagerOf(stored *unstructured.Unstructured) *Manager {
	if stored == nil || !IsManaged(stored) || wasNeverCreated(stored) {
		return nil
	}
	return ManagerAfter(stored, stored)
}

// ManagerAfter returns the Manager that an MR is after an apply. stored is nil for a creation.
func ManagerAfter(stored, desired *unstructured.Unstructured) *Manager {
	isLeaving := desired.GetDeletionTimestamp() != nil && Orphans(desired)
	if !IsManaged(desired) || observesAfter(stored, desired) || isLeaving {
		return nil
	}
	m := &Manager{id: ExternalOf(desired).ID, scope: scopeOf(desired)}
	name := cmp.Or(ExternalName.In(desired), ExternalName.In(cmp.Or(stored, desired)))
	switch wrapped := manifest(desired); {
	case wrapped != nil:
		name = manifestName(desired, wrapped)
		m.joins = Orphans(desired) && slices.Contains(containerKinds, wrapped.GroupVersionKind().GroupKind().String())
	case name == "" && (stored == nil || isUntouched(stored)): // A provider sets its default name first.
		name = desired.GetName()
		m.Presumed = true
	}
	if name == "" {
		return nil
	}
	config := cmp.Or(specString(desired, "providerConfigRef", "name"), "default")
	if specString(desired, "providerConfigRef", "kind") == "ProviderConfig" {
		config = desired.GetNamespace() + "/" + config
	}
	m.ExternalName = name
	m.Name = fmt.Sprintf("%q %q", config, name)
	return m
}

// observesAfter allows for the policies that a user has set by hand, which an apply that omits them leaves in place.
func observesAfter(stored, desired *unstructured.Unstructured) bool {
	if stored == nil || hasAny(desired, managementPolicies, objectPolicy) {
		return onlyObserves(desired)
	}
	return onlyObserves(stored) && !slices.ContainsFunc(pipelineFields(stored), func(e xr.ManagedFieldsEntry) bool {
		return e.Owns("spec", managementPolicies) || e.Owns("spec", objectPolicy)
	})
}

// MayStartManaging reports whether an apply can make the MR manage another external resource than it does now.
// The address check refuses the other updates. stored is nil for a creation.
func MayStartManaging(stored *unstructured.Unstructured) bool {
	return stored == nil || IsObserver(stored) || ExternalName.In(stored) == "" || isUntouched(stored) || wasNeverCreated(stored)
}

// containerKinds have no data of their own. Platforms let each XR make sure that a common one exists.
var containerKinds = []string{"Namespace", "CustomResourceDefinition.apiextensions.k8s.io"}

// manifestName identifies the object of a provider-kubernetes Object. It is empty if the provider patches
// the name or the namespace.
func manifestName(obj, wrapped *unstructured.Unstructured) string {
	references, _, _ := unstructured.NestedFieldNoCopy(obj.Object, "spec", "references")
	items, _ := references.([]any)
	for _, item := range items {
		reference, _ := item.(map[string]any)
		source, _ := reference["patchesFrom"].(map[string]any)
		if strings.HasPrefix(cmp.Or(textOf(reference, "toFieldPath"), textOf(source, "fieldPath")), "metadata.name") {
			return ""
		}
	}
	kind := wrapped.GroupVersionKind().GroupKind().String()
	namespace := cmp.Or(wrapped.GetNamespace(), obj.GetNamespace())
	if slices.Contains(clusterScopedKinds, kind) {
		namespace = ""
	}
	return kind + "/" + namespace + "/" + cmp.Or(wrapped.GetName(), obj.GetName())
}

// knownGroup matches the providers for whose built-in kinds AddressOf has all parents.
var knownGroup = regexp.MustCompile(`\.(aws|azure|gcp)\.upbound\.io$|\.sql\.crossplane\.io$|^helm\.crossplane\.io$`)

// scopeOf returns the parts of the address among the parameters. For any other kind, each string or
// reference may name a parent.
func scopeOf(mr *unstructured.Unstructured) map[string]scopeField {
	if manifest(mr) != nil {
		return nil
	}
	spec, _ := mr.Object["spec"].(map[string]any)
	parameters, _ := spec["forProvider"].(map[string]any)
	if initial, _ := spec["initProvider"].(map[string]any); len(initial) > 0 {
		initial = maps.Clone(initial)
		maps.Copy(initial, parameters)
		parameters = initial
	}
	scope := map[string]scopeField{}
	add := func(part *AddressPart) {
		if f := scopeFieldOf(mr, parameters, part); f.value != "" || f.refers {
			scope[part.Name] = f
		}
	}
	if kind := withoutScope(mr.GroupVersionKind().GroupKind()); !knownGroup.MatchString(kind.Group) || !isBuiltin(mr) {
		for name := range parameters {
			if !strings.HasSuffix(name, "SecretRef") {
				name = strings.TrimSuffix(strings.TrimSuffix(name, "Ref"), "Selector")
				add(&AddressPart{Name: name, Path: specPath("forProvider." + name)})
			}
		}
	}
	for _, part := range AddressOf(mr) {
		if part.Path[1] == "forProvider" {
			add(part)
		}
	}
	return scope
}

func scopeFieldOf(mr *unstructured.Unstructured, parameters map[string]any, part *AddressPart) scopeField {
	f := scopeField{value: textOf(parameters, part.Name), isParent: part.isParent}
	f.isDefault = f.value != "" && part.In(mr) != "" && isOmittedByPipeline(mr, part)
	if part.canonical != nil {
		f.value = part.canonical(mr, f.value)
	}
	reference, _ := parameters[part.Name+"Ref"].(map[string]any)
	f.refers = reference != nil || parameters[part.Name+"Selector"] != nil
	if name := textOf(reference, "name"); name != "" {
		f.target = "\x00" + cmp.Or(textOf(reference, "namespace"), mr.GetNamespace()) + "/" + name
	}
	return f
}

// isOmittedByPipeline is false for an MR that no pipeline has applied, whose author may have chosen the value.
func isOmittedByPipeline(mr *unstructured.Unstructured, part *AddressPart) bool {
	applied := pipelineFields(mr)
	return len(applied) > 0 && !slices.ContainsFunc(applied, func(e xr.ManagedFieldsEntry) bool { return e.Owns(part.Path...) })
}

func pipelineFields(mr *unstructured.Unstructured) []xr.ManagedFieldsEntry {
	return slices.DeleteFunc(xr.ManagedFields(mr), func(e xr.ManagedFieldsEntry) bool { return !e.Applied || !v1.IsOwner(e.Manager) })
}
