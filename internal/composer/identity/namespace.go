// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package identity

import (
	"fmt"
	"maps"

	"k8s.io/apimachinery/pkg/util/sets"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/xr"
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

// CheckNamespaces must follow the last run, whose desired state it receives. It runs the pipeline
// without the objects that it has only ever observed, and that the XR's records do not list in their
// namespace. Those are rare: their names were moved or forged, or a write of the status has failed.
//
// An XR without such records trusts its objects once, as after a takeover or a restore.
func (n *Naming) CheckNamespaces(desired *fnv1.State, run func(observed *fnv1.State) (*fnv1.State, error)) error {
	if n.state.Scope == v1.ScopeNamespaced {
		return nil
	}
	recorded := sets.New(n.state.XR.Records().Namespaces...)
	isUnproven := func(name string, o *model.Observation) bool {
		_, ranUnobserved := n.state.UnobservedNamespaces[name]
		needsProof := recorded.Len() > 0 && o.Ref.Namespace != "" && desired.GetResources()[name] != nil
		return needsProof && !ranUnobserved && !recorded.Has(xr.NamespaceRecord(name, o.Ref.Namespace))
	}
	// A staged pipeline desires a resource only once it observes an earlier one, so this repeats.
	all := n.view
	for {
		proven := maps.Clone(all)
		maps.DeleteFunc(proven, isUnproven)
		if len(proven) == len(all) || len(proven) == len(n.view) {
			return nil
		}
		n.view = proven
		observed, err := n.Observed()
		if err != nil {
			return err
		}
		unobserved, err := run(observed)
		if err != nil {
			return fmt.Errorf("cannot check the namespaces of renamed resources in a run that does not observe them: %w", err)
		}
		n.recordNamespaces(unobserved.GetResources())
	}
}
