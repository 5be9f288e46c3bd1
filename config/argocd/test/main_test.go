// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"encoding/json"
	"strings"
	"testing"
)

// Package statuswatch compares the script with kstatus on real objects. These cases add the
// messages, and the other kinds that a wildcard can match.
func TestHealthAndMessage(t *testing.T) {
	const (
		managed = `"spec": {"forProvider": {}, "providerConfigRef": {"name": "default"}}`
		policy  = `"kind": "RolloutPolicy",`
		ready   = `{"type": "Ready", "status": "True", "reason": "Available"}`
		failed  = `{"type": "Synced", "status": "False", "reason": "ReconcileError", "message": "denied"}`
		paused  = `{"type": "Synced", "status": "False", "reason": "ReconcilePaused"}`
	)
	status := func(conditions ...string) string {
		return `"status": {"conditions": [` + strings.Join(conditions, ",") + `]}`
	}
	tests := map[string]struct{ fields, health, message string }{
		"Composition":             {`"spec": {}`, "Healthy", ""},
		"ProviderConfig":          {`"status": {"users": 2}`, "Healthy", ""},
		"status of another shape": {`"status": "done"`, "Healthy", ""},
		"unready Usage":           {status(`{"type": "Ready", "status": "False", "message": "no match"}`), "Progressing", "no match"},
		"new managed resource":    {managed, "Progressing", ""},
		"unresolved reference":    {managed + "," + status(failed), "Progressing", "denied"},
		"ready managed resource":  {managed + "," + status(ready), "Healthy", "Available"},
		"paused managed resource": {managed + "," + status(ready, paused), "Healthy", "Available"},
		"failed update":           {managed + "," + status(ready, failed), "Degraded", "denied"},
		"retried update":          {managed + "," + status(ready, `{"type": "LastAsyncOperation", "status": "False", "message": "no"}`), "Progressing", "no"},
		"waiting XR":              {status(ready, failed, `{"type": "Reconciling", "status": "True", "message": "soon"}`), "Progressing", "soon"},
		"stalled XR":              {status(ready, `{"type": "Stalled", "status": "True", "message": "fatal"}`), "Degraded", "fatal"},
		"halted rollout":          {policy + status(`{"type": "RolledOut", "status": "False", "message": "halted"}`), "Healthy", "halted"},
		"renamed policy":          {policy + status(`{"type": "Accepted", "status": "False"}`, `{"type": "RolledOut", "status": "False"}`), "Healthy", ""},
		"invalid policy":          {policy + status(`{"type": "RolledOut", "status": "False"}`, `{"type": "Stalled", "status": "True"}`), "Degraded", ""},
		"deleted XR":              {`"metadata": {"deletionTimestamp": "2026-01-01T00:00:00Z"},` + status(ready), "Progressing", "The object is being deleted"},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			var object any
			if err := json.Unmarshal([]byte("{"+tc.fields+"}"), &object); err != nil {
				t.Fatal(err)
			}
			if health, message, err := assess(object); err != nil || health != tc.health || message != tc.message {
				t.Errorf("got %s, %q and error %v, want %s and %q", health, message, err, tc.health, tc.message)
			}
		})
	}
}
