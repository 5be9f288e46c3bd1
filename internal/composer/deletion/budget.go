// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package deletion

import (
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/semaphore"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/kube/patch"
)

// A BudgetStore provides access to the DeletionBudget of one XRD.
type BudgetStore interface {
	// Update calls change, possibly several times, and persists the status if the last call returns
	// true. It reports whether the budget exists.
	Update(ctx context.Context, change func(*v1alpha1.DeletionBudget) bool) (found bool, err error)
}

// NewBudgetStore returns the store of the named budget. It calls the API server only if a change
// affects the cached budget, so callers must retry when the budget's spec or hold changes.
func NewBudgetStore(cached client.Client, live client.Reader, name string) BudgetStore {
	return &apiStore{cached: cached, live: live, key: client.ObjectKey{Name: name}, writers: semaphore.NewWeighted(1)}
}

type apiStore struct {
	cached client.Client
	live   client.Reader
	key    client.ObjectKey
	// writers queues the workers that update the budget, whose requests would otherwise conflict.
	writers *semaphore.Weighted
}

func (s *apiStore) Update(ctx context.Context, change func(*v1alpha1.DeletionBudget) bool) (bool, error) {
	budget := &v1alpha1.DeletionBudget{}
	if err := s.cached.Get(ctx, s.key, budget); err != nil || !change(budget) {
		return err == nil, client.IgnoreNotFound(err)
	}
	if err := s.writers.Acquire(ctx, 1); err != nil {
		return true, err
	}
	defer s.writers.Release(1)

	// NotFound is an error here: a starting API server returns it for kinds that it does not serve yet.
	err := retry.RetryOnConflict(retry.DefaultRetry, func() error {
		budget := &v1alpha1.DeletionBudget{}
		if err := s.live.Get(ctx, s.key, budget); err != nil {
			return fmt.Errorf("cannot get DeletionBudget %q: %w", s.key.Name, apierror.Stable(err))
		}
		if !change(budget) {
			return nil
		}
		return patch.ReplaceStatus(ctx, s.cached, budget)
	})
	return true, err
}

const holdIDLength = 10

// spend counts up to wanted deletions in the budget's status, and starts a hold if that is not all.
func spend(budget *v1alpha1.DeletionBudget, wanted int, now time.Time) (granted int, changed bool) {
	status := &budget.Status
	if hold := status.Hold; hold != nil {
		if approval := budget.Spec.Approval; approval != nil && approval.Hold == hold.ID {
			granted = max(0, min(wanted, int(approval.Deletions-hold.ApprovalsUsed)))
			hold.ApprovalsUsed += int32(granted)
		}
		return granted, granted > 0
	}

	// Stored times are truncated to seconds, which must not shorten the window.
	start := now.Add(-budget.Spec.Window.Duration).Truncate(time.Second)
	status.RecentDeletions = slices.DeleteFunc(status.RecentDeletions, func(t metav1.Time) bool { return t.Time.Before(start) })
	granted = max(0, min(wanted, int(budget.Spec.MaxDeletions)-len(status.RecentDeletions)))
	for range granted {
		status.RecentDeletions = append(status.RecentDeletions, metav1.NewTime(now))
	}
	if granted < wanted {
		status.Hold = &v1alpha1.DeletionHold{ID: rand.String(holdIDLength), Since: metav1.NewTime(now)}
	}
	return granted, true
}
