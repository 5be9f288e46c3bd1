// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package storepolicy compiles WatchPolicies into the store's rules.
package storepolicy

import (
	"cmp"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/xr/changefilter"
	"github.com/crosswatch-io/crosswatch/internal/xr/validation"
)

// Compile returns one rule for each kind selector of a WatchPolicy. For an invalid
// policy it returns an error, together with default rules that enforce requirableFrom:
// SameNamespace if that is set. A typo must not expose the kinds to other namespaces.
func Compile(p *v1alpha1.WatchPolicy) ([]store.Rule, error) {
	rules, err := compile(p)
	if err == nil || p.Spec.RequirableFrom != v1alpha1.RequirableFromSameNamespace {
		return rules, err
	}
	for _, k := range p.Spec.Kinds {
		restricted := defaultPolicy(p, k)
		restricted.OwnNamespaceOnly = true
		rules = append(rules, store.Rule{Group: k.Group, Kind: k.Kind, Policy: &restricted})
	}
	return rules, err
}

// defaultPolicy returns the kind's default settings under p's name.
func defaultPolicy(p *v1alpha1.WatchPolicy, k v1alpha1.KindSelector) store.Policy {
	policy := *store.Default(schema.GroupKind{Group: k.Group, Kind: k.Kind})
	policy.Name = p.Name
	return policy
}

// CompileAll compiles and combines all policies.
func CompileAll(all []v1alpha1.WatchPolicy) *store.Policies {
	var rules []store.Rule
	for i := range all {
		compiled, _ := Compile(&all[i]) // the controller reports errors in status
		rules = append(rules, compiled...)
	}
	return store.NewPolicies(rules)
}

func compile(p *v1alpha1.WatchPolicy) ([]store.Rule, error) {
	if errs := validation.WatchPolicy(p); len(errs) > 0 {
		return nil, errs.ToAggregate()
	}
	changes, err := changefilter.New(p.Spec.ReactTo, p.Spec.Ignore)
	if err != nil {
		return nil, err
	}
	selection := store.Selection{Namespaces: p.Spec.Namespaces}
	if s := p.Spec.Selector; s != nil {
		selection.Labels = s.MatchLabels
		selection.Fields = s.MatchFields
	}
	rules := make([]store.Rule, 0, len(p.Spec.Kinds))
	for _, k := range p.Spec.Kinds {
		policy := defaultPolicy(p, k)
		policy.Selection = selection
		policy.Changes = changes
		policy.Retain = p.Spec.Retain
		policy.Mode = cmp.Or(store.Mode(p.Spec.Store), policy.Mode)
		if p.Spec.MinInterval != nil {
			policy.MinInterval = p.Spec.MinInterval.Duration
		}
		if p.Spec.CacheBytes != nil {
			policy.CacheBytes = uint64(p.Spec.CacheBytes.Value())
		}
		if p.Spec.RequirableFrom != "" {
			policy.OwnNamespaceOnly = p.Spec.RequirableFrom == v1alpha1.RequirableFromSameNamespace
		}
		policy.Deletion = cmp.Or(store.Deletion(p.Spec.Deletion), policy.Deletion)
		rules = append(rules, store.Rule{Group: k.Group, Kind: k.Kind, Policy: &policy})
	}
	return rules, nil
}
