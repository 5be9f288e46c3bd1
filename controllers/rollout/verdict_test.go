// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"cmp"
	"errors"
	"testing"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/crosswatch-io/crosswatch/internal/function"
	"github.com/crosswatch-io/crosswatch/internal/query/preview"
	"github.com/crosswatch-io/crosswatch/internal/rollout"
)

func TestAssessBlamesTheRevisionOnlyForItsOwnEffects(t *testing.T) {
	// effects holds the consecutive previews of each revision. The last one repeats.
	type effects map[string][]preview.Effect
	fatal, installing := preview.Effect{Err: errors.New("fatal")}, preview.Effect{Err: function.InstallingError("installing")}
	unavailable := preview.Effect{Err: &function.CallError{Code: codes.Unavailable}}
	deletes := func(names ...string) preview.Effect { return preview.Effect{Changed: true, Deleted: names} }
	for name, tc := range map[string]struct {
		job     job
		health  rollout.Health
		effects effects
		want    rollout.Verdict
		message string
	}{
		"no change":        {want: rollout.Unchanged},
		"change":           {effects: effects{"new": {{Changed: true}}}, want: rollout.Changes},
		"deletion":         {effects: effects{"new": {deletes("a", "b")}, "own": {deletes("a")}}, want: rollout.Deletes, message: "b"},
		"many deletions":   {effects: effects{"new": {deletes("a", "b", "c", "d")}}, want: rollout.Deletes, message: "a, b, c and 1 more"},
		"pending deletion": {effects: effects{"new": {deletes("a")}, "own": {deletes("a")}}, want: rollout.Changes},
		"failure":          {effects: effects{"new": {fatal}}, want: rollout.Fails, message: "fatal"},
		"single failure":   {effects: effects{"new": {fatal, {}}}, want: rollout.Unknown},
		"failing return":   {job: job{revision: "stable"}, effects: effects{"stable": {fatal}}, want: rollout.Fails},
		"broken XR":        {health: rollout.Failing, effects: effects{"new": {fatal}, "stable": {fatal}}, want: rollout.Broken},
		"outage":           {health: rollout.Healthy, effects: effects{"new": {fatal}, "stable": {fatal}}, want: rollout.Unknown},
		"long outage":      {job: job{waited: time.Hour}, health: rollout.Healthy, effects: effects{"new": {fatal}, "stable": {fatal}}, want: rollout.Broken},
		"installing":       {effects: effects{"new": {installing}}, want: rollout.Unknown},
		"never installed":  {job: job{waited: time.Hour}, effects: effects{"new": {installing}}, want: rollout.Fails},
		"unavailable":      {effects: effects{"new": {unavailable}}, want: rollout.Unknown},
		"never available":  {job: job{attempts: maxAttempts}, effects: effects{"new": {unavailable}}, want: rollout.Fails},
	} {
		t.Run(name, func(t *testing.T) {
			j, calls := tc.job, map[string]int{}
			j.member, j.revision, j.stable, j.deadline = &rollout.Member{Revision: "own", Health: tc.health}, cmp.Or(j.revision, "new"), "stable", time.Minute
			got := j.assess(func(revision string) preview.Effect {
				calls[revision]++
				if list := tc.effects[revision]; len(list) > 0 {
					return list[min(calls[revision], len(list))-1]
				}
				return preview.Effect{}
			})
			if got.Verdict != tc.want || tc.message != "" && got.Message != tc.message {
				t.Errorf("got %s with %q, want %s with %q", verdicts[got.Verdict], got.Message, verdicts[tc.want], tc.message)
			}
		})
	}
}

func TestAssessWaitsForSettlingAndDeletions(t *testing.T) {
	j := job{member: &rollout.Member{Revision: "own"}, revision: "new"}
	effects := map[string]preview.Effect{"new": {Changed: true, Settles: true, Deleted: []string{"a"}, DeletionDelay: time.Minute}}
	if got := j.assess(func(revision string) preview.Effect { return effects[revision] }); !got.Settles || got.DeletionDelay <= time.Minute {
		t.Errorf("got %+v, want the settling time and a delay beyond the grace period", got)
	}
}

func TestAssessComparesDeletionsWithTheStableRevision(t *testing.T) {
	deleted := map[string][]string{"new": {"a", "b"}, "same": {"a", "b"}, "fewer": {"a"}}
	for stable, want := range map[string]bool{"new": true, "same": true, "fewer": false, "own": false} {
		j := job{member: &rollout.Member{Revision: "own"}, revision: "new", stable: stable}
		got := j.assess(func(revision string) preview.Effect { return preview.Effect{Changed: true, Deleted: deleted[revision]} })
		if got.Verdict != rollout.Deletes || got.Message != "a, b" || got.StableDeletes != want {
			t.Errorf("with the stable revision %q, got %+v, want both deletions and StableDeletes %t", stable, got, want)
		}
	}
}
