// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"cmp"
	"context"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer"
	"github.com/crosswatch-io/crosswatch/internal/composer/cluster"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A Reconciler reconciles the object of a Sandbox once. It must write only through Sandbox.Client.
type Reconciler func(context.Context, *Sandbox) error

// A Composition is a proposed Composition with all of its revisions. Object is nil for a deletion.
type Composition struct {
	Object    *v1.Composition
	Revisions []v1.CompositionRevision
	// kind is the kind of XR that it composes.
	kind schema.GroupKind
}

// A Sandbox is the environment of one previewed reconcile. All objects are shared and must not be
// modified. It is not safe for concurrent use.
type Sandbox struct {
	// Object is the XR or claim in the proposed state, or nil if it would be deleted. Stored is its
	// current state, or nil if it is new.
	Object, Stored *unstructured.Unstructured
	Resource       schema.GroupVersionResource
	Definition     *v1.CompositeResourceDefinition
	// Warnings are shown with the object's changes.
	Warnings []string

	// publicNames are not redacted in the Warnings; see model.Values.PublicNames.
	publicNames []string
	// skipped explains why the object would not be reconciled as proposed, or is empty.
	skipped string
	// governed is the XR's Composition if that is proposed, and has a RolloutPolicy.
	governed string
	// deletions is the plan's decision, or nil. It is made as if gracePeriod had passed, and all watches were current.
	deletions   *model.Deletions
	rules       *protection.Rules
	gracePeriod time.Duration
	protected   []ProtectedResource
	// conditionsChange is true if the status of Ready or of a function's condition would change.
	conditionsChange bool
	// composed is true if the pipeline has completed, even if a write has failed.
	composed bool
	// requiredKinds has the kind of each requirement of the pipeline, and may repeat one.
	requiredKinds []schema.GroupKind
	// requirements are those of the pipeline's last run.
	requirements []dependency.Requirement
	// selectors are those that the reconcile has read; see composer.Turns.
	selectors []dependency.Reference
	// takesTurn is true if the XR would take a turn to allocate. Only a rehearsal sets it.
	takesTurn bool
	// recreated has the desired objects that Crossplane would create again after it has deleted them.
	recreated []*unstructured.Unstructured

	// controller is the running controller of the kind, and may only be read from. It is nil outside
	// the operator, and for a nested XR or claim whose controller does not run in this process.
	controller *engine.Controller
	informer   *store.Informer            // of the kind
	initial    *unstructured.Unstructured // Object before the reconcile
	tracker    *dependency.Tracker        // nil unless a baseline records the dependencies

	walk    *walk
	key     objectKey
	readers map[schema.GroupVersionResource]reader // the kinds passed to Depend
	writes  overlay
}

// Client returns a client whose writes are recorded and not persisted. It can write the sandbox's
// own object and the kinds that were passed to Depend.
func (b *Sandbox) Client() dynamic.Interface { return dryRunClient{box: b} }

// isRehearsal reports whether the reconcile is the first after a takeover.
func (b *Sandbox) isRehearsal() bool { return b.walk.takeover != nil }

// deletionPolicy returns the policy that a deletion of the stored object follows.
func (b *Sandbox) deletionPolicy() v1.DeletionPolicy {
	if b.Stored == nil {
		return v1.DeletionBackground
	}
	return xr.New(b.Stored, b.Definition.GetScope() == v1.ScopeLegacyCluster).EffectiveDeletionPolicy()
}

// Siblings returns the cached objects of the sandbox's kind.
func (b *Sandbox) Siblings() []*store.Entry { return b.informer.Entries("", nil) }

// Wrote does nothing, because no later reconcile has to wait for a preview's write.
func (*Sandbox) Wrote(*unstructured.Unstructured) {}

