// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"context"
	"fmt"
	"runtime/debug"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/preview/localapi"
	"github.com/crosswatch-io/crosswatch/internal/protection/consent"
)

const (
	// MaxWorkers limits the XRs that a diff or a rehearsal previews concurrently.
	MaxWorkers = 16
	// progressInterval is the least time between two reports of a stage's progress.
	progressInterval = 2 * time.Second
)

// Config holds the dependencies of a Service.
type Config struct {
	Engine *engine.Engine
	// Client reads XRDs, Compositions and revisions from a cache.
	Client    client.Reader
	Dynamic   dynamic.Interface
	Streamer  store.Streamer
	Discovery store.Discovery

	Composite CompositeConfig
	Claim     Reconciler
	// Revisions returns the revisions that a Composition would have if it were stored. A Trial
	// does not need it.
	Revisions func(context.Context, client.Reader, *v1.Composition) ([]v1.CompositionRevision, error)
	// Consent predicts the denial of a user's deletion. If it is nil, no deletion is denied.
	Consent *consent.Checker
}

// A Service runs previews. It is safe for concurrent use.
type Service struct {
	config Config
}

// NewService returns a Service.
func NewService(config Config) *Service {
	return &Service{config: config}
}

// A session holds the state of one diff, rehearsal or Trial. It is read-only once the previews start.
type session struct {
	*Service
	request *Request
	// takeover is nil unless the session is a rehearsal.
	takeover *Takeover
	// baseline is nil unless the session is a diff.
	baseline *baseline
	view     *engine.View
	kinds    map[schema.GroupKind]*reconciledKind

	// local and dryRuns are nil in a rehearsal and a Trial, whose dry runs must be allowed.
	local   *localapi.Server
	dryRuns *dryRuns

	requested    sets.Set[objectKey] // includes the objects that would not change
	proposed     overlay
	compositions map[string]Composition
	// reconfigured lists the XRs whose XRD is proposed, or whose Function is deleted.
	reconfigured []objectKey
	// installs is true if the proposal may add kinds, versions or functions that the preview cannot use.
	installs bool
}

// A reconciledKind is a kind of XR or claim.
type reconciledKind struct {
	gvk schema.GroupVersionKind
	// controller is nil unless this process reconciles the kind.
	controller *engine.Controller
	definition *v1.CompositeResourceDefinition
	isClaim    bool
	// informer has all objects of the kind. It is nil in a Trial, which reads only the kinds that it visits.
	informer *store.Informer
	// redefined is true if definition is a proposed XRD.
	redefined bool
}

// newSession returns a session whose view the caller must close.
func (s *Service) newSession(ctx context.Context, xrds []v1.CompositeResourceDefinition, request *Request) *session {
	current := &session{
		Service: s, request: request, view: s.config.Engine.NewView(ctx), kinds: map[schema.GroupKind]*reconciledKind{},
		requested: sets.New[objectKey](), proposed: overlay{}, compositions: map[string]Composition{},
	}
	current.loadKinds(ctx)
	current.loadOtherKinds(xrds)
	return current
}

// loadKinds adds the kinds that have a controller in this process. It reads none of their objects, so
// that a kind that cannot be listed affects only the previews that need it.
func (s *session) loadKinds(ctx context.Context) {
	for _, role := range []engine.Role{engine.RoleComposite, engine.RoleClaim} {
		for _, c := range s.config.Engine.Controllers(role) {
			k := &reconciledKind{gvk: c.Kind(), controller: c, definition: &v1.CompositeResourceDefinition{}, isClaim: role == engine.RoleClaim}
			if s.config.Client.Get(ctx, client.ObjectKey{Name: c.Name()}, k.definition, client.UnsafeDisableDeepCopy) == nil {
				s.kinds[c.Kind().GroupKind()] = k
			}
		}
	}
}

// loadOtherKinds adds the kinds that have no controller in this process.
func (s *session) loadOtherKinds(xrds []v1.CompositeResourceDefinition) {
	for i := range xrds {
		xrd := &xrds[i]
		// The spec can name a kind or version that is not in use, as after a refusal.
		used := xrd.Status.Controllers
		for _, ref := range []v1.TypeReference{used.CompositeResourceType, used.CompositeResourceClaimType} {
			if gvk := ref.GroupVersionKind(); gvk.Kind != "" && s.kinds[gvk.GroupKind()] == nil {
				s.kinds[gvk.GroupKind()] = &reconciledKind{gvk: gvk, definition: xrd, isClaim: ref != used.CompositeResourceType}
			}
		}
	}
}

// previewAll returns the results of the trees, in order. It omits those that do not finish before
// ctx ends, because their errors would blame the XRs.
func (s *session) previewAll(ctx context.Context, trees []tree, progress Progress) []xrResult {
	all := make([][]xrResult, len(trees))
	runStage(ctx, "Previewed", len(trees), progress, func(i int) {
		results := s.preview(ctx, trees[i])
		if ctx.Err() == nil {
			all[i] = results
		}
	})
	return slices.Concat(all...)
}

func diffsOf(results []xrResult) []XRDiff {
	diffs := make([]XRDiff, len(results))
	for i := range results {
		diffs[i] = results[i].XRDiff
	}
	return diffs
}

// runStage calls work concurrently with each index below total, until ctx ends. It returns when all
// calls have returned.
func runStage(ctx context.Context, action string, total int, progress Progress, work func(i int)) {
	finished := make(chan struct{})
	go func() {
		defer close(finished)
		workqueue.ParallelizeUntil(ctx, MaxWorkers, total, func(i int) {
			work(i)
			finished <- struct{}{}
		})
	}()
	done := 0
	reported := time.Now()
	for range finished {
		done++
		if done < total && time.Since(reported) > progressInterval {
			progress(action, done, total)
			reported = time.Now()
		}
	}
	if ctx.Err() == nil {
		progress(action, total, total)
	}
}

// recovering turns a panic into an error, so that the preview of one XR cannot crash the process.
func recovering(ctx context.Context, f func() error) (err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("internal error: %v", cause)
			log.FromContext(ctx).Error(err, "Preview panicked", "stack", string(debug.Stack()))
		}
	}()
	return f()
}
