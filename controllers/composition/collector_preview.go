// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composition

import (
	"context"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/revision"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/xcrd"
)

// Preview takes the result of PreviewRevisions, and returns the revisions that the collector would
// delete once the stored XRs have moved, oldest first.
func (c CollectorConfig) Preview(ctx context.Context, proposed *v1.Composition, revisions []v1.CompositionRevision) ([]v1.CompositionRevision, error) {
	if !c.Enabled {
		return nil, nil
	}
	moved := c.live()
	moved.visitXRs = func(ctx context.Context, kind xcrd.Kind, visit func(xr.XR)) error {
		return c.visitLiveXRs(ctx, kind, func(x xr.XR) {
			next, err := revision.Select(x, kind.XRD, proposed.Name, revisions)
			if err == nil && !x.Paused() && revision.CheckUsable(next) == nil {
				x.SetCompositionRevisionRef(next.Name)
			}
			visit(x)
		})
	}
	return moved.excess(ctx, history{composition: proposed, revisions: revisions})
}
