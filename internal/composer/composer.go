// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/types/known/structpb"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/deletion"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	functionrunner "github.com/crosswatch-io/crosswatch/internal/function/runner"
	"github.com/crosswatch-io/crosswatch/internal/kube/adopt"
	"github.com/crosswatch-io/crosswatch/internal/kube/apply"
	"github.com/crosswatch-io/crosswatch/internal/redact"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/protect"
)

// Objects reads one kind from its informer. Get returns a shared, read-only object, or nil if it
// does not exist. It calls the API server only if the full object is not cached.
type Objects interface {
	Get(ctx context.Context, namespace, name string) (*unstructured.Unstructured, error)
	Resource() schema.GroupVersionResource
	Namespaced() bool
	// Epoch identifies the informer; see apply.Request.Epoch.
	Epoch() uint64
}

// CachedObjects is an optional extension of Objects that saves repeated work.
type CachedObjects interface {
	// Converted returns the result of pipeline.AsVersionedStruct for an object, or nil if it has none.
	Converted(obj *unstructured.Unstructured) *structpb.Struct
	// Wrote receives the API server's response to a write, and must not modify it.
	Wrote(obj *unstructured.Unstructured)
}

// A Recorder records a dependency of an XR and starts the kind's watch before it returns a reader.
// If the watch fails, the error is an *apierror.WatchError and the dependency is still recorded.
type Recorder interface {
	functionrunner.SeedSource
	Require(ctx context.Context, r dependency.Requirement) (pipeline.Reader, error)
	Depend(ctx context.Context, composed dependency.Reference) (Objects, error)
	// Probe returns the version in which to watch the reference's kind, or "" if it is not served.
	// With checkAccess, it fails if the operator cannot list the kind. It records no dependency and
	// starts no watch.
	Probe(ctx context.Context, ref dependency.Reference, checkAccess bool) (version string, err error)
	// Scope reports whether a kind is namespaced, if that is known. It records no dependency and
	// starts no watch.
	Scope(ctx context.Context, gvk schema.GroupVersionKind) (namespaced, known bool)
	// ControlledBy returns the cached objects of all watched kinds whose controller has the UID,
	// oldest first. They are shared and may contain metadata only. No dependency is recorded.
	ControlledBy(owner types.UID) []*unstructured.Unstructured
	// TrackedObjects returns the single objects of watched kinds that this reconcile and the XR's
	// previous ones have recorded. No dependency is recorded.
	TrackedObjects() []dependency.ResolvedReference
	// ValidateCaches returns an error if this reconcile may have read from an invalid cache. With
	// deleting, it checks against the API server.
	ValidateCaches(ctx context.Context, deleting bool) error
}

// A StepRunner calls a step's function until its requirements are satisfied.
type StepRunner interface {
	Run(ctx context.Context, step functionrunner.Step) (*pipeline.StepResult, error)
	// Evict drops the XR's cached responses. It may be called concurrently.
	Evict(xr types.UID)
	// Forget drops all state of a deleted XR.
	Forget(xr types.UID)
}

// ErrUnconfirmed makes Compose run the pipeline again without the response cache.
var ErrUnconfirmed = errors.New("cannot confirm a deletion, because the pipeline requires other resources in each run: make its requirements deterministic")

// A DeletionGate provides the facts about deletions that outlast one call of Compose.
type DeletionGate interface {
	// PendingDefinitions returns, by XR and claim kind, the XRDs whose spec has not reached their CRDs.
	PendingDefinitions(ctx context.Context) (map[schema.GroupKind]string, error)
	// ProtectionRules is called before DecideDeletions if an object is undesired. It is also called, on any
	// goroutine, if an apply would change an external name.
	ProtectionRules(ctx context.Context) (*protect.Rules, error)
	// GracePeriodOf returns the grace period of the XRs that use the named CompositionRevision.
	GracePeriodOf(ctx context.Context, revision string) time.Duration
	// DecideDeletions completes the facts, and returns the result of deletion.Decide. It is called after
	// each completed pipeline run, even if no object is undesired. The candidates correspond to undesired.
	// It returns ErrUnconfirmed to request another run. Any other error ends Compose before it writes.
	DecideDeletions(ctx context.Context, undesired []*render.Observation, facts deletion.Input, inputs []dependency.Input) (deletion.Decision, error)
}

