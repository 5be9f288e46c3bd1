# Maps every field of the CRDs and of the function protocol to a conformance case or a Go test
# (directory.TestName). fields_test.go checks that the mapping is complete and that the tests exist.
#
# List a field only under a test that would fail if the operator ignored it or, for an output field,
# did not set it. Fields without an effect belong in "Not implemented" in docs/migrate/compatibility.md.

# Functions by digest.
- test: test/integration.TestDigestsRunSideBySideAndAreCollectedSeparately
  fields:
  - Composition.spec.pipeline.function
  - CompositionRevision.spec.pipeline.function
  - Function.status.externalRevisionRefs.name
- test: test/integration.TestOperationWaitsForDigestWithoutFailing
  fields:
  - Operation.spec.pipeline.function
  - CronOperation.spec.operationTemplate.spec.pipeline.function
  - WatchOperation.spec.operationTemplate.spec.pipeline.function

# Packages and revisions. The kinds of an entry share one implementation of its fields.
- test: test/integration.TestSettingsApplyToEveryPackageKind
  kinds: [Provider, Configuration, Function, ProviderRevision, ConfigurationRevision, FunctionRevision]
  fields:
  - spec.packagePullSecrets
  - spec.skipDependencyResolution
  - spec.ignoreCrossplaneConstraints
  - status.conditions
  - status.appliedImageConfigRefs.name
  - status.appliedImageConfigRefs.reason
- test: test/integration.TestSettingsApplyToEveryPackageKind
  kinds: [Provider, Configuration, Function]
  fields:
  - spec.package
  - status.currentRevision
  - status.currentIdentifier
  - status.resolvedPackage
- test: test/integration.TestSettingsApplyToEveryPackageKind
  kinds: [ProviderRevision, ConfigurationRevision, FunctionRevision]
  fields:
  - spec.image
  - status.resolvedImage
  - status.capabilities
  - status.foundDependencies
  - status.installedDependencies
  - status.invalidDependencies
- test: test/integration.TestConfigurationLifecycle
  kinds: [Provider, Configuration, Function, ProviderRevision, ConfigurationRevision, FunctionRevision]
  fields:
  - spec.commonLabels
  - spec.commonAnnotations
- test: test/integration.TestConfigurationLifecycle
  kinds: [ProviderRevision, ConfigurationRevision, FunctionRevision]
  fields:
  - spec.revision
  - spec.desiredState
- test: test/integration.TestConfigurationLifecycle
  kinds: [ProviderRevision, ConfigurationRevision]
  fields:
  - status.objectRefs.apiVersion
  - status.objectRefs.kind
  - status.objectRefs.name
  - status.objectRefs.uid
- test: test/integration.TestManualActivationAndPause
  kinds: [Provider, Configuration, Function]
  fields:
  - spec.revisionActivationPolicy
- test: test/integration.TestOnlyPullPolicyAlwaysFollowsTag
  kinds: [Provider, Configuration, Function]
  fields:
  - spec.revisionHistoryLimit
- test: test/exclusive/pkg.TestFunctionsRunWithoutRegistry
  kinds: [Provider, Configuration, Function, ProviderRevision, ConfigurationRevision, FunctionRevision]
  fields:
  - spec.packagePullPolicy
- test: test/integration.TestProvidersShareServiceAccount
  kinds: [Provider, ProviderRevision]
  fields:
  - spec.runtimeConfigRef.name
- test: test/integration.TestProviderCertificates
  kinds: [ProviderRevision]
  fields:
  - spec.tlsServerSecretName
  - spec.tlsClientSecretName
  - status.tlsServerSecretName
  - status.tlsClientSecretName

# kstatus
- test: test/integration.TestKstatusFollowsPackages
  kinds: [Provider, Configuration, Function]
  fields:
  - status.observedGeneration
- test: test/integration.TestKstatusFollowsOperations
  kinds: [Operation, CronOperation, WatchOperation]
  fields:
  - status.observedGeneration
- test: test/integration.TestKstatusFollowsXRD
  fields:
  - CompositeResourceDefinition.status.observedGeneration

# Package dependencies and managed resources
- test: test/integration.TestMissingDependenciesAreInstalled
  fields:
  - Lock.packages.name
  - Lock.packages.apiVersion
  - Lock.packages.kind
  - Lock.packages.source
  - Lock.packages.version
  - Lock.packages.dependencies.apiVersion
  - Lock.packages.dependencies.kind
  - Lock.packages.dependencies.package
  - Lock.packages.dependencies.constraints
- test: test/integration.TestLegacyLockEntriesAreResolvedAndOrphansRemoved
  fields:
  - Lock.packages.type
  - Lock.packages.dependencies.type
- test: test/exclusive/pkg.TestDependencyVersionChangesAreOptIn
  fields:
  - Lock.status.conditions
- test: test/integration.TestActiveMRDMaintainsItsCRD
  fields:
  - ManagedResourceDefinition.status.conditions
  - ManagedResourceDefinition.spec.group
  - ManagedResourceDefinition.spec.names
  - ManagedResourceDefinition.spec.scope
  - ManagedResourceDefinition.spec.conversion
  - ManagedResourceDefinition.spec.preserveUnknownFields
  - ManagedResourceDefinition.spec.state
  - ManagedResourceDefinition.spec.versions.name
  - ManagedResourceDefinition.spec.versions.served
  - ManagedResourceDefinition.spec.versions.storage
  - ManagedResourceDefinition.spec.versions.deprecated
  - ManagedResourceDefinition.spec.versions.deprecationWarning
  - ManagedResourceDefinition.spec.versions.schema.openAPIV3Schema
  - ManagedResourceDefinition.spec.versions.subresources
  - ManagedResourceDefinition.spec.versions.additionalPrinterColumns
  - ManagedResourceDefinition.spec.versions.selectableFields
