// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"cmp"
	"context"

	"github.com/crosswatch-io/crosswatch/internal/composer/deletion"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
)

// addPendingDefinition sets in.PendingDefinition. It reads the XR's ancestors, which any shard may
// reconcile, only while some XRD has a pending change.
func (s *scope) addPendingDefinition(ctx context.Context, in *deletion.Input) error {
	if len(in.Candidates) == 0 || in.Teardown {
		return nil
	}
	pending, err := s.in.Deletions.PendingDefinitions(ctx)
	if len(pending) == 0 {
		return err
	}
	refs, err := s.schemaSources(ctx)
	for _, ref := range refs {
		// The choice is independent of the order, so that the message is stable.
		in.PendingDefinition = max(in.PendingDefinition, pending[ref.GVK.GroupKind()])
	}
	unknown, err := asUnknown(err, "whether the XRD of an XR above it has a pending change")
	for i, c := range in.Candidates {
		in.Candidates[i].Unknown = cmp.Or(c.Unknown, unknown)
	}
	return err
}

// schemaSources returns the objects whose fields can reach the pipeline: the XR, what it requires or
// composes, its ancestors, and what those compose. After an error it returns a part of them.
func (s *scope) schemaSources(ctx context.Context) ([]dependency.Reference, error) {
	refs := []dependency.Reference{referenceTo(s.in.XR.Unstructured), parentRef(s.in.XR.Unstructured)}
	for _, r := range s.pipeline.Requirements {
		refs = append(refs, r.Reference)
	}
	for _, o := range s.state.Observed {
		refs = append(refs, o.Ref)
	}
	ancestors, err := s.ancestors(ctx)
	for _, ancestor := range ancestors {
		refs = append(append(refs, parentRef(ancestor.Object)), storedRefs(ancestor.Object)...)
	}
	return refs, err
}
