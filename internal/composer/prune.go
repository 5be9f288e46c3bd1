// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	protectionv1beta1 "github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/protect"
)

// prepareDeletion makes the deletion of an undesired object have the effects that the decision lists
// for it and the objects below it. It takes one step in each reconcile, and reports ready only if it
// finds nothing left to do. The deletion therefore follows a read of every change, and an interrupted
// preparation continues where it stopped.
func (s *scope) prepareDeletion(ctx context.Context, nodes []*node, resources []xr.HeldResource) (ready bool, err error) {
	aboveOrphan := above(nodes, func(i int) bool { return resources[i].Effect == xr.EffectOrphans })
	aboveData := above(nodes, func(i int) bool {
		return resources[i].Effect == xr.EffectDestroys && resources[i].Reason == xr.HoldProtected
	})
	for _, n := range nodes {
		if !aboveOrphan[n] {
			continue
		}
		if stopped, err := s.stopPipeline(ctx, n.Observation, aboveData[n]); !stopped {
			return false, wrapFor("stop the pipeline of", n, err)
		}
	}
	ready = true
	for i, n := range nodes {
		if resources[i].Effect == xr.EffectOrphans {
			done, failure := s.orphan(ctx, n.Observation)
			ready, err = ready && done, errors.Join(err, wrapFor("orphan", n, failure))
		}
	}
	return ready && err == nil, err
}

func wrapFor(action string, n *node, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("cannot %s %s: %w", action, n.Ref, err)
}

// above returns the ancestors of the nodes whose index matches.
func above(nodes []*node, matches func(i int) bool) map[*node]bool {
	found := map[*node]bool{}
	for i, n := range nodes {
		for parent := n.parent; parent != nil && matches(i); parent = parent.parent {
			found[parent] = true
		}
	}
	return found
}

// stopPipeline keeps a nested XR or claim from restoring the policies and owner references of its resources.
// The XR's own report of the pause proves that no reconcile of it is still in progress.
func (s *scope) stopPipeline(ctx context.Context, o *render.Observation, destroysData bool) (stopped bool, err error) {
	x := xr.Of(o.Object)
	status := commonv1.ConditionedStatus{Conditions: x.Conditions()}
	switch {
	case x.IsDeleting():
		return false, errors.New("it is being deleted: wait until it is gone")
	case !x.Paused():
		_, err = s.update(ctx, o, render.PausePatch(true))
	case status.GetCondition(commonv1.TypeSynced).Reason != commonv1.ReasonReconcilePaused:
	case x.EffectiveDeletionPolicy() != v1.DeletionPipeline:
		return true, nil
	case destroysData:
		err = errors.New("its teardown could destroy the resources to orphan, and may have to back up the others: run `kubectl crosswatch prune --orphan`, " +
			"or have an administrator set its status.crossplane.deletionPolicy to Background")
	default:
		_, err = s.update(ctx, o, object{"status": object{"crossplane": object{"deletionPolicy": v1.DeletionBackground}}}, "status")
	}
	return false, err
}

// orphan takes the next step to keep the data of an object. A detached object is never done, and is
// absent from the next decision.
func (s *scope) orphan(ctx context.Context, o *render.Observation) (done bool, err error) {
	_, isManaged := protect.OrphanSpec(o.Object)
	switch orphans := protect.Orphans(o.Object); {
	case orphans && xr.Of(o.Object).Paused():
		return s.detachConnectionSecret(ctx, o)
	case !orphans && !isManaged:
		s.applier.ForgetObject(s.applyRequest(o.Object, o.Resource))
		_, err = s.update(ctx, o, render.DetachPatch(o))
		return false, err
	}
	patch, err := render.OrphanPatch(o.Object)
	if err != nil {
		return false, err
	}
	stored, err := s.update(ctx, o, patch)
	if stored != nil && !protect.Orphans(stored) {
		err = errors.New("the API server did not store the policy: check the admission webhooks and the CRD of the kind")
	}
	return false, err
}

