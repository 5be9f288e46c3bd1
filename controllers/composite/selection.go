// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/contenthash"
	"github.com/crosswatch-io/crosswatch/internal/composer/revision"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// selectRevision resolves the XR's XRD, Composition and revision. On failure it marks the XR as
// settled, because there are no dependencies to discover until a new revision enqueues it. XRDs are
// large, so the objects are read from the cache without a copy and must not be modified.
func (s *scope) selectRevision(ctx context.Context) error {
	err := s.resolveRevision(ctx)
	s.unresolved = err != nil && !isWaitingForFirstRevision(err)
	// The policy of an unusable revision counts too, so that it can release a deleting XR.
	if err = cmp.Or(s.recordDeletionPolicy(ctx), err); err != nil {
		err = s.syncGuards(ctx, err)
		s.handle.MarkTracked()
		return err
	}
	return s.storeReselection(ctx, s.deletions.queue.Revision())
}

func (p *phases) resolveRevision(ctx context.Context) error {
	p.definition = &v1.CompositeResourceDefinition{}
	if err := p.deps.Client.Get(ctx, types.NamespacedName{Name: p.deps.Definition}, p.definition, client.UnsafeDisableDeepCopy); err != nil {
		return fmt.Errorf("cannot read CompositeResourceDefinition %q: %w", p.deps.Definition, err)
	}
	var err error
	if p.revision = p.pinnedRevision(ctx); p.revision != nil {
		p.composition = cmp.Or(p.xr.CompositionRef(), p.revision.Labels[v1.LabelCompositionName])
		p.rollout, err = p.deps.Policy(ctx, p.composition)
		return cmp.Or(err, revision.CheckUsable(p.revision))
	}
	if p.composition, err = findComposition(ctx, p.deps.Client, p.xr, p.definition); err != nil {
		return err
	}
	if p.revisions, err = revisionsOf(ctx, p.deps.Client, p.composition); err != nil {
		return err
	}
	selected, err := p.allowedRevision(ctx)
	if err == nil {
		selected, err = p.teardownRevision(selected)
	}
	if err != nil {
		return err
	}
	if err := p.checkMove(ctx, selected); err != nil {
		return err
	}
	p.revision = selected
	p.defaultSelector = revision.DefaultSelector(p.xr, p.definition)
	return revision.CheckUsable(p.revision)
}

// teardownRevision keeps an XR in a Pipeline teardown on its own revision, unless the selected one has
// a deletion policy. A pipeline that was not written for a teardown would omit its stages.
func (p *phases) teardownRevision(selected *v1.CompositionRevision) (*v1.CompositionRevision, error) {
	if !p.xr.IsDeleting() || !p.xr.NeedsPipeline() || selected.Spec.DeletionPolicy != "" {
		return selected, nil
	}
	own := p.xr.CompositionRevisionRef()
	if i := slices.IndexFunc(p.revisions, func(r v1.CompositionRevision) bool { return r.Name == own }); i >= 0 {
		return &p.revisions[i], nil
	}
	return nil, fmt.Errorf("cannot find revision %q of Composition %q, and revision %q has no deletionPolicy to continue the teardown with: "+
		"restore the XR's revision, or set the Composition's deletionPolicy", own, p.composition, selected.Name)
}

// checkMove returns an error if the XR may have selected another revision only because revisions
// were deleted. The number of a deleted revision is unknown, so only the revision with the
// Composition's present content is certain not to be older.
func (p *phases) checkMove(ctx context.Context, to *v1.CompositionRevision) error {
	own := p.xr.CompositionRevisionRef()
	if to.Name == own {
		return nil
	}
	composition := &v1.Composition{}
	if err := p.deps.Client.Get(ctx, types.NamespacedName{Name: p.composition}, composition, client.UnsafeDisableDeepCopy); err != nil {
		return fmt.Errorf("cannot read Composition %q: %w", p.composition, err)
	}
	if composition.DeletionTimestamp != nil {
		return fmt.Errorf("cannot select a revision of Composition %q: it is being deleted: create it again, or %s",
			p.composition, selectionRemedy(p.xr, p.definition))
	}
	// Under a RolloutPolicy, an XR without its revision waits until the policy moves it.
	if p.rollout != nil || p.deps.Revision != "" || !p.lostRevision() {
		return nil
	}
	hash, err := contenthash.Of(composition)
	if err != nil || to.Labels[v1.LabelCompositionHash] == contenthash.Label(hash) {
		return err
	}
	return fmt.Errorf("cannot find revision %q of Composition %q: restore it, or remove compositionRevisionRef from the XR "+
		"to use revision %q, which may be older", own, p.composition, to.Name)
}

// lostRevision reports whether the XR has used a revision of its Composition that no longer exists.
func (p *phases) lostRevision() bool {
	own := p.xr.CompositionRevisionRef()
	return revision.IsNameOf(own, p.composition) && p.xr.EverComposed() &&
		!slices.ContainsFunc(p.revisions, func(r v1.CompositionRevision) bool { return r.Name == own })
}

