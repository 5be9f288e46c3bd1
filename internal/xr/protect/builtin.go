// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package protect

import (
	_ "embed" // Embeds the list of kinds.
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

//go:embed kinds.txt
var kindsFile string

// builtinKinds parses kindsFile, whose header describes the format.
var builtinKinds = sync.OnceValue(func() map[schema.GroupKind]Class {
	classes := map[schema.GroupKind]Class{}
	for line := range strings.Lines(kindsFile) {
		line, _, _ = strings.Cut(line, "#")
		group, kinds, _ := strings.Cut(line, ":")
		if group == "core" {
			group = ""
		}
		for entry := range strings.FieldsSeq(kinds) {
			class := Protected
			kind, isCompanion := strings.CutPrefix(entry, "+")
			if isCompanion {
				class = Unprotected
			}
			classes[schema.GroupKind{Group: group, Kind: kind}] = class
		}
	}
	return classes
})

func builtinClass(kind schema.GroupKind) Class {
	classes := builtinKinds()
	return max(classes[withoutScope(kind)], classes[schema.GroupKind{Group: "*", Kind: kind.Kind}])
}

// withoutScope maps the kind of a namespaced MR to that of its cluster-scoped counterpart.
func withoutScope(kind schema.GroupKind) schema.GroupKind {
	kind.Group = strings.Replace(kind.Group, ".m.", ".", 1)
	return kind
}
