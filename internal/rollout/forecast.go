// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"slices"

	"k8s.io/utils/clock"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
)

// A Forecast is the first decision of a rollout that has all of its previews.
type Forecast struct {
	Status v1alpha1.RolloutPolicyStatus
	// First lists the XRs that the decision changes. It omits those that move without a change.
	First []v1alpha1.RolloutXR
}

// Predict returns how the rollout of the newest revision would start. previewOf returns the preview
// of a member on that revision. in.Previews and in.Since are ignored.
func Predict(c clock.PassiveClock, in Input, previewOf func(*Member) Preview) Forecast {
	in.Since, in.Previews = c.Now(), map[Subject]Preview{}
	if newest := in.Revisions.newest(func(*v1.CompositionRevision) bool { return true }); newest != nil {
		for i := range in.Members {
			preview := previewOf(&in.Members[i])
			preview.Fresh, preview.StableDeletes = true, newest.Name == in.Policy.Status.StableRevision
			in.Previews[Subject{in.Members[i].UID, newest.Name}] = preview
		}
	}
	f := Forecast{Status: Decide(c, in).Status}
	for _, move := range f.Status.Moves {
		isSame := func(m v1alpha1.RolloutMove) bool { return m.UID == move.UID && m.Revision == move.Revision }
		if move.Reason != v1alpha1.ReasonUnchanged && !move.Released && !slices.ContainsFunc(in.Policy.Status.Moves, isSame) {
			f.First = append(f.First, move.RolloutXR)
		}
	}
	return f
}
