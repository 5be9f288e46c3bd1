// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package health

import (
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/yaml"
	"pgregory.net/rapid"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
)

func describe(s Summary) string {
	c := s.Condition()
	return strings.TrimSpace(fmt.Sprint(c.Status, " ", c.Message))
}

func TestOfResource(t *testing.T) {
	const (
		ready  = `{type: Ready, status: "True"}`
		synced = `{type: Synced, status: "True", lastTransitionTime: "2026-01-02T00:00:00Z"}`
		paused = `{type: Synced, status: "False", reason: ReconcilePaused}`
		async  = `{type: LastAsyncOperation, status: "False", reason: ApplyFailure, lastTransitionTime: "2026-01-0%dT00:00:00Z"}`
		failed = `{type: Synced, status: "False", reason: ReconcileError, message: '%s', observedGeneration: %d}`
		nested = `{type: Healthy, status: "False", reason: ResourcesFailing, message: "no (Denied at A/b)", observedGeneration: %d}`
		volume = "apiVersion: v1, kind: PersistentVolumeClaim, status: {phase: Pending}"

		unhealthy = `{type: Healthy, status: "False", reason: Unavailable}`
	)
	with := func(conditions ...string) string {
		return "status: {conditions: [" + strings.Join(conditions, ",") + "]}"
	}
	for name, tc := range map[string]struct {
		object, want string
		verdict      Verdict
	}{
		"no status":                {object: "kind: ConfigMap", want: "True"},
		"unready for the pipeline": {object: "kind: ConfigMap", verdict: Awaited, want: "Unknown NotReady"},
		"unseen managed resource":  {object: "spec: {forProvider: {}}", want: "Unknown Updating"},
		"no generation":            {object: with(ready, synced), want: "True"},
		"not ready":                {object: with(`{type: Ready, status: "False"}`, synced), want: "Unknown NotReady"},
		"failed update":            {object: with(ready, fmt.Sprintf(failed, "no", 2)), want: "False no (ReconcileError)"},
		"earlier failure":          {object: with(ready, fmt.Sprintf(failed, "no", 1)), want: "Unknown Updating"},
		"earlier success":          {object: with(ready, `{type: Synced, status: "True", observedGeneration: 1}`), want: "Unknown Updating"},
		"earlier status":           {object: "status: {observedGeneration: 1}", want: "Unknown NotReady"},
		"unconventional status":    {object: "status: {observedGeneration: abc, conditions: none}", want: "True"},
		"paused":                   {object: with(ready, paused), want: "True"},
		"paused after a failure":   {object: with(ready, paused, fmt.Sprintf(async, 3)), want: "Unknown ReconcilePaused"},
		"edited while paused":      {object: with(`{type: Ready, status: "True", observedGeneration: 1}`, paused), want: "Unknown ReconcilePaused"},
		"paused before ready":      {object: with(paused), want: "Unknown ReconcilePaused"},
		"unresolved reference":     {object: with(fmt.Sprintf(failed, "cannot resolve references", 2)), want: "Unknown cannot resolve references (WaitingForReferences)"},
		"broken reference":         {object: with(ready, fmt.Sprintf(failed, "cannot resolve references", 2)), want: "False cannot resolve references (ReconcileError)"},
		"missing ProviderConfig":   {object: with(fmt.Sprintf(failed, `ProviderConfig.a.io "b" not found`, 2)), want: `Unknown ProviderConfig.a.io "b" not found (WaitingForProviderConfig)`},
		"retried async failure":    {object: with(ready, synced, fmt.Sprintf(async, 1)), verdict: Ready, want: "Unknown ApplyFailure"},
		"new async failure":        {object: with(ready, synced, fmt.Sprintf(async, 3)), want: "False ApplyFailure"},
		"async operation":          {object: with(ready, synced, `{type: AsyncOperation, status: "False"}`), want: "Unknown Updating"},
		"stalled":                  {object: with(`{type: Stalled, status: "True", reason: "account 123 is closed"}`), want: "False Failed"},
		"unhealthy package":        {object: "apiVersion: pkg.crossplane.io/v1, " + with(unhealthy), want: "False Unavailable"},
		"updating Argo Rollout":    {object: "apiVersion: argoproj.io/v1alpha1, kind: Rollout, " + with(unhealthy), verdict: Ready, want: "Unknown Unavailable"},
		"unbound volume claim":     {object: volume, want: "Unknown NotReady"},
		"accepted volume claim":    {object: volume, verdict: Ready, want: "True"},
		"new Deployment":           {object: "apiVersion: apps/v1, kind: Deployment, status: {}", verdict: Ready, want: "Unknown NotReady"},
		"updating Deployment":      {object: "apiVersion: apps/v1, kind: Deployment, status: {observedGeneration: 2}", verdict: Ready, want: "Unknown NotReady"},
		"unready generation":       {object: with(`{type: Ready, status: "False", observedGeneration: 2}`), verdict: Ready, want: "Unknown NotReady"},
		"ignored":                  {object: "metadata: {annotations: {crosswatch.io/health: Ignore}}, " + with(fmt.Sprintf(failed, "no", 2)), verdict: Awaited, want: "True"},
		"failed Job":               {object: "apiVersion: batch/v1, kind: Job, " + with(`{type: Failed, status: "True"}`), want: "False Job Failed. failed: 0/1 (JobFailed)"},
		"terminating":              {object: `metadata: {deletionTimestamp: "2026-01-01T00:00:00Z"}`, want: "Unknown Terminating"},
		"nested XR":                {object: with(ready, fmt.Sprintf(nested, 2)), want: "False no (Denied at A/b)"},
		"edited nested XR":         {object: with(ready, fmt.Sprintf(nested, 1)), want: "Unknown Updating"},
	} {
		obj := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte("{"+tc.object+"}"), &obj.Object); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		obj.SetGeneration(2)
		if got := describe(new(Assessment).OfResource(obj, tc.verdict)); got != tc.want {
			t.Errorf("%s: health = %q, want %q", name, got, tc.want)
		}
	}
}

