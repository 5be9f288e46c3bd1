// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package observe is the stage that reads the cluster: an XR's objects before and after its pipeline runs, and
// the surroundings that a plan needs. It writes nothing. Every object is recorded as a dependency before it is read.
package observe

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/cluster"
	"github.com/crosswatch-io/crosswatch/internal/composer/guard"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/kube/apply"
)

// Resources returns the objects that the pipeline receives. rediscovered is that of the previous attempt, if
// any. For a deleting XR, it can return model.ErrOrphaned.
func Resources(ctx context.Context, c *cluster.Client, job *model.Job, rediscovered []model.Rediscovery) (model.Observed, error) {
	o := newObserver(c, job, model.Observed{State: job.State(), Rediscovered: rediscovered})
	err := o.observeAll(ctx)
	// A restored XR waits for its approval as a whole, because its pipeline would replace the values that it does not receive.
	if len(o.Refusals) > 0 && (!o.HasComposed() || job.Mode == model.Crossplane) {
		err = o.Refusals[0].Err
	}
	if err == nil {
		err = o.observeDetails(ctx)
	}
	if err == nil {
		err = o.observeConnection(ctx)
	}
	if err == nil && len(o.Missing) > 0 && !o.HasComposed() {
		o.WroteReferences, err = o.wroteReferences(ctx)
	}
	o.MarkUndesired(job.Hold)
	return o.result(), err
}

// Found is like Resources for an XR whose pipeline does not run, and only sets Observed.Found. Its objects may be outlines.
func Found(ctx context.Context, c *cluster.Client, job *model.Job) (model.Observed, error) {
	o := newObserver(c, job, model.Observed{State: job.State()})
	o.foundOnly = true
	o.skims = true
	err := o.observeAll(ctx)
	return o.result(), err
}

// An observer builds one model.Observed.
type observer struct {
	model.Observed
	reader

	job *model.Job
	// desired is empty until the pipeline has run.
	desired   []*model.Resource
	foundOnly bool
}

func newObserver(c *cluster.Client, job *model.Job, known model.Observed) *observer {
	return &observer{Observed: known, client: c, job: job}
}

func (o *observer) result() model.Observed {
	o.Related = append(o.Related, o.related...)
	return o.Observed
}

// refuse returns the error that stops the XR, or records the refusal if that is confined to a namespace.
func (o *observer) refuse(refusal model.Refusal) error {
	if err := guard.Confine(o.XR, refusal); err != nil {
		return err
	}
	if !o.Refusals.Has(refusal.Object) {
		o.Refusals = append(o.Refusals, refusal)
	}
	return nil
}

func (o *observer) observeAll(ctx context.Context) error {
	if err := checkLimit(o.job); err != nil {
		return err
	}
	if err := o.observeReferenced(ctx); err != nil {
		return err
	}
	if err := o.observeUnreferenced(ctx); err != nil {
		return err
	}
	if err := o.budgetErr(); err != nil {
		return err
	}
	isOrphan := func(f *model.Observation) bool {
		return f.Name != "" && !f.IsTerminating() && !o.IsForeign(f.Object) && !o.HasDetached(f.Object)
	}
	if o.XR.IsDeleting() && len(o.Controlled()) == 0 && slices.ContainsFunc(o.Found, isOrphan) {
		return model.ErrOrphaned
	}
	return nil
}

// wroteReferences reads the API server, because some tools restore managed fields, and informers drop their times.
func (o *observer) wroteReferences(ctx context.Context) (bool, error) {
	if o.XR.GetGeneration() == 1 || !o.XR.ResourceRefsAppliedBy(v1.CompositeFieldManager) {
		return false, nil
	}
	if o.job.IsPreview() {
		return true, nil
	}
	live, err := o.client.Live(ctx, model.ReferenceTo(o.XR.Unstructured), o.client.XR.Resource)
	if live == nil {
		return true, err // The execute stage creates nothing for a deleted XR.
	}
	created := live.GetCreationTimestamp()
	return slices.ContainsFunc(live.GetManagedFields(), func(e metav1.ManagedFieldsEntry) bool {
		isReferences := e.Manager == v1.CompositeFieldManager && e.Operation == metav1.ManagedFieldsOperationApply && e.Subresource == ""
		return isReferences && !e.Time.Before(&created)
	}), nil
}

// checkLimit runs before any reference is tracked, because tenants can write resourceRefs.
func checkLimit(job *model.Job) error {
	if limit := job.MaxResources; limit > 0 && len(job.XR.ResourceRefs()) > limit {
		return fmt.Errorf("resourceRefs has more than %d entries: remove those of objects that do not exist, or raise --max-composed-resources", limit)
	}
	return nil
}

// observeReferenced reads the XR's referenced resources. Users can edit the references, so each object needs
// proof that it is the XR's. Of two objects with one resource name, functions receive the first, so
// rediscovered objects come first.
func (o *observer) observeReferenced(ctx context.Context) error {
	refs := make([]dependency.Reference, len(o.Rediscovered))
	for i, r := range o.Rediscovered {
		refs[i] = r.Ref
	}
	refs = slices.Concat(refs, o.ResourceRefs())
	if err := o.probeKinds(ctx, refs); err != nil {
		return err
	}
	for _, ref := range model.Distinct(refs) {
		if o.Versions[ref.GVK] == "" {
			o.Missing = append(o.Missing, ref)
			continue
		}
		ref.GVK.Version = o.Versions[ref.GVK]
		if err := o.observeOne(ctx, ref); err != nil {
			return err
		}
	}
	if o.XR.IsDeleting() {
		return nil
	}
	return o.AwaitNestedXRs()
}