- test: test/exclusive/pkg.TestNarrowedPolicyAffectsOnlyNewDefinitions
  fields:
  - ManagedResourceActivationPolicy.spec.activate
  - ManagedResourceActivationPolicy.status.activated
  - ManagedResourceActivationPolicy.status.conditions

# Usages
- test: test/integration.TestSelectors
  fields:
  - Usage.spec.of.apiVersion
  - Usage.spec.of.kind
  - Usage.spec.of.resourceRef.name
  - Usage.spec.of.resourceSelector.matchLabels
  - Usage.spec.of.resourceSelector.matchControllerRef
  - Usage.spec.by.apiVersion
  - Usage.spec.by.kind
  - Usage.spec.by.resourceRef.name
  - Usage.spec.by.resourceSelector.matchLabels
  - Usage.spec.by.resourceSelector.matchControllerRef
  - Usage.spec.reason
  - Usage.spec.replayDeletion
  - Usage.status.conditions
  - ClusterUsage.spec.of.apiVersion
  - ClusterUsage.spec.of.kind
  - ClusterUsage.spec.of.resourceRef.name
  - ClusterUsage.spec.of.resourceSelector.matchLabels
  - ClusterUsage.spec.of.resourceSelector.matchControllerRef
  - ClusterUsage.spec.by.apiVersion
  - ClusterUsage.spec.by.kind
  - ClusterUsage.spec.by.resourceRef.name
  - ClusterUsage.spec.by.resourceSelector.matchLabels
  - ClusterUsage.spec.by.resourceSelector.matchControllerRef
  - ClusterUsage.spec.reason
  - ClusterUsage.spec.replayDeletion
  - ClusterUsage.status.conditions
- test: test/integration.TestUsageInOtherNamespace
  fields:
  - Usage.spec.of.resourceRef.namespace
  - Usage.spec.of.resourceSelector.namespace

# ImageConfigs
- test: internal/xpkg.TestConfigFor
  fields:
  - ImageConfig.spec.matchImages.prefix
  - ImageConfig.spec.matchImages.type
  - ImageConfig.spec.runtime.configRef.name
- test: internal/xpkg.TestCredentials
  fields:
  - ImageConfig.spec.registry.authentication.pullSecretRef.name
  - ImageConfig.spec.rewriteImage.prefix
- test: internal/xpkg/cosign.TestVerify
  fields:
  - ImageConfig.spec.verification.provider
  - ImageConfig.spec.verification.cosign.authorities.attestations.predicateType
  - ImageConfig.spec.verification.cosign.authorities.key.hashAlgorithm
  - ImageConfig.spec.verification.cosign.authorities.key.secretRef.key
  - ImageConfig.spec.verification.cosign.authorities.key.secretRef.name
  - ImageConfig.spec.verification.cosign.authorities.keyless.identities.issuer
  - ImageConfig.spec.verification.cosign.authorities.keyless.identities.issuerRegExp
  - ImageConfig.spec.verification.cosign.authorities.keyless.identities.subject
  - ImageConfig.spec.verification.cosign.authorities.keyless.identities.subjectRegExp
  - ImageConfig.spec.verification.cosign.authorities.keyless.insecureIgnoreSCT
- test: test/exclusive/pkg.TestMovedTagCannotBypassVerification
  fields:
  - ImageConfig.spec.verification.cosign.authorities.name

# XRDs
- case: an XRD controls a CRD with the same name
  fields:
  - CompositeResourceDefinition.spec.group
  - CompositeResourceDefinition.spec.scope
- case: a cluster-scoped XR composes in any scope
  fields:
  - CompositeResourceDefinition.spec.scope
- case: a CRD has the names and served versions of its XRD
  fields:
  - CompositeResourceDefinition.spec.names
  - CompositeResourceDefinition.spec.versions.served
- case: a CRD has the labels of its XRD and those of spec.metadata
  fields:
  - CompositeResourceDefinition.spec.metadata.labels
  - CompositeResourceDefinition.spec.metadata.annotations
- case: an XR kind has all of its versions
  fields:
  - CompositeResourceDefinition.spec.versions.name
  - CompositeResourceDefinition.spec.versions.referenceable
  - CompositeResourceDefinition.spec.versions.deprecated
  - CompositeResourceDefinition.spec.versions.deprecationWarning
- case: the CRD preserves the spec schema of the XRD
  fields:
  - CompositeResourceDefinition.spec.versions.schema.openAPIV3Schema
- case: the CRD has the default printer columns
  fields:
  - CompositeResourceDefinition.spec.versions.additionalPrinterColumns
- case: an XR kind can be scaled
  fields:
  - CompositeResourceDefinition.spec.versions.subresources.scale
- case: the CRD has the conversion settings of the XRD
  fields:
  - CompositeResourceDefinition.spec.conversion
- case: XRs default to the update policy of their XRD
  fields:
  - CompositeResourceDefinition.spec.defaultCompositionUpdatePolicy
- case: XRs default to the revision selector of their XRD
  fields:
  - CompositeResourceDefinition.spec.defaultCompositionRevisionSelector
- test: internal/composer/revision.TestDefaultRevisionSelector
  fields:
  - CompositeResourceDefinition.spec.defaultCompositionRevisionSelector
- test: internal/composer/selection.TestFindComposition
  fields:
  - CompositeResourceDefinition.spec.defaultCompositionRef.name
  - CompositeResourceDefinition.spec.enforcedCompositionRef.name
  - XR.spec.compositionRef.name
  - XR.spec.compositionSelector.matchLabels
