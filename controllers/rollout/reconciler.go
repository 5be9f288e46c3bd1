// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/event"
	"github.com/crosswatch-io/crosswatch/internal/kube/patch"
	"github.com/crosswatch-io/crosswatch/internal/rollout"
	"github.com/crosswatch-io/crosswatch/internal/shard"
)

// startRetryDelay is the time between checks for an XR controller that is not running yet.
const startRetryDelay = time.Second

// Reconcile advances the rollout of one policy.
func (c *Controller) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	policy := &v1alpha1.RolloutPolicy{}
	if err := c.client.Get(ctx, req.NamespacedName, policy, client.UnsafeDisableDeepCopy); err != nil {
		c.forget(req.Name)
		return reconcile.Result{}, client.IgnoreNotFound(err)
	}
	topology, err := c.config.Topology(ctx)
	if err != nil {
		return reconcile.Result{}, err
	}
	xrd, problem, err := c.findDefinition(ctx, policy.Spec.CompositionRef.Name, topology.XRDs)
	if err != nil {
		return reconcile.Result{}, err
	}
	if xrd != nil && topology.Self.Owns(xrd) {
		return c.advance(ctx, policy, xrd)
	}
	c.forget(req.Name)
	if xrd != nil || topology.Self != shard.Default {
		return reconcile.Result{}, nil
	}
	return reconcile.Result{}, c.store(ctx, policy, rollout.Decide(c.config.Clock, rollout.Input{Policy: policy, Problem: problem}).Status)
}

func (c *Controller) forget(policy string) {
	if f, ok := c.fleets.LoadAndDelete(policy); ok {
		f.(*fleet).previews.reset()
	}
	c.config.Metrics.forget(policy)
}

// findDefinition returns the XRD of the Composition's kind, or the reason why there is none.
func (c *Controller) findDefinition(ctx context.Context, name string, xrds []v1.CompositeResourceDefinition,
) (*v1.CompositeResourceDefinition, rollout.Problem, error) {
	composition := &v1.Composition{}
	switch err := c.client.Get(ctx, client.ObjectKey{Name: name}, composition, client.UnsafeDisableDeepCopy); {
	case apierrors.IsNotFound(err):
		return nil, rollout.Problem{Reason: v1alpha1.ReasonCompositionNotFound, Message: fmt.Sprintf(
			"Composition %q does not exist, so the policy governs no XR. Create the Composition, or recreate the policy with the right name", name)}, nil
	case err != nil:
		return nil, rollout.Problem{}, fmt.Errorf("cannot read Composition %q: %w", name, err)
	}
	kind := composition.Spec.CompositeTypeRef.GroupVersionKind().GroupKind()
	var found *v1.CompositeResourceDefinition
	for i := range xrds {
		// If several XRDs name the kind, only one of them has had a controller.
		if d := &xrds[i]; d.GetCompositeGroupVersionKind().GroupKind() == kind && (found == nil || d.Status.Controllers.CompositeResourceType.Kind != "") {
			found = d
		}
	}
	return found, rollout.Problem{Reason: commonv1.ReasonDefinitionNotFound, Message: fmt.Sprintf(
		"No XRD defines %s, the kind of Composition %q. Create the XRD", kind, name)}, nil
}

func (c *Controller) advance(ctx context.Context, policy *v1alpha1.RolloutPolicy, xrd *v1.CompositeResourceDefinition) (reconcile.Result, error) {
	xrs, running := c.config.Engine.Controller(engine.CompositeID(xrd.Name))
	if !running {
		return reconcile.Result{RequeueAfter: startRetryDelay}, nil
	}
	f := c.fleetOf(policy, xrs) // before the XRs are read, so that no event is missed
	informer := xrs.Informer()
	if informer == nil || policy.ResourceVersion == f.replacedVersion {
		return reconcile.Result{}, nil // The sync of the watch, or the last write, enqueues the policy.
	}
	in, err := c.readInput(ctx, policy)
	if err != nil {
		return reconcile.Result{}, err
	}
	in.Members, in.Since = f.members(policy, xrd, informer), f.since
	in.Previews = f.previews.collect(in)

	plan := rollout.Decide(c.config.Clock, in)
	plan.Status.Definition = xrd.Name
	if err := c.store(ctx, policy, plan.Status); err != nil {
		return reconcile.Result{}, err
	}
	f.previews.request(ctx, in, plan)
	if plan.WakeAt.IsZero() {
		return reconcile.Result{}, nil
	}
	return reconcile.Result{RequeueAfter: max(time.Millisecond, plan.WakeAt.Sub(c.config.Clock.Now()))}, nil
}

func (c *Controller) readInput(ctx context.Context, policy *v1alpha1.RolloutPolicy) (in rollout.Input, err error) {
	var policies v1alpha1.RolloutPolicyList
	if err := c.client.List(ctx, &policies, client.UnsafeDisableDeepCopy); err != nil {
		return in, fmt.Errorf("cannot list RolloutPolicies: %w", err)
	}
	revisions, err := c.revisionsOf(ctx, policy.Spec.CompositionRef.Name)
	if err != nil {
		return in, err
	}
	in = rollout.Input{Policy: policy, Problem: rollout.Check(policy, policies.Items), Revisions: revisions}
	if slices.ContainsFunc(policy.Spec.Steps, func(s v1alpha1.RolloutStep) bool { return s.NamespaceSelector != nil }) {
		in.Namespaces, err = c.namespaceLabels(ctx)
	}
	return in, err
}

func (c *Controller) revisionsOf(ctx context.Context, composition string) (rollout.Revisions, error) {
	var revisions v1.CompositionRevisionList
	if err := c.client.List(ctx, &revisions, client.MatchingLabels{v1.LabelCompositionName: composition}, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("cannot list the revisions of Composition %q: %w", composition, err)
	}
	return revisions.Items, nil
}

// store writes the status if it has changed, and then reports the transition.
func (c *Controller) store(ctx context.Context, cached *v1alpha1.RolloutPolicy, status v1alpha1.RolloutPolicyStatus) error {
	if !equality.Semantic.DeepEqual(cached.Status, status) {
		policy := cached.DeepCopy()
		status.DeepCopyInto(&policy.Status)
		if err := patch.ReplaceStatus(ctx, c.client, policy); err != nil {
			return err
		}
		if f, ok := c.fleets.Load(policy.Name); ok && policy.ResourceVersion != cached.ResourceVersion {
			f.(*fleet).replacedVersion = cached.ResourceVersion
		}
		c.reportTransition(ctx, &cached.Status, policy)
	}
	c.config.Metrics.set(cached.Name, &status)
	return nil
}

func (c *Controller) reportTransition(ctx context.Context, before *v1alpha1.RolloutPolicyStatus, policy *v1alpha1.RolloutPolicy) {
	after := &policy.Status
	ready := after.GetCondition(commonv1.TypeReady)
	if before.Phase == after.Phase && before.Step == after.Step && before.TargetRevision == after.TargetRevision &&
		before.GetCondition(commonv1.TypeReady).Reason == ready.Reason {
		return
	}
	eventType := corev1.EventTypeNormal
	if after.Phase.IsStalled() {
		eventType = corev1.EventTypeWarning
	}
	log.FromContext(ctx).Info("The rollout changed its state", "phase", after.Phase, "reason", ready.Reason, "revision", after.TargetRevision, "step", after.Step)
	event.Record(c.config.Events, policy, eventType, ready.Reason, "RollOut", ready.Message)
}
