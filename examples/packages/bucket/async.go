// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package bucket

import (
	"context"
	"fmt"
	"sync"
	"time"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
)

// TypeLastAsyncOperation is the condition that reports the result of an asynchronous operation.
const TypeLastAsyncOperation = "LastAsyncOperation"

// retryDelay is how long Synced is False between two attempts of an asynchronous operation.
const retryDelay = 500 * time.Millisecond

// Async makes creations and updates asynchronous, as in Upjet's Terraform plugin clients:
//
//   - Synced is True for the latest generation while an operation runs. Edits wait for its end.
//   - A failure sets Synced and LastAsyncOperation to False. The latter has no observed generation.
//   - During a retry, Synced is True again and LastAsyncOperation stays False.
//   - LastAsyncOperation becomes True after a success, or once the bucket matches the spec again.
//
// It is safe for concurrent use on different managed resources.
type Async struct {
	// Duration returns how long an operation that applies the settings takes to succeed or fail.
	Duration func(settings map[string]string) time.Duration

	operations sync.Map // the *operation of each managed resource, by UID
}

type operation struct {
	creates  bool
	settings map[string]string
	// due is the end of the operation or, once err is set, the time of the retry.
	due time.Time
	err error
}

// start performs the operation, or schedules it if the store is asynchronous.
func (m *managed) start(ctx context.Context, op *operation) error {
	async := m.external.store.Async
	if async == nil {
		return m.perform(ctx, op)
	}
	m.result.RequeueAfter = max(async.Duration(op.settings), time.Millisecond)
	op.due = time.Now().Add(m.result.RequeueAfter)
	async.operations.Store(m.object.GetUID(), op)
	return nil
}

// advance completes the resource's operation if it is due. It returns the Synced condition and true
// if the operation runs, has just ended, or waits for its retry.
func (m *managed) advance(ctx context.Context) (synced commonv1.Condition, busy bool) {
	async := m.external.store.Async
	if async == nil {
		return synced, false
	}
	value, found := async.operations.Load(m.object.GetUID())
	if !found {
		return synced, false
	}
	op := value.(*operation)
	remaining := time.Until(op.due)
	if op.err == nil && remaining <= 0 {
		op.due = time.Now().Add(retryDelay)
		remaining = retryDelay
		op.err = m.perform(ctx, op)
		if op.err == nil {
			async.operations.Delete(m.object.GetUID())
			m.clearFailure()
			remaining = time.Millisecond // The next reconcile observes the bucket.
		}
	}
	// Unlike Upjet, a deletion cancels the operation, so that cleanup does not wait for it.
	if remaining <= 0 || m.deleting() {
		async.operations.Delete(m.object.GetUID())
		return synced, false
	}
	m.result.RequeueAfter = remaining
	if op.err == nil {
		return commonv1.True(commonv1.TypeSynced, commonv1.ReasonReconcileSuccess), true
	}
	reason := "AsyncUpdateFailure"
	message := fmt.Sprint("the operation failed: ", op.err)
	if op.creates {
		reason = "AsyncCreateFailure"
	}
	m.Status.SetConditions(commonv1.False(TypeLastAsyncOperation, reason, message))
	return commonv1.False(commonv1.TypeSynced, commonv1.ReasonReconcileError, message), true
}

func (m *managed) clearFailure() {
	if m.external.store.Async != nil {
		m.Status.SetConditions(commonv1.True(TypeLastAsyncOperation, "Success"))
	}
}
