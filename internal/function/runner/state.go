// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
)

// xrState is the Runner's record of one XR's previous reconcile.
type xrState struct {
	revision string

	// steps lists every step that has run, which makes it the index of the XR's cached responses.
	// A map would be several times larger.
	steps []stepState
}

type stepState struct {
	name string
	hint *seedHint // nil if the step must not be seeded

	lastCall callSummary
}

// step returns the state of the named step, or nil if it has not run.
func (s xrState) step(name string) *stepState {
	for i := range s.steps {
		if s.steps[i].name == name {
			return &s.steps[i]
		}
	}
	return nil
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
	for _, step := range r.xrs[xr].steps {
		r.config.Responses.evict(stepKey{xr: xr, step: step.name})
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
		state = xrState{revision: step.Revision}
	}
	if known := state.step(step.Name); known != nil {
		previous := known.hint
		known.hint = hint
		return previous
	}
	state.steps = append(state.steps, stepState{name: step.Name, hint: hint})
	r.xrs[step.UID] = state
	return nil
}
