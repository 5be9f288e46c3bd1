// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/kube/event"
	"github.com/crosswatch-io/crosswatch/internal/kube/patch"
	"github.com/crosswatch-io/crosswatch/internal/kube/shard"
	"github.com/crosswatch-io/crosswatch/internal/rollout"
	"github.com/crosswatch-io/crosswatch/internal/xr/revision"
)

// startRetryDelay is the time between checks for an XR controller that is not running yet.
const startRetryDelay = time.Second

// maxReleaseDelay limits how long a long grace period can delay a rollout.
const maxReleaseDelay = time.Minute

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
	in, composition, err := c.readInput(ctx, policy)
	if err != nil {
		return reconcile.Result{}, err
	}
	xrd, problem := findDefinition(policy, composition, topology.XRDs)
	in.Problem = cmp.Or(in.Problem, problem)
	if xrd != nil && topology.Self.Owns(xrd) {
		return c.advance(ctx, in, xrd)
	}
	c.forget(req.Name)
	if xrd != nil || topology.Self != shard.Default {
		return reconcile.Result{}, nil
	}
	in.Newest = nil // No stable revision may be derived without the XRs.
	return reconcile.Result{}, c.store(ctx, policy, rollout.Decide(c.config.Clock.Now(), in))
}

func (c *Controller) forget(policy string) {
	if f, ok := c.fleets.LoadAndDelete(policy); ok {
		f.(*fleet).previews.reset()
	}
	c.config.Metrics.forget(policy)
}

// findDefinition returns the XRD of the Composition's kind or, if the Composition is nil, the one that the
// policy last used. The Problem is set unless both exist.
func findDefinition(policy *v1alpha1.RolloutPolicy, composition *v1.Composition, xrds []v1.CompositeResourceDefinition,
) (found *v1.CompositeResourceDefinition, _ rollout.Problem) {
	name := policy.Spec.CompositionRef.Name
	if composition == nil {
		if i := slices.IndexFunc(xrds, func(d v1.CompositeResourceDefinition) bool { return d.Name == policy.Status.Definition }); i >= 0 {
			found = &xrds[i]
		}
		return found, rollout.Problem{Reason: v1alpha1.ReasonCompositionNotFound, Message: fmt.Sprintf(
			"Composition %q does not exist, so the policy moves no XR. Create the Composition, or recreate the policy with the right name", name)}
	}
	kind := composition.Spec.CompositeTypeRef.GroupVersionKind().GroupKind()
	for i := range xrds {
		d := &xrds[i]
		if d.GetCompositeGroupVersionKind().GroupKind() != kind {
			continue
		}
		// If several XRDs name the kind, only one of them has had a controller.
		if found == nil || d.Status.Controllers.CompositeResourceType.Kind != "" {
			found = d
		}
	}
	if found != nil {
		return found, rollout.Problem{}
	}
	return nil, rollout.Problem{Reason: commonv1.ReasonDefinitionNotFound, Message: fmt.Sprintf(
		"No XRD defines %s, the kind of Composition %q. Create the XRD", kind, name)}
}

func (c *Controller) advance(ctx context.Context, in rollout.Input, xrd *v1.CompositeResourceDefinition) (_ reconcile.Result, err error) {
	policy := in.Policy
	xrs, running := c.config.Engine.Controller(engine.CompositeID(xrd.Name))
	if !running {
		return c.awaitController(ctx, in, xrd)
	}
	f := c.fleetOf(policy, xrs) // before the XRs are read, so that no event is missed
	informer := xrs.Informer()
	switch {
	case informer == nil:
		return c.awaitController(ctx, in, xrd)
	case policy.ResourceVersion == f.replacedVersion:
		return reconcile.Result{}, nil // The last write enqueues the policy.
	case slices.ContainsFunc(policy.Spec.Steps, func(s v1alpha1.RolloutStep) bool { return s.NamespaceSelector != nil }):
		if in.Namespaces, err = c.namespaceLabels(ctx); err != nil {
			return reconcile.Result{}, err
		}
	}
	in.Converged = c.config.Converged() // first, so that the trackers are complete if it is true
	in.Members = f.members(policy, xrd, informer)
	in.Since = f.convergedSince(in.Converged, c.config.Clock.Now())
	consumers := f.observeTrials(c.config.Engine, policy, in.Members)
	in.Previews = f.previews.collect(in)

	plan := rollout.Decide(c.config.Clock.Now(), in)
	plan.Status.Definition = xrd.Name
	if in.Converged && in.Predecessor == nil {
		plan.Status.Consumers = consumers
	}
	if err := c.store(ctx, policy, plan); err != nil {
		return reconcile.Result{}, err
	}
	f.previews.request(ctx, in, plan)
	if plan.WakeAt.IsZero() {
		return reconcile.Result{}, nil
	}
	return reconcile.Result{RequeueAfter: max(time.Millisecond, plan.WakeAt.Sub(c.config.Clock.Now()))}, nil
}

// awaitController reports only on a new spec, for which a GitOps tool may be waiting. A restart changes
// no status.
func (c *Controller) awaitController(ctx context.Context, in rollout.Input, xrd *v1.CompositeResourceDefinition) (reconcile.Result, error) {
	if in.Policy.Status.ObservedGeneration != in.Policy.Generation {
		in.Newest = nil
		in.Problem = cmp.Or(in.Problem, rollout.Problem{
			Reason: commonv1.ReasonDefinitionNotFound, Message: fmt.Sprintf("XRD %q is not established yet. If this persists, check its conditions", xrd.Name),
		})
		plan := rollout.Decide(c.config.Clock.Now(), in)
		plan.HoldsBack = controllerutil.ContainsFinalizer(in.Policy, v1alpha1.FinalizerRollout)
		if err := c.store(ctx, in.Policy, plan); err != nil {
			return reconcile.Result{}, err
		}
	}
	return reconcile.Result{RequeueAfter: startRetryDelay}, nil
}