// Config configures a Composer. All fields but Limiter are required.
type Config struct {
	Runner  StepRunner
	Applier *apply.Applier
	Client  dynamic.Interface
	// Limiter enables concurrent applies. Without it, Client is used by one goroutine for each XR.
	Limiter *ApplyLimiter
}

// A Composer reconciles composed resources. It is safe for concurrent use for different XRs.
type Composer struct {
	runner  StepRunner
	applier *apply.Applier
	client  dynamic.Interface
	limiter *ApplyLimiter
}

// New returns a Composer.
func New(c Config) *Composer {
	return &Composer{runner: c.Runner, applier: c.Applier, client: c.Client, limiter: c.Limiter}
}

// Forget drops the in-memory state of a deleted XR.
func (c *Composer) Forget(uid types.UID) {
	c.applier.Forget(uid)
	c.runner.Forget(uid)
}

// Input is one XR to compose.
type Input struct {
	// Inheritance is the same for all reconciles of an XR. If it is nil, no object is inherited.
	Inheritance *Inheritance

	// XR is the stored XR. It is not modified.
	XR xr.XR
	Kind
	Revision *v1.CompositionRevision
	// ConnectionKeys are the connection details that a LegacyCluster XR publishes; all if there are none.
	ConnectionKeys []string
	Record         Recorder
	Deletions      DeletionGate
	// Hold is that of the XR's last decision, or nil.
	Hold *xr.Hold
	// FormerRevision names the revision with which the XR was last composed, or is empty.
	FormerRevision string
	// Preview sends the deletions of held resources too, unless the pipeline's inputs are incomplete. It
	// pauses, orphans and adopts none of them. The Composer's client must not persist writes.
	Preview bool
	// IsLegacyXR, if set, reports whether a resource is that of a LegacyCluster XRD. It is called
	// concurrently.
	IsLegacyXR func(context.Context, schema.GroupResource) bool
	// IsXROrClaim, if set, reports whether an XRD defines the kind.
	IsXROrClaim func(context.Context, schema.GroupKind) bool

	// Guarded is true if the XR's resources must have xr.LabelTeardownGuard.
	Guarded bool
	// ConfirmEnd is called if the pipeline of a deleting XR desires nothing and no resource is left. It
	// reports whether that run used current data. Its errors are those of a DeletionGate. It may be nil.
	ConfirmEnd func(ctx context.Context, inputs []dependency.Input) (bool, error)
	// ConfirmUpdates returns those of the objects whose destructive update may be applied now. It is called
	// after each completed pipeline run, even if there are none. Its errors are those of a DeletionGate. It may be nil.
	ConfirmUpdates func(ctx context.Context, objects []types.UID, inputs func() []dependency.Input) ([]types.UID, error)

	// Restore is the XR's approval to adopt resources that have lost their controller.
	Restore render.RestoreApproval

	// MaxResources limits the XR's resource references. Zero means no limit.
	MaxResources int

	// BypassCache calls every function even if its response is cached.
	BypassCache bool
	// AlwaysApply applies every composed resource even if it matches its desired state.
	AlwaysApply bool
	// ForbidAdoption fails a resource whose name is taken by an object that no XR composed.
	ForbidAdoption bool
}

