// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

// measureClaim compares the time that a change to a required resource takes to reach a claim's
// status with the time that the same change takes to reach the status of its XR.
func measureClaim(ctx context.Context, o options) (err error) {
	env, err := newEnvironment(ctx, auditedPlane)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, env.close()) }()
	claims := env.operator(o.operator)
	claims.kind, claims.resource.Resource = "Claim", "claims"
	operator, err := claims.start(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = operator.stop() }() // does not affect the results

	xrd := installation.Definition(group, "Claimed", v1.ScopeLegacyCluster, openSchema)
	xrd.Spec.ClaimNames = &extv1.CustomResourceDefinitionNames{Kind: claims.kind, Plural: claims.resource.Resource}
	step := v1.PipelineStep{Step: functionName, FunctionRef: v1.FunctionReference{Name: functionName}}
	if err := errors.Join(env.Admin.Create(ctx, xrd), env.Admin.Create(ctx, installation.Composition(xrd.GetCompositeGroupVersionKind(), step))); err != nil {
		return err
	}
	if err := env.populate(ctx, claims, 1); err != nil {
		return err
	}
	xrs := &subject{resource: claims.resource.GroupVersion().WithResource(xrd.Spec.Names.Plural)}
	toXR, toClaim, err := env.claimLatencies(ctx, xrs, claims)
	if err != nil {
		return fmt.Errorf("%w\nthe operator's log ends with:\n%s", err, operator.logTail())
	}
	fmt.Printf("figure claimed_xr_propagation=%.4g ms\n", milliseconds(toXR))
	fmt.Printf("figure claim_propagation=%.4g ms\n", milliseconds(toClaim))
	fmt.Printf("figure claim_propagation_ratio_to_xr=%.2f ratio\n", float64(toClaim)/float64(toXR))
	return nil
}

// claimLatencies returns the median latencies of a series of changes.
func (env *environment) claimLatencies(ctx context.Context, xrs, claims *subject) (toXR, toClaim time.Duration, err error) {
	const requirement, rounds, pause = "named-1", 100, 100 * time.Millisecond
	ctx, stopObservers := context.WithCancel(ctx)
	defer stopObservers()
	xrObserver, xrErr := env.observe(ctx, xrs)
	claimObserver, claimErr := env.observe(ctx, claims)
	if err := errors.Join(xrErr, claimErr); err != nil {
		return 0, 0, err
	}
	var xrTimes, claimTimes []time.Duration
	for range rounds {
		xrObserver.expect(requirement, strconv.Itoa(env.value+1))
		claimObserver.expect(requirement, strconv.Itoa(env.value+1))
		_, at, err := env.change(ctx, claims, requirement)
		if err != nil {
			return 0, 0, err
		}
		xrTime, xrErr := xrObserver.latencies(ctx, at, 1)
		claimTime, claimErr := claimObserver.latencies(ctx, at, 1)
		if err := errors.Join(xrErr, claimErr, sleep(ctx, pause)); err != nil {
			return 0, 0, err
		}
		xrTimes, claimTimes = append(xrTimes, xrTime...), append(claimTimes, claimTime...)
	}
	slices.Sort(xrTimes)
	slices.Sort(claimTimes)
	return quantile(xrTimes, 50), quantile(claimTimes, 50), nil
}
