// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
)

// A checker follows a world from outside. It derives the XRs in flight and the end of each soak from
// the XRs and the clock, and not from the moves in the status.
type checker struct {
	*world

	random *rand.Rand
	// flying holds the XRs that were healthy, changed to the target, and have had no outcome since.
	flying map[*simulatedXR]time.Time
	// lastChange is when a canary last changed.
	lastChange       time.Time
	soaks, saturated int
}

func TestPropertiesHoldForAnyOrderOfEvents(t *testing.T) {
	var soaks, saturated int
	for seed := range uint64(150) {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 1))
			c := &checker{world: newWorld(t, 3+random.IntN(8), randomSpec(random)), random: random, flying: map[*simulatedXR]time.Time{}}
			c.preview = func(*simulatedXR, string) Preview { return Preview{Settles: seed%3 == 0} }
			c.publish("db-v2")
			for range 600 {
				c.act()
			}
			c.finish()
			soaks, saturated = soaks+c.soaks, saturated+c.saturated
		})
	}
	if soaks < 50 || saturated < 50 {
		t.Errorf("the runs ended %d soaks and reached maxInFlight %d times, which is too few to test them", soaks, saturated)
	}
}

func randomSpec(random *rand.Rand) v1alpha1.RolloutPolicySpec {
	spec := v1alpha1.RolloutPolicySpec{MaxInFlight: 1 + random.IntN(3), MaxFailed: random.IntN(2)}
	for _, step := range (steps{{Count: 1, Soak: minutes(3)}, {Approval: v1alpha1.ApprovalManual}, {Percent: 50, Soak: minutes(5)}, {Soak: minutes(1)}}) {
		if random.IntN(3) > 0 {
			spec.Steps = append(spec.Steps, step)
		}
	}
	if random.IntN(3) == 0 {
		spec.OnFailure = v1alpha1.OnFailureRollback
	}
	return spec
}

func (c *checker) act() {
	x := c.xrs[c.random.IntN(len(c.xrs))]
	switch n := c.random.IntN(100); {
	case n < 25:
		c.checkedDecide()
	case n < 60:
		c.checkedCompose(x)
		if n >= 28 { // Otherwise the status write is lost.
			c.reconcile(x)
		}
	case n < 85:
		x.provide()
		delete(c.flying, x)
	case n < 95:
		c.advance(time.Duration(c.random.IntN(120)) * time.Second)
	default:
		c.disturb(x)
	}
}

func (c *checker) disturb(x *simulatedXR) {
	switch c.random.IntN(8) {
	case 0:
		c.publish([]string{"db-v1", "db-v2", "db-v2.label", "db-v3", "db-bad"}[c.random.IntN(5)])
		clear(c.flying)
	case 1:
		c.create()
	case 2:
		if len(c.xrs) > 1 {
			c.xrs = slices.DeleteFunc(c.xrs, func(other *simulatedXR) bool { return other == x })
			delete(c.flying, x)
		}
	case 3:
		c.restart()
	case 4:
		x.outcome = Health(c.random.IntN(3))
	case 5:
		c.retry()
	default:
		c.approve()
	}
}

func (c *checker) checkedCompose(x *simulatedXR) {
	before := x.content
	if !c.compose(x) || before == "" || before == x.content {
		return
	}
	move := moveOf(c.policy, x.GetUID())
	if move == nil && recordOf(c.policy, x.XR).Revision != "" {
		c.t.Fatalf("%s changed from %s to %s without a move", x.GetName(), before, x.content)
	}
	if delete(c.flying, x); move == nil || move.Reason != v1alpha1.ReasonCanary || move.Failure != "" {
		return
	}
	c.flying[x], c.lastChange = move.StartedAt.Time, c.clock.Now()
	c.checkInFlight()
}

func (c *checker) checkInFlight() {
	n := 0
	for _, since := range c.flying {
		if c.clock.Since(since) < c.policy.Spec.ProgressDeadline.Duration {
			n++
		}
	}
	if limit := c.policy.Spec.MaxInFlight; n > limit {
		c.t.Fatalf("%d XRs are in flight, want at most %d: %+v", n, limit, c.policy.Status)
	} else if n == limit {
		c.saturated++
	}
}

func (c *checker) checkedDecide() {
	before := c.policy.Status
	c.decide()
	after := c.policy.Status
	if after.ChangedInStep > before.ChangedInStep && after.InFlight > c.policy.Spec.MaxInFlight {
		c.t.Fatalf("the status has too many XRs in flight: %+v", after)
	}
	if before.ID != after.ID || before.IsTargetStable() {
		c.lastChange = time.Time{}
		return
	}
	if after.Step > before.Step && c.lastChange.After(before.StepStartedAt.Time) {
		soak := c.policy.Spec.Steps[before.Step-1].Soak.Duration
		if c.soaks++; c.clock.Since(c.lastChange) < soak {
			c.t.Fatalf("step %d ended %s after an XR changed, want a soak of %s", before.Step, c.clock.Since(c.lastChange), soak)
		}
	}
}

// finish ends all faults. The rollout must then complete with only the help that it asks for.
func (c *checker) finish() {
	for _, x := range c.xrs {
		x.outcome = Healthy
	}
	if c.run(time.Minute); c.policy.Status.TargetRevision == "db-bad" {
		c.publish("db-fix")
	}
	c.retry()
	all := make([]int, len(c.xrs))
	for i := range all {
		all[i] = i
	}
	for i := 0; i < 10+len(all) && (i == 0 || c.policy.Status.Phase != v1alpha1.RolloutComplete); i++ {
		if c.run(5 * time.Minute); c.policy.Status.Phase == v1alpha1.RolloutAwaitingApproval {
			c.approve()
		}
	}
	c.expect(v1alpha1.ReasonRolloutComplete, all...)
	if c.run(5 * time.Minute); len(c.policy.Status.Moves) > 0 {
		c.t.Fatalf("a complete rollout still has moves: %+v", c.policy.Status.Moves)
	}
}
