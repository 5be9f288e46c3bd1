// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"cmp"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/composer/deletion"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/engine"
)

// addRequired adds the facts about WatchPolicies with "deletion: Deny" to the candidates. The causes do
// not name the other XRs, which can belong to other tenants.
func (s *scope) addRequired(undesired []*render.Observation, candidates []deletion.Candidate) {
	objects := make([]*unstructured.Unstructured, len(undesired))
	for i, o := range undesired {
		objects[i] = o.Object
	}
	held := findCondition(s.before.Conditions(), commonv1.TypeDeletionsHeld)
	wasRequired := held != nil && held.Reason == commonv1.ReasonRequiredByOtherXRs
	// This is read first, so that the trackers are complete if it is true.
	converged := len(undesired) == 0 || s.config.Converged()
	for i, p := range s.handle.Protections(objects) {
		s.addProtection(&candidates[i], p, wasRequired, converged)
	}
}

func (s *scope) addProtection(c *deletion.Candidate, p engine.Protection, wasRequired, converged bool) {
	cause := func(detail string) string {
		return fmt.Sprintf(`WatchPolicy %q denies their deletion while %s. To delete one anyway, annotate it with %s: "true"`,
			p.Policy, detail, v1alpha1.AnnotationAllowDeletion)
	}
	queue, uid, starting := s.deletions.queue, c.Objects[0].UID, p.Policy != "" && !converged
	switch {
	case p.Required:
		queue.Disinherit(uid)
		c.InUse = cause("other XRs require them or their resources")
		return
	// Requirements are not stored, so a hold outlasts a restart until the XRs have repeated them.
	case wasRequired && queue.Get(uid).Inherited && (starting || p.Incomplete):
		c.InUse = cause("the XRs that required them before the operator started may be paused or failing")
	case starting:
		c.Incomplete = cmp.Or(c.Incomplete, cause("the operator has yet to reconcile all XRs after its start"))
	}
	if starting {
		s.retryIn(unconfirmedRetryDelay)
	}
}