// pinnedRevision returns the revision that a Manual XR references, which may belong to any
// Composition of its kind unless the XRD enforces one. If it returns nil, the ordinary selection
// reports the cause.
func (p *phases) pinnedRevision(ctx context.Context) *v1.CompositionRevision {
	name, pinned := revision.Pinned(p.xr, p.definition), &v1.CompositionRevision{}
	if name == "" || p.definition.Spec.EnforcedCompositionRef != nil {
		return nil
	}
	err := p.deps.Client.Get(ctx, types.NamespacedName{Name: name}, pinned, client.UnsafeDisableDeepCopy)
	if err != nil || pinned.Spec.CompositeTypeRef.GroupVersionKind() != p.xr.GroupVersionKind() {
		return nil
	}
	return pinned
}

// ignoredCompositionRef returns a message if the XR is pinned to a revision of another Composition than
// the one that it references, and "" otherwise.
func (p *phases) ignoredCompositionRef() string {
	if p.revision == nil || p.revision.Labels[v1.LabelCompositionName] == p.composition {
		return ""
	}
	return fmt.Sprintf("The XR references Composition %q, but its Manual update policy keeps it on revision %q of Composition %q. "+
		"To switch, set compositionRevisionRef to a revision of %[1]q.", p.composition, p.revision.Name, p.revision.Labels[v1.LabelCompositionName])
}

// findComposition returns the name of the XR's Composition. It fails if the Composition does not
// exist or composes a different kind.
func findComposition(ctx context.Context, c client.Reader, x xr.XR, d *v1.CompositeResourceDefinition) (string, error) {
	name := revision.NamedComposition(x, d)
	if name == "" {
		var all v1.CompositionList
		if err := c.List(ctx, &all, client.MatchingLabels(x.CompositionSelector()), client.UnsafeDisableDeepCopy); err != nil {
			return "", fmt.Errorf("cannot list Compositions: %w", err)
		}
		return revision.SelectComposition(x, all.Items)
	}
	composition := &v1.Composition{}
	err := c.Get(ctx, types.NamespacedName{Name: name}, composition, client.UnsafeDisableDeepCopy)
	if apierrors.IsNotFound(err) {
		return "", fmt.Errorf("cannot find Composition %q: create it, or %s", name, selectionRemedy(x, d))
	}
	if err != nil {
		return "", fmt.Errorf("cannot read Composition %q: %w", name, err)
	}
	if !revision.Composes(composition, x) {
		of := composition.Spec.CompositeTypeRef
		return "", fmt.Errorf("cannot use Composition %q: it composes %s of %s, not %s of %s: %s",
			name, of.Kind, of.APIVersion, x.GetKind(), x.GetAPIVersion(), selectionRemedy(x, d))
	}
	return name, nil
}

// selectionRemedy names the fields that give the XR another Composition.
func selectionRemedy(x xr.XR, d *v1.CompositeResourceDefinition) string {
	if d.Spec.EnforcedCompositionRef != nil {
		return fmt.Sprintf("remove the immutable spec.enforcedCompositionRef of XRD %q and add it again with a Composition for %s", d.Name, x.GetAPIVersion())
	}
	prefix, object := "spec.crossplane.", "the XR"
	if d.GetScope() == v1.ScopeLegacyCluster {
		prefix = "spec."
	}
	if _, claim := x.ClaimRef(); claim.Name != "" {
		object = "the claim" // It would revert an edit of the XR.
	}
	remedy := fmt.Sprintf("set %scompositionRef.name of %s to a Composition for %s", prefix, object, x.GetAPIVersion())
	if revision.Pinned(x, d) != "" {
		remedy += ", and " + prefix + "compositionRevisionRef.name to one of its revisions"
	}
	return remedy
}

// compositionIndex indexes cached CompositionRevisions by Composition name.
const compositionIndex = "composition"

// IndexRevisions adds the index that a reconcile or a preview needs to a cache.
func IndexRevisions(ctx context.Context, indexer client.FieldIndexer) error {
	err := indexer.IndexField(ctx, &v1.CompositionRevision{}, compositionIndex, func(revision client.Object) []string {
		return []string{revision.GetLabels()[v1.LabelCompositionName]}
	})
	if err != nil {
		return fmt.Errorf("cannot index CompositionRevisions: %w", err)
	}
	return nil
}

func revisionsOf(ctx context.Context, c client.Reader, composition string) ([]v1.CompositionRevision, error) {
	var all v1.CompositionRevisionList
	if err := c.List(ctx, &all, client.MatchingFields{compositionIndex: composition}, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("cannot list the revisions of Composition %q: %w", composition, err)
	}
	return all.Items, nil
}