// Output is the result of Compose. It is partial after an error.
type Output struct {
	// XR is the stored XR, after any update of its resource references.
	XR xr.XR

	// Complete is true if all phases ran, so that Status, Ready and Resources are valid. Individual
	// resources may still have failed.
	Complete bool
	// Status that the pipeline desires for the XR.
	Status map[string]any
	// Ready is nil unless the pipeline set the XR's readiness explicitly.
	Ready *bool
	// Resources that the pipeline desires, sorted by name.
	Resources []ComposedStatus

	// Remaining names the resources that a deleting XR controls, sorted.
	Remaining []string
	// Finished is true if the teardown is over, so that the XR's finalizer can be removed.
	Finished bool
	// InUse is true if a Usage or a WatchPolicy denied a deletion of the teardown.
	InUse bool

	// Published is true if the XR's connection Secret was written.
	Published bool

	// Conditions are the functions' custom conditions, sorted by type.
	Conditions []commonv1.Condition
	// ClaimConditionTypes are the types of the Conditions that also target the claim.
	ClaimConditionTypes []string
	// Results are in order of occurrence. A fatal result is returned as an error instead.
	Results []pipeline.Result

	// Wrote lists the modified objects. It includes the XR if its references changed.
	Wrote []dependency.Write
	// Deleted lists the objects that this call deleted.
	Deleted []*render.Observation
	// Observed lists the objects that the XR had before this call. It is set together with Decision.
	Observed []*render.Observation
	// Terminating lists the undesired objects that were already being deleted.
	Terminating []*render.Observation
	// Withheld explains the requirements whose matches were withheld. If there are any, nothing is
	// deleted.
	Withheld []string
	// PartlyWithheld is true if a requirement received only some of its matches.
	PartlyWithheld bool
	// Decision covers the undesired objects. It is nil if the pipeline did not complete.
	Decision *deletion.Decision
	// Preparing is true if a deletion is due, but waits for an object to be paused, resumed or orphaned,
	// or if a destructive update needs another reconcile to be decided.
	Preparing bool
	// Nested lists the XRs and claims that the XR keeps and that report held deletions of their own.
	Nested []xr.XR
	// Unmoved explains why undesired objects did not follow a move or its revert.
	Unmoved []string
	// SuggestedMoves would keep objects that are replaced. Only a preview sets it.
	SuggestedMoves xr.Moves
	// Abandoned describes each change that this call made to the external name of a managed resource.
	Abandoned []string
	// Notes describe the external names that stay and the destructive updates. Only a preview sets it.
	Notes []string
	// Adopted lists the objects that this call took over only because they have a desired name.
	Adopted []dependency.Reference

	// DeleteNotFound is true if deleting a cached object returned NotFound. The object may still
	// exist, because a starting API server returns NotFound for kinds that it does not serve yet.
	DeleteNotFound bool

	// CacheStale is true if informers have not yet observed a write to a composed resource. If the
	// write is reverted while the watch is down, the relist produces no event.
	CacheStale bool

	// Expires is the earliest expiry of a step's response, or zero if none expires.
	Expires time.Time

	// Secrets knows the secret values that the pipeline has seen. It is nil if that did not run.
	Secrets *redact.Redactor

	// Composed and Required are the XR's dependencies. They are complete only on success.
	Composed []dependency.Reference
	Required []dependency.Requirement
	// Related lists the other objects under the root XR on which a hold depends.
	Related []dependency.Reference
}

// ComposedStatus is the result of applying one desired resource.
type ComposedStatus struct {
	// Name of the resource in the desired state.
	Name  string
	Ref   dependency.Reference
	Ready bool
	// Object is the stored object after the apply, or nil if there is none. It must not be modified.
	Object *unstructured.Unstructured
	// Secret is the connection Secret of a terminating object, or empty if it has none.
	Secret types.NamespacedName
	// Err is set if the resource could not be applied.
	Err error
	// Waiting is true if the resource was not applied, because its destructive update awaits confirmation.
	Waiting bool
}

