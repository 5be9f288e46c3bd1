// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package install

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/crosswatch-io/crosswatch/internal/plugin/migration"
)

func TestMigrationsContinueAfterAnInterruptionAtEachStep(t *testing.T) {
	m := newMigrating(t)
	before := m.snapshot()
	directions := []struct {
		plan   planner
		engine string
	}{{takeOver, name}, {migration.Rollback, "crossplane"}}
	for done, longest := 1, 2; done < longest; done++ {
		for _, d := range directions {
			steps := m.plan(d.plan).Steps
			longest, steps = max(longest, len(steps)), steps[:min(done, len(steps))]
			t.Log("Interrupting after:", steps[len(steps)-1].Description)
			m.Must(m.run(steps))
			m.migrate(d.plan)
			m.checkEngine(d.engine)
		}
		m.checkRemoved()
	}
	for _, d := range directions {
		t.Log("Killing Helm while it installs", d.engine)
		m.killHelm, m.options.Chart = true, d.engine
		if err := m.run(m.plan(d.plan).Steps); !errors.Is(err, errKilled) {
			t.Fatalf("got error %v, want Helm's", err)
		}
		m.migrate(d.plan)
		m.checkEngine(d.engine)
	}
	m.options.Chart = ""
	for _, next := range []string{"Stop", "Start", "Wait"} {
		t.Log("Rolling back a takeover before:", next)
		first, rest := splitAt(m.plan(takeOver), next)
		m.Must(m.run(first))
		interrupted, interrupt := context.WithCancel(t.Context())
		interrupt()
		if err := rest[0].Run(interrupted); err == nil || strings.Contains(err.Error(), "nothing reconciles") != (next == "Start") {
			t.Errorf("got error %v, want one that reports an outage only while neither engine runs", err)
		}
		m.migrate(migration.Rollback)
		m.checkEngine("crossplane")
	}
	if diff := cmp.Diff(before, m.snapshot()); diff != "" {
		t.Errorf("the migrations changed objects (-before +after):\n%s", diff)
	}
}

func TestRollbackRefusesAPendingDeletionWithoutTheOperator(t *testing.T) {
	m := newMigrating(t)
	c := m.cluster
	m.runOperator = true
	m.migrate(takeOver)
	c.waitCreated("validatingadmissionpolicybinding/crosswatch-in-use")
	c.stop()
	m.plan(migration.Rollback)
	m.recordDeletion("Pending")
	m.expectBlocker("2020-01-01T00:00:10Z") // The operator has stopped before the deletion.

	t.Log("Another tool swaps the charts, which deletes the operator's Deployment.")
	c.kubectl("delete", "-n", crossplaneNamespace, "deployments,pods", "-l", "app.kubernetes.io/name in (crosswatch,crosswatch-rbac-manager)")
	m.Must(m.install("crossplane", 2, crossplaneValues))
	m.expectBlocker("Role/alice")
	m.options.Ignore = []string{"GracePeriod"}
	m.migrate(migration.Rollback)
}
