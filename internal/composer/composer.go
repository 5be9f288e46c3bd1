// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package composer reconciles one XR. Its driver, in driver.go, calls these stages:
//
//	selection  finds the revision
//	observe    reads the XR's objects, and their surroundings if a plan needs them
//	run        runs the pipeline
//	plan       decides on all writes, and on the holds of deletions
//	execute    writes
//	report     writes the status and the events
//
// No stage calls another. They exchange the values of package model, and reach the cluster through package
// cluster. The driver repeats observe, run and plan if the pipeline lacked one of the XR's objects, and to verify a
// plan before anything irreversible (verify.go). It executes a plan that allocates only during the XR's turn (turn.go).
// Before the pipeline, it sets the marks that admission reads (marks.go). See docs/development/architecture.md.
package composer

import (
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/log"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/allocation"
	"github.com/crosswatch-io/crosswatch/internal/composer/cluster"
	"github.com/crosswatch-io/crosswatch/internal/composer/execute"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/composer/report"
	"github.com/crosswatch-io/crosswatch/internal/composer/selection"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/function"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
)

// maxAttempts limits how often one reconcile runs the pipeline. A pipeline that desires its
// resources in stages needs one attempt for each stage that lost its references.
const maxAttempts = 20

// A Composer reconciles the XRs of one kind. It is safe for concurrent use for different XRs.
type Composer struct {
	Reporter report.Reporter
	// Limiter enables concurrent applies. Without it, each reconcile uses its client from one goroutine.
	Limiter *execute.Limiter
	Clock   clock.PassiveClock
}

// An Engine tracks the dependencies of one reconcile. See engine.Reconcile.
type Engine interface {
	Track(composed []dependency.Reference, required []dependency.Requirement)
	Declare(ctx context.Context, declared []dependency.Requirement)
	MarkTracked()
	CatchUp(ctx context.Context, before time.Time) (parentPending bool, err error)
	CatchUpXR(ctx context.Context) error
	Lineage() []*unstructured.Unstructured
	AncestorCompositions() (names []string, uncached dependency.Reference)
}

// Memory is the state of one XR between reconciles. Only the XR's reconcile uses it, so it has no lock.
type Memory struct {
	Plan   model.Memory
	Report report.Memory
	// finalizedVersion is the resource version from which the operator removed its finalizer. Removing the last
	// finalizer returns no new version, so the cached XR seems current until its delete event arrives.
	finalizedVersion string
}

// A Request is one reconcile. Compose needs only Client and Memory in a preview.
type Request struct {
	Client *cluster.Client
	Engine Engine
	Memory *Memory
	// Turns is nil in a preview.
	Turns Turns
	// Turn is set by the reconcile if the plan allocates, or has allocated.
	Turn *allocation.Turn

	// Trigger describes the event that enqueued the XR, or is zero.
	Trigger model.Trigger
	Refresh model.Refresh
	// Responsive is the condition of the XR's circuit breaker.
	Responsive commonv1.Condition
	// Unreadable is set if the XR exceeds the limits for decoding it, and ReadErr if it could then not be read
	// from the API server.
	Unreadable, ReadErr error

	// Stuck is model.Job.Stuck.
	Stuck map[types.UID]bool
	// Values has what the stages have returned.
	Values model.Values
	// Partial is true if the reconcile has read only some of the XR's dependencies, so that it must keep the others.
	Partial bool

	// checked holds the inputs whose caches have caught up in this reconcile.
	checked sets.Set[dependency.Input]
	marking marking
}

func (r *Request) begin(now time.Time) {
	r.Memory.Plan.Deletions.Begin(r.Client.XR.Before, r.Trigger, now)
	r.Memory.Plan.Updates.Begin(now)
}

// end keeps the time in which the XR is paused or its pipeline fails from counting as grace period. Conflicts and
// busy functions are exempt, so that load cannot starve a deletion.
func (r *Request) end(o report.Outcome) {
	keepsRunning := o.IsAborted() && !report.IsWaitingForRevision(o.Err)
	if !r.Values.Plan.IsFinal() && !keepsRunning {
		r.Memory.Plan.Deletions.Interrupt()
		r.Memory.Plan.Updates = model.GracePeriods{}
	}
}

