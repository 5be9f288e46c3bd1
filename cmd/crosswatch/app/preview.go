// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"

	"github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/controllers/claim"
	"github.com/crosswatch-io/crosswatch/controllers/composition"
	"github.com/crosswatch-io/crosswatch/internal/preview"
	"github.com/crosswatch-io/crosswatch/internal/query"
)

func (op *operator) newPreviewService() *preview.Service {
	o := op.options
	config := preview.CompositeConfig{Settings: op.compositeSettings(), Cache: op.mgr.GetClient(), Runner: op.runner.ForPreview(op.connections.previews)}
	checker := op.newChecker()
	checker.Providers = op.providerCheck()
	return preview.NewService(preview.Config{
		Engine:    op.engine,
		Client:    op.mgr.GetClient(),
		Dynamic:   op.clients.dynamic,
		Discovery: op.clients.discovery,
		Group:     o.APIGroup,
		Claim:     claim.Preview,
		Revisions: composition.PreviewRevisions,
		Collected: op.collectorConfig().Preview,
		Composite: config,
		Consent:   checker, WebhooksDisabled: config.WebhooksDisabled,
	})
}

// diffEndpoint does not filter results by caller: its permission equals the operator's read access.
func diffEndpoint(service *preview.Service) query.Endpoint {
	return query.NewPrivilegedEndpoint(v1alpha1.Diffs, func(ctx context.Context, caller *query.Caller, spec *v1alpha1.DiffRequest) (*v1alpha1.DiffResponse, error) {
		return service.Diff(ctx, caller.Peers(), spec)
	})
}
