// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"

	"github.com/crosswatch-io/crosswatch/controllers/claim"
	"github.com/crosswatch-io/crosswatch/controllers/composite"
	"github.com/crosswatch-io/crosswatch/controllers/composition"
	"github.com/crosswatch-io/crosswatch/internal/preview"
)

// previewService returns the service behind the diffs resource of the query API.
func (op *operator) previewService() *preview.Service {
	o := op.options
	runner := op.runner.ForPreview(op.connections.previews)
	config := composite.Config{
		Client: op.mgr.GetClient(), Group: o.APIGroup, DeletionGracePeriod: o.DeletionGracePeriod, ForbidAdoption: o.ForbidAdoption,
	}
	return preview.NewService(preview.Config{
		Engine:    op.engine,
		Client:    op.mgr.GetClient(),
		Dynamic:   op.clients.dynamic,
		Discovery: op.clients.discovery,
		Group:     o.APIGroup,
		Claim:     claim.Preview,
		Revisions: composition.PreviewRevisions,
		Composite: func(ctx context.Context, box *preview.Sandbox) error {
			return composite.Preview(ctx, config, runner, box)
		},
	})
}
