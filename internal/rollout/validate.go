// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"fmt"
	"slices"

	metav1validation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
)

// A Problem is a reason for which a policy moves no XR. The zero value means none.
type Problem struct{ Reason, Message string }

// Validate returns the errors that the schema cannot detect.
func Validate(p *v1alpha1.RolloutPolicy) (errs field.ErrorList) {
	var strict metav1validation.LabelSelectorValidationOptions
	for i, step := range p.Spec.Steps {
		path := field.NewPath("spec", "steps").Index(i)
		errs = append(errs, metav1validation.ValidateLabelSelector(step.Selector, strict, path.Child("selector"))...)
		errs = append(errs, metav1validation.ValidateLabelSelector(step.NamespaceSelector, strict, path.Child("namespaceSelector"))...)
	}
	return errs
}

// Check returns the Problem of a policy that is invalid, or shares its Composition with one of all.
func Check(p *v1alpha1.RolloutPolicy, all []v1alpha1.RolloutPolicy) Problem {
	// The errors of a map and the policies of a cache have no order, and the message must be stable.
	var first Problem
	keep := func(reason, message string) {
		if first.Message == "" || message < first.Message {
			first = Problem{reason, message}
		}
	}
	for _, err := range Validate(p) {
		keep(commonv1.ReasonInvalidPolicy, err.Error())
	}
	if first.Reason != "" {
		return first
	}
	for i := range all {
		if other := &all[i]; other.Name != p.Name && other.Spec.CompositionRef == p.Spec.CompositionRef {
			keep(v1alpha1.ReasonConflictingPolicy, fmt.Sprintf("RolloutPolicy %q also names Composition %q, so neither policy moves an XR. Delete one, and the other continues the rollout",
				other.Name, p.Spec.CompositionRef.Name))
		}
	}
	return first
}

// Ineffective explains an approval or an abort that does not apply to the policy's current status.
func Ineffective(p *v1alpha1.RolloutPolicy) (notes []string) {
	if a := p.Spec.Approval; a != nil && a.Rollout != p.Status.ID {
		notes = append(notes, fmt.Sprintf("spec.approval has no effect, because it names rollout %q and the current one is %q", a.Rollout, p.Status.ID))
	}
	switch a := p.Spec.Abort; {
	case a == nil, p.IsAborted():
	case a.Revision == p.Status.StableRevision:
		notes = append(notes, fmt.Sprintf("spec.abort has no effect, because revision %q is stable: revert the Composition instead", a.Revision))
	default:
		notes = append(notes, fmt.Sprintf("spec.abort has no effect on the target %q, because it names revision %q", p.Status.TargetRevision, a.Revision))
	}
	return notes
}

// HasSuccessor reports whether another of the policies is valid, and has inherited the status of p.
func HasSuccessor(p *v1alpha1.RolloutPolicy, all []v1alpha1.RolloutPolicy) bool {
	return slices.ContainsFunc(all, func(other v1alpha1.RolloutPolicy) bool {
		return other.Name != p.Name && other.Spec.CompositionRef == p.Spec.CompositionRef && other.DeletionTimestamp == nil &&
			len(Validate(&other)) == 0 && hashOf(inheritance(&other.Status)) == hashOf(inheritance(&p.Status))
	})
}

// inheritance returns the part of a status that a successor needs. The successor may lack spec.abort,
// which must not restart the aborted rollout.
func inheritance(from *v1alpha1.RolloutPolicyStatus) v1alpha1.RolloutPolicyStatus {
	s := *from.DeepCopy()
	s.ObservedStatus = commonv1.ObservedStatus{}
	s.Phase = ""
	s.LastHandledReconcileAt = ""
	for i, r := range s.Revisions {
		s.Revisions[i].Failed = r.Failed || r.State == v1alpha1.ReasonAborted
	}
	return s
}
