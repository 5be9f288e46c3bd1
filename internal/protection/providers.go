// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	_ "embed" // Embeds the knowledge of providers.
	"iter"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"sigs.k8s.io/yaml"
)

//go:embed providers.yaml
var providersFile []byte

// providers has the content of providersFile, which explains each field.
type providers struct {
	Places  []string `json:"places"`
	Parents []string `json:"parents"`
	Checked []string `json:"checked"`
	// Kinds has the entries by group and kind.
	Kinds map[string]map[string]kindEntry `json:"kinds"`
}

type kindEntry struct {
	Parents             []string `json:"parents"`
	PossibleParents     []string `json:"possibleParents"`
	Attributes          []string `json:"attributes"`
	Movable             []string `json:"movable"`
	Container           bool     `json:"container"`
	IgnoresExternalName bool     `json:"ignoresExternalName"`
}

// anyKind is the key of the kindEntry for a whole group.
const anyKind = "*"

var knownProviders = sync.OnceValue(func() (p providers) {
	utilruntime.Must(yaml.UnmarshalStrict(providersFile, &p))
	return p
})

// A kindInfo is all that providersFile says about one kind. It is immutable.
type kindInfo struct {
	kindEntry

	parts []*AddressPart
	// isChecked is true if the kind's group is among providers.Checked.
	isChecked bool
}

// kindInfos memoizes infoOf.
var kindInfos sync.Map

// infoOf must be given only the kinds of stored or desired MRs, so that a manifest cannot make kindInfos grow.
func infoOf(kind schema.GroupKind) *kindInfo {
	info, ok := kindInfos.Load(kind)
	if !ok {
		info, _ = kindInfos.LoadOrStore(kind, newKindInfo(withoutScope(kind)))
	}
	return info.(*kindInfo)
}

func newKindInfo(kind schema.GroupKind) *kindInfo {
	known := knownProviders()
	info := &kindInfo{kindEntry: entryOf(kind)}
	if !info.IgnoresExternalName {
		info.parts = append(info.parts, ExternalName)
	}
	info.parts = append(info.parts, configParts...)
	for _, field := range known.Places {
		info.parts = append(info.parts, parameterPart(field, place))
	}
	info.apply(kindEntry{Parents: known.Parents})
	for group := range groupAndParents(kind.Group) {
		info.isChecked = info.isChecked || slices.Contains(known.Checked, group)
		info.apply(known.Kinds[group][anyKind])
	}
	info.apply(info.kindEntry)
	return info
}

func entryOf(kind schema.GroupKind) kindEntry {
	if kind.Group == "" {
		kind.Group = "core"
	}
	return knownProviders().Kinds[kind.Group][kind.Kind]
}

// apply overrides the roles that the fields have so far.
func (k *kindInfo) apply(e kindEntry) {
	for _, field := range e.Parents {
		k.setRole(field, parent)
	}
	for _, field := range e.Attributes {
		k.setRole(field, attribute)
	}
	k.parts = slices.DeleteFunc(k.parts, func(p *AddressPart) bool { return slices.Contains(e.Movable, p.Name) })
}

func (k *kindInfo) setRole(field string, r fieldRole) {
	if i := slices.IndexFunc(k.parts, func(p *AddressPart) bool { return p.Name == field }); i >= 0 {
		k.parts[i].role = r
	} else {
		k.parts = append(k.parts, parameterPart(field, r))
	}
}

// groupAndParents yields rds.aws.upbound.io, aws.upbound.io, upbound.io and io for the first.
func groupAndParents(group string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for group != "" && yield(group) {
			_, group, _ = strings.Cut(group, ".")
		}
	}
}
