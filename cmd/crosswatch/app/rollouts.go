// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"github.com/crosswatch-io/crosswatch/controllers/rollout"
)

// setUpRollouts adds the RolloutPolicy controller.
func (op *operator) setUpRollouts() (err error) {
	op.rollouts, err = rollout.Setup(op.mgr, rollout.Config{
		Engine:         op.engine,
		Previews:       op.newPreviewService(),
		PreviewTimeout: op.options.pipelineTimeout(),
		GracePeriod:    op.options.DeletionGracePeriod,
		Converged:      op.convergence.IsConverged,
		Topology:       op.topology,
		Events:         op.mgr.GetEventRecorder("crosswatch"),
		Clock:          op.options.Clock,
		Metrics:        op.options.Metrics.rollout,
	})
	return err
}
