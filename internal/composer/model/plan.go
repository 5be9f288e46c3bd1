// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package model

import (
	"errors"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// RetryDelay is the time until an unverified or unprepared deletion is planned again. No event announces
// that a watch has reconnected.
const RetryDelay = 2 * time.Second

// A Plan is the result of the plan stage.
type Plan struct {
	// If Needs or Irreversible is set, the plan has no writes. The driver must supply the Surroundings or the
	// Verification, and plan again.
	Needs        *Needs
	Irreversible *Irreversible
	// Memory replaces the XR's.
	Memory Memory

	// Deletions is the decision on the undesired objects. It is nil until the plan has writes.
	Deletions *Deletions
	// Refusals block some of the resources in Apply.
	Refusals Refusals

	// The writes, in their order.

	// Takeovers prepare the kept Secrets that the XR starts to use.
	Takeovers []Step
	// Removals prepare and delete the undesired objects.
	Removals   []Step
	References References
	// NewData is the protected data that the applies may give an XR whose status lists none. Admission reads
	// the status, so it is stored before them.
	NewData xr.ProtectedData
	// AllocatesInStatus stores the pipeline's status before the applies. Other XRs see only that record, so no
	// resource may use an allocation that it lacks. The driver sets this.
	AllocatesInStatus bool
	// Apply lists the desired resources by name, including those that are up to date. Guards apply to each.
	Apply  []*Resource
	Guards Guards
	// Resumes end the holds of objects that are desired again. They follow the applies, so that a provider
	// never sees the former spec.
	Resumes []Step
	// Secret is the connection Secret of a LegacyCluster XR, or nil.
	Secret *Resource
	// EndsReselection removes the XR's mark, and EndsTeardown its finalizer, if all other writes succeed.
	EndsReselection, EndsTeardown bool

	// Dependencies lists the composed resources whose changes affect the XR.
	Dependencies []dependency.Reference
	// Wake is when the plan changes without an event, or zero.
	Wake time.Time
	// Warnings are redacted.
	Warnings []pipeline.Result
}

// IsFinal reports whether the plan of a pipeline has its writes, and asks for nothing more.
func (p *Plan) IsFinal() bool { return p.Deletions != nil }

// Applied returns the resources for which a request may be sent, including the connection Secret.
func (p *Plan) Applied() []*Resource {
	return slices.DeleteFunc(append(slices.Clone(p.Apply), p.Secret), func(res *Resource) bool {
		return res == nil || res.Err != nil || res.Conflict != nil || res.SameAs != nil || res.IsMisplaced() || p.Refusals.Block(res.Ref.Namespace)
	})
}

// ErrYielded ends a reconcile whose plan allocates, and that lacks the turn. It also ends one that has
// become large, and lacks a place. It is never reported.
var ErrYielded = errors.New("the XR waits for its turn")

// Irreversible describes the writes that are due, and need a Verification. It lists none if only the end of a
// teardown does.
type Irreversible struct {
	Deletions, Updates []types.UID
	// Since is when the last of their grace periods ended.
	Since time.Time
	// Inputs are all that the pipeline and the plan have read, except the XR, its revision and the policies.
	Inputs []dependency.Input
}

// A Verification says whether a plan was made from the present state of the cluster.
type Verification struct {
	At time.Time
	// Current is true if it was. Otherwise Lag describes a watch that is behind, or is empty if the XR is changing.
	Current bool
	Lag     string
}

// Deletions is the decision on the objects that the pipeline no longer desires.
type Deletions struct {
	Decision
	// Facts are the input of the decision.
	Facts DeletionFacts
	// Undesired lists all of the objects. The decision leaves out those that are terminating.
	Undesired []*Observation
	// Scheduled lists the objects whose grace period has just started, and that nothing else holds.
	Scheduled []*Observation
	// Nested lists the XRs and claims that the XR keeps and that report held deletions of their own.
	Nested []xr.XR
	// Unmoved explains why objects did not follow a move or its revert.
	Unmoved []string
	// SuggestedMoves would keep objects that are replaced. Only a preview sets it.
	SuggestedMoves xr.Moves
	// EndDelayed explains why a watch delays the end of a teardown.
	EndDelayed string
}

// Terminating returns the undesired objects that were already being deleted.
func (d *Deletions) Terminating() []*Observation {
	return slices.DeleteFunc(slices.Clone(d.Undesired), func(o *Observation) bool { return !o.IsTerminating() })
}

// A Step is a sequence of writes for one object. It ends at the first write that fails or that finds its
// object changed. A failure does not affect other steps.
type Step struct {
	Object *Observation
	Writes []Write
	// Err, if set, fails the step without a write. Failure is the text that precedes any error of the step.
	Err     error
	Failure string

	// InPrune is true for a deletion that a user has confirmed. Those start only after every DetachSecret has succeeded.
	InPrune bool
	// Wave orders those deletions. A wave does not start after the deletion of an object with DelaysNextWave.
	Wave           int
	DelaysNextWave bool
}

// DetachesSecrets reports whether the step is the last preparation for the deletion of an orphaned managed resource.
func (s Step) DetachesSecrets() bool { return len(s.Writes) > 0 && s.Writes[0].Op == DetachSecret }

// Removes reports whether the step deletes or detaches an object.
func (s Step) Removes() bool {
	return slices.ContainsFunc(s.Writes, func(w Write) bool { return w.Op == Delete || w.Op == Detach || w.Op == DetachSecret })
}

// A Write is one request.
type Write struct {
	Op     Op
	Object *Observation
	// Patch is the JSON merge patch of an Op that changes the object, or its Subresource if that is set.
	Patch       map[string]any
	Subresource string
	// Options are those of a Delete, and Desired is the desired object of a Resume or a Copy.
	Options metav1.DeleteOptions
	Desired *unstructured.Unstructured
}

// An Op is a kind of Write.
type Op string

const (
	// Patch changes any version of the object. It succeeds if the object is gone.
	Patch Op = "patch"
	// Notify is a Patch that never fails. The object may be another XR's, so the history does not name it.
	Notify Op = "notify"
	// Update changes only the observed version.
	Update Op = "update"
	// Orphan is an Update after which the managed resource must orphan its external resource.
	Orphan Op = "orphan"
	// Resume is an Update with the guard.ResumePatch of the version that the object's apply has returned.
	Resume Op = "resume"
	// Detach is an Update that removes the object from the XR.
	Detach Op = "detach"
	// DetachSecret keeps the Secrets that a managed resource names and owns, such as its connection Secret.
	DetachSecret Op = "detach the Secret of"
	// Copy creates a copy of a Secret, unless that exists.
	Copy Op = "copy"
	// Delete deletes the object, unless it is terminating already.
	Delete Op = "delete"
	// Release is a Delete that also succeeds if a Usage denies it, because the garbage collector repeats it.
	Release Op = "release"
	// VerifyXR writes nothing. It ends the reconcile if the XR has been deleted.
	VerifyXR Op = "verify the XR of"
)

// ErrWaiting is the verdict on a destructive update that may still be verified. It is never reported.
var ErrWaiting = errors.New("the update is not verified yet")

// Guards are the plan's decisions on the applies that can destroy data. The execute stage applies them to the
// version of each object that it overwrites.
type Guards struct {
	// Updates has nil for each object that may stop orphaning its external resource, and otherwise the obstacle.
	Updates map[types.UID]error
	// Creations has the obstacle of each resource that must not be created yet, by resource name.
	Creations map[string]error
}

// Memory is what one plan passes to the next. It is not persisted: losing it can delay a deletion, but never
// allow one.
type Memory struct {
	Deletions DeletionQueue
	// Updates has the grace periods of the destructive updates.
	Updates GracePeriods
}

// NewMemory returns the Memory of an XR that this process has not reconciled yet.
func NewMemory(x xr.XR) Memory {
	return Memory{Deletions: NewDeletionQueue(x)}
}
