// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1

import (
	corev1 "k8s.io/api/core/v1"
)

// Conditions of composite resources.
const (
	// TypeSynced indicates whether the last reconcile succeeded.
	TypeSynced = "Synced"
	// TypeReady indicates whether the object is ready for use.
	TypeReady = "Ready"
	// TypeResponsive is False while reconciliation is throttled because of an update loop.
	TypeResponsive = "Responsive"
	// TypeDeletionsHeld is True while an XR, or one below it, keeps undesired resources for longer than
	// the grace period. It is absent otherwise.
	TypeDeletionsHeld = "DeletionsHeld"
	// TypeClaimMissing is True while an XR's claim does not exist or names another XR, and absent
	// otherwise.
	TypeClaimMissing = "ClaimMissing"
	// TypeHealthy indicates whether an object, such as a Function, is healthy.
	TypeHealthy = "Healthy"
	// TypeUpToDate is reserved: functions cannot set it.
	TypeUpToDate = "UpToDate"
)

// Conditions of definitions, compositions and functions.
const (
	// TypeEstablished indicates whether an XRD's kind is served and its controller is running.
	TypeEstablished = "Established"
	// TypeOffered indicates whether an XRD's claim kind is served.
	TypeOffered = "Offered"
	// TypeValidPipeline indicates whether a revision's functions have the composition capability.
	TypeValidPipeline = "ValidPipeline"
	// TypeInstalled indicates whether a package has an active revision.
	TypeInstalled = "Installed"
	// TypeRevisionHealthy indicates whether a revision's objects are installed.
	TypeRevisionHealthy = "RevisionHealthy"
	// TypeRuntimeHealthy indicates whether a revision's pods are running.
	TypeRuntimeHealthy = "RuntimeHealthy"
	// TypeRuntimeActive is False while a safe-start provider is scaled to zero.
	TypeRuntimeActive = "RuntimeActive"
	// TypeResolved indicates whether the dependencies in the Lock could be resolved.
	TypeResolved = "Resolved"
	// TypeConverged indicates whether every XR's dependencies have been tracked since startup.
	TypeConverged = "Converged"
	// TypeWatching indicates whether the watches on XRs and on all their dependencies are active.
	TypeWatching = "Watching"
	// TypeAccepted indicates whether a WatchPolicy is in effect.
	TypeAccepted = "Accepted"
)

// Reasons for Synced. Watching also uses ReasonWaitingForWatch.
const (
	ReasonReconcileSuccess = "ReconcileSuccess"
	ReasonReconcileError   = "ReconcileError"
	ReasonReconcilePaused  = "ReconcilePaused"
	// ReasonWaitingForWatch means that the watch on a required or composed kind has not synced yet.
	// The XR is enqueued when it has.
	ReasonWaitingForWatch = "WaitingForWatch"
	// ReasonWaitingForFunction means that a Function of the XR's pipeline is being installed.
	ReasonWaitingForFunction = "WaitingForFunction"
	// ReasonWaitingForComposite means that a claim's XR has not completed the claim's spec yet.
	ReasonWaitingForComposite = "WaitingForComposite"
	// ReasonCompositeFailed means that a claim's XR has failed on the claim's spec.
	ReasonCompositeFailed = "CompositeFailed"
)

// Reasons for Healthy on XRs and claims. The resources include the object itself.
const (
	ReasonResourcesHealthy = "ResourcesHealthy"
	ReasonResourcesPending = "ResourcesPending"
	ReasonResourcesFailing = "ResourcesFailing"
)

// Reasons for Stalled on XRs and claims.
const (
	// ReasonFatalResult means that a function returned a fatal result, and lacked no required resource.
	ReasonFatalResult = "FatalResult"
	// ReasonInvalidUpdate means that the API server rejected an update of a composed resource as invalid.
	ReasonInvalidUpdate = "InvalidUpdate"
	// ReasonLimitExceeded means that the XR is too large or too deep to be decoded.
	ReasonLimitExceeded = "LimitExceeded"
	// ReasonPipelineUnavailable means that the XR's Composition, revision or Function stays missing or unusable.
	ReasonPipelineUnavailable = "PipelineUnavailable"
)

// Reasons for Ready.
const (
	ReasonAvailable = "Available"
	ReasonCreating  = "Creating"
	ReasonDeleting  = "Deleting"
	// ReasonWaiting means that a claim's XR or connection Secret is not ready, or that a desired resource
	// of an XR is being deleted.
	ReasonWaiting = "Waiting"
)

// Reasons for DeletionsHeld, in order of precedence.
const (
	// ReasonInputsIncomplete means that the pipeline or the operator lacks an input that could prevent
	// the deletion.
	ReasonInputsIncomplete = "InputsIncomplete"
	// ReasonResourcesShared means that another managed resource has the same external resource.
	ReasonResourcesShared = "ResourcesShared"
	// ReasonResourcesProtected means that the resources store data, so their deletion needs a confirmation.
	ReasonResourcesProtected = "ResourcesProtected"
)

// Reasons for ClaimMissing.
const (
	ReasonClaimNotFound       = "ClaimNotFound"
	ReasonClaimNamesAnotherXR = "ClaimNamesAnotherXR"
)

// Reasons for Responsive.
const (
	ReasonWatchCircuitClosed = "WatchCircuitClosed"
	ReasonWatchCircuitOpen   = "WatchCircuitOpen"
)

