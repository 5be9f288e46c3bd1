// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scheduling

import (
	"fmt"
	"testing"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// A reconcile that lost the selector of the replicas would allocate without the turn. That is rare,
// so this test relies on the race detector.
func TestPlacementsAreExactWithManySelectors(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		const otherSelectors, capacity = 60, 3
		requireMore := func(next functions.Handler) functions.Handler {
			return func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
				rsp, err := next(req)
				if text(respond.Observed(req), "spec", "replicas") == "" {
					return rsp, err
				}
				for i := range otherSelectors {
					name := fmt.Sprint("zone-", i)
					respond.Require(rsp, name, selectorOf(partKind, map[string]string{roleLabel: name}))
				}
				return rsp, err
			}
		}
		p := newPlatform(t, framework.AppKind, requireMore)
		for i := range 2 * capacity {
			p.deploy(fmt.Sprint("app-", i), 1)
		}
		p.Settle()
		p.WaitReady(p.addCluster("a", capacity))
		p.WaitAtRest()
		if placed := len(p.list("replica")); placed != capacity {
			t.Errorf("got %d replicas, want %d", placed, capacity)
		}
	})
}
