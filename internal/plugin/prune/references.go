// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package prune

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A reference is an object's name in a field of a managed resource's spec whose key ends in "Ref" or "Refs".
type reference struct {
	// Path has the keys that lead to the field, without list indexes, as in "spec.forProvider.keyRef".
	Path string
	// Namespace is empty unless the field has one.
	Namespace, Name string
}

// referencesOf returns the references at any depth of a managed resource's spec, in a stable order. It returns nil
// for any other object.
func referencesOf(obj *unstructured.Unstructured) []reference {
	if !protection.IsManaged(obj) {
		return nil
	}
	return referencesIn("spec", obj.Object["spec"])
}

func referencesIn(path string, value any) (refs []reference) {
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			refs = append(refs, referencesIn(path, item)...)
		}
	case map[string]any:
		ref := reference{Path: path}
		ref.Namespace, _ = value["namespace"].(string)
		ref.Name, _ = value["name"].(string)
		if ref.Name != "" && ref.endsIn("Ref") {
			refs = append(refs, ref)
		}
		for _, key := range slices.Sorted(maps.Keys(value)) {
			refs = append(refs, referencesIn(path+"."+key, value[key])...)
		}
	}
	return refs
}

// endsIn also accepts the plural.
func (r reference) endsIn(suffix string) bool {
	return strings.HasSuffix(strings.TrimSuffix(r.Path, "s"), suffix)
}

// mayName reports whether this reference of the managed resource can mean the target. Most references have no
// kind, so any object with the name matches, unless the field is known to name another kind.
func (r reference) mayName(mr *unstructured.Unstructured, target xr.ObjectID) bool {
	namespace := cmp.Or(r.Namespace, mr.GetNamespace())
	isElsewhere := namespace != "" && target.Namespace != "" && namespace != target.Namespace
	switch {
	case r.Name != target.Name || isElsewhere:
		return false
	case slices.ContainsFunc(protection.SecretUses(mr), func(use protection.SecretUse) bool { return use.Path == r.Path+".name" }):
		return strings.HasSuffix(target.Kind, "Secret")
	case r.endsIn(".providerConfigRef"):
		return strings.HasSuffix(target.Kind, "ProviderConfig")
	}
	return true
}
