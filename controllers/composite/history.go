// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	queryv1alpha1 "github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/composer/report"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/history"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/priority"
	"github.com/crosswatch-io/crosswatch/internal/textlimit"
)

// These messages replace errors that the XR's Synced condition does not report.
const (
	messageUnreportedError = "cannot update the XR: see the operator's log"
	messageWatchStarting   = "waiting for a watch to start"
)

// describeTrigger returns the cause of a reconcile. last is the state before it.
func describeTrigger(cause *engine.Cause, last refreshState, refresh model.Refresh, now time.Time) queryv1alpha1.Trigger {
	if cause == nil {
		return queryv1alpha1.Trigger{Reason: requeueReason(last, refresh, now)}
	}
	trigger := queryv1alpha1.Trigger{
		Reason: queryv1alpha1.TriggerChanged,
		Object: queryv1alpha1.NewObjectReference(cause.Kind, cause.Object.Namespace, cause.Object.Name),
		Delay:  metav1.Duration{Duration: now.Sub(cause.Time())},
	}
	switch {
	case cause.Created:
		trigger.Reason = queryv1alpha1.TriggerCreated
	case cause.Deleted:
		trigger.Reason = queryv1alpha1.TriggerDeleted
	}
	return trigger
}

func describePriority(level priority.Level) queryv1alpha1.Priority {
	switch level {
	case priority.Periodic:
		return queryv1alpha1.PriorityPeriodic
	case priority.Bulk:
		return queryv1alpha1.PriorityBulk
	default:
		return queryv1alpha1.PriorityUrgent
	}
}

// requeueReason infers why the work queue released an XR for which there was no event.
func requeueReason(last refreshState, refresh model.Refresh, now time.Time) queryv1alpha1.TriggerReason {
	isDue := func(t time.Time) bool { return !t.IsZero() && !now.Before(t) }
	switch {
	case !last.reconciled:
		return queryv1alpha1.TriggerStartup
	case last.failed:
		return queryv1alpha1.TriggerRetry
	case refresh.BypassCache && !refresh.AlwaysApply:
		return queryv1alpha1.TriggerPoll
	case isDue(last.expires), isDue(last.nextReapply):
		return queryv1alpha1.TriggerResponseExpired
	case isDue(last.nextResync):
		return queryv1alpha1.TriggerResync
	}
	return queryv1alpha1.TriggerRequeue
}

// historyOutcome describes the finished reconcile. Every reader of the XR can read its history, so
// an error is included only if Synced reports it, or if it is a busy function or pending revision.
func historyOutcome(t *model.Values, o report.Outcome) history.Outcome {
	out := history.Outcome{Result: o.Result}
	if t.Selection.Revision != nil {
		out.Revision = t.Selection.Revision.Name
	}
	if o.Err == nil {
		return out
	}
	switch {
	case o.Ending == report.Deferred && apierror.IsWatchStarting(o.Err):
		out.Error = messageWatchStarting // the error may name a required resource
	case o.IsReported() || o.Ending == report.Deferred:
		out.Error = textlimit.Truncate(o.Err.Error(), report.MaxMessage)
	default:
		out.Error = messageUnreportedError
	}
	return out
}
