// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	queryv1alpha1 "github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/composer/deletion"
)

// A cursor is the content of a continue token, and the only state that spans pages.
type cursor struct {
	// After is the ID of the last tree that was returned.
	After string `json:"after"`
	// Deletions counts the predicted deletions by DeletionBudget.
	Deletions map[string]int `json:"deletions,omitempty"`
	// Verdicts is empty unless a proposed Composition has a RolloutPolicy.
	Verdicts verdicts `json:"verdicts,omitempty"`
}

func decodeCursor(token string) (*cursor, error) {
	c := &cursor{}
	if raw, err := base64.RawURLEncoding.DecodeString(token); token != "" && (err != nil || json.Unmarshal(raw, c) != nil) {
		return nil, apierrors.NewBadRequest("the continue token is malformed: repeat the request without it")
	}
	if c.Deletions == nil {
		c.Deletions = map[string]int{}
	}
	if c.Verdicts == nil {
		c.Verdicts = verdicts{}
	}
	return c, nil
}

func (c *cursor) encode() (string, error) {
	raw, err := json.Marshal(c)
	return base64.RawURLEncoding.EncodeToString(raw), err
}

// charge counts the result's deletions, and marks those that exceed its DeletionBudget as held.
func (c *cursor) charge(ctx context.Context, budgets client.Reader, r *result) error {
	for i := range r.Changes {
		predicted := &r.Changes[i]
		if r.Budget == "" || predicted.Type != queryv1alpha1.ChangeRemoved {
			continue
		}
		budget := &v1alpha1.DeletionBudget{}
		if err := budgets.Get(ctx, client.ObjectKey{Name: r.Budget}, budget); err != nil {
			return client.IgnoreNotFound(err)
		}
		if c.Deletions[r.Budget]++; c.Deletions[r.Budget] > deletion.Remaining(budget, time.Now()) {
			predicted.Held = joinReasons(predicted.Held, fmt.Sprintf("exceeds DeletionBudget %q and needs approval", r.Budget))
		}
	}
	return nil
}