func (r *Request) selectionInput() selection.Input {
	job := r.Client.XR.Job()
	return selection.Input{Settings: job.Settings, XR: job.XR, Last: r.Memory.Plan.Deletions.Revision()}
}

// newJob must follow the write of the selection, which is not a user's edit.
func (r *Request) newJob() (job model.Job, err error) {
	selected := r.Values.Selection
	memory := &r.Memory.Plan
	job = r.Client.XR.Job()
	if r.Client.XR.Written {
		memory.Deletions.SetBaseline(job.XR)
	}
	job.XRD = selected.XRD
	job.Revision = selected.Revision
	job.Refresh = r.Refresh
	job.Stuck = r.Stuck
	job.Hold = memory.Deletions.Hold()
	if job.GracePeriod, err = v1.DeletionGracePeriod(selected.Revision.Annotations, job.DeletionGracePeriod); err != nil {
		return model.Job{}, fmt.Errorf("cannot use Composition %q: %w", selected.Composition, err)
	}
	return job, nil
}

func newHoldID() string {
	const length = 10
	return strings.ToLower(rand.Text()[:length])
}

// recordAndTrack reports the writes of the reconcile, and commits its dependencies to the tracker unless it has failed.
func (c *Composer) recordAndTrack(ctx context.Context, r *Request, failure error) error {
	v := &r.Values
	c.Reporter.Changes(ctx, &r.Client.XR, v)
	c.Reporter.Orphaned(ctx, r.Client, v.Results.Orphaned)
	if failure != nil {
		r.Partial = true
		return failure
	}
	if last := r.marking.last; last != nil {
		v.Observed.Related = append(v.Observed.Related, last.Related...)
	}
	r.Engine.Track(slices.Concat(v.Plan.Dependencies, v.Related()), v.Required())
	return nil
}

func (c *Composer) reportInput(r *Request, failure error) report.Input {
	data := r.marking.data
	if r.marking.last == nil {
		data = r.Client.XR.Latest.Records().ProtectedData
	}
	in := report.Input{
		Values: &r.Values, Failure: failure, Unreadable: r.Unreadable != nil, Responsive: r.Responsive, ProtectedData: data, Now: c.Clock.Now(),
		TeamWarnings: r.marking.warnings,
	}
	if len(in.TeamWarnings) > 0 && r.Client.XR.Latest.GetNamespace() == "" { // A tenant can give its own XR any owner.
		in.Lineage = r.Engine.Lineage()
	}
	return in
}

func (c *Composer) pause(ctx context.Context, r *Request) report.Outcome {
	trackDeclared(ctx, r)
	r.Engine.MarkTracked()
	if err := execute.Migrate(ctx, r.Client); err != nil {
		return report.Conclude(report.ResultPaused, err)
	}
	// Users pause an XR before they set its resources to orphan.
	r.Partial = true
	if err := c.markAfter(ctx, r, nil); err != nil {
		log.FromContext(ctx).Info("Cannot mark the resources of a paused XR", "error", err.Error())
	}
	return c.Reporter.Paused(ctx, r.Client, c.reportInput(r, nil), &r.Memory.Report)
}

// report writes the status and the events of a reconcile that has ended with the failure, which may be nil.
func (c *Composer) report(ctx context.Context, r *Request, failure error) report.Outcome {
	in := report.Input{Values: &r.Values, Failure: failure, Now: c.Clock.Now()}
	if function.IsUnreachable(failure) {
		// The health of a canary includes that of its nested XRs.
		in.Unproven = selection.UsesUnproven(ctx, r.Client.Cache, r.Engine.Lineage())
	}
	if o, aborted := c.Reporter.Abort(&r.Client.XR, in, &r.Memory.Report); aborted {
		return o
	}
	if failure != nil {
		trackDeclared(ctx, r)
	}
	if failure != nil && !apierror.IsWatchStarting(failure) {
		r.Engine.MarkTracked() // The XR reports its own failure, which must not affect Converged.
	}
	return c.Reporter.Status(ctx, r.Client, c.reportInput(r, failure), &r.Memory.Report)
}
