// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"github.com/crosswatch-io/crosswatch/controllers/claim"
	"github.com/crosswatch-io/crosswatch/internal/preview"
)

func (op *operator) newPreviewService() *preview.Service {
	config := preview.CompositeConfig{Settings: op.compositeSettings(), Cache: op.mgr.GetClient(), Runner: op.runner.ForPreview(op.connections.previews)}
	return preview.NewService(preview.Config{
		Engine:    op.engine,
		Client:    op.mgr.GetClient(),
		Dynamic:   op.clients.dynamic,
		Streamer:  op.clients.store.Streamer,
		Discovery: op.clients.discovery,
		Claim:     claim.Preview,
		Composite: config,
	})
}
