// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/dynamic"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	queryv1alpha1 "github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/consent"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/redact"
	"github.com/crosswatch-io/crosswatch/internal/shard"
	"github.com/crosswatch-io/crosswatch/internal/xr/schemachange"
)

const (
	// MaxWorkers limits the XRs that are previewed concurrently, across all requests.
	MaxWorkers = 16
	// maxRequests limits the pages that are computed concurrently. Other requests wait.
	maxRequests = 4
	// maxPageSize limits the trees in a page.
	maxPageSize = 500
	// A page starts no more trees after a time in this range. It grows with the time that it takes
	// to resolve the proposal, because each page repeats that work.
	minPageTime, maxPageTime = 2 * time.Second, 10 * time.Second
	// pageTimeout leaves time to respond before kube-apiserver ends the request after 60 seconds.
	pageTimeout = 50 * time.Second
)

var errPageTimeout = fmt.Errorf("the preview did not finish within %s: check the latency of the functions, or propose fewer objects", pageTimeout)

// Config holds the dependencies of a Service.
type Config struct {
	Engine *engine.Engine
	// Client reads XRDs, revisions and policies from a cache, and sends access reviews.
	Client    client.Client
	Dynamic   dynamic.Interface
	Discovery store.Discovery
	Group     v1.Group

	Composite CompositeConfig
	Claim     Reconciler
	// Revisions returns the revisions that a Composition would have if it were stored.
	Revisions func(context.Context, client.Reader, v1.Group, *v1.Composition) ([]v1.CompositionRevision, error)
	// Collected returns those of the revisions that would be garbage collected. Only Diff needs it.
	Collected func(context.Context, *v1.Composition, []v1.CompositionRevision) ([]v1.CompositionRevision, error)
	// Consent and WebhooksDisabled predict the denial of a user's deletion. If Consent is nil, none is denied.
	Consent          *consent.Checker
	WebhooksDisabled bool
}

// A Service serves diff requests on the leader. It is safe for concurrent use.
type Service struct {
	config            Config
	requests, workers *semaphore.Weighted
}

// NewService returns a Service.
func NewService(config Config) *Service {
	return &Service{config: config, requests: semaphore.NewWeighted(maxRequests), workers: semaphore.NewWeighted(MaxWorkers)}
}

// A session holds the state of one request. It is read-only once the previews start.
type session struct {
	*Service
	peers   shard.Peers
	request *queryv1alpha1.DiffRequest
	// takeover is nil unless the session is a rehearsal.
	takeover *Takeover
	// baseline is nil unless the session is a diff outside the operator.
	baseline *baseline
	view     *engine.View
	kinds    map[schema.GroupKind]*reconciledKind
	// partial is true if the proposal could affect XRs that cannot be read.
	partial atomic.Bool

	permissions  sync.Map            // caches isAllowed
	requested    sets.Set[objectKey] // includes the objects that would not change
	proposed     overlay
	compositions map[string]Composition
}

// A reconciledKind is a kind of XR or claim.
type reconciledKind struct {
	gvk schema.GroupVersionKind
	// controller is nil unless this process reconciles the kind.
	controller *engine.Controller
	definition *v1.CompositeResourceDefinition
	isClaim    bool
	// proposed is set if definition is a proposed XRD.
	proposed *schemachange.Change
}

func (k *reconciledKind) isLocal() bool { return k != nil && k.controller != nil }

// covers reports whether this session, and not that of another shard, finds the affected objects of a kind.
func (s *session) covers(k *reconciledKind) bool { return k.isLocal() || k != nil && s.baseline != nil }

// Diff returns one page of the proposal's effects. It does not authorize the caller. An error in the
// request is an *apierrors.StatusError. No work continues after Diff returns.
func (s *Service) Diff(ctx context.Context, peers shard.Peers, request *queryv1alpha1.DiffRequest) (*queryv1alpha1.DiffResponse, error) {
	if request.Limit < 0 || request.MaxNestedDepth < 0 {
		return nil, apierrors.NewBadRequest("limit and maxNestedDepth must not be negative")
	}
	ctx, cancel := context.WithTimeoutCause(ctx, pageTimeout, errPageTimeout)
	defer cancel()
	waiting, stopWaiting := context.WithTimeout(ctx, maxPageTime)
	defer stopWaiting()
	if s.requests.Acquire(waiting, 1) != nil {
		return nil, apierrors.NewTooManyRequests("too many previews are running: try again later", 1)
	}
	defer s.requests.Release(1)

	current := s.newSession(ctx, peers, request)
	defer current.view.Close()
	return current.page(ctx)
}

// newSession returns a session whose view the caller must close.
func (s *Service) newSession(ctx context.Context, peers shard.Peers, request *queryv1alpha1.DiffRequest) *session {
	current := &session{
		Service: s, peers: peers, request: request, view: s.config.Engine.NewView(ctx), kinds: map[schema.GroupKind]*reconciledKind{},
		requested: sets.New[objectKey](), proposed: overlay{}, compositions: map[string]Composition{},
	}
	current.loadKinds(ctx)
	current.loadOtherKinds()
	return current
}

