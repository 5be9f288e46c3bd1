// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package model

import (
	"cmp"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// State is an XR and the observed state of its composed resources. Rendering does not modify it.
type State struct {
	XR    xr.XR
	Scope v1.Scope
	// Restore says whether the XR is trusted about objects and names that it cannot prove to own.
	Restore RestoreApproval
	// Guarded is true if the resources get xr.LabelTeardownGuard.
	Guarded bool

	// Composed lists the composed resources that exist.
	Composed []*Observation
	// Missing lists the referenced objects that do not exist.
	Missing []dependency.Reference
	// WroteReferences is true if the operator has written the references under the XR's present UID. It is
	// set only if one is Missing, and the status does not show that the XR has composed.
	WroteReferences bool
	// Nameless lists the composed resources that have lost their resource name annotation.
	Nameless []dependency.Reference
	// Unproven lists the unreferenced objects whose owner reference to the XR may be forged.
	// Functions do not receive them.
	Unproven []*Observation
	// ConnectionSecret is the XR's own connection Secret, or zero.
	ConnectionSecret Observation
	// Unobserved has, by resource name, the namespace and name that the pipeline desired in its last
	// run that did not observe the resource. Either can be empty. An identity.Naming sets it.
	Unobserved map[string]types.NamespacedName
	// Places has the XR's recorded places, and those that the pipeline has confirmed. An identity.Naming sets it.
	Places sets.Set[xr.Place]
	// Impostors has the objects that may only pose as the resources under whose names the pipeline
	// observed them. An identity.Naming sets it.
	Impostors map[string]*Observation
}

// An Observation is a composed resource that exists.
type Observation struct {
	// Name is the resource's key in the desired state.
	Name     string
	Ref      dependency.Reference
	Resource schema.GroupVersionResource
	// Object may be shared with an informer, and must not be modified.
	Object            *unstructured.Unstructured
	ConnectionDetails map[string][]byte
	// DetailsWithheld is the message that explains why functions do not get the object's connection Secret, or "".
	DetailsWithheld string
	// State.MarkUndesired sets these. WasUndesired is true if an earlier reconcile found the object undesired.
	// Hidden is true if it is detached, or another object has its Name, as after a change of kind or a shift
	// in a numbered list. Functions receive a hidden object only while they desire it.
	WasUndesired, Hidden bool
	// FoundAs is the resource name that desires an unreferenced object. It replaces the stored one, with
	// which a forged object could pose as another resource.
	FoundAs string
	// Restored is true if the object has no controller, and is the XR's only by a RestoreApproval.
	Restored bool
	// DeletionUncached is true if the object is terminating, and its cached copy is not.
	DeletionUncached bool
	// An identity.Naming sets Former, the object's earlier resource names, and Unmoved, which explains why the object
	// cannot follow the Composition's moves.
	Former  []string
	Unmoved string
	// Spared is true if the object must stay, although the last run may have omitted it: that run could not observe
	// another object that exists. An identity.Naming sets it.
	Spared bool
}

// ResourceRefs returns the XR's valid references. Users can edit them, and one without a name would
// match every object, so incomplete references are dropped.
func (s *State) ResourceRefs() []dependency.Reference {
	var out []dependency.Reference
	for _, ref := range s.XR.ResourceRefs() {
		reference := s.Resolve(ref)
		// An apiVersion that can't be parsed leaves no version.
		if reference.GVK.Version != "" && reference.GVK.Kind != "" && reference.Name != "" {
			out = append(out, reference)
		}
	}
	return out
}

// Resolve returns the object that an entry of the XR's resourceRefs names.
func (s *State) Resolve(ref xr.Ref) dependency.Reference {
	namespace := ref.Namespace
	if s.Scope == v1.ScopeNamespaced {
		namespace = s.XR.GetNamespace()
	}
	return dependency.Reference{
		GVK:       schema.FromAPIVersionAndKind(ref.APIVersion, ref.Kind),
		Namespace: namespace,
		Name:      ref.Name,
	}
}

// IsForeign reports whether another owner controls the object, or it is the XR of a claim.
func (s *State) IsForeign(object *unstructured.Unstructured) bool {
	if controller := metav1.GetControllerOfNoCopy(object); controller != nil {
		return controller.UID != s.XR.GetUID()
	}
	// A claim has the API group of its XR, which excludes the claimRef of a PersistentVolume.
	kind, claim := xr.New(object, true).ClaimRef()
	if kind.Group == "" || kind.Group != object.GroupVersionKind().Group {
		return false
	}
	// Compositions can copy the XR's claimRef to a nested XR.
	ownKind, ownClaim := s.XR.ClaimRef()
	return kind != ownKind || claim != ownClaim
}

// Controls reports whether the XR controls the object.
func (s *State) Controls(object *unstructured.Unstructured) bool {
	controller := metav1.GetControllerOfNoCopy(object)
	isController := controller != nil && controller.UID == s.XR.GetUID()
	return isController || s.LostOwnerReference(object)
}

// LostOwnerReference reports whether the garbage collector has removed the XR's owner reference from a
// guarded object. In a foreground deletion, it does that to objects with a second owner, such as Usages.
func (s *State) LostOwnerReference(object *unstructured.Unstructured) bool {
	return s.XR.IsDeleting() && s.XR.HasFinalizer(metav1.FinalizerDeleteDependents) && xr.IsGuardedBy(object, s.XR) &&
		metav1.GetControllerOfNoCopy(object) == nil && len(object.GetOwnerReferences()) > 0
}

// HasComposed is xr.XR.ComposedUnderCurrentUID. It may only choose between waiting and creating new resources.
func (s *State) HasComposed() bool {
	return s.XR.ComposedUnderCurrentUID(slices.ContainsFunc(s.Composed, func(o *Observation) bool { return s.Controls(o.Object) }))
}

// HasDetached reports whether a prune or a rollback has detached the object from the XR.
func (s *State) HasDetached(object *unstructured.Unstructured) bool {
	mark, found, _ := unstructured.NestedString(object.Object, "metadata", "annotations", v1.AnnotationDetached)
	return found && mark == string(s.XR.GetUID())
}

// IsTerminating reports whether the object's deletion has started.
func (o *Observation) IsTerminating() bool { return o.Object.GetDeletionTimestamp() != nil }

// IsMarkedHeld reports whether the object has the annotation of a held resource.
func (o *Observation) IsMarkedHeld() bool {
	_, found, _ := unstructured.NestedString(o.Object.Object, "metadata", "annotations", v1.AnnotationHeld)
	return found
}

// MarkUndesired sets WasUndesired and Hidden in the observations. hold is that of the last decision, or nil.
func (s *State) MarkUndesired(hold *xr.Hold) {
	listed := s.listedDeletions(hold)
	for _, o := range s.Composed {
		heldInBackup := o.Restored && o.IsMarkedHeld()
		recorded := heldInBackup || listed.Has(o.Object.GetUID()) || s.HasDetached(o.Object)
		o.WasUndesired = o.FoundAs == "" && recorded
	}
	for _, o := range s.Composed {
		if !o.WasUndesired {
			o.Hidden = false
			continue
		}
		detached := s.HasDetached(o.Object) && !s.Controls(o.Object)
		hasItsName := func(other *Observation) bool { return other.Name == o.Name && !other.WasUndesired }
		o.Hidden = detached || slices.ContainsFunc(s.Composed, hasItsName)
	}
}

func (s *State) listedDeletions(hold *xr.Hold) sets.Set[types.UID] {
	listed := sets.New[types.UID]()
	for _, d := range s.XR.Records().Deletions {
		listed.Insert(d.UID)
	}
	for _, r := range cmp.Or(hold, &xr.Hold{}).Resources {
		listed.Insert(r.UID)
	}
	return listed
}

// ObservedAt returns the observed object for a reference, or nil.
func (s *State) ObservedAt(ref dependency.Reference) *unstructured.Unstructured {
	if IdentityOf(s.ConnectionSecret.Ref) == IdentityOf(ref) {
		return s.ConnectionSecret.Object
	}
	for _, o := range s.Composed {
		if IdentityOf(o.Ref) == IdentityOf(ref) {
			return o.Object
		}
	}
	return nil
}

// IsMissing reports whether the XR references the object, and the object does not exist.
func (s *State) IsMissing(ref dependency.Reference) bool {
	return slices.ContainsFunc(s.Missing, func(missing dependency.Reference) bool { return IdentityOf(missing) == IdentityOf(ref) })
}

// SetController makes the XR the object's controller and preserves other owner references. It fails
// if the object has another controller.
func (s *State) SetController(object *unstructured.Unstructured) error {
	x := s.XR
	owners := slices.DeleteFunc(object.GetOwnerReferences(), func(o metav1.OwnerReference) bool { return o.UID == x.GetUID() })
	for _, o := range owners {
		if ptr.Deref(o.Controller, false) {
			return fmt.Errorf("it names %s %q as its controller", o.Kind, o.Name)
		}
	}
	object.SetOwnerReferences(append(owners, metav1.OwnerReference{
		APIVersion:         x.GetAPIVersion(),
		Kind:               x.GetKind(),
		Name:               x.GetName(),
		UID:                x.GetUID(),
		Controller:         new(true),
		BlockOwnerDeletion: new(true),
	}))
	return nil
}

// AwaitNestedXRs stops a restored XR from creating a nested XR that has yet to be restored. The new
// XR would not know the generated names of its resources, and would duplicate them.
func (s *State) AwaitNestedXRs() error {
	for _, ref := range s.Missing {
		if slices.Contains(s.XR.RestoreAfter(), ref.GVK.GroupKind().String()) && !s.XR.StatusShowsComposed() {
			return fmt.Errorf("waiting for nested XR %s to be restored: to create a new one instead, remove it from resourceRefs", ref)
		}
	}
	return nil
}

// Identity identifies an object independently of its API version.
type Identity struct {
	Kind            schema.GroupKind
	Namespace, Name string
}

// IdentityOf returns the identity of the referenced object.
func IdentityOf(ref dependency.Reference) Identity {
	return Identity{Kind: ref.GVK.GroupKind(), Namespace: ref.Namespace, Name: ref.Name}
}

// CheckScope returns an error if the XR cannot compose the object, given the scope of its kind.
func (s *State) CheckScope(ref dependency.Reference, namespaced bool) error {
	switch {
	case namespaced && ref.Namespace == "":
		return fmt.Errorf("it has no namespace, and %s is namespaced", ref.GVK.Kind)
	case !namespaced && s.Scope == v1.ScopeNamespaced:
		return fmt.Errorf("%s is cluster-scoped, and a namespaced XR composes in its own namespace only", ref.GVK.Kind)
	}
	return nil
}
