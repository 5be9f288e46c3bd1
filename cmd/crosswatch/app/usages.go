// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/controllers/usage"
	"github.com/crosswatch-io/crosswatch/internal/kube/protection"
)

// setUpUsages adds the Usage controllers and sets op.usages. Beside Crossplane it does nothing,
// because Crossplane reconciles and enforces all Usages.
func (op *operator) setUpUsages(ctx context.Context) error {
	if op.options.APIGroup != v1.DefaultGroup {
		return nil
	}
	index, err := protection.NewIndex(ctx, op.mgr.GetCache(), op.mgr.GetAPIReader())
	if err != nil {
		return err
	}
	op.usages = index
	return usage.Setup(op.mgr, usage.Config{
		Engine:         op.engine,
		Index:          index,
		Dynamic:        op.clients.dynamic,
		Metadata:       op.clients.metadata,
		Events:         op.mgr.GetEventRecorder("crosswatch"),
		Options:        op.baseControllerOptions,
		SyncInterval:   op.options.SyncInterval,
		WebhookEnabled: op.options.WebhookBindAddress != "0",
	})
}
