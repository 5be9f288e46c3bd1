// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package model

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// ReasonInvalidResource is the reason of the warning about a resource that the API server rejects.
const ReasonInvalidResource = "InvalidResource"

// Results is the result of the execute stage. It is partial after an error.
type Results struct {
	// Allocated is true if the status that the pipeline desires was stored before the applies.
	Allocated bool
	// Complete is true if the whole plan of a pipeline was attempted. Individual writes may still have failed.
	Complete bool
	// Resources has the desired resources, sorted by name.
	Resources []Applied
	// Wrote lists the modified objects. It includes the XR if its references changed.
	Wrote   []dependency.Write
	Deleted []*Observation
	// Orphaned lists the managed resources that the operator has set to orphan, without a user's request.
	Orphaned []*Observation
	// Adopted lists the objects that the XR took over only because they have a desired name.
	Adopted []dependency.Reference
	// Copied lists the writes that have saved a kept Secret.
	Copied []Write
	// Abandoned describes each change to the external name of a managed resource.
	Abandoned []string
	// Notes describe the external names that stay and the destructive updates. Only a preview sets them.
	Notes []string
	// Warnings are not redacted.
	Warnings []pipeline.Result

	// Published is true if the XR's connection Secret was written.
	Published bool
	// Postponed is true if a deletion, a destructive update or a recreation must be planned again after RetryDelay.
	Postponed bool
	// InUse is true if a Usage denied a deletion of a teardown.
	InUse bool
	// DeleteNotFound is true if deleting a cached object returned NotFound. The object may still
	// exist, because a starting API server returns NotFound for kinds that it does not serve yet.
	DeleteNotFound bool
	// CacheStale is true if informers have not yet observed a write to a composed resource. If the
	// write is reverted while the watch is down, the relist produces no event.
	CacheStale bool
}

// Applied is the result of applying one desired resource.
type Applied struct {
	// Name of the resource in the desired state.
	Name  string
	Ref   dependency.Reference
	Ready bool
	// Object is the stored object after the apply, or nil if there is none.
	Object *unstructured.Unstructured
	// Err is set if the resource could not be applied.
	Err error
	// Waiting is true if the resource was not applied, because its destructive update awaits verification.
	Waiting bool
}

// ReachedNestedXRs is false if an existing nested XR or claim lacks the spec that the pipeline desires.
func (r *Results) ReachedNestedXRs() bool {
	return r.Complete && !slices.ContainsFunc(r.Resources, func(res Applied) bool { return res.Err != nil && isNested(res.Object) })
}

// HasNestedXRs reports whether the XR has a nested XR or claim, even one that the pipeline omits.
func (v *Values) HasNestedXRs() bool {
	return slices.ContainsFunc(v.Results.Resources, func(res Applied) bool { return isNested(res.Object) }) ||
		slices.ContainsFunc(v.Observed.Own(), func(o *Observation) bool { return isNested(o.Object) })
}

func isNested(obj *unstructured.Unstructured) bool {
	if obj == nil {
		return false
	}
	_, isClaim := xr.BoundXR(obj)
	return isClaim || xr.IsComposite(obj)
}

// HasDeleted reports whether the object is in Deleted.
func (r *Results) HasDeleted(o *Observation) bool {
	return slices.ContainsFunc(r.Deleted, func(d *Observation) bool { return d.Object.GetUID() == o.Object.GetUID() })
}

// Values holds the results of the stages of one reconcile. Those of the stages that it did not reach are zero.
type Values struct {
	Selection    Selection
	Job          Job
	Observed     Observed
	Desired      Desired
	Surroundings *Surroundings
	Verification *Verification
	Plan         Plan
	Results      Results
}

// Messages returns the functions' results, followed by the warnings of the later stages. All are redacted.
func (v *Values) Messages() []pipeline.Result {
	warnings := slices.Clone(v.Results.Warnings)
	if v.Desired.Draft != nil {
		warnings = slices.Concat(v.Desired.Draft.Results, warnings)
	}
	return slices.Concat(v.Desired.Pipeline.Results, v.Redacted(warnings), v.Plan.Warnings)
}

// Redacted modifies the warnings. It spares the names that a user needs to act on them.
func (v *Values) Redacted(warnings []pipeline.Result) []pipeline.Result {
	if len(warnings) == 0 {
		return nil
	}
	public := v.PublicNames()
	for i := range warnings {
		warnings[i].Message = v.Desired.Pipeline.Secrets.TextExcept(warnings[i].Message, public...)
	}
	return warnings
}

// PublicNames returns the names of the XR, of its objects and of their connection Secrets, and the
// stored addresses. Connection details often repeat them, which does not make them secret.
func (v *Values) PublicNames() []string {
	x := v.Job.XR
	names := []string{x.GetNamespace(), x.GetName(), protection.ExternalName.In(x.Unstructured)}
	addSecret := func(obj *unstructured.Unstructured) {
		if secret, ok := protection.ConnectionSecret(obj); ok {
			names = append(names, secret.String())
		}
	}
	for _, o := range v.Observed.Composed {
		names = append(names, o.Name, o.Ref.String())
		addSecret(o.Object)
		for _, part := range protection.PartsOf(o.Object) {
			names = append(names, part.In(o.Object))
		}
	}
	if v.Desired.Draft != nil {
		for _, res := range v.Desired.Draft.Resources {
			addSecret(res.Object)
		}
	}
	return names
}

// Required returns the XR's requirements. They are complete only on success.
func (v *Values) Required() []dependency.Requirement {
	return slices.Concat(v.Observed.Required, v.Desired.Pipeline.Requirements)
}

// Related returns the objects on which a decision depends, except the XR's own resources.
func (v *Values) Related() []dependency.Reference {
	related := v.Observed.Related
	if v.Surroundings != nil {
		related = slices.Concat(related, v.Surroundings.Related)
	}
	if len(related) == 0 {
		return nil
	}
	own := Distinct(slices.Concat(v.Observed.ResourceRefs(), v.Plan.Dependencies))
	return Distinct(slices.Concat(own, related))[len(own):]
}
