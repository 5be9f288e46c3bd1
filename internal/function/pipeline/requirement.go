// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package pipeline

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
	"k8s.io/apimachinery/pkg/runtime/schema"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/textlimit"
)

const (
	// maxRequirements limits the requirements of a response. Each is tracked and is read in every
	// reconcile.
	maxRequirements = 10_000

	// maxRequirementsSize limits their encoded size, in bytes.
	maxRequirementsSize = 4 << 20

	// maxName limits the names in a selector, in bytes. No Kubernetes name is half as long.
	maxName = 1024

	// maxSelector limits the length of a selector in a message, in bytes.
	maxSelector = 500
)

// decodeRequirements returns a response's valid requirements, sorted, and an error for the first
// invalid one. It returns none if their count or total size exceeds the limit.
func decodeRequirements(step string, requested *fnv1.Requirements) ([]dependency.Requirement, error) {
	if err := limitRequirements(requested); err != nil {
		return nil, err
	}
	var out []dependency.Requirement
	var invalid error
	add := func(r dependency.Requirement, err error) {
		if err == nil {
			err = limitNames(r)
		}
		if err == nil {
			out = append(out, r)
		} else if invalid == nil {
			invalid = fmt.Errorf("requirement %s in %s: %w", quote(r.Name), field(r), err)
		}
	}
	for _, source := range []struct {
		from      dependency.Source
		selectors map[string]*fnv1.ResourceSelector
	}{
		{dependency.Resources, requested.GetResources()},
		{dependency.ExtraResources, requested.GetExtraResources()}, //nolint:staticcheck // Older functions set only this field.
	} {
		for _, name := range slices.Sorted(maps.Keys(source.selectors)) {
			add(withSelector(dependency.Requirement{Step: step, Name: name, From: source.from}, source.selectors[name]))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(requested.GetSchemas())) {
		selector := requested.GetSchemas()[name]
		gvk, err := decodeKind(selector.GetApiVersion(), selector.GetKind())
		add(dependency.Requirement{
			Step: step, Name: name, From: dependency.Schema, Reference: guessCRD(gvk), Subject: gvk,
		}, err)
	}
	return out, invalid
}

func limitRequirements(requested *fnv1.Requirements) error {
	count := len(requested.GetResources()) + len(requested.GetExtraResources()) + len(requested.GetSchemas()) //nolint:staticcheck // Older functions set only this field.
	if count > maxRequirements {
		return fmt.Errorf("the response has more than %d requirements: select similar resources by label or kind", maxRequirements)
	}
	if proto.Size(requested) > maxRequirementsSize {
		return fmt.Errorf("the requirements exceed %d bytes: use fewer and shorter selectors", maxRequirementsSize)
	}
	return nil
}

// limitNames rejects oversized names before the tracker stores them.
func limitNames(r dependency.Requirement) error {
	kind := r.Reference.GVK
	if field(r) == fieldSchemas {
		kind = r.Subject
	}
	for _, name := range []string{kind.Group, kind.Version, kind.Kind, r.Reference.Namespace, r.Reference.Name} {
		if len(name) > maxName {
			return fmt.Errorf("a name exceeds %d bytes", maxName)
		}
	}
	return nil
}

// withSelector completes a requirement. Empty labels, or no match at all, select the whole kind.
func withSelector(r dependency.Requirement, selector *fnv1.ResourceSelector) (dependency.Requirement, error) {
	// A field of a later protocol version may narrow the selection.
	if len(selector.ProtoReflect().GetUnknown())+len(selector.GetMatchLabels().ProtoReflect().GetUnknown()) > 0 {
		return r, errors.New("its selector has a field that this version does not support: select by name or by labels, or upgrade the operator")
	}
	gvk, err := decodeKind(selector.GetApiVersion(), selector.GetKind())
	if _, byName := selector.GetMatch().(*fnv1.ResourceSelector_MatchName); byName && selector.GetMatchName() == "" {
		r.MatchesNothing = true
		return r, err
	}
	r.Reference = dependency.Reference{
		GVK: gvk, Namespace: selector.GetNamespace(), Name: selector.GetMatchName(), Labels: maps.Clone(selector.GetMatchLabels().GetLabels()),
	}
	return r, err
}

func matchesNothing(r dependency.Requirement) bool { return r.MatchesNothing }

func decodeKind(apiVersion, kind string) (schema.GroupVersionKind, error) {
	if apiVersion == "" || kind == "" {
		return schema.GroupVersionKind{}, fmt.Errorf("api_version is %s and kind is %s: the function must set both", quote(apiVersion), quote(kind))
	}
	gv, err := schema.ParseGroupVersion(apiVersion)
	if err != nil || gv.Version == "" {
		return schema.GroupVersionKind{}, fmt.Errorf("api_version %s is neither a version nor a group and a version, as in apps/v1", quote(apiVersion))
	}
	return gv.WithKind(kind), nil
}

// The fields of a function's requirements.
const (
	fieldResources      = "resources"
	fieldExtraResources = "extra_resources"
	fieldSchemas        = "schemas"
)

// field returns the field of fnv1.Requirements that corresponds to r.
func field(r dependency.Requirement) string {
	switch {
	case r.From == dependency.Schema || !r.Subject.Empty():
		return fieldSchemas
	case r.From == dependency.ExtraResources:
		return fieldExtraResources
	default:
		return fieldResources
	}
}

// A slot is the request field and map key that hold a requirement's result.
type slot struct {
	field, name string
}

func slotOf(r dependency.Requirement) slot {
	return slot{field: field(r), name: r.Name}
}

// sameSelector reports whether two requirements for one slot are equivalent. Schema requirements
// are compared by kind, not by the resolved CRD.
func sameSelector(a, b dependency.Requirement) bool {
	if field(a) == fieldSchemas {
		return a.Subject == b.Subject
	}
	return a.Reference.GVK == b.Reference.GVK &&
		a.Reference.Namespace == b.Reference.Namespace &&
		a.Reference.Name == b.Reference.Name &&
		maps.Equal(a.Reference.Labels, b.Reference.Labels)
}

// describeSelector formats a requirement for an error message.
func describeSelector(r dependency.Requirement) string {
	if r.MatchesNothing {
		return fmt.Sprintf("%s %s (an empty name)", field(r), quote(r.Name))
	}
	if field(r) == fieldSchemas {
		subject := r.Subject.GroupVersion().String() + " " + r.Subject.Kind
		return fmt.Sprintf("%s %s (%s)", fieldSchemas, quote(r.Name), textlimit.Truncate(subject, maxSelector))
	}
	return fmt.Sprintf("%s %s (%s)", field(r), quote(r.Name), textlimit.Truncate(r.Reference.String(), maxSelector))
}

func compareRequirements(a, b dependency.Requirement) int {
	return cmp.Or(cmp.Compare(a.From, b.From), strings.Compare(a.Name, b.Name), strings.Compare(a.Reference.String(), b.Reference.String()))
}

// withIntermediate adds the references that only earlier iterations required.
func withIntermediate(requirements, sent []dependency.Requirement) []dependency.Requirement {
	known := map[string]bool{}
	for _, r := range requirements {
		known[r.Reference.String()] = true
	}
	var earlier []dependency.Requirement
	for _, r := range sent {
		if !known[r.Reference.String()] {
			r.From = dependency.Intermediate
			earlier = append(earlier, r)
		}
	}
	return merge(requirements, earlier)
}

// merge returns the sorted union of two lists.
func merge(a, b []dependency.Requirement) []dependency.Requirement {
	out := slices.Concat(a, b)
	slices.SortFunc(out, compareRequirements)
	return slices.CompactFunc(out, func(a, b dependency.Requirement) bool {
		return a.From == b.From && a.Name == b.Name && a.Subject == b.Subject && a.Reference.String() == b.Reference.String()
	})
}
