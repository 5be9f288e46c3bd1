// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

// measureRollout switches one fleet to new revisions, alternately without and with a RolloutPolicy.
func (r *scaleRun) measureRollout(ctx context.Context) error {
	composition := installation.Composition(r.subject.resource.GroupVersion().WithKind(r.subject.kind))
	return r.withOperator(ctx, r.builds[0], r.config, func(op *monitoredOperator) (err error) {
		if err := r.growTo(ctx, op, r.fleetSizes[0], r.fleetWidth); err != nil {
			return err
		}
		ungoverned, governed := make([]time.Duration, r.rounds), make([]time.Duration, r.rounds)
		for i := range r.rounds {
			if ungoverned[i], err = r.switchRevision(ctx, op, composition, func() error { return nil }); err != nil {
				return err
			}
			if governed[i], err = r.rollOut(ctx, op, composition); err != nil {
				return err
			}
		}
		slices.Sort(ungoverned)
		slices.Sort(governed)
		without, with := quantile(ungoverned, 50).Seconds(), quantile(governed, 50).Seconds()
		r.figure(op.build, r.fleetName("rollout_ungoverned"), without, "s")
		r.figure(op.build, r.fleetName("rollout_governed"), with, "s")
		r.figure(op.build, r.fleetName("rollout_ratio"), with/without, "ratio")
		return nil
	})
}

// rollOut is switchRevision with a policy that exists only during the call.
func (r *scaleRun) rollOut(ctx context.Context, op *monitoredOperator, composition *v1.Composition) (took time.Duration, err error) {
	policy := &v1alpha1.RolloutPolicy{
		ObjectMeta: metav1.ObjectMeta{Name: composition.Name},
		Spec:       v1alpha1.RolloutPolicySpec{CompositionRef: v1alpha1.RolloutComposition{Name: composition.Name}, MaxInFlight: 100, SettlingTime: &metav1.Duration{}},
	}
	waitComplete := func() error {
		previous := policy.Status.StableRevision
		return wait.PollUntilContextTimeout(ctx, 50*time.Millisecond, waitTimeout, true, func(ctx context.Context) (bool, error) {
			err := r.Admin.Get(ctx, client.ObjectKeyFromObject(policy), policy)
			return policy.Status.Phase == v1alpha1.RolloutComplete && policy.Status.StableRevision != previous, err
		})
	}
	if err := r.Admin.Create(ctx, policy); err != nil {
		return 0, err
	}
	if err := waitComplete(); err != nil {
		return 0, err
	}
	err = op.profileCPU(ctx, "rollout", func() (err error) {
		took, err = r.switchRevision(ctx, op, composition, waitComplete)
		return err
	})
	if err != nil {
		return 0, err
	}
	return took, r.Admin.Delete(ctx, policy)
}

// switchRevision edits the Composition once the operator is idle. It returns the time until every XR
// reports the change and finish has returned.
func (r *scaleRun) switchRevision(ctx context.Context, op *monitoredOperator, composition *v1.Composition, finish func() error) (time.Duration, error) {
	if err := op.waitIdle(ctx); err != nil {
		return 0, err
	}
	ctx, stopObserver := context.WithCancel(ctx)
	defer stopObserver()
	observer, err := r.observe(ctx, r.subject)
	if err != nil {
		return 0, err
	}
	r.value++
	observer.expect(size, strconv.Itoa(r.value))
	patch := fmt.Appendf(nil, `[{"op": "add", "path": "/spec/pipeline/0/input", "value": {"apiVersion": "%s/v1", "kind": "Input", %q: "%d"}}]`, group, size, r.value)
	if err := r.Admin.Patch(ctx, composition, client.RawPatch(types.JSONPatchType, patch)); err != nil {
		return 0, err
	}
	began := time.Now()
	if _, err := observer.latencies(ctx, began, r.created); err != nil {
		return 0, err
	}
	err = finish()
	return time.Since(began), err
}
