// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/revision"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// selectRevision resolves the XR's XRD, Composition and revision. On failure it marks the XR as
// settled, because there are no dependencies to discover until a new revision enqueues it. XRDs are
// large, so the objects are read from the cache without a copy and must not be modified.
func (s *scope) selectRevision(ctx context.Context) error {
	err := s.resolveRevision(ctx)
	if err != nil {
		s.handle.MarkTracked()
	}
	return err
}

func (s *scope) resolveRevision(ctx context.Context) error {
	s.definition = &v1.CompositeResourceDefinition{}
	if err := s.config.Client.Get(ctx, types.NamespacedName{Name: s.config.Definition}, s.definition, client.UnsafeDisableDeepCopy); err != nil {
		return fmt.Errorf("cannot read CompositeResourceDefinition %q: %w", s.config.Definition, err)
	}
	var err error
	if s.composition, err = findComposition(ctx, s.config.Client, s.xr, s.definition); err != nil {
		return err
	}
	if s.revisions, err = revisionsOf(ctx, s.config.Client, s.composition); err != nil {
		return err
	}
	s.revision, err = revision.Select(s.xr, s.definition, s.composition, s.revisions)
	if err != nil {
		return err
	}
	return revision.CheckUsable(s.revision)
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
		return "", fmt.Errorf("cannot find Composition %q", name)
	}
	if err != nil {
		return "", fmt.Errorf("cannot read Composition %q: %w", name, err)
	}
	if !revision.Composes(composition, x) {
		of := composition.Spec.CompositeTypeRef
		return "", fmt.Errorf("cannot use Composition %q: it composes %s of %s, not %s of %s",
			name, of.Kind, of.APIVersion, x.GetKind(), x.GetAPIVersion())
	}
	return name, nil
}

// compositionIndex indexes cached CompositionRevisions by Composition name.
const compositionIndex = "composition"

func indexRevisions(ctx context.Context, indexer client.FieldIndexer) error {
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
