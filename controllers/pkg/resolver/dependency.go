// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package resolver

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/kube/event"
	"github.com/crosswatch-io/crosswatch/internal/kube/patch"
	pkggraph "github.com/crosswatch-io/crosswatch/internal/xpkg/graph"
	pkgreconcile "github.com/crosswatch-io/crosswatch/internal/xpkg/reconcile"
)

// ReasonResolveDependencies is the reason of events on packages that the resolver creates or changes.
const ReasonResolveDependencies = "ResolveDependencies"

// dependencyReconciler installs or upgrades one source, which is the name in the request.
type dependencyReconciler struct {
	Config
	results *results
	tags    *tagBackoff
}

// pendingSources returns the unsatisfied sources, and those with a problem that may need clearing.
func (r *dependencyReconciler) pendingSources(ctx context.Context, _ client.Object) []reconcile.Request {
	s, err := r.loadState(ctx, r.Client)
	if err != nil {
		log.FromContext(ctx).Error(err, "Cannot enqueue package dependencies")
		return nil
	}
	sources := slices.AppendSeq(s.Unsatisfied(), maps.Keys(r.results.snapshot()))
	requests := make([]reconcile.Request, len(sources))
	for i, source := range sources {
		requests[i].Name = source
	}
	return requests
}

// Reconcile implements reconcile.Reconciler. Errors are retried, because no event reports a new tag
// or the recovery of a registry.
func (r *dependencyReconciler) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	source := req.Name
	s, err := r.loadState(ctx, r.Client)
	if err != nil {
		return reconcile.Result{}, err
	}
	var problem string
	if !s.isSatisfied(source) {
		if problem, err = r.blocker(ctx, s, source); problem == "" && err == nil {
			err = r.resolve(ctx, s, source)
		}
	}
	if patch.IsStale(err) {
		return reconcile.Result{}, err
	}
	if err != nil {
		problem = err.Error()
	}
	if problem != "" {
		problem = fmt.Sprintf("%s. Required by %s", problem, s.Requirements(source))
	}
	r.results.set(source, problem)
	if err == nil {
		r.tags.forget(source)
	} else if delay := r.tags.remaining(source); delay > 0 {
		log.FromContext(ctx).Error(err, "Cannot resolve a package dependency", "retryAfter", delay)
		return reconcile.Result{RequeueAfter: delay}, nil
	}
	return reconcile.Result{}, err
}

// resolve selects a version of the source, and creates or updates its package.
func (r *dependencyReconciler) resolve(ctx context.Context, cached *state, source string) error {
	version, err := r.selectVersion(ctx, cached, source)
	if err != nil {
		return err
	}
	// Listing tags takes time, and the cache may be stale. Any difference enqueues the source again.
	live, err := r.loadState(ctx, r.Live)
	if err != nil {
		return err
	}
	requirements := live.Requirements(source)
	before, _ := cached.Version(source)
	current, installed := live.Version(source)
	if current != before || !slices.Equal(requirements, cached.Requirements(source)) {
		return nil
	}
	if problem, err := r.blocker(ctx, live, source); problem != "" || err != nil {
		return err
	}
	if installed {
		return r.upgrade(ctx, live.packages[source][0], version.Image(source), requirements)
	}
	return r.install(ctx, live, version.Image(source), requirements)
}

func (r *dependencyReconciler) selectVersion(ctx context.Context, s *state, source string) (pkggraph.Version, error) {
	requirements := s.Requirements(source)
	if digest, err := requirements.Digest(); digest != "" || err != nil {
		return pkggraph.Version{Digest: digest}, err
	}
	tags, err := r.tags.list(ctx, source)
	if err != nil {
		return pkggraph.Version{}, err
	}
	if current, installed := s.Version(source); installed {
		return requirements.Nearest(tags, current, r.Downgrades)
	}
	return requirements.Highest(tags)
}

func (r *dependencyReconciler) install(ctx context.Context, live *state, image string, requirements pkggraph.Requirements) error {
	dependency := requirements[0]
	kindName := cmp.Or(dependency.Kind, dependency.Type)
	kind := pkgv1.PackageKindNamed(kindName)
	if kind == nil {
		return fmt.Errorf("its kind %q is not Provider, Configuration or Function", kindName)
	}
	// Choose the name from the snapshot that contains the dependent. A later read could find a name
	// unused because the dependent was deleted. If two sources choose one name, the second create
	// fails and is retried.
	p, err := pkgreconcile.PackageFor(kind, dependency.Package, live.nameHolders(kind))
	if err != nil {
		return err
	}
	if p.GetResourceVersion() != "" {
		return r.upgrade(ctx, p, image, requirements)
	}
	p.CommonSpec().Package = image
	if err := r.Client.Create(ctx, p, client.FieldOwner(fieldManager)); err != nil {
		return fmt.Errorf("cannot create %s: %w", describe(p), patch.MarkStale(apierror.Stable(err)))
	}
	event.Record(r.Events, p, corev1.EventTypeNormal, ReasonResolveDependencies, "Install", "Installed as a dependency of "+dependency.Dependent)
	if preferred, _ := pkgreconcile.Names(dependency.Package); p.GetName() != preferred {
		note := fmt.Sprintf("The name %q belongs to a package with another source; refer to this one as %q", preferred, p.GetName())
		event.Record(r.Events, p, corev1.EventTypeWarning, ReasonResolveDependencies, "Install", note)
	}
	return nil
}

func (r *dependencyReconciler) upgrade(ctx context.Context, p pkgv1.Package, image string, requirements pkggraph.Requirements) error {
	before := p.DeepCopyObject().(pkgv1.Package)
	p.CommonSpec().Package = image
	if err := patch.Changes(ctx, r.Client, before, p, client.FieldOwner(fieldManager)); err != nil {
		return fmt.Errorf("cannot change %s to %s: %w", describe(p), image, apierror.Stable(err))
	}
	note := fmt.Sprintf("Changed from %s to %s to satisfy %s", cmp.Or(before.CommonSpec().Package, "no package"), image, requirements)
	event.Record(r.Events, p, corev1.EventTypeNormal, ReasonResolveDependencies, "ChangeVersion", note)
	return nil
}
