// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preflight

import (
	"context"
	"fmt"

	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/plugin/handback"
)

// inspectLeftovers repeats the list with which a rollback ends. A rollback leaves Crosswatch's CRDs, so a
// cluster without them has no leftovers, and its user need not be allowed to list every managed resource.
func (c *checker) inspectLeftovers(ctx context.Context, cfg *rest.Config) {
	if _, ok := c.resourceOf(ctx, v1alpha1.GroupVersion.WithKind(v1alpha1.KindRolloutPolicy)); !ok {
		return
	}
	var left handback.Plan
	clients, err := handback.NewClients(cfg)
	if err == nil {
		left, err = handback.Leftovers(ctx, clients, handback.Options{})
	}
	if err != nil {
		c.add(Unknown, checkRollback, "", fmt.Sprintf("Cannot list what an earlier rollback has left to do: %v.", err), "Resolve the error and run the command again.")
	}
	for _, f := range left.Findings {
		c.add(Warning, checkRollback, f.Object, f.Message, f.Remedy)
	}
}