func (o *observer) observeOne(ctx context.Context, ref dependency.Reference) error {
	objects, ref, err := o.depend(ctx, ref)
	var found *model.Observation
	if err == nil {
		found, err = o.latest(ctx, objects, ref)
	} else if isUnserved(err) {
		err = nil
	}
	switch {
	case err != nil:
		return fmt.Errorf("cannot observe composed %s: %w", ref, err)
	case found == nil:
		o.Missing = append(o.Missing, ref)
		return nil
	}
	o.addFound(found)
	if o.foundOnly {
		return nil
	}
	return o.add(found)
}

func (o *observer) addFound(found *model.Observation) {
	isSame := func(other *model.Observation) bool {
		return model.IdentityOf(other.Ref) == model.IdentityOf(found.Ref)
	}
	hasPolicy := o.XR.DeletionPolicy() != "" || o.Guarded
	if hasPolicy && !slices.ContainsFunc(o.Found, isSame) {
		o.Found = append(o.Found, found)
	}
}

// add adds an object to the state that functions receive, if it is the XR's.
func (o *observer) add(found *model.Observation) error {
	existing := o.client.Existing(&o.State, found.Ref, found.Resource, found.Object)
	switch err := existing.CheckProof("remove it from resourceRefs"); {
	case err != nil && o.XR.IsDeleting():
		return nil // A deleting XR adopts nothing, so the object must not block it.
	case err != nil:
		return o.refuse(model.Refusal{Object: found.Ref, Err: err})
	case o.IsForeign(found.Object):
		return nil
	}
	if found.Name == "" {
		if o.Controls(found.Object) {
			o.Nameless = append(o.Nameless, found.Ref)
		}
		return nil
	}
	found.Restored = !o.XR.IsDeleting() && !existing.WasComposed()
	found.FoundAs = o.rediscoveredAs(found.Ref)
	found.Name = cmp.Or(found.FoundAs, found.Name)
	o.Composed = append(o.Composed, found)
	return nil
}

// latest returns the cached object, or reads it from the API server if the cache predates this XR's
// last write. Functions must observe the creations and deletions of earlier reconciles.
//
// A deleting XR always reads the API server: a cached object may have been orphaned since, and a
// missing one ends the teardown.
func (o *observer) latest(ctx context.Context, objects cluster.Objects, ref dependency.Reference) (*model.Observation, error) {
	cached, err := o.get(ctx, objects, ref)
	if err != nil {
		return nil, err
	}
	req := o.requestFor(ref, objects.Resource())
	req.Live = cached
	stale := o.client.Applier.IsStale(req)
	if !stale && !o.XR.IsDeleting() {
		return observationOf(ref, objects, cached), nil
	}
	live, err := o.client.For(ref.Namespace, req.Resource).Get(ctx, ref.Name, metav1.GetOptions{})
	switch {
	case apierror.IsObjectNotFound(err):
		o.client.Applier.ObserveLive(req, nil)
		if stale && cached != nil {
			o.CacheStale = true
		}
		return nil, nil
	case err != nil:
		return nil, apierror.Stable(err)
	}
	o.client.Applier.ObserveLive(req, live)
	if live, err = o.keep(live); err != nil {
		return nil, err
	}
	found := observationOf(ref, objects, live)
	found.DeletionUncached = lacksDeletion(cached, live)
	o.CacheStale = o.CacheStale || stale
	return found, nil
}

// lacksDeletion reports whether only the live object is terminating. The cached one may be nil.
func lacksDeletion(cached, live *unstructured.Unstructured) bool {
	return cached != nil && cached.GetDeletionTimestamp() == nil && live.GetDeletionTimestamp() != nil
}

// requestFor returns a request that only identifies an object, to look up the Applier's record of it.
func (o *observer) requestFor(ref dependency.Reference, resource schema.GroupVersionResource) apply.Request {
	named := &unstructured.Unstructured{Object: map[string]any{}}
	named.SetNamespace(ref.Namespace)
	named.SetName(ref.Name)
	return o.client.Request(named, resource)
}

// observeConnection reads the connection details that a LegacyCluster XR has published. A failure
// ends the reconcile: a function that receives no details may generate new credentials.
func (o *observer) observeConnection(ctx context.Context) error {
	name := o.XR.ConnectionSecretRef()
	if o.Scope != v1.ScopeLegacyCluster || name.Namespace == "" {
		return nil
	}
	secret, err := o.dependOnLatest(ctx, model.SecretRef(name))
	if err != nil {
		return fmt.Errorf("cannot observe connection Secret %q: %w", name, err)
	}
	if secret == nil {
		return nil
	}
	existing := o.client.Existing(&o.State, secret.Ref, secret.Resource, secret.Object)
	if !existing.MayPublishTo() {
		return nil
	}
	if err := existing.CheckSecretProof(); err != nil {
		return err
	}
	o.ConnectionSecret = model.Observation{Ref: secret.Ref, Object: secret.Object}
	o.ConnectionSecret.ConnectionDetails, err = pipeline.DecodeSecretData(secret.Object)
	return err
}

func (o *observer) dependOnLatest(ctx context.Context, ref dependency.Reference) (*model.Observation, error) {
	objects, err := o.client.Host.Depend(ctx, ref)
	if err != nil {
		return nil, err
	}
	return o.latest(ctx, objects, ref)
}