func TestErrorsOfANewResourceArePending(t *testing.T) {
	const failed = `{type: Synced, status: "False", reason: Denied, message: "no role"}`
	now := time.Now().Truncate(time.Second)
	for name, tc := range map[string]struct {
		conditions, want string
		age, expiresIn   time.Duration
	}{
		"new":       {failed, "Unknown no role (Denied)", time.Minute, 4 * time.Minute},
		"old":       {failed, "False no role (Denied)", 5 * time.Minute, 0},
		"ready":     {failed + `, {type: Ready, status: "True"}`, "False no role (Denied)", 0, 0},
		"no error":  {`{type: Ready, status: "False"}`, "Unknown NotReady", 0, 0},
		"nested":    {`{type: Healthy, status: "False", reason: ResourcesFailing, message: Denied}`, "Unknown Denied", 0, 5 * time.Minute},
		"reference": {`{type: Synced, status: "False", message: cannot resolve references}`, "Unknown cannot resolve references (WaitingForReferences)", time.Hour, 0},
	} {
		obj := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte("status: {conditions: ["+tc.conditions+"]}"), &obj.Object); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		obj.SetCreationTimestamp(metav1.NewTime(now.Add(-tc.age)))
		a := Assessment{Now: now, CreationGracePeriod: DefaultCreationGracePeriod}
		if got := describe(a.OfResource(obj, Awaited)); got != tc.want || max(a.Expires.Sub(now), 0) != tc.expiresIn {
			t.Errorf("%s: health = %q until %v, want %q for %v", name, got, a.Expires, tc.want, tc.expiresIn)
		}
	}
}

func TestSummaryNamesThreeFailuresAndCountsTheRest(t *testing.T) {
	nested := NotReady()
	for _, name := range []string{"a", "b", "c", "d"} {
		nested = nested.And(Failed("Denied", "").At("Disk", name)).And(NotReady())
	}
	nested, _ = parse(nested.Condition())
	got := describe(Failed("FatalResult", "no").And(nested.At("XVM", "vm")))
	if want := "False no (FatalResult)\nDenied at XVM/vm > Disk/a\nDenied at XVM/vm > Disk/b\nand 2 more"; got != want {
		t.Errorf("health = %q, want %q", got, want)
	}
}

func TestNoDetailSurvivesInTheMessageForTenants(t *testing.T) {
	text := rapid.StringMatching(`(secret|[ ()>/\né]| at |and 1 more|x{200})*`)
	rapid.Check(t, func(t *rapid.T) {
		s := Failed("Denied", text.Draw(t, "own")).And(Failed("Denied", text.Draw(t, "detail")).At("Role", text.Draw(t, "name")))
		parsed, ok := parse(s.Condition())
		if !ok || describe(parsed) != describe(s) || describe(parsed.WithoutDetails()) != describe(s.WithoutDetails()) {
			t.Fatalf("%q was parsed as %+v", describe(s), parsed)
		}
	})
}

func TestStabilizerLimitsOnlyChangesOfTheDetails(t *testing.T) {
	var stabilizer Stabilizer
	var stored commonv1.Condition
	now := time.Now()
	for _, step := range []struct {
		reason, detail string
		after          time.Duration
		written        bool
	}{
		{"Error", "denied, request 1a", 0, true},
		{"Error", "denied, request 2b", 0, false},
		{"Error", "over quota", 0, true},
		{"Error", "too small", 0, true},
		{"Error", "too large", time.Minute, false},
		{"Error", "too large", time.Hour, true},
		{"Error", "too slow", 0, false},
		{"Error", "", 0, true},
		{"Other", "", 0, true},
	} {
		now = now.Add(step.after)
		next := stabilizer.Next(stored, Failed(step.reason, step.detail).At("Disk", "a").Condition(), now)
		if written := !next.Same(stored); written != step.written {
			t.Errorf("%+v: written = %t", step, written)
		} else if written {
			stored, stored.LastTransitionTime = next, metav1.NewTime(now)
		}
	}
}