// readInput returns a nil Composition if that does not exist or is being deleted.
func (c *Controller) readInput(ctx context.Context, policy *v1alpha1.RolloutPolicy) (in rollout.Input, _ *v1.Composition, _ error) {
	name := policy.Spec.CompositionRef.Name
	policies, err := c.policies(ctx)
	if err != nil {
		return in, nil, err
	}
	in = rollout.Input{Policy: policy, Problem: rollout.Check(policy, policies), NextID: newID()}
	if oldest := rollout.Governing(policies, name); oldest != nil && oldest.Name != policy.Name {
		in.Predecessor = oldest
	}
	if in.Revisions, err = c.revisionsOf(ctx, name); err != nil {
		return in, nil, err
	}
	composition := &v1.Composition{}
	if err := c.client.Get(ctx, client.ObjectKey{Name: name}, composition, client.UnsafeDisableDeepCopy); err != nil || composition.DeletionTimestamp != nil {
		return in, nil, client.IgnoreNotFound(err)
	}
	hash, err := revision.Hash(composition)
	if newest := in.Revisions.Newest(); err == nil && newest != nil && newest.Labels[v1.LabelCompositionHash] == revision.HashLabel(hash) {
		grace, _ := v1.DeletionGracePeriod(newest.Annotations, c.config.GracePeriod) // The previews report an error.
		in.Newest = newest
		in.GracePeriod = min(grace, maxReleaseDelay)
	}
	return in, composition, err
}

// newID starts with a letter, so that YAML never reads it as a number.
func newID() string { return "r" + strings.ToLower(rand.Text()[:9]) }

func (c *Controller) policies(ctx context.Context) ([]v1alpha1.RolloutPolicy, error) {
	var all v1alpha1.RolloutPolicyList
	if err := c.client.List(ctx, &all, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("cannot list RolloutPolicies: %w", err)
	}
	return all.Items, nil
}

func (c *Controller) revisionsOf(ctx context.Context, composition string) (rollout.Revisions, error) {
	var revisions v1.CompositionRevisionList
	if err := c.client.List(ctx, &revisions, client.MatchingLabels{v1.LabelCompositionName: composition}, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("cannot list the revisions of Composition %q: %w", composition, err)
	}
	return revisions.Items, nil
}

// store writes the finalizer and the status if they have changed, and then reports the transition.
func (c *Controller) store(ctx context.Context, cached *v1alpha1.RolloutPolicy, plan rollout.Plan) error {
	policy := cached.DeepCopy()
	if err := c.syncFinalizer(ctx, policy, plan.HoldsBack); err != nil {
		return client.IgnoreNotFound(err)
	}
	if policy.DeletionTimestamp != nil && len(policy.Finalizers) == 0 {
		return nil // The policy is gone.
	}
	if !equality.Semantic.DeepEqual(cached.Status, plan.Status) {
		plan.Status.DeepCopyInto(&policy.Status)
		if err := patch.ReplaceStatus(ctx, c.client, policy); err != nil {
			return err
		}
		c.reportTransition(ctx, &cached.Status, policy)
	}
	if f, ok := c.fleets.Load(policy.Name); ok && policy.ResourceVersion != cached.ResourceVersion {
		f.(*fleet).replacedVersion = cached.ResourceVersion
	}
	c.config.Metrics.set(cached.Name, &plan.Status)
	return nil
}

// syncFinalizer gives the policy a finalizer only while XRs have yet to move, so that any other policy can be
// deleted without the operator.
func (c *Controller) syncFinalizer(ctx context.Context, policy *v1alpha1.RolloutPolicy, wanted bool) error {
	has := controllerutil.ContainsFinalizer(policy, v1alpha1.FinalizerRollout)
	if policy.DeletionTimestamp != nil {
		all, err := c.policies(ctx)
		if err != nil {
			return err
		}
		wanted = wanted && has && !rollout.HasSuccessor(policy, all)
	}
	if has == wanted {
		return nil
	}
	return patch.Object(ctx, c.client, policy, func() {
		if wanted {
			controllerutil.AddFinalizer(policy, v1alpha1.FinalizerRollout)
		} else {
			controllerutil.RemoveFinalizer(policy, v1alpha1.FinalizerRollout)
		}
	}, client.FieldOwner(v1.ClientSideManager))
}

func (c *Controller) reportTransition(ctx context.Context, before *v1alpha1.RolloutPolicyStatus, policy *v1alpha1.RolloutPolicy) {
	after := &policy.Status
	state := after.GetCondition(v1alpha1.TypeRolledOut)
	if before.Phase == after.Phase && before.Step == after.Step && before.TargetRevision == after.TargetRevision &&
		before.GetCondition(v1alpha1.TypeRolledOut).Reason == state.Reason {
		return
	}
	eventType := corev1.EventTypeNormal
	if after.Phase.IsStalled() {
		eventType = corev1.EventTypeWarning
	}
	log.FromContext(ctx).Info("The rollout changed its state", "phase", after.Phase, "reason", state.Reason, "revision", after.TargetRevision, "step", after.Step)
	event.Record(c.config.Events, policy, eventType, state.Reason, "RollOut", state.Message)
}
