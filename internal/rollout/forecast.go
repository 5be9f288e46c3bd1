// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"slices"
	"time"

	"k8s.io/utils/clock"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
)

// A Forecast is the first decision of a rollout that has all of its previews.
type Forecast struct {
	Status v1alpha1.RolloutPolicyStatus
	// First lists the XRs that the decision changes. It omits those that move without a change.
	First []v1alpha1.RolloutXR
}

// Predict returns how the rollout of the newest revision would start. previewOf returns the preview
// of a member on that revision. Only the policy, problem, revisions, members and namespaces of in are used.
func Predict(c clock.PassiveClock, in Input, previewOf func(*Member) Preview) Forecast {
	now := c.Now().Truncate(time.Microsecond) // as in Decide
	in.Since, in.Previews, in.Newest, in.NextID, in.Converged = now, map[Subject]Preview{}, in.Revisions.Newest(), "proposed", true
	for i := 0; in.Newest != nil && i < len(in.Members); i++ {
		preview := previewOf(&in.Members[i])
		preview.Fresh, preview.At, preview.StableDeletes = true, c.Now(), in.Newest.Name == in.Policy.Status.StableRevision
		in.Previews[Subject{in.Members[i].UID, in.Newest.Name}] = preview
	}
	f := Forecast{Status: Decide(now, in).Status}
	for _, move := range f.Status.Moves {
		isSame := func(m v1alpha1.RolloutMove) bool { return m.UID == move.UID && m.Revision == move.Revision }
		if move.Reason != v1alpha1.ReasonUnchanged && move.ArrivedAt == nil && !slices.ContainsFunc(in.Policy.Status.Moves, isSame) {
			f.First = append(f.First, move.RolloutXR)
		}
	}
	return f
}
