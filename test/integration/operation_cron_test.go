// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"testing"

	"github.com/crosswatch-io/crosswatch/test/framework/opstest"
)

func TestCronInvalidPausedAndResumed(t *testing.T) {
	f := newOperationFixture(t)
	owner := f.CreateKind("CronOperation", "cron", "schedule: TZ=UTC", opstest.Template(opstest.PlainStep))
	f.WaitCondition(owner, "Scheduling", "False", "ScheduleInvalid")
	f.WaitConditionMessage(owner, "Synced", "invalid schedule")
	f.WaitEvent(owner, "Warning", "InvalidSchedule")

	f.PatchStatus(owner, "lastScheduleTime: '2020-01-01T00:00:00Z'")
	f.Patch(owner, "{metadata: {annotations: {crossplane.io/paused: 'true'}}, spec: {schedule: '@every 1s'}}")
	f.WaitCondition(owner, "Scheduling", "False", "SchedulePaused")
	f.WaitCondition(owner, "Synced", "False", "ReconcilePaused")
	f.Expect("Operations while paused", len(f.OperationsOf(owner)), 0)

	f.SetPaused(owner, false)
	f.WaitCondition(owner, "Scheduling", "True", "ScheduleActive")
	f.WaitCalls(3)
}
