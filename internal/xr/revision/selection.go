// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package revision

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// NamedComposition returns the name of the XR's Composition, or "" if it must be selected by
// labels. The order of precedence is the XRD's enforced Composition, the XR's reference, and, if
// the XR has no selector, the XRD's default.
func NamedComposition(x xr.XR, d *v1.CompositeResourceDefinition) string {
	if enforced := d.Spec.EnforcedCompositionRef; enforced != nil {
		return enforced.Name
	}
	if own := x.CompositionRef(); own != "" {
		return own
	}
	if xrdDefault := d.Spec.DefaultCompositionRef; xrdDefault != nil && len(x.CompositionSelector()) == 0 {
		return xrdDefault.Name
	}
	return ""
}

// SelectComposition returns the alphabetically first Composition that matches the XR's selector and
// kind. It returns an error if none matches.
func SelectComposition(x xr.XR, all []v1.Composition) (string, error) {
	selector := labels.SelectorFromSet(x.CompositionSelector())
	var found []string
	for i := range all {
		if Composes(&all[i], x) && selector.Matches(labels.Set(all[i].Labels)) {
			found = append(found, all[i].Name)
		}
	}
	if len(found) > 0 {
		return slices.Min(found), nil
	}
	if selector.Empty() {
		return "", fmt.Errorf("cannot find a Composition that composes %s of %s", x.GetKind(), x.GetAPIVersion())
	}
	return "", fmt.Errorf("cannot find a Composition with labels %s that composes %s of %s", selector, x.GetKind(), x.GetAPIVersion())
}

// IsManual reports whether the XR has the Manual update policy, itself or by the XRD's default.
func IsManual(x xr.XR, d *v1.CompositeResourceDefinition) bool {
	return policyOf(x, d) == v1.UpdateManual
}

// Composes reports whether the Composition's compositeTypeRef is the XR's API version and kind.
func Composes(c *v1.Composition, x xr.XR) bool {
	return c.Spec.CompositeTypeRef == v1.TypeReference{APIVersion: x.GetAPIVersion(), Kind: x.GetKind()}
}

// Pinned returns the name of the revision that the XR references under the Manual update policy,
// or "".
func Pinned(x xr.XR, d *v1.CompositeResourceDefinition) string {
	if policyOf(x, d) != v1.UpdateManual {
		return ""
	}
	return x.CompositionRevisionRef()
}

// Select returns the revision that the XR should use: the pinned revision, otherwise the newest.
// The revision selector applies only under the Automatic update policy. Revisions that have not
// been validated are skipped if a validated one matches; validation enqueues the XR again.
func Select(
	x xr.XR, d *v1.CompositeResourceDefinition, composition string, revisions []v1.CompositionRevision,
) (*v1.CompositionRevision, error) {
	if name := Pinned(x, d); name != "" {
		i := slices.IndexFunc(revisions, func(r v1.CompositionRevision) bool { return r.Name == name })
		if i < 0 {
			return nil, fmt.Errorf("cannot find revision %q of Composition %q: if it was deleted or garbage collected, "+
				"restore it from a backup, or set compositionRevisionRef to an existing revision", name, composition)
		}
		return &revisions[i], nil
	}

	selector, err := SelectorOf(x, d)
	if err != nil {
		return nil, err
	}
	matching := slices.DeleteFunc(slices.Clone(revisions), func(r v1.CompositionRevision) bool {
		return !selector.Matches(labels.Set(r.Labels))
	})
	if slices.ContainsFunc(matching, IsValidated) {
		// After a restore, the XR's own revision has no status. Wait for it instead of rolling back.
		own := x.CompositionRevisionRef()
		matching = slices.DeleteFunc(matching, func(r v1.CompositionRevision) bool { return !IsValidated(r) && r.Name != own })
	}
	switch {
	case len(matching) > 0:
		newest := slices.MaxFunc(matching, CompareAge)
		return &newest, nil
	case selector.Empty():
		return nil, PendingError(fmt.Sprintf("cannot find a revision of Composition %q yet", composition))
	}
	return nil, fmt.Errorf("cannot find a revision of Composition %q with labels %s", composition, selector)
}

// IsNameOf reports whether a revision's name is that of the Composition, followed by a hash.
func IsNameOf(name, composition string) bool {
	hash, ok := strings.CutPrefix(name, composition+"-")
	return ok && !strings.Contains(hash, "-")
}

// IsValidated reports whether the revision's pipeline has been checked, with any result.
func IsValidated(r v1.CompositionRevision) bool {
	return r.Status.GetCondition(commonv1.TypeValidPipeline).Status != corev1.ConditionUnknown
}

func policyOf(x xr.XR, d *v1.CompositeResourceDefinition) v1.UpdatePolicy {
	policy := v1.UpdatePolicy(x.CompositionUpdatePolicy())
	if xrdDefault := d.Spec.DefaultCompositionUpdatePolicy; policy == "" && xrdDefault != nil {
		policy = *xrdDefault
	}
	return cmp.Or(policy, v1.UpdateAutomatic)
}

// SelectorOf returns the selector that restricts the revisions of an XR that is not pinned.
func SelectorOf(x xr.XR, d *v1.CompositeResourceDefinition) (labels.Selector, error) {
	switch xrdDefault := DefaultSelector(x, d); {
	case policyOf(x, d) == v1.UpdateManual:
		return labels.Everything(), nil
	case xrdDefault == nil:
		return labels.SelectorFromSet(x.CompositionRevisionSelector()), nil
	case len(xrdDefault.MatchLabels) == 0 && len(xrdDefault.MatchExpressions) > 0:
		return nil, fmt.Errorf("cannot select a revision: XRs do not support matchExpressions: set spec.defaultCompositionRevisionSelector.matchLabels in XRD %q", d.Name)
	default:
		return labels.SelectorFromSet(xrdDefault.MatchLabels), nil
	}
}

// DefaultSelector returns the XRD's default revision selector if its matchLabels must be copied to
// the XR, or nil. The default never moves an XR to an older revision: an XR without a selector gets
// it only if the XR has no revision yet.
func DefaultSelector(x xr.XR, d *v1.CompositeResourceDefinition) *metav1.LabelSelector {
	if x.CompositionRevisionSelector() != nil || x.CompositionRevisionRef() != "" {
		return nil
	}
	return d.Spec.DefaultCompositionRevisionSelector
}

// CheckUsable returns an error unless the revision's pipeline is valid. The error is a PendingError
// if the pipeline has not been validated yet.
func CheckUsable(revision *v1.CompositionRevision) error {
	valid := revision.Status.GetCondition(commonv1.TypeValidPipeline)
	switch valid.Status {
	case corev1.ConditionTrue:
		return nil
	case corev1.ConditionFalse:
		return fmt.Errorf("cannot use CompositionRevision %q: its pipeline is not valid: %s", revision.Name, valid.Message)
	case corev1.ConditionUnknown:
	}
	return PendingError(fmt.Sprintf("cannot use CompositionRevision %q: its pipeline has not been checked yet", revision.Name))
}

// PendingError indicates that a new Composition has no validated revision yet. It is transient, and
// the XR is enqueued when the revision is ready.
type PendingError string

func (e PendingError) Error() string { return string(e) }