- case: an XRD reports the Established condition
  fields:
  - CompositeResourceDefinition.status.conditions
  - CompositeResourceDefinition.status.controllers.compositeResourceType.apiVersion
  - CompositeResourceDefinition.status.controllers.compositeResourceType.kind

# Claims
- case: an XRD with claim names offers a claim kind
  fields:
  - CompositeResourceDefinition.spec.claimNames
  - CompositeResourceDefinition.spec.defaultCompositeDeletePolicy
  - CompositeResourceDefinition.status.controllers.compositeResourceClaimType.apiVersion
  - CompositeResourceDefinition.status.controllers.compositeResourceClaimType.kind
- case: a claim binds an existing XR and deletes it
  fields:
  - XR.spec.claimRef.apiVersion
  - XR.spec.claimRef.kind
  - XR.spec.claimRef.namespace
  - XR.spec.claimRef.name
- test: test/integration.TestFunctionsTargetConditionsAndEventsAtTheClaim
  fields:
  - XR.status.claimConditionTypes
  - RunFunctionResponse.conditions.target
  - RunFunctionResponse.results.target

# Fields that the operator adds to XRs
- test: internal/composer/revision.TestSelect
  fields:
  - XR.spec.compositionRevisionRef.name
  - XR.spec.compositionRevisionSelector.matchLabels
  - XR.spec.compositionUpdatePolicy
  - CompositionRevision.spec.revision
- case: a LegacyCluster XR has the Crossplane fields directly in spec
  fields:
  - XR.spec.resourceRefs.apiVersion
  - XR.spec.resourceRefs.kind
  - XR.spec.resourceRefs.name
  - XR.spec.resourceRefs.namespace
- case: a LegacyCluster XR publishes the connection details that its XRD lists
  fields:
  - XR.spec.writeConnectionSecretToRef.name
  - XR.spec.writeConnectionSecretToRef.namespace
  - XR.status.connectionDetails.lastPublishedTime
  - CompositeResourceDefinition.spec.connectionSecretKeys
  - RunFunctionResponse.desired.composite.connection_details
- test: test/integration.TestPruneOfRenamedNestedXRKeepsImportedData
  fields:
  - XR.status.deletionHolds.id
  - XR.status.deletionHolds.composition
  - XR.status.deletionHolds.xr.apiVersion
  - XR.status.deletionHolds.xr.kind
  - XR.status.deletionHolds.xr.namespace
  - XR.status.deletionHolds.xr.name
  - XR.status.deletionHolds.xr.uid
  - XR.status.deletionHolds.resources.apiVersion
  - XR.status.deletionHolds.resources.kind
  - XR.status.deletionHolds.resources.namespace
  - XR.status.deletionHolds.resources.name
  - XR.status.deletionHolds.resources.uid
  - XR.status.deletionHolds.resources.resourceName
  - XR.status.deletionHolds.resources.externalName
  - XR.status.deletionHolds.resources.below
  - XR.status.deletionHolds.resources.reason
  - XR.status.deletionHolds.resources.shared
  - XR.status.deletionHolds.resources.effect
- test: test/integration.TestSwitchingCompositionsDoesNotEvadeTheRuleForTheFormerOne
  fields:
  - XR.status.deletionHolds.resources.composition
- test: test/integration.TestChangeOfKindKeepsDataAndAccess
  fields:
  - XR.status.deletionHolds.resources.replaced
- case: an XR is Synced and Ready
  fields:
  - XR.status.conditions
- case: a reconcile can be requested, and is acknowledged
  fields:
  - XR.status.lastHandledReconcileAt
- case: an XR records its deletion policy even if the pipeline fails
  fields:
  - XR.status.crossplane.deletionPolicy
  - Composition.spec.deletionPolicy
  - CompositionRevision.spec.deletionPolicy
- test: test/integration.TestHealthFollowsTheXRD
  fields:
  - XR.status.observedGeneration

# Compositions. XRs run the pipeline of a revision, so these cases cover both kinds.
- case: a Composition of another kind is not used
  fields:
  - Composition.spec.compositeTypeRef.kind
- case: a Composition for another API version is not used
  fields:
  - Composition.spec.compositeTypeRef.apiVersion
- case: a Composition must use Pipeline mode
  fields:
  - Composition.spec.mode
- test: controllers/composition.TestSnapshotCopiesTheCompositionSpec
  fields:
  - CompositionRevision.spec.mode
  - CompositionRevision.spec.compositeTypeRef.apiVersion
  - CompositionRevision.spec.compositeTypeRef.kind
- test: test/e2e/sharding.TestUnusedRevisionsAreCollected
  fields:
  - Composition.spec.unusedRevisionHistoryLimit
- test: internal/composer/revision.TestCheckUsable
  fields:
  - CompositionRevision.status.conditions
- case: writeConnectionSecretsToNamespace sets the connection Secret of an XR once
  fields:
  - Composition.spec.writeConnectionSecretsToNamespace
  - CompositionRevision.spec.writeConnectionSecretsToNamespace
- case: an event has the reason of the result and names the step
  fields:
  - Composition.spec.pipeline.step
  - CompositionRevision.spec.pipeline.step
  - RunFunctionResponse.results.reason
- case: an XR reports a missing function and recovers when it is installed
  fields:
  - Composition.spec.pipeline.functionRef.name
  - CompositionRevision.spec.pipeline.functionRef.name
- case: a function gets its input
  fields:
  - Composition.spec.pipeline.input
  - CompositionRevision.spec.pipeline.input
  - RunFunctionRequest.input
