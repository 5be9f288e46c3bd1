// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package consent

import (
	"context"
	"fmt"
	"sync/atomic"

	authenticationv1 "k8s.io/api/authentication/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// A UsernameFunc returns the operator's username. It is safe for concurrent use.
type UsernameFunc func(ctx context.Context) (string, error)

// NewUsernameFunc returns a UsernameFunc that calls the API server until it has succeeded once.
func NewUsernameFunc(c client.Writer) UsernameFunc {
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