// Require implements cluster.Host.
func (b *Sandbox) Require(ctx context.Context, r dependency.Requirement) (pipeline.Reader, error) {
	if r.From != dependency.Connection {
		b.requiredKinds = append(b.requiredKinds, r.Reference.GVK.GroupKind())
	}
	informer, confinedTo, err := b.walk.view.RequireConfined(b.key.NamespacedName, r)
	b.track(r.Reference, informer)
	if err != nil || confinedTo != "" {
		if redactErr := b.walk.redactWithheld(ctx, r.Reference); redactErr != nil {
			return nil, redactErr
		}
	}
	if err != nil {
		return nil, err
	}
	namespace := cmp.Or(confinedTo, r.Reference.Namespace)
	if err := b.walk.takeover.checkWatch(informer, namespace); err != nil {
		return nil, err
	}
	if err := b.walk.barrier.await(ctx, informer, namespace, r.Reference); err != nil {
		return nil, err
	}
	if composer.IsSelector(r) {
		selector := r.Reference
		selector.Namespace = namespace
		if !informer.Kind().Namespaced {
			selector.Namespace = ""
		}
		b.selectors = append(b.selectors, selector)
	}
	objects := reader{informer, b.walk.overlay, b.walk.secrets}
	if confinedTo == "" {
		return objects, nil
	}
	return pipeline.ConfinedReader{
		Reader: objects, Namespace: confinedTo,
		MatchesElsewhere: func() bool { return informer.MatchesOutside(confinedTo, r.Reference.Labels) },
	}, nil
}

// Depend implements cluster.Host.
func (b *Sandbox) Depend(_ context.Context, composed dependency.Reference) (cluster.Objects, error) {
	informer, err := b.walk.view.Depend(composed)
	b.track(composed, informer)
	if err != nil {
		return nil, err
	}
	if err := b.walk.takeover.checkWatch(informer, composed.Namespace); err != nil {
		return nil, err
	}
	b.warnOfPermissions(informer.Kind(), composed.Namespace)
	r := reader{informer, b.walk.overlay, b.walk.secrets}
	b.readers[r.Resource()] = r
	return r, nil
}

// Requirements implements cluster.Host.
func (b *Sandbox) Requirements(step string) []dependency.Requirement {
	if b.controller == nil {
		return nil
	}
	return b.controller.Tracker().Requirements(b.key.NamespacedName, step)
}

// Probe implements cluster.Host.
func (b *Sandbox) Probe(ctx context.Context, ref dependency.Reference, checkAccess bool) (string, error) {
	return b.walk.view.Probe(ctx, ref, checkAccess)
}

// Scope implements cluster.Host.
func (b *Sandbox) Scope(ctx context.Context, gvk schema.GroupVersionKind) (namespaced, known bool) {
	return b.walk.view.Scope(ctx, gvk)
}

// ControlledBy implements cluster.Host.
func (b *Sandbox) ControlledBy(owner types.UID) []*unstructured.Unstructured {
	return b.walk.view.ControlledBy(owner)
}

// TrackedObjects implements cluster.Host. A preview has no earlier writes to look for.
func (*Sandbox) TrackedObjects() []dependency.ResolvedReference { return nil }

// ValidateCaches implements cluster.Host. A preview stores nothing that it reads from an invalid cache.
func (*Sandbox) ValidateCaches(context.Context, bool) error { return nil }

// collectGarbage records the objects that the garbage collector would delete with the XR or claim.
func (b *Sandbox) collectGarbage(ctx context.Context) error {
	scope := b.Definition.GetScope()
	state := model.State{XR: xr.New(b.Stored, scope == v1.ScopeLegacyCluster), Scope: scope}
	var firstErr error
	for _, ref := range append(state.ResourceRefs(), b.otherReferences(state.XR)...) {
		if ref.Name == "" {
			continue
		}
		obj, err := b.read(ctx, ref)
		if firstErr == nil {
			firstErr = err
		}
		if obj != nil && metav1.IsControlledBy(obj, b.Stored) {
			b.writes[keyOf(obj)] = deletionOf(obj)
		}
	}
	return firstErr
}

// otherReferences includes the connection Secret, which resourceRefs does not list.
func (b *Sandbox) otherReferences(x xr.XR) []dependency.Reference {
	if b.controller != nil {
		return b.controller.Tracker().References(b.key.NamespacedName)
	}
	secret := x.ConnectionSecretRef()
	return []dependency.Reference{{
		GVK: schema.GroupVersionKind{Version: "v1", Kind: "Secret"}, Namespace: cmp.Or(b.key.Namespace, secret.Namespace), Name: secret.Name,
	}}
}

func (b *Sandbox) read(ctx context.Context, ref dependency.Reference) (*unstructured.Unstructured, error) {
	informer, err := b.walk.view.Informer(ref.GVK)
	if err != nil {
		return nil, err
	}
	return reader{informer, b.walk.overlay, b.walk.secrets}.Get(ctx, ref.Namespace, ref.Name)
}