- case: a function gets credentials
  fields:
  - Composition.spec.pipeline.credentials.name
  - Composition.spec.pipeline.credentials.source
  - Composition.spec.pipeline.credentials.secretRef.name
  - Composition.spec.pipeline.credentials.secretRef.namespace
  - CompositionRevision.spec.pipeline.credentials.name
  - CompositionRevision.spec.pipeline.credentials.source
  - CompositionRevision.spec.pipeline.credentials.secretRef.name
  - CompositionRevision.spec.pipeline.credentials.secretRef.namespace
  - RunFunctionRequest.credentials.credential_data.data
- case: every kind of requirement selects by name, labels and namespace
  fields:
  - Composition.spec.pipeline.requirements.requiredResources.requirementName
  - Composition.spec.pipeline.requirements.requiredResources.apiVersion
  - Composition.spec.pipeline.requirements.requiredResources.kind
  - Composition.spec.pipeline.requirements.requiredResources.name
  - Composition.spec.pipeline.requirements.requiredResources.namespace
  - Composition.spec.pipeline.requirements.requiredResources.matchLabels
  - CompositionRevision.spec.pipeline.requirements.requiredResources.requirementName
  - CompositionRevision.spec.pipeline.requirements.requiredResources.apiVersion
  - CompositionRevision.spec.pipeline.requirements.requiredResources.kind
  - CompositionRevision.spec.pipeline.requirements.requiredResources.name
  - CompositionRevision.spec.pipeline.requirements.requiredResources.namespace
  - CompositionRevision.spec.pipeline.requirements.requiredResources.matchLabels
  - RunFunctionResponse.requirements.resources.api_version
  - RunFunctionResponse.requirements.resources.kind
  - RunFunctionResponse.requirements.resources.match_name
  - RunFunctionResponse.requirements.resources.match_labels.labels
  - RunFunctionResponse.requirements.resources.namespace
  - RunFunctionResponse.requirements.extra_resources.api_version
  - RunFunctionResponse.requirements.extra_resources.kind
  - RunFunctionResponse.requirements.extra_resources.match_name
  - RunFunctionResponse.requirements.extra_resources.match_labels.labels
  - RunFunctionResponse.requirements.extra_resources.namespace
- case: a function receives the schema that its pipeline step requires
  fields:
  - Composition.spec.pipeline.requirements.requiredSchemas.requirementName
  - Composition.spec.pipeline.requirements.requiredSchemas.apiVersion
  - Composition.spec.pipeline.requirements.requiredSchemas.kind
  - CompositionRevision.spec.pipeline.requirements.requiredSchemas.requirementName
  - CompositionRevision.spec.pipeline.requirements.requiredSchemas.apiVersion
  - CompositionRevision.spec.pipeline.requirements.requiredSchemas.kind
- case: a function gets an EnvironmentConfig
  fields:
  - EnvironmentConfig.data

# Function protocol
- case: a request has a tag
  fields:
  - RunFunctionRequest.meta.tag
- case: a request lists the supported capabilities
  fields:
  - RunFunctionRequest.meta.capabilities
- case: a function receives the observed XR
  fields:
  - RunFunctionRequest.observed.composite.resource
- case: a function receives the connection details of a LegacyCluster XR
  fields:
  - RunFunctionRequest.observed.composite.connection_details
- case: a function receives the observed composed resources
  fields:
  - RunFunctionRequest.observed.resources.resource
- case: a function receives the connection details of composed resources
  fields:
  - RunFunctionRequest.observed.resources.connection_details
- case: each step receives the desired state from the previous step
  fields:
  - RunFunctionRequest.desired.resources.resource
- case: a step receives the readiness, status and connection details that the previous step desired
  fields:
  - RunFunctionRequest.desired.composite.resource
  - RunFunctionRequest.desired.composite.ready
  - RunFunctionRequest.desired.composite.connection_details
  - RunFunctionRequest.desired.resources.ready
  - RunFunctionRequest.desired.resources.connection_details
  - RunFunctionResponse.desired.resources.connection_details
- case: each step receives the context from the previous step
  fields:
  - RunFunctionRequest.context
  - RunFunctionResponse.context
- case: a function gets an object that it requires by name, and its changes
  fields:
  - RunFunctionRequest.required_resources.items.resource
- case: a function can use the deprecated extra resources
  fields:
  - RunFunctionRequest.extra_resources.items.resource
- case: a function gets the schema of a kind
  fields:
  - RunFunctionRequest.required_schemas.openapi_v3
  - RunFunctionResponse.requirements.schemas.api_version
  - RunFunctionResponse.requirements.schemas.kind
- test: internal/function/runner.TestFunctionIsCalledOncePerTTL
  fields:
  - RunFunctionResponse.meta.ttl
- case: a status field that functions no longer set is removed
  fields:
  - RunFunctionResponse.desired.composite.resource
- case: a pipeline can mark an XR ready despite unready resources
  fields:
  - RunFunctionResponse.desired.composite.ready
- case: a field that a function stops returning is removed
  fields:
  - RunFunctionResponse.desired.resources.resource
- case: an XR is not Ready until all composed resources are ready
  fields:
  - RunFunctionResponse.desired.resources.ready
- case: results are recorded as events on the XR
  fields:
  - RunFunctionResponse.results.severity
  - RunFunctionResponse.results.message
- case: a function sets conditions of the XR
  fields:
  - RunFunctionResponse.conditions.type
  - RunFunctionResponse.conditions.status
  - RunFunctionResponse.conditions.reason
  - RunFunctionResponse.conditions.message

# Functions and FunctionRevisions
- test: controllers/pkg/runtime.TestDeploymentMeetsRuntimeContract
  fields:
  - Function.spec.package
  - FunctionRevision.spec.image
  - Function.spec.packagePullPolicy
  - Function.spec.packagePullSecrets
  - FunctionRevision.spec.packagePullPolicy
  - FunctionRevision.spec.packagePullSecrets
