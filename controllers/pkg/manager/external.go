// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package manager

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
)

// syncFunction is sync for a Function, which can have external revisions with or without a package.
func (r *reconciler) syncFunction(ctx context.Context, fn *pkgv1.Function) (time.Duration, error) {
	list := &pkgv1.FunctionRevisionList{}
	if err := r.Client.List(ctx, list, client.MatchingLabels{pkgv1.LabelParentPackage: fn.Name}); err != nil {
		return 0, fmt.Errorf("cannot list FunctionRevisions: %w", err)
	}
	external := slices.DeleteFunc(list.Revisions(), func(revision pkgv1.Revision) bool { return !pkgv1.IsExternal(revision) })
	slices.SortFunc(external, func(a, b pkgv1.Revision) int { return cmp.Compare(a.GetName(), b.GetName()) })
	fn.Status.ExternalRevisionRefs = nil
	for _, revision := range external {
		fn.Status.ExternalRevisionRefs = append(fn.Status.ExternalRevisionRefs, corev1.LocalObjectReference{Name: revision.GetName()})
	}
	inDevelopment := r.AllowDevelopment && isDevelopment(fn)
	if fn.Spec.Package != "" || inDevelopment {
		return r.sync(ctx, fn)
	}
	r.reportExternal(fn, external)
	return 0, nil
}

// reportExternal sets the status of a Function without a package from its external revisions.
func (r *reconciler) reportExternal(fn *pkgv1.Function, external []pkgv1.Revision) {
	fn.Status.PackageStatus = pkgv1.PackageStatus{ObservedStatus: fn.Status.ObservedStatus}
	if len(external) == 0 {
		const message = "no pipeline step names a digest of the Function: set spec.package to install a version"
		setStatus(fn, commonv1.False(commonv1.TypeInstalled, commonv1.ReasonInactivePackageRevision, message),
			commonv1.Unknown(commonv1.TypeHealthy, commonv1.ReasonUnknownPackageRevisionHealth, message),
			commonv1.Reconciling(commonv1.ReasonInactivePackageRevision, message))
		return
	}
	healthy := commonv1.True(commonv1.TypeHealthy, commonv1.ReasonHealthyPackageRevision)
	for _, revision := range external {
		if problem := r.revisionProblem(revision); problem != "" {
			healthy = unhealthy(problem, nil)
			break
		}
	}
	setStatus(fn, commonv1.True(commonv1.TypeInstalled, commonv1.ReasonActivePackageRevision), healthy, progressOf(healthy, ""))
}
