// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/crosswatch-io/crosswatch/internal/xr/changefilter"
)

// Mode controls how much of each object an Informer stores. Read returns full objects in every
// mode.
type Mode string

const (
	// Full stores the whole object, except for irrelevant managed fields.
	Full Mode = "Full"
	// Projected watches full objects but stores only metadata and the retained fields. It still
	// detects relevant changes to the other fields.
	Projected Mode = "Projected"
	// OnDemand watches and stores only metadata.
	OnDemand Mode = "OnDemand"
)

// A Policy controls how a kind is cached and which changes trigger a reconcile. Policies are
// immutable and compared by pointer: a new pointer restarts the watch.
type Policy struct {
	// Name is the name of the WatchPolicy, or empty for a default policy.
	Name string
	// Selection restricts which objects are watched.
	Selection Selection
	Mode      Mode
	// Retain lists the top-level fields, such as spec, stored in Projected mode. An object with no
	// other fields is read from memory.
	Retain []string
	// CacheBytes limits the cache of objects fetched on demand.
	CacheBytes uint64
	// Changes filters updates. If nil, all changes are relevant.
	Changes *changefilter.Filter
	// MinInterval is the minimum time between reconciles of an XR triggered by this kind.
	MinInterval time.Duration
	// OwnNamespaceOnly prevents a namespaced XR from requiring objects outside its namespace.
	OwnNamespaceOnly bool
	// Deletion configures the deletion webhook for this kind.
	Deletion Deletion
}

// Deletion is the admission response to deleting an object that XRs depend on.
type Deletion string

const (
	// Ignore allows the deletion without a warning.
	Ignore Deletion = "Ignore"
	// Warn allows the deletion with a warning that names dependent XRs.
	Warn Deletion = "Warn"
)

// Differ reports whether two stored states of an object have a relevant difference. A new resource
// version alone is not relevant.
func (p *Policy) Differ(a, b *unstructured.Unstructured) bool {
	switch {
	case isPartial(a) != isPartial(b):
		return true // a field that is not retained was added or removed
	case isPartial(a):
		return a.Object[omittedVersionKey] != b.Object[omittedVersionKey] || a.GetUID() != b.GetUID() || !maps.Equal(a.GetLabels(), b.GetLabels())
	}
	return !reflect.DeepEqual(p.Changes.Relevant(a), p.Changes.Relevant(b))
}

// Filters reports whether the policy drops or delays any change.
func (p *Policy) Filters() bool { return p.Changes != nil || p.MinInterval > 0 }

// DefaultCacheBytes is the default for Policy.CacheBytes.
const DefaultCacheBytes = 16 << 20

var (
	secrets = corev1.SchemeGroupVersion.WithKind("Secret").GroupKind()

	fullPolicy = &Policy{Mode: Full, CacheBytes: DefaultCacheBytes, Deletion: Warn}
	// secretPolicy is the default for Secrets. OnDemand keeps unrelated Secrets out of memory.
	// OwnNamespaceOnly stops an XR's author from reading other namespaces with the operator's
	// permissions.
	secretPolicy = &Policy{Mode: OnDemand, CacheBytes: DefaultCacheBytes, OwnNamespaceOnly: true, Deletion: Warn}
)

// A Rule applies a policy to matching kinds.
type Rule struct {
	// Group and Kind are names, or * for any.
	Group, Kind string
	Policy      *Policy
}

// Any matches every group or kind.
const Any = "*"

// covers reports whether the rule matches the kind. Wildcards never match Secrets, so a broad
// policy cannot weaken their defaults by accident.
func (r Rule) covers(kind schema.GroupKind) bool {
	if kind == secrets {
		return r.Group == kind.Group && r.Kind == kind.Kind
	}
	groupMatches := r.Group == Any || r.Group == kind.Group
	kindMatches := r.Kind == Any || r.Kind == kind.Kind
	return groupMatches && kindMatches
}

// specificity ranks rules: an exact kind outranks an exact group.
func (r Rule) specificity() int {
	n := 0
	if r.Kind != Any {
		n += 2
	}
	if r.Group != Any {
		n++
	}
	return n
}

// Policies maps kinds to policies. A nil *Policies returns the defaults.
type Policies struct{ rules []Rule }

// NewPolicies returns Policies in which the most specific rule wins. Ties go to the policy whose
// name sorts first.
func NewPolicies(rules []Rule) *Policies {
	rules = slices.Clone(rules)
	slices.SortStableFunc(rules, func(a, b Rule) int {
		return cmp.Or(cmp.Compare(b.specificity(), a.specificity()), strings.Compare(a.Policy.Name, b.Policy.Name))
	})
	return &Policies{rules}
}

// Of returns the policy for the kind.
func (p *Policies) Of(kind schema.GroupKind) *Policy {
	if p != nil {
		for _, r := range p.rules {
			if r.covers(kind) {
				return r.Policy
			}
		}
	}
	return Default(kind)
}

// Default returns the policy for a kind that no rule matches.
func Default(kind schema.GroupKind) *Policy {
	if kind == secrets {
		return secretPolicy
	}
	return fullPolicy
}

// XRPolicy returns the policy for XR kinds, which are cached in full because every reconcile reads
// them. The engine applies the filters of their WatchPolicy separately for each dependent.
func XRPolicy() *Policy { return fullPolicy }
