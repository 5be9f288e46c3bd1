// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package function

import (
	"context"
	"time"
)

type waitKey struct{}

// MeasureWait returns a context whose calls add to *total the time for which the operator held them
// back. That time is not part of a function's latency. The calls must not run concurrently.
func MeasureWait(ctx context.Context, total *time.Duration) context.Context {
	return context.WithValue(ctx, waitKey{}, total)
}

func addWait(ctx context.Context, waited time.Duration) {
	if total, ok := ctx.Value(waitKey{}).(*time.Duration); ok {
		*total += waited
	}
}
