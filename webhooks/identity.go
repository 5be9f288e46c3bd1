// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"
	"fmt"
	"sync/atomic"

	authenticationv1 "k8s.io/api/authentication/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// A usernameFunc returns the operator's username. It is safe for concurrent use.
type usernameFunc func(ctx context.Context) (string, error)

// newUsernameFunc returns a usernameFunc that calls the API server until it has succeeded once.
func newUsernameFunc(c client.Writer) usernameFunc {
	var cached atomic.Pointer[string]
	return func(ctx context.Context) (string, error) {
		if name := cached.Load(); name != nil {
			return *name, nil
		}
		review := &authenticationv1.SelfSubjectReview{}
		if err := c.Create(ctx, review); err != nil {
			return "", fmt.Errorf("cannot determine the operator's username: %w", err)
		}
		cached.Store(&review.Status.UserInfo.Username)
		return review.Status.UserInfo.Username, nil
	}
}