// Compose runs the XR's pipeline and applies the result. It returns a *pipeline.FatalError if a
// function returned a fatal result, and adopt.ErrOwnerDeleted if it finds that the XR was deleted.
// For a deleting XR, it can return ErrOrphaned.
// Errors of individual resources are joined, sorted by name. The error and the results are redacted.
func (c *Composer) Compose(ctx context.Context, in Input) (Output, error) {
	var rediscovered []rediscovery
	for attempt := 1; ; attempt++ {
		r := c.newScope(in)
		r.rediscovered = rediscovered
		err := r.compose(ctx)
		unconfirmed := errors.Is(err, ErrUnconfirmed)
		if !unconfirmed && !errors.Is(err, errObservationIncomplete) || attempt == maxAttempts {
			err = r.syncGuards(ctx, err)
			r.compactRelated()
			return r.out, r.out.Secrets.Error(err)
		}
		in.BypassCache = in.BypassCache || unconfirmed
		rediscovered = r.rediscovered
	}
}

func (c *Composer) newScope(in Input) *scope {
	return &scope{
		Composer: c, in: in, key: keyOfXR(in.XR), out: Output{XR: in.XR}, misprobed: map[schema.GroupVersionKind]probeResult{},
		state: render.State{XR: in.XR, Scope: in.Scope, Restore: in.Restore, Guarded: in.Guarded},
	}
}

func (s *scope) compose(ctx context.Context) error {
	for _, phase := range []func(context.Context) error{
		s.limitReferences, s.observe, s.observeUnreferenced, s.checkOrphaned, s.observeConnection,
		s.runPipeline, s.render, s.checkObservation, s.buildPlan, s.limitPlan,
		s.confirmUpdates, s.findRenames, s.garbageCollect, s.updateResourceRefs, s.apply, s.resume, s.publish,
	} {
		if err := phase(ctx); err != nil {
			return err
		}
		if s.xrDeleted.Load() {
			return adopt.ErrOwnerDeleted
		}
	}
	s.out.Complete = true
	return s.failures()
}

// scope holds the state of one attempt to compose an XR.
type scope struct {
	*Composer
	in  Input
	key types.NamespacedName
	out Output
	// rediscovered are desired objects that an earlier attempt found without a reference.
	rediscovered []rediscovery
	// uncachedDeletions are the observed objects whose deletion has started, and has yet to reach the cache.
	uncachedDeletions []types.UID
	// versions holds the result of Recorder.Probe for each kind that the XR references.
	versions map[schema.GroupVersionKind]string
	// misprobed holds the results of probeOnce that no watch will answer.
	misprobed map[schema.GroupVersionKind]probeResult

	// found has the existing objects that the observe phases read, whatever controls them. It is
	// empty for an XR without a deletion policy.
	found []*render.Observation
	// withoutPipeline is true if the observe phases need to set only found.
	withoutPipeline bool

	// xrDeleted is set by a concurrent apply that finds the XR deleted. No further apply is sent,
	// because it could restore an owner reference that the garbage collector has removed.
	xrDeleted atomic.Bool

	// confirmUpdates sets observations, and updates: nil for each allowed destructive update, or else the obstacle.
	observations map[render.Identity]*render.Observation
	updates      map[types.UID]error
	// findRenames sets these. keepsName is true if a protected resource keeps an external name that the pipeline
	// omits or changes, and refusesName if it changes one.
	rules                  func() (*protect.Rules, error)
	keepsName, refusesName bool
	// apply sets deferred: the objects that a guard kept it from updating.
	deferred []render.Identity

	state      render.State                // set by the observe phases
	pipeline   pipeline.Output             // set by runPipeline
	draft      *render.Draft               // set by render
	informers  map[render.Identity]Objects // set by render, for each resource without an error
	plan       *render.Plan                // set by buildPlan
	leaving    [][]*node                   // set by gatherFacts: each undesired object, and the objects below it
	deleteErrs []error                     // set by garbageCollect and resume
	publishErr error                       // set by publish

	// pruningElsewhere is true if another XR under the root has yet to finish deleting the resources that
	// need credentials in a confirmed hold. gatherFacts sets it.
	pruningElsewhere bool
}

func keyOfXR(x xr.XR) types.NamespacedName {
	return types.NamespacedName{Namespace: x.GetNamespace(), Name: x.GetName()}
}