// loadKinds adds the kinds that have a controller in this process. It reads none of their objects, so
// that a kind that cannot be listed affects only the previews that need it.
func (s *session) loadKinds(ctx context.Context) {
	for _, role := range []engine.Role{engine.RoleComposite, engine.RoleClaim} {
		for _, c := range s.config.Engine.Controllers(role) {
			k := &reconciledKind{gvk: c.Kind(), controller: c, definition: &v1.CompositeResourceDefinition{}, isClaim: role == engine.RoleClaim}
			switch err := s.config.Client.Get(ctx, client.ObjectKey{Name: c.Name()}, k.definition, client.UnsafeDisableDeepCopy); {
			case err == nil:
				s.kinds[c.Kind().GroupKind()] = k
			case !apierrors.IsNotFound(err):
				s.partial.Store(true)
			}
		}
	}
}

// informerOf returns the informer of a kind. If the kind cannot be listed, it marks the result as partial.
func (s *session) informerOf(k *reconciledKind) (informer *store.Informer, ok bool) {
	informer, err := s.view.Informer(k.gvk)
	if err != nil {
		s.partial.Store(true)
	}
	return informer, err == nil
}

func (s *session) page(ctx context.Context) (*queryv1alpha1.DiffResponse, error) {
	start := time.Now()
	position, err := decodeCursor(s.request.Continue)
	if err != nil {
		return nil, err
	}
	proposals, err := s.propose(ctx)
	if err != nil {
		return nil, err
	}
	trees, untracked := s.gather(ctx)
	response := &queryv1alpha1.DiffResponse{Total: len(trees), Page: queryv1alpha1.Page{Partial: s.partial.Load()}}
	if s.request.Continue == "" {
		s.addDenials(ctx, proposals)
		s.describeProposals(proposals, untracked, &redact.Redactor{}, response)
		response.Warnings = append(response.Warnings, s.collectionWarnings(ctx)...)
	}
	trees = slices.DeleteFunc(trees, func(t tree) bool { return t.id <= position.After })
	size := min(len(trees), cmp.Or(s.request.Limit, maxPageSize), maxPageSize)
	previews := s.previewOnOwner(ctx, trees[:size], min(max(minPageTime, 4*time.Since(start)), maxPageTime))
	if len(previews) == 0 && size > 0 {
		return nil, apierrors.NewTimeoutError(errPageTimeout.Error(), 0)
	}
	results := slices.Concat(previews...)
	for _, r := range results {
		response.XRs = append(response.XRs, r.XRDiff)
	}
	response.Done = response.Total - len(trees) + len(previews)
	if response.Done < response.Total {
		position.After = trees[len(previews)-1].id
		response.Continue, err = position.encode()
	}
	return response, err
}

func (s *session) describeProposals(proposals []*proposal, untracked []objectKey, secrets *redact.Redactor, response *queryv1alpha1.DiffResponse) {
	for _, p := range proposals {
		addSecrets(secrets, p.before, p.after)
	}
	for _, p := range proposals {
		view := editable
		if p.isDelete {
			view = withoutStatus
		}
		if described, differs := describe(p.change, view, secrets); differs {
			response.Proposed = append(response.Proposed, described)
		}
		response.Warnings = append(response.Warnings, p.warnings...)
	}
	if len(untracked) > 0 {
		response.Warnings = append(response.Warnings, untrackedWarning(untracked))
	}
}

// collectionWarnings names the revisions that the proposed Compositions would lose.
func (s *session) collectionWarnings(ctx context.Context) (warnings []string) {
	for _, name := range slices.Sorted(maps.Keys(s.compositions)) {
		c := s.compositions[name]
		if c.Object == nil {
			continue
		}
		collected, err := s.config.Collected(ctx, c.Object, c.Revisions)
		if err != nil {
			warnings = append(warnings, fmt.Sprintf("cannot preview the garbage collection of the revisions of Composition %q: %v", name, err))
		}
		for _, r := range collected {
			warnings = append(warnings, fmt.Sprintf("CompositionRevision %q would be garbage collected: to keep it, raise spec.unusedRevisionHistoryLimit of Composition %q", r.Name, name))
		}
	}
	return warnings
}

// previewAll previews the trees in order, and starts no more after the duration. It returns the
// results of those that it started.
func (s *session) previewAll(ctx context.Context, trees []tree, duration time.Duration) Results {
	pageCtx, cancel := context.WithTimeout(ctx, duration)
	defer cancel()
	results := make(Results, len(trees))
	var running sync.WaitGroup
	started := 0
	for i, t := range trees {
		waitCtx := pageCtx
		if i == 0 {
			waitCtx = ctx // Each page must make progress.
		}
		if s.workers.Acquire(waitCtx, 1) != nil {
			break
		}
		started++
		running.Go(func() {
			defer s.workers.Release(1)
			results[i] = s.preview(ctx, t)
		})
	}
	running.Wait()
	s.warnOfRemoteEffects(ctx, results)
	return results[:started]
}

// recovering turns a panic into an error, so that a proposal cannot crash the operator.
func recovering(ctx context.Context, f func() error) (err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("internal error: %v", cause)
			log.FromContext(ctx).Error(err, "Preview panicked", "stack", string(debug.Stack()))
		}
	}()
	return f()
}
