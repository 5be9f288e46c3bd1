// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"fmt"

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
	for i := range all {
		if other := &all[i]; other.Name != p.Name && other.Spec.CompositionRef == p.Spec.CompositionRef {
			keep(v1alpha1.ReasonConflictingPolicy, fmt.Sprintf("RolloutPolicy %q also names Composition %q, so neither policy moves an XR. Delete the newer one",
				other.Name, p.Spec.CompositionRef.Name))
		}
	}
	return first
}

// Ineffective explains an approval or an abort that does not apply to the policy's current status.
func Ineffective(p *v1alpha1.RolloutPolicy) (notes []string) {
	const format = "%s has no effect, because it names revision %q and the target is %q"
	target := p.Status.TargetRevision
	if a := p.Spec.Approval; a != nil && a.Revision != target {
		notes = append(notes, fmt.Sprintf(format, "spec.approval", a.Revision, target))
	}
	if p.CurrentApproval().AllowDeletions && IsRevert(p) {
		notes = append(notes, fmt.Sprintf("spec.approval.allowDeletions has no effect on the revert to revision %q: only spec.onDeletion applies", target))
	}
	switch a := p.Spec.Abort; {
	case a == nil, p.IsAborted():
	case a.Revision != target:
		notes = append(notes, fmt.Sprintf(format, "spec.abort", a.Revision, target))
	default:
		notes = append(notes, fmt.Sprintf("spec.abort has no effect, because revision %q is stable: revert the Composition instead", target))
	}
	return notes
}