// Reasons for Established and Offered.
const (
	ReasonWatchingCompositeResource    = "WatchingCompositeResource"
	ReasonTerminatingCompositeResource = "TerminatingCompositeResource"
	// ReasonInvalidDefinition means that the CRD cannot be generated or the API server rejected it.
	ReasonInvalidDefinition = "InvalidDefinition"
	// ReasonChangeRefused means that the XRD's schema would erase stored values, so its CRDs are not updated.
	ReasonChangeRefused = "ChangeRefused"
	// ReasonWaitingForCRD means that an XRD's CRD is not established yet or is being deleted.
	ReasonWaitingForCRD = "WaitingForCRD"
	// ReasonWaitingForInstances means that the XRD is being deleted, but still has XRs or claims.
	ReasonWaitingForInstances = "WaitingForInstances"

	ReasonWatchingCompositeResourceClaim    = "WatchingCompositeResourceClaim"
	ReasonTerminatingCompositeResourceClaim = "TerminatingCompositeResourceClaim"
)

// Reasons for ValidPipeline, and for custom conditions left unset because of a fatal result.
const (
	ReasonValidPipeline       = "ValidPipeline"
	ReasonMissingCapabilities = "MissingCapabilities"
	ReasonFatalError          = "FatalError"
)

// Reasons for Installed.
const (
	ReasonActivePackageRevision = "ActivePackageRevision"
	// ReasonInactivePackageRevision is also used for RuntimeHealthy on an inactive revision.
	ReasonInactivePackageRevision = "InactivePackageRevision"
	// ReasonUnpackingPackage means that the package's image cannot be pulled, verified or parsed.
	ReasonUnpackingPackage = "UnpackingPackage"
	// ReasonDevelopmentRuntime means that the user runs the function. Healthy also uses it.
	ReasonDevelopmentRuntime = "DevelopmentRuntime"
)

// Reasons for Healthy and RevisionHealthy.
const (
	ReasonHealthyPackageRevision       = "HealthyPackageRevision"
	ReasonUnhealthyPackageRevision     = "UnhealthyPackageRevision"
	ReasonUnknownPackageRevisionHealth = "UnknownPackageRevisionHealth"
)

// Reasons for RuntimeActive. Healthy and RevisionHealthy also use ReasonAwaitingActivation.
const (
	ReasonActiveRuntime      = "ActiveRuntime"
	ReasonAwaitingActivation = "AwaitingActivation"
)

// Reasons for Resolved.
const (
	ReasonDependencyResolutionSucceeded = "DependencyResolutionSucceeded"
	ReasonDependencyResolutionFailed    = "DependencyResolutionFailed"
)

// Reasons for Established on a ManagedResourceDefinition.
const (
	ReasonEstablishedManagedResource = "EstablishedManagedResource"
	ReasonPendingManagedResource     = "PendingManagedResource"
	ReasonInactiveManagedResource    = "InactiveManagedResource"
	ReasonTerminatingManagedResource = "TerminatingManagedResource"
)

// Reasons for Healthy on a ManagedResourceActivationPolicy.
const (
	ReasonRunning           = "Running"
	ReasonEncounteredErrors = "EncounteredErrors"
)

// Reasons for Accepted.
const (
	ReasonPolicyActive = "PolicyActive"
	// ReasonInvalidPolicy means that the WatchPolicy failed validation and is not in effect.
	ReasonInvalidPolicy = "InvalidPolicy"
	// ReasonDefinitionNotFound means that no XRD defines the kind of a RolloutPolicy's Composition.
	ReasonDefinitionNotFound = "DefinitionNotFound"
)

// Reasons for Converged and Watching.
const (
	ReasonTracked  = "Tracked"
	ReasonStarting = "Starting"
	// ReasonShardMissing means that the totals omit a shard.
	ReasonShardMissing = "ShardMissing"
	// ReasonNotEstablished means that the XRD has no controller because its CRD is not served.
	ReasonNotEstablished = "NotEstablished"
	// ReasonWatchesActive means that all needed watches are active.
	ReasonWatchesActive = "WatchesActive"
	ReasonWatchesFailed = "WatchesFailed"
)

// Conditions of Operations and CronOperations.
const (
	// TypeSucceeded is Unknown until an Operation has finished.
	TypeSucceeded = "Succeeded"
	// TypeScheduling indicates whether a CronOperation creates Operations.
	TypeScheduling = "Scheduling"
)

// Reasons for Succeeded.
const (
	ReasonPipelineRunning = "PipelineRunning"
	ReasonPipelineSuccess = "PipelineSuccess"
	ReasonPipelineError   = "PipelineError"
)

// Reasons for Scheduling.
const (
	ReasonScheduleActive  = "ScheduleActive"
	ReasonScheduleInvalid = "ScheduleInvalid"
	ReasonSchedulePaused  = "SchedulePaused"
)

// Reasons for Watching on a WatchOperation.
const (
	ReasonWatchActive = "WatchActive"
	ReasonWatchFailed = "WatchFailed"
	ReasonWatchPaused = "WatchPaused"
)

// IsSystemConditionType reports whether the type is reserved, so that functions cannot set it.
func IsSystemConditionType(conditionType string) bool {
	switch conditionType {
	case TypeSynced, TypeReady, TypeResponsive, TypeDeletionsHeld, TypeClaimMissing, TypeHealthy, TypeUpToDate,
		TypeReconciling, TypeStalled:
		return true
	}
	return false
}

// True returns a condition with status True.
func True(conditionType, reason string) Condition {
	return Condition{Type: conditionType, Status: corev1.ConditionTrue, Reason: reason}
}

// False returns a condition with status False.
func False(conditionType, reason, message string) Condition {
	return Condition{Type: conditionType, Status: corev1.ConditionFalse, Reason: reason, Message: message}
}

// Unknown returns a condition with status Unknown.
func Unknown(conditionType, reason, message string) Condition {
	return Condition{Type: conditionType, Status: corev1.ConditionUnknown, Reason: reason, Message: message}
}
