// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package function

import (
	"context"

	"k8s.io/apimachinery/pkg/types"
)

// An Origin identifies the XR for which a function is called.
type Origin struct {
	// Tenant is the namespace whose share of the function's calls the XR uses. It may be empty.
	Tenant string
	XR     types.UID
	// IsBulk, if set, reports whether the calls can wait for others. It is called repeatedly while a
	// call waits, from any goroutine, and must not block.
	IsBulk func() bool
}

func (o Origin) isBulk() bool { return o.IsBulk != nil && o.IsBulk() }

type originKey struct{}

// WithOrigin returns a context whose function calls are attributed to the origin.
func WithOrigin(ctx context.Context, origin Origin) context.Context {
	return context.WithValue(ctx, originKey{}, origin)
}

func originFrom(ctx context.Context) Origin {
	origin, _ := ctx.Value(originKey{}).(Origin)
	return origin
}
