// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
)

// objectKind is provider-kubernetes's Object, whose manifest can have any kind.
var objectKind = schema.GroupKind{Group: "kubernetes.crossplane.io", Kind: "Object"}

// ProtectsKind is false if Classify returns Protected for no object of the kind. It ignores
// exemptions.
func (r *Rules) ProtectsKind(kind schema.GroupKind) bool {
	unscoped := withoutScope(kind)
	listed, isNamed := builtinKinds()[unscoped.Group]
	if unscoped == objectKind || slices.Contains(listed, kind.Kind) {
		return true
	}
	mayBeManaged := strings.Contains(kind.Group, ".")
	hasSuffix := slices.ContainsFunc(dataSuffixes, func(suffix string) bool { return strings.HasSuffix(kind.Kind, suffix) })
	if !isNamed && mayBeManaged && hasSuffix {
		return true
	}
	return r != nil && slices.ContainsFunc(r.protect, func(item rule) bool {
		if item.ManagedResources && !mayBeManaged {
			return false
		}
		return len(item.Kinds) == 0 || item.matchesKind(kind)
	})
}

// MayProtectNamesake is false if Classify returns Protected for no MR that has the address of this one.
func (r *Rules) MayProtectNamesake(mr *unstructured.Unstructured) bool {
	if r != nil && len(r.protect) > 0 {
		return r.ProtectsKind(mr.GroupVersionKind().GroupKind())
	}
	return isBuiltin(cmp.Or(manifest(mr), mr))
}

// NamesGroup reports whether the built-in list or a protect rule names kinds of an API group. A
// rule for all groups names none.
func (r *Rules) NamesGroup(group string) bool {
	if len(builtinKinds()[withoutScope(schema.GroupKind{Group: group}).Group]) > 0 {
		return true
	}
	return r != nil && slices.ContainsFunc(r.protect, func(item rule) bool {
		return slices.ContainsFunc(item.Kinds, func(p v1alpha1.KindPattern) bool { return p.Group != "*" && matchesPattern(p.Group, group) })
	})
}
