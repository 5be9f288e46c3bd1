// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package manager

import (
	"context"
	"errors"
	"strings"

	corev1 "k8s.io/api/core/v1"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/kube/patch"
	"github.com/crosswatch-io/crosswatch/internal/xpkg"
	pkgreconcile "github.com/crosswatch-io/crosswatch/internal/xpkg/reconcile"
)

// report sets the status of a package that has a revision for its spec.
func (r *reconciler) report(pkg pkgv1.Package, current pkgv1.Revision, others []pkgv1.Revision, config xpkg.Config) {
	status := pkg.CommonStatus()
	status.CurrentRevision = current.GetName()
	status.CurrentIdentifier = pkg.CommonSpec().Package
	status.ResolvedPackage = config.Image
	status.AppliedImageConfigRefs = config.Applied

	installed := commonv1.True(commonv1.TypeInstalled, commonv1.ReasonActivePackageRevision)
	if !pkgreconcile.IsActive(current) {
		installed = commonv1.False(commonv1.TypeInstalled, commonv1.ReasonInactivePackageRevision,
			describe(current)+" is not active: set its spec.desiredState to Active")
	}
	if isDevelopment(pkg) {
		installed = appendMessage(installed, developmentIgnored)
	}
	setConditions(pkg, installed, r.packageHealth(current, others))
}

const developmentIgnored = "the annotation " + pkgv1.AnnotationRuntime + " is ignored, since the operator was started without --allow-development-functions"

// reportFailure reports why the package's spec is not installed, and returns err. Healthy continues
// to describe the revision that was installed before.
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
	healthy := unknownHealth("no revision is installed")
	if previous := named(revisions, status.CurrentRevision); previous != nil {
		healthy = r.packageHealth(previous, without(revisions, previous))
	}
	setConditions(pkg, installed, healthy)
	return err
}

// reportDevelopment sets the status of a Function that uses the development runtime.
func reportDevelopment(pkg pkgv1.Package) {
	where := "whose address must be set in the annotation " + pkgv1.AnnotationRuntimeDevelopmentTarget
	if target := pkg.GetAnnotations()[pkgv1.AnnotationRuntimeDevelopmentTarget]; target != "" {
		where = "at " + target
	}
	message := "the Function is annotated to run on a development server " + where
	status := pkg.CommonStatus()
	*status = pkgv1.PackageStatus{ConditionedStatus: status.ConditionedStatus}
	setConditions(pkg,
		commonv1.True(commonv1.TypeInstalled, commonv1.ReasonDevelopmentRuntime).WithMessage(message),
		commonv1.Unknown(commonv1.TypeHealthy, commonv1.ReasonDevelopmentRuntime, message))
}

func (r *reconciler) packageHealth(current pkgv1.Revision, others []pkgv1.Revision) commonv1.Condition {
	serving := servingPredecessor(current, others)
	switch {
	case serving == nil:
		return r.revisionHealth(current)
	case !pkgreconcile.IsActive(current):
		return r.revisionHealth(serving)
	}
	return appendMessage(r.revisionHealth(current), describe(serving)+" is still serving")
}

// revisionHealth summarizes a revision's conditions as its package's Healthy condition.
func (r *reconciler) revisionHealth(revision pkgv1.Revision) commonv1.Condition {
	required := []string{commonv1.TypeRevisionHealthy}
	if r.HasRuntime {
		required = append(required, commonv1.TypeRuntimeHealthy)
	}
	healthy := commonv1.True(commonv1.TypeHealthy, commonv1.ReasonHealthyPackageRevision)
	if c := revision.CommonStatus().GetCondition(commonv1.TypeRuntimeActive); c.Reason == commonv1.ReasonAwaitingActivation {
		healthy = commonv1.True(commonv1.TypeHealthy, c.Reason).WithMessage(c.Message)
	}
	for _, conditionType := range required {
		c := pkgreconcile.CurrentCondition(revision, conditionType)
		if c.Status == corev1.ConditionFalse {
			return commonv1.False(commonv1.TypeHealthy, commonv1.ReasonUnhealthyPackageRevision, describe(revision)+": "+c.Message)
		}
		if c.Status != corev1.ConditionTrue {
			healthy = unknownHealth(describe(revision) + " is not ready yet")
		}
	}
	return healthy
}

func unknownHealth(message string) commonv1.Condition {
	return commonv1.Unknown(commonv1.TypeHealthy, commonv1.ReasonUnknownPackageRevisionHealth, message)
}

func appendMessage(c commonv1.Condition, more string) commonv1.Condition {
	return c.WithMessage(strings.TrimPrefix(c.Message+"; "+more, "; "))
}

func setConditions(pkg pkgv1.Package, conditions ...commonv1.Condition) {
	for _, c := range conditions {
		pkg.CommonStatus().SetConditions(c.WithObservedGeneration(pkg.GetGeneration()))
	}
}