- test: internal/function.TestActiveRevision
  fields:
  - FunctionRevision.spec.desiredState
  - FunctionRevision.spec.revision
- test: controllers/pkg/runtime.TestDeploymentMountsTheNamedServerSecret
  fields:
  - FunctionRevision.spec.tlsServerSecretName
- test: controllers/pkg/runtime.TestPublishEndpointUsesLiveRead
  fields:
  - FunctionRevision.status.conditions
  - FunctionRevision.status.revisionEndpoint
- test: controllers/pkg/runtime.TestEndpointNamesTheSharedService
  fields:
  - FunctionRevision.status.endpoint
- test: controllers/pkg/runtime.TestRevisionStatusReportsServerSecret
  fields:
  - FunctionRevision.status.resolvedImage
  - FunctionRevision.status.tlsServerSecretName
- test: controllers/composition.TestValidPipeline
  fields:
  - FunctionRevision.status.capabilities

# DeploymentRuntimeConfigs
- test: test/integration.TestImageConfigSelectsRuntimeConfigWithFixedNames
  fields:
  - DeploymentRuntimeConfig.spec.deploymentTemplate.metadata.name
  - DeploymentRuntimeConfig.spec.serviceTemplate.metadata.name
- test: test/integration.TestDeploymentRuntimeConfigIsApplied
  fields:
  - Function.spec.runtimeConfigRef.name
  - FunctionRevision.spec.runtimeConfigRef.name
  - DeploymentRuntimeConfig.spec.deploymentTemplate.spec
  - DeploymentRuntimeConfig.spec.serviceAccountTemplate.metadata.name
- test: controllers/pkg/runtime.TestDeploymentPreservesRuntimeConfig
  fields:
  - DeploymentRuntimeConfig.spec.deploymentTemplate.metadata.labels
  - DeploymentRuntimeConfig.spec.deploymentTemplate.metadata.annotations
- test: controllers/pkg/runtime.TestServiceAndServiceAccountTemplateMetadata
  fields:
  - DeploymentRuntimeConfig.spec.serviceTemplate.metadata.labels
  - DeploymentRuntimeConfig.spec.serviceTemplate.metadata.annotations
  - DeploymentRuntimeConfig.spec.serviceAccountTemplate.metadata.labels
  - DeploymentRuntimeConfig.spec.serviceAccountTemplate.metadata.annotations

# Operations
- test: test/integration.TestPipeline
  kinds: [Operation, CronOperation.spec.operationTemplate, WatchOperation.spec.operationTemplate]
  fields:
  - spec.mode
  - spec.pipeline.step
  - spec.pipeline.functionRef.name
  - spec.pipeline.input
  - spec.pipeline.credentials.name
  - spec.pipeline.credentials.source
  - spec.pipeline.credentials.secretRef.name
  - spec.pipeline.credentials.secretRef.namespace
  - spec.pipeline.requirements.requiredResources.requirementName
  - spec.pipeline.requirements.requiredResources.apiVersion
  - spec.pipeline.requirements.requiredResources.kind
  - spec.pipeline.requirements.requiredResources.name
  - spec.pipeline.requirements.requiredResources.namespace
  - spec.pipeline.requirements.requiredResources.matchLabels
  - spec.pipeline.requirements.requiredSchemas.requirementName
  - spec.pipeline.requirements.requiredSchemas.apiVersion
  - spec.pipeline.requirements.requiredSchemas.kind
- test: test/integration.TestPipeline
  fields:
  - RunFunctionResponse.output
  - Operation.status.conditions
  - Operation.status.pipeline.step
  - Operation.status.pipeline.output
  - Operation.status.appliedResourceRefs.apiVersion
  - Operation.status.appliedResourceRefs.kind
  - Operation.status.appliedResourceRefs.namespace
  - Operation.status.appliedResourceRefs.name
- test: test/integration.TestPipeline
  kinds: [CronOperation, WatchOperation]
  fields:
  - spec.operationTemplate.metadata.labels
  - spec.operationTemplate.metadata.annotations
  - spec.operationTemplate.spec.retryLimit
  - status.lastScheduleTime
  - status.lastSuccessfulTime
- test: test/exclusive/operation.TestOperationBackoff
  kinds: [Operation]
  fields:
  - spec.retryLimit
  - status.failures
- test: test/exclusive/operation.TestCronOutage
  kinds: [CronOperation]
  fields:
  - spec.schedule
  - spec.startingDeadlineSeconds
  - status.conditions
- test: test/exclusive/operation.TestCronForbid
  kinds: [CronOperation]
  fields:
  - spec.concurrencyPolicy
  - status.runningOperationRefs.name
- test: test/exclusive/operation.TestCronHistoryAndReplace
  kinds: [CronOperation]
  fields:
  - spec.successfulHistoryLimit
  - spec.failedHistoryLimit
- test: test/integration.TestWatchSelection
  kinds: [WatchOperation]
  fields:
  - spec.watch.apiVersion
  - spec.watch.kind
  - spec.watch.namespace
  - spec.watch.matchLabels
  - spec.successfulHistoryLimit
  - status.conditions
  - status.watchingResources
- test: test/integration.TestWatchConcurrencyPolicies
  kinds: [WatchOperation]
  fields:
  - spec.concurrencyPolicy
  - spec.failedHistoryLimit
  - status.runningOperationRefs.name

# WatchPolicies
- test: internal/engine/storepolicy.TestReactToFiltersChangesOfTheSelectedKind
  fields:
  - WatchPolicy.spec.kinds.group
  - WatchPolicy.spec.kinds.kind
  - WatchPolicy.spec.reactTo
- test: test/exclusive/safeguards.TestHoldOutlastsFunctionUpgradeAndRestart
  fields:
  - DependencyWatchStatus.status.heldDeletions
