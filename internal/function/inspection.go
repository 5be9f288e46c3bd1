// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package function

import (
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
)

// An Inspection holds the request and response of one iteration of a step.
type Inspection struct {
	XR types.NamespacedName

	// Kind of the XR.
	Kind schema.GroupVersionKind

	Step     string
	Function string

	// Iteration starts at 1 in each evaluation of the step.
	Iteration int

	// Cached is true if the response came from the cache.
	Cached bool

	// Start and Duration time the call or cache lookup. Duration excludes the wait for a busy function.
	Start    time.Time
	Duration time.Duration

	Request *pipeline.Request

	// Response is the encoded response, for reading only; nil if there is none.
	Response []byte

	// Err is set if the call failed.
	Err error
}

// An Inspector observes every iteration of every step. Inspect is called concurrently and must not
// block. Inspections contain secrets, which it must not disclose.
type Inspector interface {
	Inspect(Inspection)
}
