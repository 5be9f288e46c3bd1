// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runtime

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/utils/ptr"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/internal/function"
)

// DrainPeriod is how long an inactive revision keeps its Deployment, so that in-flight calls can
// finish.
const DrainPeriod = time.Minute

// superseded returns the active revisions to deactivate: all except the newest and the one that
// serves calls until the newest is ready.
func superseded(revisions []pkgv1.FunctionRevision) []*pkgv1.FunctionRevision {
	serving := function.ActiveRevision(revisions)
	var newest *pkgv1.FunctionRevision
	var active []*pkgv1.FunctionRevision
	for i := range revisions {
		r := &revisions[i]
		if r.Spec.DesiredState != pkgv1.RevisionActive {
			continue
		}
		active = append(active, r)
		if newest == nil || r.Spec.Revision > newest.Spec.Revision {
			newest = r
		}
	}
	return slices.DeleteFunc(active, func(r *pkgv1.FunctionRevision) bool { return r == newest || r == serving })
}

// revisionsToPrune returns the oldest inactive revisions that exceed the history limit, and the
// time until the next one has drained. It never returns the current image's revision or one that is
// still draining.
func revisionsToPrune(fn *pkgv1.Function, revisions []pkgv1.FunctionRevision, now time.Time) (prune []*pkgv1.FunctionRevision, wait time.Duration) {
	limit := ptr.Deref(fn.Spec.RevisionHistoryLimit, 1)
	if limit <= 0 {
		return nil, 0
	}
	var inactive []*pkgv1.FunctionRevision
	for i := range revisions {
		r := &revisions[i]
		if r.Spec.DesiredState != pkgv1.RevisionActive && r.Name != revisionName(fn) {
			inactive = append(inactive, r)
		}
	}
	slices.SortFunc(inactive, func(a, b *pkgv1.FunctionRevision) int { return cmp.Compare(a.Spec.Revision, b.Spec.Revision) })
	for _, r := range inactive[:max(0, len(inactive)-int(limit))] {
		remaining := remainingDrain(r, now)
		if remaining > 0 {
			wait = sooner(wait, remaining)
			continue
		}
		prune = append(prune, r)
	}
	return prune, wait
}

// remainingDrain returns how much longer an inactive revision must keep its Deployment.
func remainingDrain(revision *pkgv1.FunctionRevision, now time.Time) time.Duration {
	c := revision.Status.GetCondition(commonv1.TypeRuntimeHealthy)
	if c.Reason != commonv1.ReasonInactivePackageRevision {
		return DrainPeriod
	}
	return max(0, DrainPeriod-now.Sub(c.LastTransitionTime.Time))
}

// sooner returns the shorter of two delays, treating zero as unset.
func sooner(a, b time.Duration) time.Duration {
	if a == 0 || b != 0 && b < a {
		return b
	}
	return a
}
