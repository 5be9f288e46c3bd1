// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package manager

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	extv1alpha1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1alpha1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/kube/patch"
	"github.com/crosswatch-io/crosswatch/internal/textlimit"
	"github.com/crosswatch-io/crosswatch/internal/xpkg"
	pkgreconcile "github.com/crosswatch-io/crosswatch/internal/xpkg/reconcile"
)

// maxCRDProblem limits the part of a message that is copied from an MRD, in bytes. A validation
// error can quote a whole schema.
const maxCRDProblem = 4096

// ReasonInvalidPackage is the reason of Stalled if the image is not a valid package of its kind.
const ReasonInvalidPackage = "InvalidPackage"

// report sets the status of a package that has a revision for its spec.
func (r *reconciler) report(ctx context.Context, pkg pkgv1.Package, current pkgv1.Revision, others []pkgv1.Revision, config xpkg.Config) {
	status := pkg.CommonStatus()
	status.CurrentRevision = current.GetName()
	status.CurrentIdentifier = pkg.CommonSpec().Package
	status.ResolvedPackage = config.Image
	status.AppliedImageConfigRefs = config.Applied

	installed := commonv1.True(commonv1.TypeInstalled, commonv1.ReasonActivePackageRevision)
	if !pkgreconcile.IsActive(current) && !pkgreconcile.IsAutomatic(pkg) {
		installed = commonv1.False(commonv1.TypeInstalled, commonv1.ReasonInactivePackageRevision,
			describe(current)+" is not active: set its spec.desiredState to Active")
	}
	healthy := r.revisionHealth(ctx, current, installed, others)
	if isDevelopment(pkg) {
		installed = appendMessage(installed, developmentIgnored)
	}
	progress := progressOf(healthy, pkgreconcile.CurrentCondition(current, commonv1.TypeStalled).Reason)
	ofXRDs := r.xrdProgress(ctx, current)
	setStatus(pkg, installed, healthy, cmp.Or(progress, ofXRDs))
}

const developmentIgnored = "the annotation " + pkgv1.AnnotationRuntime + " is ignored, since the operator was started without --allow-development-functions"

// reportFailure reports why the package's spec is not installed, and returns err.
func (r *reconciler) reportFailure(pkg pkgv1.Package, revisions []pkgv1.Revision, reason string, err error) error {
	if patch.IsStale(err) || errors.Is(err, context.Canceled) {
		return err
	}
	status := pkg.CommonStatus()
	installed := commonv1.False(commonv1.TypeInstalled, commonv1.ReasonUnpackingPackage, apierror.Text(err))
	if isDevelopment(pkg) && !r.AllowDevelopment {
		installed = appendMessage(installed, developmentIgnored)
	}
	if !installed.Same(status.GetCondition(commonv1.TypeInstalled)) {
		pkgreconcile.Event(r.Events, pkg, corev1.EventTypeWarning, reason, installed.Message)
	}
	var stalledReason string
	if errors.Is(err, xpkg.ErrInvalid) {
		stalledReason = ReasonInvalidPackage
	}
	healthy := unhealthy(apierror.Text(err), revisions)
	setStatus(pkg, installed, healthy, progressOf(healthy, stalledReason))
	return err
}

// reportPaused reports a paused package as in progress, unless its spec was healthy before the pause.
func reportPaused(pkg pkgv1.Package) {
	status := pkg.CommonStatus()
	var progress commonv1.Condition
	if c := status.GetCondition(commonv1.TypeHealthy); c.Status == corev1.ConditionFalse || c.ObservedGeneration != pkg.GetGeneration() {
		progress = commonv1.Reconciling(commonv1.ReasonReconcilePaused, status.GetCondition(commonv1.TypeSynced).Message)
	}
	status.Observe(pkg.GetGeneration(), progress)
}

// reportDevelopment sets the status of a Function that uses the development runtime.
func reportDevelopment(pkg pkgv1.Package) {
	where := "whose address must be set in the annotation " + pkgv1.AnnotationRuntimeDevelopmentTarget
	if target := pkg.GetAnnotations()[pkgv1.AnnotationRuntimeDevelopmentTarget]; target != "" {
		where = "at " + target
	}
	message := "the Function is annotated to run on a development server " + where
	status := pkg.CommonStatus()
	*status = pkgv1.PackageStatus{ObservedStatus: status.ObservedStatus}
	setStatus(pkg,
		commonv1.True(commonv1.TypeInstalled, commonv1.ReasonDevelopmentRuntime).WithMessage(message),
		commonv1.Unknown(commonv1.TypeHealthy, commonv1.ReasonDevelopmentRuntime, message), commonv1.Condition{})
}

