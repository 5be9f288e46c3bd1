// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"context"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/composer"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/kube/apply"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A host provides the objects that the shared phases read. It is the engine in a reconcile, and a
// sandbox in a preview.
type host interface {
	composer.Recorder
	// Wrote reports the API server's response to a write to the XR.
	Wrote(obj *unstructured.Unstructured)
}

// phaseDeps is the part of Config that a preview also has.
type phaseDeps struct {
	Client  client.Reader
	Applier *apply.Applier
	Policy  policyLookup
	// Revision, if set, replaces the selection of a revision, unless the XR is pinned.
	Revision string

	Group          v1.Group
	Definition     string
	Scope          v1.Scope
	MaxResources   int
	ForbidAdoption bool

	DeletionGracePeriod time.Duration
	WebhooksDisabled    bool
}

func (c *Config) phaseDeps() phaseDeps {
	return phaseDeps{
		Client: c.Client, Applier: c.Applier, Group: c.Group, Definition: c.Definition, Scope: c.Scope,
		MaxResources: c.MaxResources, ForbidAdoption: c.ForbidAdoption, WebhooksDisabled: c.WebhooksDisabled,
		DeletionGracePeriod: c.DeletionGracePeriod, Policy: policiesIn(c.Client),
	}
}

// phases has the methods that a reconcile and a preview share, and their state. It must not refer to
// a Reconciler, so that using anything that a preview lacks fails to compile.
type phases struct {
	deps     phaseDeps
	host     host
	key      types.NamespacedName
	resource schema.GroupVersionResource
	epoch    uint64 // see composer.Kind; zero in a preview

	// before is the XR at the start of the reconcile, and xr the latest stored version. Both may be
	// shared with the informer and must not be modified.
	before, xr xr.XR

	// These are set by resolveRevision. defaultSelector is nil unless the XR must get it.
	definition      *v1.CompositeResourceDefinition
	composition     string
	revisions       []v1.CompositionRevision
	revision        *v1.CompositionRevision
	rollout         *v1alpha1.RolloutPolicy // may be nil
	defaultSelector *metav1.LabelSelector

	// unrecorded is a deletion policy that the next write of the status must record.
	unrecorded v1.DeletionPolicy

	out         composer.Output             // the result of Compose
	protections []v1alpha1.ProtectionPolicy // set by ProtectionRules
	written     xrWrites
}

// xrWrites describes the changes that were made to the XR itself.
type xrWrites struct {
	object         bool // the XR or its status was written
	status         bool // the status was written
	driftCorrected bool // a write reverted an external change
}

func newPhases(deps phaseDeps, h host, stored *unstructured.Unstructured, resource schema.GroupVersionResource) phases {
	p := phases{deps: deps, host: h, key: client.ObjectKeyFromObject(stored), resource: resource}
	p.before, p.xr = p.asXR(stored), p.asXR(stored)
	return p
}

func (p *phases) asXR(obj *unstructured.Unstructured) xr.XR {
	return xr.New(obj, p.deps.Scope == v1.ScopeLegacyCluster)
}

func (p *phases) kind() composer.Kind {
	return composer.Kind{Resource: p.resource, Scope: p.deps.Scope, Epoch: p.epoch}
}

// composerInput returns the input that a reconcile and a preview have in common.
func (p *phases) composerInput(deletions composer.DeletionGate) composer.Input {
	return composer.Input{
		XR: p.xr, Kind: p.kind(), Revision: p.revision, Record: p.host, Deletions: deletions, IsLegacyXR: p.isLegacyXR,
		ConnectionKeys: p.definition.Spec.ConnectionSecretKeys, ForbidAdoption: p.deps.ForbidAdoption,
		Restore:      render.RestoreApprovalOf(p.xr, p.definition, p.deps.Group),
		MaxResources: p.deps.MaxResources, Guarded: p.isGuarded(), IsXROrClaim: p.isXROrClaim,
	}
}

// recordWrite records the API server's response to a write to the XR.
func (p *phases) recordWrite(obj *unstructured.Unstructured) {
	p.xr = p.asXR(obj)
	p.written.object = true
	p.host.Wrote(obj)
}

// isXROrClaim reports whether an XRD defines the kind. After an error it returns true, which can only
// delay a deletion.
func (p *phases) isXROrClaim(ctx context.Context, kind schema.GroupKind) bool {
	var all v1.CompositeResourceDefinitionList
	err := p.deps.Client.List(ctx, &all, client.UnsafeDisableDeepCopy)
	return err != nil || slices.ContainsFunc(all.Items, func(d v1.CompositeResourceDefinition) bool {
		return d.Spec.Group == kind.Group && (d.Spec.Names.Kind == kind.Kind || d.Spec.ClaimNames != nil && d.Spec.ClaimNames.Kind == kind.Kind)
	})
}
