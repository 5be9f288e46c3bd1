// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build exclusive

package composite

import (
	"testing"

	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/movetest"
)

func TestMovedResourceSurvivesAKillAtEachWrite(t *testing.T) {
	base := framework.New(t)
	operator := base.StartOperator(framework.ExactCounts)
	env := movetest.New(base, base.SharedKind(framework.Sample))
	env.Start(movetest.Database("db"))
	env.WaitReady(env.XR)
	operator.Stop()
	defer env.StartOperator(framework.ExactCounts) // for the cleanup
	check := env.ForbidCreates()
	for _, r := range movetest.Renames {
		applied := env.Uses(env.Edit(movetest.Database(r.Name), r.Moved))
		for kills := 0; ; kills++ {
			done, state := applied()
			if done {
				break
			}
			if kills == 20 {
				t.Fatalf("the move to %q makes no progress: %s", r.Name, state)
			}
			killAfterOneWrite(base, framework.Group+"/|/buckets/|/secrets/", func() string { return state })
			env.ExpectData()
		}
		env.ExpectKept(r.Name)
	}
	check()
}