// detachConnectionSecret keeps the Secret of a managed resource, which may be the only copy of a
// generated password.
func (s *scope) detachConnectionSecret(ctx context.Context, o *render.Observation) (done bool, err error) {
	name, ok := protect.ConnectionSecret(o.Object)
	if !ok {
		return true, nil
	}
	secret := &render.Observation{
		Ref: dependency.Reference{GVK: secretKind, Namespace: name.Namespace, Name: name.Name}, Resource: corev1.SchemeGroupVersion.WithResource("secrets"),
	}
	if secret.Object, err = s.readLive(ctx, secret.Ref, secret.Resource); err != nil || secret.Object == nil || !metav1.IsControlledBy(secret.Object, o.Object) {
		return err == nil, err
	}
	stored, err := s.update(ctx, secret, render.DetachPatch(secret))
	return stored != nil, err
}

// headStart is how long each stage of a prune waits for the managed resources of the previous one. A provider
// cannot delete a grant without its database, but can delete the database's owner only afterwards.
const headStart = 10 * time.Second

// removeInOrder deletes the due objects. Those of a confirmed hold go in three stages: managed resources and
// XRs without protected data, those with it, and the other objects, which they may need.
func (s *scope) removeInOrder(ctx context.Context, due []*render.Observation) {
	var stages [3][]*render.Observation
	for _, o := range due {
		stage := s.pruneStageOf(o)
		stages[stage] = append(stages[stage], o)
	}
	s.removeUndesired(ctx, slices.Concat(stages[0], s.out.Terminating))
	for _, stage := range stages[1:] {
		if len(stage) > 0 && slices.ContainsFunc(slices.Concat(s.out.Deleted, s.out.Terminating), hasHeadStart) {
			s.out.Preparing = true
			return
		}
		s.removeUndesired(ctx, stage)
	}
}

func (s *scope) pruneStageOf(o *render.Observation) int {
	hold, uid := s.out.Decision.Hold, o.Object.GetUID()
	isItsData := func(r xr.HeldResource) bool {
		return cmp.Or(r.Below, r.UID) == uid && r.Reason == xr.HoldProtected && r.Effect == xr.EffectDestroys
	}
	switch {
	case s.in.Preview, !hold.Lists(uid), protectionv1beta1.IsUsage(o.Ref.GVK.GroupKind()):
		return 0
	case !needsCredentials(o.Object):
		return 2
	case slices.ContainsFunc(hold.Resources, isItsData):
		return 1
	}
	return 0
}

func hasHeadStart(o *render.Observation) bool {
	since := o.Object.GetDeletionTimestamp()
	return o.IsMarkedHeld() && protect.IsManaged(o.Object) && (since == nil || time.Since(since.Time) < headStart)
}

// withoutCredentials removes the held credentials from the due objects, for as long as a held managed resource
// exists. Nothing else waits that long, because it can block that deletion, as a load balancer does for its
// network, or the using object of a Usage.
func (s *scope) withoutCredentials(due []*render.Observation) []*render.Observation {
	isHeld := func(o *render.Observation) bool { return s.out.Decision.Hold.Lists(o.Object.GetUID()) }
	waits, using := s.pruningElsewhere, sets.New[string]()
	for _, o := range s.plan.Delete {
		waits = waits || (isHeld(o) || o.IsMarkedHeld()) && needsCredentials(o.Object)
		if protectionv1beta1.IsUsage(o.Ref.GVK.GroupKind()) {
			by := usageObject(o, "by")
			using.Insert(by.GVK.Kind + "/" + by.Name)
		}
	}
	if !waits || s.in.Preview {
		return due
	}
	return slices.DeleteFunc(due, func(o *render.Observation) bool {
		return isHeld(o) && credentialKind.MatchString(o.Ref.GVK.Kind) && !needsCredentials(o.Object) && !using.Has(xr.IDOf(o.Object).String())
	})
}

// credentialKind matches the kinds that configure a provider, and those that own or contain them.
var credentialKind = regexp.MustCompile(`(Secret|ProviderConfig|^ConfigMap|^ServiceAccount|^Namespace)$`)

func needsCredentials(obj *unstructured.Unstructured) bool {
	_, isClaim := render.BoundXR(obj)
	return isClaim || render.IsComposite(obj) || protect.IsManaged(obj)
}

// isBeingPruned reports whether another XR deletes a held object that needs credentials.
func isBeingPruned(parent *node, o *render.Observation, confirmed []string) bool {
	if !o.IsMarkedHeld() || !needsCredentials(o.Object) {
		return false
	}
	hold := xr.Of(parent.Object).OwnHold()
	return o.Object.GetDeletionTimestamp() != nil || hold.Lists(o.Object.GetUID()) && slices.Contains(confirmed, hold.ID)
}
