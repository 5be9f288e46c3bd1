// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"os"

	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/test/framework/faults"
)

// hasRandomDelays reports whether the environment has DELAYS=true. A fault proxy then delays the
// messages between each operator and the cluster of its package or scenario.
func hasRandomDelays() bool { return os.Getenv("DELAYS") == "true" }

// startDelays puts a proxy with random delays in front of the real server. The caller must stop it.
func (c *Cluster) startDelays(ctx context.Context) error {
	cfg, err := c.Installation.OperatorConfig(ctx)
	if err != nil {
		return err
	}
	if c.delays, err = faults.Start(cfg, 1); err != nil {
		return err
	}
	c.delays.DelayAtRandom()
	return nil
}

// OperatorConfig returns a client configuration with the operator's ServiceAccount.
func (c *Cluster) OperatorConfig(ctx context.Context) (*rest.Config, error) {
	if c.delays != nil {
		return c.delays.Config(), nil
	}
	return c.Installation.OperatorConfig(ctx)
}