- test: internal/xr/protect.TestRulesSelectResources
  fields:
  - ProtectionPolicy.spec.protect.kinds.group
  - ProtectionPolicy.spec.protect.kinds.kind
  - ProtectionPolicy.spec.protect.selector
  - ProtectionPolicy.spec.protect.namespaces
  - ProtectionPolicy.spec.protect.composition
  - ProtectionPolicy.spec.protect.resourceName
  - ProtectionPolicy.spec.protect.managedResources
  - ProtectionPolicy.spec.exempt.kinds.group
  - ProtectionPolicy.spec.exempt.kinds.kind
  - ProtectionPolicy.spec.exempt.selector
  - ProtectionPolicy.spec.exempt.namespaces
  - ProtectionPolicy.spec.exempt.composition
  - ProtectionPolicy.spec.exempt.resourceName
  - ProtectionPolicy.spec.exempt.managedResources
- test: test/exclusive/operator.TestWatchPolicyControlsCachingAndTriggers
  fields:
  - WatchPolicy.spec.store
  - WatchPolicy.spec.ignore
  - WatchPolicy.status.conditions
- test: test/exclusive/composite.TestWatchPolicyAllowsSecretsAcrossNamespaces
  fields:
  - WatchPolicy.spec.requirableFrom
- test: test/exclusive/admission.TestDeletionWarningsAndDenials
  fields:
  - WatchPolicy.spec.deletion
- test: controllers/watchpolicy.TestStatusSumsUsage
  fields:
  - WatchPolicy.status.kinds.apiVersion
  - WatchPolicy.status.kinds.kind
  - WatchPolicy.status.kinds.objects
  - WatchPolicy.status.objects
  - WatchPolicy.status.storedBytes
  - WatchPolicy.status.omittedBytes
  - WatchPolicy.status.reads.hits
  - WatchPolicy.status.reads.misses
  - WatchPolicy.status.reads.liveReads
  - WatchPolicy.status.reads.evictions
  - WatchPolicy.status.reads.cachedBytes
- test: controllers/watchpolicy.TestStatusSumsShards
  fields:
  - WatchPolicy.status.shards.name
  - WatchPolicy.status.shards.missing
  - WatchPolicy.status.shards.kinds.apiVersion
  - WatchPolicy.status.shards.kinds.kind
  - WatchPolicy.status.shards.kinds.objects
  - WatchPolicy.status.shards.objects
  - WatchPolicy.status.shards.storedBytes
  - WatchPolicy.status.shards.omittedBytes
  - WatchPolicy.status.shards.reads.hits
  - WatchPolicy.status.shards.reads.misses
  - WatchPolicy.status.shards.reads.liveReads
  - WatchPolicy.status.shards.reads.evictions
  - WatchPolicy.status.shards.reads.cachedBytes
# The first test covers the conversion to a store.Policy, and the others cover its effect.
- test: internal/engine/storepolicy.TestCompileCopiesSettings
  fields:
  - WatchPolicy.spec.retain
  - WatchPolicy.spec.cacheBytes
  - WatchPolicy.spec.minInterval
  - WatchPolicy.spec.namespaces
  - WatchPolicy.spec.selector.matchLabels
  - WatchPolicy.spec.selector.matchFields
- test: internal/engine/store.TestProjectedRetainsFields
  fields:
  - WatchPolicy.spec.retain
- test: internal/engine/store.TestObjectCacheIsBounded
  fields:
  - WatchPolicy.spec.cacheBytes
- test: test/exclusive/engine.TestMinIntervalCoalescesChanges
  fields:
  - WatchPolicy.spec.minInterval
- test: test/exclusive/engine.TestNamespacedPolicyNeedsOnlyRoles
  fields:
  - WatchPolicy.spec.namespaces
- test: test/exclusive/engine.TestReadOutsidePolicySelectionIsForbidden
  fields:
  - WatchPolicy.spec.selector.matchLabels
- test: test/exclusive/engine.TestPolicyDoesNotApplyToXRKinds
  fields:
  - WatchPolicy.spec.selector.matchFields

# DependencyWatchStatuses
- test: controllers/watchstatus.TestStatusOf
  fields:
  - DependencyWatchStatus.status.conditions
  - DependencyWatchStatus.status.compositeType.apiVersion
  - DependencyWatchStatus.status.compositeType.kind
  - DependencyWatchStatus.status.composites.known
  - DependencyWatchStatus.status.composites.tracked
  - DependencyWatchStatus.status.composites.synced
  - DependencyWatchStatus.status.composites.ready
  - DependencyWatchStatus.status.composites.healthy
  - DependencyWatchStatus.status.composites.unhealthy
  - DependencyWatchStatus.status.references.total
  - DependencyWatchStatus.status.references.composed
  - DependencyWatchStatus.status.references.required
  - DependencyWatchStatus.status.references.byName
  - DependencyWatchStatus.status.references.byLabels
  - DependencyWatchStatus.status.watches.wanted
  - DependencyWatchStatus.status.watches.active
  - DependencyWatchStatus.status.watches.failed
  - DependencyWatchStatus.status.kinds.apiVersion
  - DependencyWatchStatus.status.kinds.kind
  - DependencyWatchStatus.status.kinds.references
  - DependencyWatchStatus.status.kinds.dependents
  - DependencyWatchStatus.status.kinds.watch
  - DependencyWatchStatus.status.kinds.store
  - DependencyWatchStatus.status.kinds.objects
  - DependencyWatchStatus.status.kinds.message
