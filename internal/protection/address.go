// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"cmp"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// A Relation says whether two addresses lead to one external resource. A greater one is more alike.
type Relation uint8

// A refusal and an existing pair need Same, because a false alarm stops an honest team. Whatever only keeps data or
// waits needs a Relation other than Different.
const (
	Different Relation = iota
	Unknown
	Same
)

// An Address is what an MR says about where its external resource is. It is immutable, and does not keep the object
// in memory. A nil Address is Different from every other.
type Address struct {
	name Name
	// config tells apart the ProviderConfigs of one name.
	config configScope
	// id is status.atProvider.id in lower case, or empty.
	id string
	// uid is that of the object which a provider-kubernetes Object has observed, or empty. It tells two clusters apart.
	// Within one cluster it says nothing, because an object can be recreated.
	uid    string
	fields fields
}

// A Name is equal for all addresses that are not Different.
type Name struct {
	NameScope

	// External is the external name. For a provider-kubernetes Object, it has the kind and name of the manifest.
	External string
}

// A NameScope is the part of a Name that an MR has before its provider assigns an external name.
type NameScope struct {
	// kind is that of the cluster-scoped MR. When an MR moves between scopes, its account stays.
	kind   schema.GroupKind
	config string
}

type configScope struct {
	// group differs for the two scopes of MRs, which have different kinds of ProviderConfigs.
	group string
	// namespace is empty for a cluster-scoped ProviderConfig.
	namespace string
}

// Compare is symmetric, but not transitive.
func (a *Address) Compare(b *Address) Relation {
	if a == nil || b == nil || a.name != b.name {
		return Different
	}
	relation := a.fields.compare(b.fields)
	if a.id != "" && b.id != "" {
		relation = min(relation, compareNames(a.id, b.id))
	}
	switch {
	case a.config == b.config:
		return relation
	case a.uid != "" && b.uid != "" && a.uid != b.uid:
		return Different
	}
	return min(relation, Unknown)
}

// Name returns the zero value for a nil Address.
func (a *Address) Name() Name {
	if a == nil {
		return Name{}
	}
	return a.name
}

// ConfigNamespace is empty if the ProviderConfig is cluster-scoped.
func (a *Address) ConfigNamespace() string { return a.config.namespace }

// AddressOf returns nil unless the object is an MR that shows the name of its external resource.
func AddressOf(obj *unstructured.Unstructured) *Address {
	if !IsManaged(obj) {
		return nil
	}
	return newAddress(obj, ExternalName.In(obj))
}

// AddressAfter returns the Address that an MR has after an update. stored is nil for a creation.
// The stored ID says nothing about another external resource.
func AddressAfter(stored, desired *unstructured.Unstructured) *Address {
	after := AddressOf(desired)
	if after == nil {
		return nil
	}
	after.id = ""
	after.uid = ""
	if stored != nil {
		if before := AddressOf(stored); before.Compare(after) != Different {
			return before
		}
	}
	return after
}

func newAddress(mr *unstructured.Unstructured, externalName string) *Address {
	if wrapped := manifest(mr); wrapped != nil {
		externalName = wrapped.GroupVersionKind().GroupKind().String() + "/" + canonicalName(mr, wrapped.GetName())
	}
	if externalName == "" {
		return nil
	}
	a := &Address{name: Name{NameScopeOf(mr), externalName}, config: configScope{group: mr.GroupVersionKind().Group}, fields: fieldsOf(mr)}
	if specString(mr, "providerConfigRef", "kind") == "ProviderConfig" {
		a.config.namespace = mr.GetNamespace()
	}
	if manifest(mr) != nil {
		a.uid, _, _ = unstructured.NestedString(mr.Object, "status", "atProvider", "manifest", "metadata", "uid")
	}
	// Some providers have numeric IDs, and report 0 until they have observed the resource.
	if id, _, _ := unstructured.NestedFieldNoCopy(mr.Object, "status", "atProvider", "id"); id != nil && fmt.Sprint(id) != "0" {
		a.id = strings.ToLower(fmt.Sprint(id))
	}
	return a
}

// NameScopeOf returns the NameScope of an MR, even if that has no Address yet.
func NameScopeOf(mr *unstructured.Unstructured) NameScope {
	return NameScope{kind: withoutScope(mr.GroupVersionKind().GroupKind()), config: cmp.Or(specString(mr, "providerConfigRef", "name"), "default")}
}
