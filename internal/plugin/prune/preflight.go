// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package prune

import (
	"context"
	"errors"
	"fmt"
	"slices"

	authorizationv1 "k8s.io/api/authorization/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	protectionv1beta1 "github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
	"github.com/crosswatch-io/crosswatch/internal/kube/gitops"
	kubeusage "github.com/crosswatch-io/crosswatch/internal/kube/usage"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// preflight returns an error if the command could not finish for one of the trees. It changes nothing.
func (o *orphaner) preflight(ctx context.Context) error {
	o.usages = usagesIn(o.trees)
	errs := make([]error, len(o.trees))
	forEach(ctx, len(o.trees), func(i int) {
		if errs[i] = o.checkTree(ctx, o.trees[i]); errs[i] != nil && len(o.trees) > 1 {
			errs[i] = fmt.Errorf("%s: %w", o.trees[i][0], errs[i])
		}
	})
	return errors.Join(errs...)
}

func (o *orphaner) checkTree(ctx context.Context, t tree) error {
	root := t[0]
	if root.isLeaving() {
		return t.checkKept()
	}
	if err := o.checkIsRoot(ctx, root); err != nil {
		return err
	}
	if err := gitops.CheckEdit(root, "true", "metadata", "annotations", v1.AnnotationPaused); err != nil && !root.Paused() {
		return err
	}
	errs := make([]error, len(t))
	forEach(ctx, len(t), func(i int) {
		errs[i] = o.checkNode(ctx, t[i])
	})
	return errors.Join(errors.Join(errs...), t.checkNested())
}

// checkNode returns the first reason why the command cannot handle the object.
func (o *orphaner) checkNode(ctx context.Context, n *node) error {
	if err := n.checkReconciled(); err != nil {
		return err
	}
	if err := o.checkUsages(ctx, n); err != nil {
		return err
	}
	return o.checkPermissions(ctx, n)
}

// checkKept returns an error unless the deletion of the root, which has started, loses nothing.
func (t tree) checkKept() error {
	if i := slices.IndexFunc(t, (*node).isAtRisk); i >= 0 {
		return fmt.Errorf("the deletion of %s has already started, and does not keep %s", t[0], t[i])
	}
	return nil
}

func (t tree) checkNested() error {
	for _, n := range t[1:].with(roleComposite) {
		if n.IsDeleting() {
			return fmt.Errorf("%s is being deleted: wait until it is gone", n)
		}
	}
	return nil
}

// checkReconciled refuses an XR or claim whose deletion the operator would not finish, or whose resources may
// be missing from the tree.
func (n *node) checkReconciled() error {
	switch x := xr.Of(n.Unstructured); {
	case n.role != roleComposite:
		return nil
	case !n.HasCondition(commonv1.TypeHealthy):
		return fmt.Errorf("%s has no Healthy condition, so Crosswatch does not reconcile it: if Crossplane does, orphan its resources by hand", n)
	case n.HasFinalizer(v1.FinalizerClaim), len(x.ResourceRefs())+x.Records().ProtectedData.Count == 0:
		return nil
	case x.Condition(commonv1.TypeReady).ObservedGeneration == x.GetGeneration():
		return nil // The pipeline has confirmed these references. After a restore, the operator has had no reason to apply them.
	case !x.ResourceRefsAppliedBy(v1.CompositeFieldManager):
		return fmt.Errorf("the resourceRefs of %s may be incomplete, as after kubectl replace: let its pipeline succeed once, or delete it with --cascade=orphan", n)
	}
	return nil
}

// checkIsRoot refuses an object that its XR or claim would create again.
func (o *orphaner) checkIsRoot(ctx context.Context, n *node) error {
	if owner := metav1.GetControllerOfNoCopy(n); owner != nil && o.composites.Has(schema.FromAPIVersionAndKind(owner.APIVersion, owner.Kind).GroupKind()) {
		return fmt.Errorf("%s/%s composes it: name the outermost XR or claim, or remove it from the Composition and prune that XR's hold with --orphan", owner.Kind, owner.Name)
	}
	claim, err := o.claimOf(ctx, n.Unstructured)
	if claim != nil {
		return fmt.Errorf("it belongs to the claim %s: name that claim instead", nameOf(xr.IDOf(claim)))
	}
	return err
}

// checkUsages refuses to delete an object that only Usages outside the trees protect, or a Usage in a cycle.
func (o *orphaner) checkUsages(ctx context.Context, n *node) error {
	if o.usages.isInCycle(n) {
		return fmt.Errorf("%s is in a cycle of Usages, so none of them can be deleted: change spec.of of one of them in its Composition", n)
	}
	if n.role == roleOther || !kubeusage.IsLabeled(n) || o.usages.protects(n) {
		return nil
	}
	// A Usage that an earlier run deleted may have removed the label while the tree was read.
	obj, err := o.get(ctx, n.id())
	if obj == nil || !kubeusage.IsLabeled(obj) {
		return err
	}
	return fmt.Errorf("%s has the label %s of a Usage that is not composed with it: delete that Usage first", n, protectionv1beta1.LabelInUse)
}

func (o *orphaner) checkPermissions(ctx context.Context, n *node) error {
	switch {
	case n.role == roleOther && !n.isAtRisk():
		return nil
	case n.role == roleOther:
		return o.authorize(ctx, n, "patch", "")
	case n.role == roleComposite && n.DeletionPolicy() == v1.DeletionPipeline:
		if err := o.authorize(ctx, n, "patch", "status"); err != nil {
			return err
		}
	}
	if err := o.authorize(ctx, n, "patch", ""); err != nil {
		return err
	}
	return o.authorize(ctx, n, "delete", "")
}

func (o *orphaner) authorize(ctx context.Context, n *node, verb, subresource string) error {
	mapping, err := o.mappingFor(n.id())
	if err != nil {
		return err
	}
	review := &authorizationv1.SelfSubjectAccessReview{}
	review.Spec.ResourceAttributes = &authorizationv1.ResourceAttributes{
		Verb: verb, Group: mapping.Resource.Group, Resource: mapping.Resource.Resource, Subresource: subresource, Namespace: n.GetNamespace(), Name: n.GetName(),
	}
	if review, err = o.reviews.SelfSubjectAccessReviews().Create(ctx, review, metav1.CreateOptions{}); err != nil {
		return fmt.Errorf("cannot check your permissions: %w", err)
	}
	if subresource != "" {
		verb += " the " + subresource + " of"
	}
	if !review.Status.Allowed {
		return fmt.Errorf("you lack the permission to %s %s: ask an administrator to run the command", verb, n)
	}
	return nil
}
