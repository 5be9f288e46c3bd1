// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runtime

import (
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/function"
)

// reportDevelopment sets the status of a Function that uses the development runtime.
func reportDevelopment(fn *pkgv1.Function) {
	where := "at " + fn.Annotations[pkgv1.AnnotationRuntimeDevelopmentTarget]
	if where == "at " {
		where = "whose address must be set in the annotation " + pkgv1.AnnotationRuntimeDevelopmentTarget
	}
	message := "the Function is annotated to run on a development server " + where
	fn.Status.CurrentRevision, fn.Status.CurrentIdentifier, fn.Status.ResolvedPackage = "", "", ""
	setConditions(fn,
		commonv1.True(commonv1.TypeInstalled, commonv1.ReasonDevelopmentRuntime).WithMessage(message),
		commonv1.Unknown(commonv1.TypeHealthy, commonv1.ReasonDevelopmentRuntime, message))
}

// reportUninstallable reports why the Function's image has no revision. Earlier revisions keep
// running.
func reportUninstallable(fn *pkgv1.Function, cause error) {
	setConditions(fn, commonv1.False(commonv1.TypeInstalled, commonv1.ReasonUnpackingPackage, cause.Error()))
	if fn.Status.GetCondition(commonv1.TypeHealthy).Reason == "" {
		setConditions(fn, commonv1.Unknown(commonv1.TypeHealthy, commonv1.ReasonUnknownPackageRevisionHealth, "no revision has been created yet"))
	}
}

// report sets the Function's status from its revisions, which must include the one for its image.
// serviceErr only extends the Healthy message, because the operator does not use the Service named
// after the Function.
func report(fn *pkgv1.Function, revisions []pkgv1.FunctionRevision, serviceErr error) {
	var current *pkgv1.FunctionRevision
	for i := range revisions {
		if revisions[i].Name == revisionName(fn) {
			current = &revisions[i]
		}
	}
	fn.Status.CurrentRevision = current.Name
	fn.Status.CurrentIdentifier = fn.Spec.Package
	fn.Status.ResolvedPackage = fn.Spec.Package
	installed, healthy := installedCondition(current), healthyCondition(current, function.ActiveRevision(revisions))
	if isDevelopment(fn) {
		installed = appendMessage(installed, developmentIgnoredMessage)
	}
	if serviceErr != nil {
		healthy = appendMessage(healthy, apierror.Text(serviceErr))
	}
	setConditions(fn, installed, healthy)
}

// developmentIgnoredMessage reports that the annotation has no effect. Deactivating the revisions
// without calling the development server would cause an outage.
const developmentIgnoredMessage = "the annotation " + pkgv1.AnnotationRuntime + " is ignored, since the operator was started without --allow-development-functions"

func appendMessage(c commonv1.Condition, more string) commonv1.Condition {
	return c.WithMessage(strings.TrimPrefix(c.Message+"; "+more, "; "))
}

func installedCondition(current *pkgv1.FunctionRevision) commonv1.Condition {
	if current.Spec.DesiredState == pkgv1.RevisionActive {
		return commonv1.True(commonv1.TypeInstalled, commonv1.ReasonActivePackageRevision)
	}
	return commonv1.False(commonv1.TypeInstalled, commonv1.ReasonInactivePackageRevision, fmt.Sprintf(
		"FunctionRevision %q is new and inactive: set its spec.desiredState to %s", current.Name, pkgv1.RevisionActive))
}

// healthyCondition reports the health of the current revision if it is active, and otherwise that
// of the serving revision.
func healthyCondition(current, serving *pkgv1.FunctionRevision) commonv1.Condition {
	subject := current
	if subject.Spec.DesiredState != pkgv1.RevisionActive {
		subject = serving
	}
	if subject == nil {
		return commonv1.Unknown(commonv1.TypeHealthy, commonv1.ReasonUnknownPackageRevisionHealth, "no FunctionRevision is active")
	}
	runtime := subject.Status.GetCondition(commonv1.TypeRuntimeHealthy)
	if runtime.Status == corev1.ConditionTrue {
		return commonv1.True(commonv1.TypeHealthy, commonv1.ReasonHealthyPackageRevision)
	}
	message := fmt.Sprintf("FunctionRevision %q is not running yet", subject.Name)
	if runtime.Message != "" {
		message = fmt.Sprintf("FunctionRevision %q: %s", subject.Name, runtime.Message)
	}
	if serving != nil && serving != subject && serving.Name != subject.Name {
		message += fmt.Sprintf("; FunctionRevision %q is still serving", serving.Name)
	}
	if runtime.Status == corev1.ConditionFalse {
		return commonv1.False(commonv1.TypeHealthy, commonv1.ReasonUnhealthyPackageRevision, message)
	}
	return commonv1.Unknown(commonv1.TypeHealthy, commonv1.ReasonUnknownPackageRevisionHealth, message)
}
