// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
)

// policyHold describes the undesired resources that WatchPolicies with "deletion: Deny" keep.
type policyHold struct {
	// reason is that of the DeletionsHeld condition, or "" if nothing is held.
	reason string
	// objects maps each cause to the objects that it holds.
	objects map[string][]string
	// starting is true if the hold waits for the trackers to converge, which no event announces.
	starting bool
}

// holdRequired returns the undesired objects that no WatchPolicy holds. It precedes the budget, which
// therefore counts a held deletion only when it proceeds. Messages do not name the other XRs, which
// can belong to other tenants.
func (s *scope) holdRequired(undesired []*render.Observation) (free []*render.Observation) {
	objects := make([]*unstructured.Unstructured, len(undesired))
	for i, o := range undesired {
		objects[i] = o.Object
	}
	wasRequired := reportsRequired(findCondition(s.before.Conditions(), commonv1.TypeDeletionsHeld))
	// This is read first, so that the trackers are complete if it is true.
	converged := len(undesired) == 0 || s.config.Converged()
	d := &s.deletions
	d.policy = policyHold{}
	for i, p := range s.handle.Protections(objects) {
		o := undesired[i]
		// Requirements are not stored, so a hold outlasts a restart until the XRs have repeated them.
		inherited := wasRequired && d.queue.Get(o.Object.GetUID()).Inherited
		switch {
		case p.Required:
			d.queue.Disinherit(o.Object.GetUID())
			d.policy.add(o, true, p.Policy, "other XRs require them or their resources")
		case p.Policy != "" && !converged:
			d.policy.add(o, inherited, p.Policy, "the operator has yet to reconcile all XRs after its start")
			d.policy.starting = true
		case inherited && p.Incomplete:
			d.policy.add(o, true, p.Policy, "the XRs that required them before the operator started may be paused or failing")
		default:
			free = append(free, o)
		}
	}
	return free
}

// reportsRequired reports whether a DeletionsHeld condition shows a hold by a WatchPolicy. The budget's
// reason takes precedence, so only the message shows a hold by both.
func reportsRequired(held *commonv1.Condition) bool {
	return held != nil && (held.Reason == commonv1.ReasonRequiredByOtherXRs ||
		held.Reason == commonv1.ReasonBudgetExceeded && strings.Contains(held.Message, v1alpha1.AnnotationAllowDeletion))
}

func (h *policyHold) add(o *render.Observation, required bool, policy, cause string) {
	if h.objects == nil {
		h.objects, h.reason = map[string][]string{}, commonv1.ReasonRequirementsUnknown
	}
	if required {
		h.reason = commonv1.ReasonRequiredByOtherXRs
	}
	cause = fmt.Sprintf("WatchPolicy %q keeps undesired resources, because %s", policy, cause)
	h.objects[cause] = append(h.objects[cause], o.Ref.String())
}

// messages returns the sentences of the DeletionsHeld condition, without their final periods.
func (h *policyHold) messages() []string {
	all := make([]string, 0, len(h.objects)+1)
	for _, cause := range slices.Sorted(maps.Keys(h.objects)) {
		all = append(all, cause+": "+joinNames(slices.Sorted(slices.Values(h.objects[cause]))))
	}
	return append(all, fmt.Sprintf(`To delete one anyway, annotate it with %s: "true"`, v1alpha1.AnnotationAllowDeletion))
}
