// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package handback

import "context"

// Inspect compares each XR with what Crossplane would do to it. It only reads.
func Inspect(context.Context, Clients, Options) (Plan, error) { return Plan{}, nil }

// Cleanup removes the state that only the operator maintains. The operator must have stopped.
func Cleanup(context.Context, Clients, Options) error { return nil }
