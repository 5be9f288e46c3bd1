// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"

	"github.com/crosswatch-io/crosswatch/controllers/usage"
	kubeusage "github.com/crosswatch-io/crosswatch/internal/kube/usage"
)

// setUpUsages adds the Usage controllers and sets op.usages.
func (op *operator) setUpUsages(ctx context.Context) error {
	index, err := kubeusage.NewIndex(ctx, op.mgr.GetCache(), op.mgr.GetAPIReader())
	if err != nil {
		return err
	}
	op.usages = index
	checker := op.newChecker()
	checker.Providers = op.providerCheck()
	return usage.Setup(op.mgr, usage.Config{
		Engine:         op.engine,
		Index:          index,
		Denial:         checker.Denial,
		Dynamic:        op.clients.dynamic,
		Metadata:       op.clients.metadata,
		Events:         op.mgr.GetEventRecorder("crosswatch"),
		Options:        op.baseControllerOptions,
		SyncInterval:   op.options.SyncInterval,
		WebhookEnabled: op.options.WebhookBindAddress != "0",
	})
}
