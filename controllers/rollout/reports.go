// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"cmp"
	"context"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/rollout"
)

// Publish replaces the report of an XR, and keeps the pointer. It does not block.
func (c *Controller) Publish(xr types.UID, report *rollout.Report) {
	// This comes first, so that no reconcile counts toward the gate without its deletions.
	if len(report.Undesired) > 0 {
		c.undesired.Store(xr, report)
	} else {
		c.undesired.Delete(xr)
	}
	last := c.reportOf(xr)
	c.reports.Store(xr, report)
	if last.Failing != report.Failing || !last.FailingSince.Equal(report.FailingSince) || !reflect.DeepEqual(last.Undesired, report.Undesired) {
		for policy := range c.fleets.Range {
			c.enqueue(policy.(string), batchDelay)
		}
	}
}

// Forget drops the report of an XR. It does not block.
func (c *Controller) Forget(xr types.UID) {
	c.Publish(xr, &rollout.Report{})
	c.reports.Delete(xr)
}

func (c *Controller) reportOf(xr types.UID) *rollout.Report {
	if report, ok := c.reports.Load(xr); ok {
		return report.(*rollout.Report)
	}
	return &rollout.Report{}
}

// observe adds the reports to the input. It returns the XRs whose reports each member's evidence has, and
// the number of consumers.
func (c *Controller) observe(in *rollout.Input, xrs *engine.Controller) (witnesses map[types.UID][]engine.Node, consumers int) {
	witnesses = map[types.UID][]engine.Node{}
	moving, counted := sets.New[types.UID](), sets.New[types.UID]()
	for _, move := range in.Policy.Status.Moves {
		moving.Insert(move.UID)
	}
	for i := range in.Members {
		m := &in.Members[i]
		if !moving.Has(m.UID) && !m.IsUnfinished(in.Policy) {
			continue
		}
		var reports []*rollout.Report
		for _, n := range xrs.Consumers(types.NamespacedName(m.RolloutXR)) {
			reports, witnesses[m.UID] = append(reports, c.reportOf(n.GetUID())), append(witnesses[m.UID], n)
			counted.Insert(n.GetUID())
		}
		if own, ok := xrs.Node(types.NamespacedName(m.RolloutXR)); ok {
			witnesses[m.UID] = append(witnesses[m.UID], own)
		}
		m.Observe(in.Policy, c.reportOf(m.UID), reports)
	}
	in.Reports = c.holdersOf(in.Policy.Spec.CompositionRef.Name)
	return witnesses, counted.Len()
}

// holdersOf returns the reports with undesired resources that concern the Composition's policy.
func (c *Controller) holdersOf(composition string) (reports []*rollout.Report) {
	for _, stored := range c.undesired.Range {
		if r := stored.(*rollout.Report); slices.ContainsFunc(r.Undesired, func(u rollout.Undesired) bool { return u.Composition == composition }) {
			reports = append(reports, r)
		}
	}
	slices.SortFunc(reports, func(a, b *rollout.Report) int { return compareObjects(a.XR, b.XR) })
	return reports
}

func compareObjects(a, b v1alpha1.RolloutObject) int {
	return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.APIVersion, b.APIVersion))
}

func (c *Controller) requestReconciles(plan rollout.Plan, witnesses map[types.UID][]engine.Node) {
	for member, since := range plan.Reconciles {
		for _, n := range witnesses[member] {
			if c.reportOf(n.GetUID()).ReconciledAt.Before(since) {
				n.Controller.Enqueue(n.Key())
			}
		}
	}
}

// affectsHolds rejects the updates that only record progress.
var affectsHolds = predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
	before, after := e.ObjectOld.(*v1alpha1.RolloutPolicy), e.ObjectNew.(*v1alpha1.RolloutPolicy)
	return before.Generation != after.Generation || before.Status.ID != after.Status.ID || before.Status.Phase != after.Status.Phase ||
		before.Status.LastHandledReconcileAt != after.Status.LastHandledReconcileAt || !reflect.DeepEqual(before.Status.Revisions, after.Status.Revisions)
}}

// enqueueHolders enqueues the XRs whose deletions depend on the policy, which another shard may run.
func (c *Controller) enqueueHolders(_ context.Context, policy client.Object) []reconcile.Request {
	kind := v1alpha1.GroupVersion.WithKind(v1alpha1.KindRolloutPolicy)
	for _, r := range c.holdersOf(policy.(*v1alpha1.RolloutPolicy).Spec.CompositionRef.Name) {
		if xrs := c.controllerOf(r.XR); xrs != nil {
			xrs.EnqueueForChange(kind, client.ObjectKeyFromObject(policy), types.NamespacedName(r.XR.RolloutXR))
		}
	}
	return nil
}
