// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	_ "embed" // Embeds the list of kinds.
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

//go:embed kinds.txt
var kindsFile string

// dataSuffixes end the kinds of the MRs that are protected in a group that kindsFile does not name.
var dataSuffixes = []string{"Database", "Bucket", "Volume", "Repository"}

// builtinKinds returns the kinds of each group in kindsFile, whose header describes the format.
var builtinKinds = sync.OnceValue(func() map[string][]string {
	groups := map[string][]string{}
	for line := range strings.Lines(kindsFile) {
		line, _, _ = strings.Cut(line, "#")
		group, kinds, isEntry := strings.Cut(line, ":")
		if group == "core" {
			group = ""
		}
		if isEntry {
			groups[group] = append(groups[group], strings.Fields(kinds)...)
		}
	}
	return groups
})

func isBuiltin(obj *unstructured.Unstructured) bool {
	kind := withoutScope(obj.GroupVersionKind().GroupKind())
	if kind == (schema.GroupKind{Group: "apps", Kind: "StatefulSet"}) && !hasClaimTemplates(obj) {
		return false
	}
	if kinds, isNamed := builtinKinds()[kind.Group]; isNamed {
		return slices.Contains(kinds, kind.Kind)
	}
	return IsManaged(obj) && slices.ContainsFunc(dataSuffixes, func(suffix string) bool { return strings.HasSuffix(kind.Kind, suffix) })
}

func hasClaimTemplates(statefulSet *unstructured.Unstructured) bool {
	value, _, _ := unstructured.NestedFieldNoCopy(statefulSet.Object, "spec", "volumeClaimTemplates")
	templates, _ := value.([]any)
	return len(templates) > 0
}

// KnowsProvider reports whether the built-in list covers the provider that defines an API group. The
// list covers a family of providers as a whole, so it knows iam.aws.upbound.io without naming it.
func KnowsProvider(group string) bool {
	family := familyOf(withoutScope(schema.GroupKind{Group: group}).Group)
	for named := range builtinKinds() {
		if familyOf(named) == family {
			return true
		}
	}
	return false
}

// familyOf returns the last three labels of a group, such as aws.upbound.io.
func familyOf(group string) string {
	labels := strings.Split(group, ".")
	return strings.Join(labels[max(0, len(labels)-3):], ".")
}

// withoutScope maps the kind of a namespaced MR to that of its cluster-scoped counterpart.
func withoutScope(kind schema.GroupKind) schema.GroupKind {
	kind.Group = strings.Replace(kind.Group, ".m.", ".", 1)
	return kind
}

// InOtherScope maps the kind of a namespaced MR to that of its cluster-scoped counterpart, and the reverse.
func InOtherScope(kind schema.GroupKind) schema.GroupKind {
	if unscoped := withoutScope(kind); unscoped != kind {
		return unscoped
	}
	labels := strings.Split(kind.Group, ".")
	kind.Group = strings.Join(slices.Insert(labels, max(0, len(labels)-2), "m"), ".")
	return kind
}
