// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preflight

import (
	"context"
	"fmt"
	"strings"

	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/migration/handback"
)

// inspectLeftovers repeats the list with which a rollback ends. Leftovers outlast Crosswatch's CRDs, but most
// clusters without those never had a rollback, so their users need not be allowed to list every managed resource.
func (c *checker) inspectLeftovers(ctx context.Context, cfg *rest.Config) {
	_, ranCrosswatch := c.resourceOf(ctx, v1alpha1.GroupVersion.WithKind(v1alpha1.KindRolloutPolicy))
	var left handback.Plan
	clients, err := handback.NewClients(cfg)
	if err == nil {
		left, err = handback.Leftovers(ctx, clients, handback.Options{})
	}
	if err != nil && ranCrosswatch {
		c.add(Unknown, checkRollback, "", fmt.Sprintf("Cannot list what an earlier rollback has left to do: %v.", err), "Resolve the error and run the command again.")
	}
	for _, f := range left.Findings {
		if ranCrosswatch || f.Check != handback.CheckUnlisted {
			c.add(Warning, checkRollback, f.Object, strings.TrimSpace(f.Message+" "+f.Detail), f.Remedy)
		}
	}
}