- test: controllers/watchstatus.TestClusterStatusOf
  fields:
  - DependencyWatchStatus.status.sharedWatches.apiVersion
  - DependencyWatchStatus.status.sharedWatches.kind
  - DependencyWatchStatus.status.sharedWatches.state
  - DependencyWatchStatus.status.sharedWatches.objects
  - DependencyWatchStatus.status.sharedWatches.controllers
  - DependencyWatchStatus.status.sharedWatches.message
  - DependencyWatchStatus.status.objects
  - DependencyWatchStatus.status.trackerBytes
  - DependencyWatchStatus.status.operator.version
  - DependencyWatchStatus.status.operator.leader
- test: controllers/watchstatus.TestKindsAreLimited
  fields:
  - DependencyWatchStatus.status.kindsOmitted
  - DependencyWatchStatus.status.sharedWatchesOmitted
- test: controllers/watchstatus.TestPublish
  fields:
  - DependencyWatchStatus.status.lastPublishedTime

# Rollouts.
- test: internal/rollout.TestStepsRunInOrder
  fields:
  - RolloutPolicy.spec.compositionRef.name
  - RolloutPolicy.spec.steps.selector
  - RolloutPolicy.spec.steps.percent
  - RolloutPolicy.spec.steps.soak
  - RolloutPolicy.spec.steps.approval
  - RolloutPolicy.spec.approval.step
  - RolloutPolicy.status.conditions
  - RolloutPolicy.status.soakStartedAt
- test: internal/rollout.TestNamespaceSelectorIgnoresTheLabelsOfXRs
  fields:
  - RolloutPolicy.spec.steps.namespaceSelector
- test: internal/rollout.TestPropertiesHoldForAnyOrderOfEvents
  fields:
  - RolloutPolicy.spec.maxInFlight
- test: internal/rollout.TestToleratedFailureIsReplacedByAnotherCanary
  fields:
  - RolloutPolicy.spec.maxFailed
  - RolloutPolicy.spec.steps.count
- test: internal/rollout.TestCanaryThatStaysPendingFailsAtTheDeadline
  fields:
  - RolloutPolicy.spec.progressDeadline
- test: internal/rollout.TestSettlingTimeStartsAgainAfterEachLapse
  fields:
  - RolloutPolicy.spec.settlingTime
- test: internal/rollout.TestRollback
  fields:
  - RolloutPolicy.spec.onFailure
  - RolloutPolicy.spec.abort.revision
- test: internal/rollout.TestPausedOrInvalidPolicyMovesNoXR
  fields:
  - RolloutPolicy.spec.paused
- test: internal/rollout.TestFailureAfterCompletionDoesNotHalt
  fields:
  - RolloutPolicy.status.completedAt
- test: internal/rollout.TestUnhealthyFleetStopsAtTheFirstXRThatDoesNotRecover
  fields:
  - RolloutPolicy.spec.approval.allowUnhealthy
- test: internal/rollout.TestApprovalCoversOnlyTheResourceNamesThatItLists
  fields:
  - RolloutPolicy.spec.approval.deletions
- test: internal/rollout.TestApprovalOfDeletionsLastsForOneRollout
  fields:
  - RolloutPolicy.spec.approval.rollout
- test: internal/rollout.TestWaiverOfFailedPreviewsKeepsTheGate
  fields:
  - RolloutPolicy.spec.approval.waivePreviews
- test: internal/rollout.TestExcludingANamespaceLetsTheRolloutFinish
  fields:
  - RolloutPolicy.spec.excludedNamespaces
- test: test/e2e/plugin.TestRolloutCommandsExplainConsumers
  fields:
  - RolloutPolicy.status.consumers
  - RolloutPolicy.status.deletions.started
- test: internal/rollout.TestFullApprovalRepairsABrokenFleetWithoutStepsSoaksOrTrials
  fields:
  - RolloutPolicy.spec.approval.full
- test: internal/rollout.TestTrialReportsWhatItWaitsForAndUntilWhen
  fields:
  - RolloutPolicy.status.awaited.for
  - RolloutPolicy.status.awaited.until
- test: internal/rollout.TestOnlyTheFirstTrialOfAStepIncludesConsumers
  fields:
  - RolloutPolicy.status.consumersPassed
- test: internal/rollout.TestRollbackActsOnlyOnTheFailureOfAnXROnTrial
  fields:
  - RolloutPolicy.status.moves.afterTrial
  - RolloutPolicy.status.failures.ownFailure
  - RolloutPolicy.status.moves.ownFailure
- test: internal/rollout.TestHaltCallsOnlyProtectedResourcesDataAndCountsTheXRsThatSkipARevision
  fields:
  - RolloutPolicy.status.skipping
- test: internal/rollout.TestFixHasToDesireAgainWhatTheTrialHasLost
  fields:
  - RolloutPolicy.status.moves.trialStartedAt
- test: internal/composer/deletion.TestListingMarksADeletedResourceThatExistsAgain
  fields:
  - XR.status.crosswatch.deletions.recreated
- test: controllers/composite.TestRecordsHaveTheLastLossOfHealthAndTheEndOfAPause
  fields:
  - XR.status.crosswatch.healthLostAt
- test: test/integration.TestAdmissionPolicyAndOperatorGiveTheSameDenial
  fields:
  - XR.status.crosswatch.protectedData.count
  - XR.status.crosswatch.protectedData.resources
- test: internal/rollout.TestAbortReturnsOnlyTheMovedXRsAndEachOnce
  fields:
  - XR.status.crosswatch.revision.name
  - XR.status.crosswatch.revision.content
  - XR.status.crosswatch.revision.reason
  - XR.status.crosswatch.revision.from
  - XR.status.crosswatch.revision.leftAt
  - XR.status.crosswatch.revision.startedAt
  - XR.status.crosswatch.revision.checksum
