// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package cache

import (
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/pipeline"
)

// xrState is the Runner's record of one XR's previous reconcile.
type xrState struct {
	revision string

	// steps has a key for every step that has run, which makes it the index of the XR's cached
	// responses. The value is nil if the step must not be seeded.
	steps map[string]*seedHint
}

// A seedHint is valid only for the function version that produced it.
type seedHint struct {
	function functionVersion
	hint     *pipeline.SeedHint
}

// Evict drops the XR's cached responses. Call it before creating an object for the XR: if the
// object is deleted, the same request recurs, and the response may contain a generated password.
func (r *Runner) Evict(xr types.UID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.evictLocked(xr)
}

// Forget drops the cached responses and the seed hints of a deleted XR.
func (r *Runner) Forget(xr types.UID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.evictLocked(xr)
	delete(r.xrs, xr)
}

func (r *Runner) evictLocked(xr types.UID) {
	for step := range r.xrs[xr].steps {
		r.config.Responses.evict(stepKey{xr: xr, step: step})
	}
}

// swapHint stores the step's hint and returns the previous one. A change of the XR's
// CompositionRevision resets the XR's state.
func (r *Runner) swapHint(step Step, hint *seedHint) *seedHint {
	r.mu.Lock()
	defer r.mu.Unlock()
	state, ok := r.xrs[step.UID]
	if !ok || state.revision != step.Revision {
		r.evictLocked(step.UID)
		state = xrState{revision: step.Revision, steps: map[string]*seedHint{}}
		r.xrs[step.UID] = state
	}
	previous := state.steps[step.Name]
	state.steps[step.Name] = hint
	return previous
}
