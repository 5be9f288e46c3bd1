// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xr

import "testing"

func TestComposedBefore(t *testing.T) {
	const (
		before, created, after = "2026-01-01T00:00:00Z", "2026-01-02T00:00:00Z", "2026-01-03T00:00:00Z"
		refs, noRefs           = "resourceRefs: [{apiVersion: v1, kind: Secret, name: a}]", "resourceRefs: []"
	)
	ready := func(status string, generation int64, since string) []any {
		return []any{map[string]any{"type": "Ready", "status": status, "observedGeneration": generation, "lastTransitionTime": since}}
	}
	for name, tc := range map[string]struct {
		spec                     string
		conditions               []any
		controls                 bool
		ever, inStatus, underUID bool
	}{
		"New":                    {spec: noRefs},
		"FailingSinceCreation":   {spec: noRefs, conditions: ready("False", 0, after)},
		"Unready":                {spec: refs, conditions: ready("False", 1, created), ever: true, inStatus: true, underUID: true},
		"ReadyWithoutGeneration": {spec: refs, conditions: ready("True", 0, after), ever: true, inStatus: true, underUID: true},
		"ReplacedWhileUnready":   {spec: noRefs, conditions: ready("False", 1, after), ever: true, inStatus: true, underUID: true},
		"RestoredWithoutStatus":  {spec: refs, ever: true},
		"RestoredAndAdopting":    {spec: refs, controls: true, ever: true},
		"RestoredWithStatus":     {spec: refs, conditions: ready("True", 1, before), ever: true, inStatus: true},
		"RestoredAndStillReady":  {spec: refs, conditions: ready("True", 1, before), controls: true, ever: true, inStatus: true, underUID: true},
	} {
		t.Run(name, func(t *testing.T) {
			x := New(withSpec(t, tc.spec), true)
			x.Object["metadata"] = map[string]any{"creationTimestamp": created}
			x.Object["status"] = map[string]any{"conditions": tc.conditions}
			assertEqual(t, "EverComposed", tc.ever, x.EverComposed())
			assertEqual(t, "StatusShowsComposed", tc.inStatus, x.StatusShowsComposed())
			assertEqual(t, "ComposedUnderCurrentUID", tc.underUID, x.ComposedUnderCurrentUID(tc.controls))
		})
	}
}