- test: controllers/composite.TestDeletionIsStoredBeforeItHappens
  fields:
  - XR.status.crosswatch.deletions.apiVersion
  - XR.status.crosswatch.deletions.kind
  - XR.status.crosswatch.deletions.namespace
  - XR.status.crosswatch.deletions.name
  - XR.status.crosswatch.deletions.uid
  - XR.status.crosswatch.deletions.resourceName
  - XR.status.crosswatch.deletions.effect
  - XR.status.crosswatch.deletions.state
  - XR.status.crosswatch.deletions.startedAt
  - XR.status.crosswatch.deletions.dueAt
- test: internal/composer/deletion.TestListingDescribesTheDataBelowANestedXR
  fields:
  - XR.status.crosswatch.deletions.protected
- test: internal/composer/deletion.TestListingRepeatsTheDeletionsOfNestedXRsUnlessAPauseHasStoppedThem
  fields:
  - XR.status.crosswatch.deletions.of
- test: internal/rollout.TestPolicyWithoutStatusHolds
  fields:
  - RolloutPolicy.status.mixedFleet
- test: internal/rollout.TestUnhealthyXRCannotFailAndPassesWhenItRecovers
  fields:
  - RolloutPolicy.status.moves.recovering
- test: internal/rollout.TestStatusDescribesTheRollout
  fields:
  - RolloutPolicy.spec.onDeletion
  - RolloutPolicy.status.observedGeneration
  - RolloutPolicy.status.phase
  - RolloutPolicy.status.stableRevision
  - RolloutPolicy.status.targetRevision
  - RolloutPolicy.status.step
  - RolloutPolicy.status.changedInStep
  - RolloutPolicy.status.total
  - RolloutPolicy.status.updated
  - RolloutPolicy.status.inFlight
  - RolloutPolicy.status.failed
  - RolloutPolicy.status.startedAt
  - RolloutPolicy.status.stepStartedAt
  - RolloutPolicy.status.lastHandledReconcileAt
  - RolloutPolicy.status.moves.namespace
  - RolloutPolicy.status.moves.name
  - RolloutPolicy.status.moves.uid
  - RolloutPolicy.status.moves.revision
  - RolloutPolicy.status.moves.reason
  - RolloutPolicy.status.moves.startedAt
  - RolloutPolicy.status.moves.healthySince
  - RolloutPolicy.status.moves.settledAt
  - RolloutPolicy.status.moves.withConsumers
  - RolloutPolicy.status.moves.consumer.apiVersion
  - RolloutPolicy.status.moves.consumer.kind
  - RolloutPolicy.status.moves.consumer.namespace
  - RolloutPolicy.status.moves.consumer.name
  - RolloutPolicy.status.resumedAt
  - RolloutPolicy.status.deletions.needsPrune
  - RolloutPolicy.status.moves.failure
  - RolloutPolicy.status.failures.namespace
  - RolloutPolicy.status.failures.name
  - RolloutPolicy.status.failures.reason
  - RolloutPolicy.status.failures.message
  - RolloutPolicy.status.history.revision
  - RolloutPolicy.status.history.phase
  - RolloutPolicy.status.history.startedAt
  - RolloutPolicy.status.history.endedAt
  - RolloutPolicy.status.history.updated
  - RolloutPolicy.status.history.failed
  - RolloutPolicy.status.behind
  - RolloutPolicy.status.deletions.effect
  - RolloutPolicy.status.deletions.example.apiVersion
  - RolloutPolicy.status.deletions.example.kind
  - RolloutPolicy.status.deletions.example.name
  - RolloutPolicy.status.deletions.example.namespace
  - RolloutPolicy.status.deletions.kind
  - RolloutPolicy.status.deletions.protected
  - RolloutPolicy.status.deletions.resourceName
  - RolloutPolicy.status.deletions.state
  - RolloutPolicy.status.deletions.tenant
  - RolloutPolicy.status.deletions.total
  - RolloutPolicy.status.failures.consumer.apiVersion
  - RolloutPolicy.status.failures.consumer.kind
  - RolloutPolicy.status.failures.consumer.name
  - RolloutPolicy.status.failures.consumer.namespace
  - RolloutPolicy.status.failures.tenant
  - RolloutPolicy.status.history.id
  - RolloutPolicy.status.id
  - RolloutPolicy.status.moves.arrivedAt
  - RolloutPolicy.status.moves.content
  - RolloutPolicy.status.moves.failingSince
  - RolloutPolicy.status.moves.from
  - RolloutPolicy.status.moves.leftAt
  - RolloutPolicy.status.moves.suspect
  - RolloutPolicy.status.moves.tenant
  - RolloutPolicy.status.moves.waitingSince
  - RolloutPolicy.status.observedRevision
  - RolloutPolicy.status.origin
  - RolloutPolicy.status.revisions.content
  - RolloutPolicy.status.revisions.failed
  - RolloutPolicy.status.revisions.name
  - RolloutPolicy.status.revisions.since
  - RolloutPolicy.status.revisions.state
  - RolloutPolicy.status.skipped.ownFailure
  - RolloutPolicy.status.skipped.consumer.apiVersion
  - RolloutPolicy.status.skipped.consumer.kind
  - RolloutPolicy.status.skipped.consumer.name
  - RolloutPolicy.status.skipped.consumer.namespace
  - RolloutPolicy.status.skipped.message
  - RolloutPolicy.status.skipped.name
  - RolloutPolicy.status.skipped.namespace
  - RolloutPolicy.status.skipped.reason
  - RolloutPolicy.status.skipped.tenant
  - RolloutPolicy.status.stableContent
  - RolloutPolicy.status.stepsHash
  - RolloutPolicy.status.unhealthy
- test: test/integration.TestRolloutHaltsAtTheCanaryAndCompletesWithAFix
  fields:
  - RolloutPolicy.status.definition
