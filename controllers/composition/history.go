// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composition

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	kubeusage "github.com/crosswatch-io/crosswatch/internal/kube/usage"
	"github.com/crosswatch-io/crosswatch/internal/rollout"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/revision"
	"github.com/crosswatch-io/crosswatch/internal/xr/xcrd"
)

// A history is a Composition and its revisions.
type history struct {
	composition *v1.Composition
	revisions   []v1.CompositionRevision
}

func (h history) limit() int64 { return ptr.Deref(h.composition.Spec.UnusedRevisionHistoryLimit, 1) }

// isCollectable reports whether there may be too many revisions, and whether their numbers are final.
// They are not while an edit, a revert or a restore is in progress.
func (h history) isCollectable() bool {
	if h.limit() == 0 || int64(len(h.revisions)-1) <= h.limit() || h.composition.DeletionTimestamp != nil {
		return false
	}
	hash, err := revision.Hash(h.composition)
	return err == nil && planFor(h.composition, hash, h.revisions).isNoop() && !slices.ContainsFunc(h.revisions, isOrphan)
}

// A source reads the objects that use revisions, either from caches or from the API server.
type source struct {
	// cache finds the name of an XRD. reader reads everything except XRs and claims.
	cache, reader client.Reader
	visitXRs      func(context.Context, xcrd.Kind, func(xr.XR)) error
}

func (s source) history(ctx context.Context, name string) (h history, err error) {
	h.composition = &v1.Composition{}
	if err := s.reader.Get(ctx, client.ObjectKey{Name: name}, h.composition); err != nil {
		return h, fmt.Errorf("cannot get Composition %q: %w", name, err)
	}
	h.revisions, err = listRevisions(ctx, s.reader, h.composition)
	return h, err
}

// excess returns the unused revisions beyond the history limit, oldest first.
func (s source) excess(ctx context.Context, h history) ([]v1.CompositionRevision, error) {
	if !h.isCollectable() {
		return nil, nil
	}
	unused, err := s.unused(ctx, h)
	excess := unused[min(int64(len(unused)), h.limit()):]
	slices.Reverse(excess)
	return excess, err
}

// unused returns the revisions that may be deleted, newest first. It returns none if their users are
// unknown. Every decision and every preview calls it, so add any new user of revisions here.
func (s source) unused(ctx context.Context, h history) ([]v1.CompositionRevision, error) {
	d, err := s.definition(ctx, h.composition)
	if d == nil || d.DeletionTimestamp != nil || d.Annotations[v1.AnnotationApproveRestore] != "" {
		return nil, err
	}
	uses := revision.NewUses()
	uses.AddDefinition(d)
	// Claims come first, because they pass their references on to XRs.
	for _, kind := range slices.Backward(xcrd.KindsOf(d)) {
		if err := s.visitXRs(ctx, kind, uses.AddXR); err != nil {
			return nil, fmt.Errorf("cannot list %s to find the revisions in use: %w", kind.CRDName(), err)
		}
	}
	if err := s.addRollouts(ctx, uses, h); err != nil {
		return nil, err
	}
	return slices.DeleteFunc(uses.Unused(h.revisions), func(r v1.CompositionRevision) bool {
		return r.DeletionTimestamp != nil || kubeusage.IsLabeled(&r) || !metav1.IsControlledBy(&r, h.composition) || !defines(d, r.Spec.CompositeTypeRef)
	}), nil
}

// addRollouts keeps the target and the unfinished revisions of each RolloutPolicy,
// and the revisions to which it can return XRs.
func (s source) addRollouts(ctx context.Context, uses *revision.Uses, h history) error {
	var policies v1alpha1.RolloutPolicyList
	if err := s.reader.List(ctx, &policies, client.UnsafeDisableDeepCopy); err != nil {
		return fmt.Errorf("cannot list RolloutPolicies to find the revisions in use: %w", err)
	}
	for i := range policies.Items {
		p := &policies.Items[i]
		uses.AddName(p.Status.TargetRevision)
		for _, r := range p.Status.Revisions {
			if r.State == v1alpha1.RevisionUnfinished {
				uses.AddName(r.Name) // An XR that skips it must not destroy what it would have orphaned.
			}
		}
		uses.AddResolved(func(selector labels.Selector) *v1.CompositionRevision {
			return rollout.Revisions(h.revisions).StableFor(p, selector)
		})
	}
	return nil
}

// definition returns the established XRD of the Composition's kind, or nil.
func (s source) definition(ctx context.Context, c *v1.Composition) (*v1.CompositeResourceDefinition, error) {
	var all v1.CompositeResourceDefinitionList
	if err := s.cache.List(ctx, &all, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("cannot list XRDs: %w", err)
	}
	i := slices.IndexFunc(all.Items, func(d v1.CompositeResourceDefinition) bool {
		return defines(&d, c.Spec.CompositeTypeRef) && d.Status.GetCondition(commonv1.TypeEstablished).Status == corev1.ConditionTrue
	})
	if i < 0 {
		return nil, nil
	}
	d := &v1.CompositeResourceDefinition{}
	if err := s.reader.Get(ctx, client.ObjectKey{Name: all.Items[i].Name}, d, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("cannot get XRD %q: %w", all.Items[i].Name, err)
	}
	return d, nil
}

// defines ignores the version, because XRs can still reference the revisions of a former one.
func defines(d *v1.CompositeResourceDefinition, ref v1.TypeReference) bool {
	return d.GetCompositeGroupVersionKind().GroupKind() == ref.GroupVersionKind().GroupKind()
}
