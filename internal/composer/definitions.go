// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"cmp"
	"context"
	"fmt"

	"github.com/crosswatch-io/crosswatch/internal/composer/deletion"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
)

// holdForDefinitions holds all deletions while an XRD has a change that is refused or not yet checked, because a
// Composition that expects the change reads fields that no XR has. It reads the XR's ancestors, which any shard
// may reconcile, only while some XRD has such a change.
func (s *scope) holdForDefinitions(ctx context.Context, in deletion.Input) error {
	if len(in.Candidates) == 0 || in.Teardown {
		return nil
	}
	pending, err := s.in.Deletions.PendingDefinitions(ctx)
	if len(pending) == 0 {
		return err
	}
	refs, err := s.schemaSources(ctx)
	var xrd, cause string
	for _, ref := range refs {
		xrd = max(xrd, pending[ref.GVK.GroupKind()]) // independent of the order, so that the message is stable
	}
	if xrd != "" {
		cause = fmt.Sprintf("the latest change to XRD %q has not taken effect. The XRD's Established condition has the cause. "+
			"Before you revert the XRD, revert any Composition that changed with it", xrd)
	}
	unknown, err := asUnknown(err, "whether the XRD of an XR above it has a pending change")
	for i, c := range in.Candidates {
		in.Candidates[i].Incomplete, in.Candidates[i].Unknown = cmp.Or(c.Incomplete, cause), cmp.Or(c.Unknown, unknown)
	}
	return err
}

// schemaSources returns the objects whose fields can reach the pipeline: the XR, what it requires or
// composes, its ancestors, and what those compose. After an error it returns a part of them.
func (s *scope) schemaSources(ctx context.Context) ([]dependency.Reference, error) {
	refs := []dependency.Reference{render.ReferenceTo(s.in.XR.Unstructured), parentRef(s.in.XR.Unstructured)}
	for _, r := range s.pipeline.Requirements {
		refs = append(refs, r.Reference)
	}
	for _, o := range s.state.Observed {
		refs = append(refs, o.Ref)
	}
	ancestors, err := s.ancestors(ctx)
	for _, ancestor := range ancestors {
		refs = append(append(refs, parentRef(ancestor.Object)), render.StoredRefs(ancestor.Object)...)
	}
	return refs, err
}