// revisionHealth returns the package's Healthy condition. As in Crossplane, it is never Unknown.
func (r *reconciler) revisionHealth(ctx context.Context, current pkgv1.Revision, installed commonv1.Condition, others []pkgv1.Revision) commonv1.Condition {
	ofRevision := r.revisionProblem(current)
	ofDefinitions := r.definitionProblem(ctx, current)
	problem := cmp.Or(ofRevision, ofDefinitions)
	if installed.Status != corev1.ConditionTrue && pkgreconcile.IsEstablished(current) {
		problem = installed.Message
	}
	if problem != "" {
		return unhealthy(problem, others)
	}
	if c := current.CommonStatus().GetCondition(commonv1.TypeRuntimeActive); c.Reason == commonv1.ReasonAwaitingActivation {
		return commonv1.True(commonv1.TypeHealthy, c.Reason).WithMessage(c.Message)
	}
	return commonv1.True(commonv1.TypeHealthy, commonv1.ReasonHealthyPackageRevision)
}

// revisionProblem returns the reason why the revision's conditions are not healthy, or "".
func (r *reconciler) revisionProblem(revision pkgv1.Revision) string {
	required := []string{commonv1.TypeRevisionHealthy}
	if r.HasRuntime && pkgreconcile.IsActive(revision) {
		required = append(required, commonv1.TypeRuntimeHealthy)
	}
	var problem string
	for _, conditionType := range required {
		c := pkgreconcile.CurrentCondition(revision, conditionType)
		if c.Status == corev1.ConditionFalse {
			return describe(revision) + ": " + c.Message
		}
		if c.Status != corev1.ConditionTrue || !pkgreconcile.IsActive(revision) {
			problem = describe(revision) + " is not ready yet"
		}
	}
	return problem
}

// definitionProblem reports the first MRD of the revision whose CRD is not up to date, or that still has
// another controller. The revision's own conditions omit this, because neither must keep the provider
// from starting.
func (r *reconciler) definitionProblem(ctx context.Context, revision pkgv1.Revision) string {
	for mrd := range pkgreconcile.Definitions(ctx, r.Client, revision.CommonStatus().ObjectRefs) {
		if problem := crdProblem(mrd); problem != "" {
			return fmt.Sprintf("%s: CRD %q is not up to date: %s", describe(revision), mrd.Name, problem)
		}
	}
	if pkgreconcile.IsActive(revision) && r.isTakingControl(ctx, revision) {
		return describe(revision) + " has not taken control of all its ManagedResourceDefinitions yet: see its events"
	}
	return ""
}

// isTakingControl reports whether one of the revision's MRDs still has another controller.
func (r *reconciler) isTakingControl(ctx context.Context, revision pkgv1.Revision) bool {
	for mrd := range pkgreconcile.Definitions(ctx, r.Client, revision.CommonStatus().ObjectRefs) {
		if metav1.GetControllerOfNoCopy(mrd) != nil && !metav1.IsControlledBy(mrd, revision) {
			return true
		}
	}
	return false
}

// crdProblem returns the reason why an MRD's CRD was rejected or still has an earlier spec, or "".
func crdProblem(mrd *extv1alpha1.ManagedResourceDefinition) string {
	c := mrd.Status.GetCondition(commonv1.TypeEstablished)
	switch {
	case c.Status == corev1.ConditionFalse && c.Reason == commonv1.ReasonPendingManagedResource:
		return textlimit.Truncate(c.Message, maxCRDProblem)
	case c.Status == corev1.ConditionTrue && c.ObservedGeneration != 0 && c.ObservedGeneration < mrd.Generation:
		return "waiting for its ManagedResourceDefinition to be reconciled"
	}
	return ""
}

// unhealthy returns a false Healthy condition that names the revision that serves instead, if any.
func unhealthy(problem string, revisions []pkgv1.Revision) commonv1.Condition {
	c := commonv1.False(commonv1.TypeHealthy, commonv1.ReasonUnhealthyPackageRevision, problem)
	if serving := newestServing(revisions); serving != nil {
		return appendMessage(c, describe(serving)+" is still serving")
	}
	return c
}

func appendMessage(c commonv1.Condition, more string) commonv1.Condition {
	return c.WithMessage(strings.TrimPrefix(c.Message+"; "+more, "; "))
}

// progressOf returns Stalled for an unhealthy package if stalledReason is set, and Reconciling otherwise.
func progressOf(healthy commonv1.Condition, stalledReason string) commonv1.Condition {
	switch {
	case healthy.Status != corev1.ConditionFalse:
		return commonv1.Condition{}
	case stalledReason != "":
		return commonv1.Stalled(stalledReason, healthy.Message)
	}
	return commonv1.Reconciling(healthy.Reason, healthy.Message)
}

// setStatus sets the conditions of the package's generation.
func setStatus(pkg pkgv1.Package, installed, healthy, progress commonv1.Condition) {
	status := pkg.CommonStatus()
	generation := pkg.GetGeneration()
	status.SetConditions(installed.WithObservedGeneration(generation), healthy.WithObservedGeneration(generation))
	status.Observe(generation, progress)
}
