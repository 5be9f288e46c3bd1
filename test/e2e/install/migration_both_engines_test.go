// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package install

import (
	"fmt"
	"strings"
	"testing"

	"github.com/crosswatch-io/crosswatch/internal/plugin/migration"
)

func TestRollbackContinuesIfBothEnginesWereEnabled(t *testing.T) {
	m := newMigrating(t)
	c := m.cluster
	m.runOperator = true
	c.kubectl("create", "deployment", "-n", "default", "tenant", "--image=tenant", "--", "core", "start") // It is no engine.
	m.migrate(takeOver)
	const binding = "validatingadmissionpolicybinding/crosswatch-in-use"
	c.waitCreated(binding)
	c.stop()
	c.kubectl("delete", "pods", "-n", crossplaneNamespace, "--all")
	m.Must(m.install("crossplane", 2, crossplaneValues))
	checkConditions := c.addStaleConditions("xrds")

	for _, next := range []string{"Delete Crosswatch's Deployments", "Remove", "Start"} {
		plan := m.plan(migration.Rollback)
		if !strings.Contains(fmt.Sprint(plan.Steps), next) {
			t.Fatalf("the plan lacks the step %q: %v", next, plan.Steps)
		}
		first, _ := splitAt(plan, next)
		m.Must(m.run(first))
		c.kubectl("get", binding)
	}
	m.migrate(migration.Rollback)
	m.checkRemoved()
	checkConditions()
	c.eventually(equals(""), "get", binding, "--ignore-not-found")
	// Helm must apply the release again, because the rollback deletes the roles that both charts have.
	c.kubectl("get", "-n", crossplaneNamespace, "secret/sh.helm.release.v1.crossplane.v3")
}
