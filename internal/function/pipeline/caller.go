// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package pipeline

import (
	"context"
	"errors"
)

// A Caller calls a function once. The returned response is not shared.
//
// An error may have a method Unavailable() bool. If that returns true, the function did not
// respond, and a seeded request is not repeated without its seeds.
type Caller interface {
	Call(ctx context.Context, function string, req *Request) (*Response, error)
}

// isUnavailable reports whether a different request is unlikely to succeed now.
func isUnavailable(ctx context.Context, err error) bool {
	if ctx.Err() != nil {
		return true
	}
	var callErr interface{ Unavailable() bool }
	return errors.As(err, &callErr) && callErr.Unavailable()
}
