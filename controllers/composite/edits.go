// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"cmp"
	"context"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/deletion"
	"github.com/crosswatch-io/crosswatch/internal/xr/xcrd"
)

// beginDeletions starts the reconcile in the XR's queue, and tells it who changed the spec.
func (s *scope) beginDeletions() {
	s.deletions.queue = s.state.deletions
	edited := s.deletions.queue.Begin(s.before, s.deletionTrigger())
	byUser := edited && s.isEditedByUser()
	if byUser {
		s.state.rollout.recordEdit(s.config.Clock.Now())
	}
	// A new informer can have another schema, which changes the spec without an edit.
	if edited && !byUser || s.state.epoch != s.epoch {
		s.deletions.queue.Doubt()
	}
	s.state.epoch = s.epoch
}

// isEditedByUser reports whether a change to the spec began at the root XR or its claim.
func (s *scope) isEditedByUser() bool {
	if !s.before.IsComposed() {
		return true
	}
	composed := s.before.Unstructured
	if _, key := s.before.ClaimRef(); key.Name != "" && metav1.GetControllerOfNoCopy(composed) == nil {
		composed = cmp.Or(s.config.Claim(key), composed)
	}
	return s.config.Edits.Take(composed.GetUID())
}

func (s *scope) passOnEdits(specs map[types.UID]uint64) {
	s.config.Edits.PassOn(s.xr.GetUID(), specs, s.deletions.queue.FollowsEdit(s.revision.Name))
}

// PendingDefinitions implements composer.DeletionGate.
func (p *phases) PendingDefinitions(ctx context.Context) (map[schema.GroupKind]string, error) {
	var all v1.CompositeResourceDefinitionList
	if err := p.deps.Client.List(ctx, &all, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("cannot list CompositeResourceDefinitions: %w", err)
	}
	pending := map[schema.GroupKind]string{}
	for i := range all.Items {
		d := &all.Items[i]
		if d.Name == p.definition.Name {
			d = p.definition // The pipeline ran under this version, which a preview may have proposed.
		}
		if d.HasPendingChange() {
			for _, k := range xcrd.KindsOf(d) {
				pending[k.GroupVersionKind().GroupKind()] = d.Name
			}
		}
	}
	return pending, nil
}

// holdForDefinition holds deletions while an XRD has a change that is refused or not yet checked. A
// Composition that expects the change reads fields that no XR has.
func holdForDefinition(facts deletion.Input) {
	for i, c := range facts.Candidates {
		if facts.PendingDefinition != "" && !c.FollowsEdit {
			facts.Candidates[i].Incomplete = cmp.Or(c.Incomplete, pendingCause(facts.PendingDefinition))
		}
	}
}

func pendingCause(xrd string) string {
	return fmt.Sprintf("the latest change to XRD %q has not taken effect. The XRD's Established condition has the cause. "+
		"Before you revert the XRD, revert any Composition that changed with it", xrd)
}
