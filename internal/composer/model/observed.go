// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package model

import (
	"errors"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/internal/protection"
)

// ErrOrphaned means that a deleting XR has composed resources, but controls none of them. That is
// the only evidence of an orphaning deletion once the garbage collector has removed its finalizer.
var ErrOrphaned = errors.New("the XR's resources were orphaned")

// Observed is the result of the observe stage. It is partial after an error.
type Observed struct {
	State
	// Found has the referenced objects that exist, whatever controls them. It is empty for an XR without a
	// deletion policy.
	Found []*Observation
	// Rediscovered lists the desired objects that were found without a reference.
	Rediscovered []Rediscovery
	// Versions has the served version of each kind that the XR references, or "" if there is none.
	Versions map[schema.GroupVersionKind]string
	// Required lists the connection Secrets that were read, and Related the other objects outside resourceRefs.
	Required []dependency.Requirement
	Related  []dependency.Reference
	// CacheStale is true if an informer lacks one of the XR's earlier writes.
	CacheStale bool
	// Refusals has the objects that the XR references or desires, and may not have. The pipeline does not receive such a referenced one.
	Refusals Refusals

	// The remaining fields are read after the pipeline has run.

	// Adoptable has the objects that exist under a desired name, and that the pipeline did not observe.
	Adoptable map[Identity]*unstructured.Unstructured
	// Takeovers has the kept Secrets that the desired resources start to use.
	Takeovers []Takeover
	// ConfigDefaults has only the kinds for which the pipeline has stopped naming a ProviderConfig.
	ConfigDefaults ConfigDefaults
	// Rules are compiled from the ProtectionPolicies whose resource versions are in Policies, by name.
	Rules    *protection.Rules
	Policies map[string]string
}

// ConfigDefaults has the values that CRDs give to the omitted fields of spec.providerConfigRef, by
// kind and field.
type ConfigDefaults map[schema.GroupVersionKind]map[string]string

// A Rediscovery is an unreferenced object, and the resource name that desires it.
type Rediscovery struct {
	Ref  dependency.Reference
	Name string
}

// Controlled returns the objects in Found that the XR controls.
func (o *Observed) Controlled() []*Observation {
	return slices.DeleteFunc(slices.Clone(o.Found), func(found *Observation) bool { return !o.Controls(found.Object) })
}

// Own returns the XR's objects, except those that a prune has detached.
func (o *Observed) Own() []*Observation {
	return slices.DeleteFunc(slices.Concat(o.Composed, o.Unproven), func(own *Observation) bool {
		return o.HasDetached(own.Object) && !o.Controls(own.Object)
	})
}

// ByIdentity indexes the objects that the pipeline can observe.
func (o *Observed) ByIdentity() map[Identity]*Observation {
	index := make(map[Identity]*Observation, len(o.Composed))
	for _, observed := range o.Composed {
		index[IdentityOf(observed.Ref)] = observed
	}
	return index
}

// Overwrites pairs the resources of custom kinds that can be applied with their existing objects.
func (o *Observed) Overwrites(resources []*Resource) (found []Overwrite) {
	observed := o.ByIdentity()
	for _, res := range resources {
		u := Overwrite{Resource: res, Live: o.Adoptable[IdentityOf(res.Ref)], Observed: observed[IdentityOf(res.Ref)]}
		if u.Observed != nil {
			u.Live = u.Observed.Object
		}
		if u.Live != nil && res.Err == nil && res.Conflict == nil && res.SameAs == nil && !res.IsMisplaced() && IsCustom(res.Ref) {
			found = append(found, u)
		}
	}
	return found
}

// Desired is the result of the run stage. It is partial after an error.
type Desired struct {
	Pipeline pipeline.Output
	// Status is what the pipeline desires for the XR. After a failure of the pipeline, it has only conditions.
	Status Status
	// Draft has the desired resources. It is nil if the pipeline failed.
	Draft *Draft
}

// Needs lists the objects whose Surroundings a plan needs.
type Needs struct {
	// Undesired objects may be deleted. Staying lists the XR's other objects if there are any of those.
	Undesired, Staying []*Observation
	// Usages are undesired too, and wait for their using objects.
	Usages []*Observation
	// Paused objects are desired, but a hold has paused them.
	Paused []*Observation
	// Updates may make managed resources destroy their external resources on deletion.
	Updates []Overwrite
	// Secrets are named by new managed resources, or by those that they replace.
	Secrets []types.NamespacedName
}

// An Overwrite is a desired resource, and the object that it overwrites.
type Overwrite struct {
	*Resource
	Live *unstructured.Unstructured
	// Observed is the object as the pipeline received it, or nil if the XR would adopt it.
	Observed *Observation
}

// Node returns the object in the form that protection rules classify.
func (u Overwrite) Node() *Node {
	if u.Observed != nil {
		return &Node{Observation: u.Observed}
	}
	return &Node{Observation: &Observation{Name: u.Name, Ref: u.Ref, Object: u.Live}}
}

// Surroundings are the objects beyond an XR's own on which a decision depends. Only those that Needs asks
// for are set. A failed read is a value, because it holds only the writes that depend on it.
type Surroundings struct {
	// Leaving has the tree below each undesired object, by its UID.
	Leaving map[types.UID]Tree
	// Remaining has the objects under the root XR that this XR does not delete. Referenced also has the
	// terminating and foreign objects that those reference.
	Remaining  Tree
	Referenced []*Node
	// Ancestors has the XRs and nested claims above the XR, the root last.
	Ancestors Lookup
	// Definitions has all XRDs, and GracePeriods those of the XRs in the trees, by the names of their revisions.
	Definitions  Definitions
	GracePeriods map[string]time.Duration

	// Users has the using object of each Usage, and Bound the XR of each paused claim. Both are indexed by
	// the UID of the object in Needs.
	Users map[types.UID]Lineage
	Bound map[types.UID]Lookup

	// Secrets has an entry for each of those in Needs.
	Secrets map[types.NamespacedName]Lookup
	// StillOrphaning has the objects that a default, another field manager or admission keeps orphaning despite
	// their update. Obstacle is set if the XR must make no other such update.
	StillOrphaning sets.Set[types.UID]
	Obstacle       error

	// Related lists all objects that were read.
	Related []dependency.Reference
}

// A Node is an object under the XR's root. Its parent is the XR that composed it, or its claim.
type Node struct {
	*Observation

	Parent *Node
}

// A Tree lists objects, parents first and without terminating descendants. If Err is set, some may be missing.
type Tree struct {
	Nodes []*Node
	Err   error
}

// A Lookup lists the objects that were found before Err, if that is set.
type Lookup struct {
	Objects []*Observation
	Err     error
}

// A Lineage lists an object, followed by the controllers and claims between it and the XR.
type Lineage struct {
	Lookup

	// ParentGone is true if the last object names a controller or claim that no longer exists.
	ParentGone bool
}

// Definitions is a list of XRDs.
type Definitions []v1.CompositeResourceDefinition

// Defines reports whether the kind is that of an XR or claim.
func (all Definitions) Defines(kind schema.GroupKind) bool {
	return slices.ContainsFunc(all, func(d v1.CompositeResourceDefinition) bool {
		if d.Spec.Group != kind.Group {
			return false
		}
		isClaim := d.Spec.ClaimNames != nil && d.Spec.ClaimNames.Kind == kind.Kind
		return d.Spec.Names.Kind == kind.Kind || isClaim
	})
}
