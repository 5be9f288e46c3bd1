// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package install

import (
	"errors"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/plugin/handback"
	"github.com/crosswatch-io/crosswatch/internal/plugin/migration"
)

func TestRollbackAssumesNoGracePeriod(t *testing.T) {
	m := newMigrating(t)
	c := m.cluster
	m.runOperator = true
	m.migrate(takeOver)
	c.kubectl("wait", "--for=create", "--timeout=2m", "validatingadmissionpolicybinding/crosswatch-in-use")
	c.stop()
	uid := c.kubectl("get", "-n", "recorded", "apps/manual", "-o", "jsonpath={.metadata.uid}")
	m.Must(m.Client.Create(t.Context(), &corev1.Event{
		ObjectMeta:     metav1.ObjectMeta{Namespace: "recorded", Name: "scheduled"},
		InvolvedObject: corev1.ObjectReference{Namespace: "recorded", UID: types.UID(uid)},
		Reason:         "DeletionScheduled", LastTimestamp: metav1.NewTime(time.Now().Add(-time.Minute)),
	}))
	setPeriod := func(period string) {
		c.kubectl("patch", "-n", crossplaneNamespace, "deployment/crosswatch", "--type=json", "-p",
			`[{"op":"replace","path":"/spec/template/spec/containers/0/args","value":["--deletion-grace-period=`+period+`"]}]`)
	}
	m.plan(migration.Rollback) // The default period has ended.
	setPeriod("$(PERIOD)")
	m.expectBlocker("--ignore=GracePeriod")
	setPeriod("1h")
	m.expectBlocker("Wait until")
	c.kubectl("delete", "-n", "recorded", "event/scheduled") // It expires before a longer period ends.
	setPeriod("24h")
	m.expectBlocker("--ignore=GracePeriod")

	t.Log("Another tool swaps the charts, which deletes the Deployment with the flag.")
	c.kubectl("delete", "-n", crossplaneNamespace, "deployments,pods", "-l", "app.kubernetes.io/name in (crosswatch,crosswatch-rbac-manager)")
	m.Must(m.install("crossplane", 2, crossplaneValues))
	m.expectBlocker("--ignore=GracePeriod")
	m.options.Ignore = []string{"GracePeriod"}
	m.migrate(migration.Rollback)
}

func TestRollbackOfAnUnfinishedTakeoverAssumesNoGracePeriod(t *testing.T) {
	m := newMigrating(t)
	c := m.cluster
	m.runOperator = true
	steps, _ := splitAt(m.plan(takeOver), "Compare")
	m.Must(m.run(steps))
	c.stop()
	c.kubectl("delete", "-n", crossplaneNamespace, "deployments,pods", "-l", "app.kubernetes.io/name in (crosswatch,crosswatch-rbac-manager)")
	m.expectBlocker("--ignore=GracePeriod")
	m.options.Ignore = []string{"GracePeriod"}
	m.migrate(migration.Rollback)
}

func (m *migrating) expectBlocker(want string) {
	m.T.Helper()
	o, out := m.options, &strings.Builder{}
	o.Out = out
	if _, err := migration.Rollback(m.T.Context(), m.config, o); !errors.Is(err, handback.ErrBlocked) || !strings.Contains(out.String(), want) {
		m.T.Errorf("got error %v and output %q, want a blocker with %q", err, out, want)
	}
}
