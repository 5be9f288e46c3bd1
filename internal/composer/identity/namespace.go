// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package identity

import (
	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
)

// An object's resource names are annotations, so a tenant can make an object in its namespace pose as
// any resource of a cluster-scoped XR. Only the pipeline knows where a resource belongs. Some
// functions repeat the observed namespace, so a run that did not observe the resource counts too.

// otherNamespace returns the OtherNamespace of a resource, given the namespace in the last run.
func (d *renderer) otherNamespace(res *model.Resource, requested string) string {
	if d.State.Scope == v1.ScopeNamespaced || res.Ref.Namespace == "" {
		return ""
	}
	for _, namespace := range []string{requested, d.State.UnobservedNamespaces[res.Name]} {
		if namespace != "" && namespace != res.Ref.Namespace && d.State.ObservedAt(res.Ref) != nil {
			return namespace
		}
	}
	return ""
}

// recordNamespaces updates the state's UnobservedNamespaces after a run on n.view.
func (n *Naming) recordNamespaces(desired map[string]*fnv1.Resource) {
	for name, resource := range desired {
		if n.view[name] == nil {
			n.state.UnobservedNamespaces[name] = identifyingFields(resource).GetNamespace()
		}
	}
}

// dropContested removes a namespaced object from the view if an object outside its namespace has the
// same resource name. The pipeline then names the namespace before it observes either of them.
func dropContested(s *model.State, v view) {
	for _, o := range s.Composed {
		for _, name := range append(sharedNames(o), o.Name) {
			shown := v[name]
			if shown != nil && shown.Ref.Namespace != "" && shown.Ref.Namespace != o.Ref.Namespace && holdsName(o) {
				delete(v, name)
			}
		}
	}
}
