// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"time"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A Record is the content of an XR's RevisionAssigned condition.
type Record struct {
	Revision, Content, Reason string
	// The other fields are zero if Reason is NotMoved. From, LeftAt and StartedAt are as in the XR's last
	// RolloutMove. ArrivedAt has a precision of one second.
	From                         string
	LeftAt, StartedAt, ArrivedAt time.Time
}

const recordFormat = "%s content=%s from=%q left=%d moved=%d"

// Assigned returns the RevisionAssigned condition of an XR that uses the revision.
func Assigned(p *v1alpha1.RolloutPolicy, x xr.XR, used *v1.CompositionRevision) commonv1.Condition {
	r := recordOf(p, x)
	switch move := moveOf(p, x.GetUID()); {
	case r.Revision == used.Name && r.Content != "":
	case move != nil && move.Revision == used.Name:
		r = recordFor(move)
	default:
		r = Record{Revision: used.Name, Content: ContentOf(used), Reason: v1alpha1.ReasonNotMoved}
	}
	return commonv1.True(commonv1.TypeRevisionAssigned, r.Reason).WithMessage(r.encode(p, x))
}

func recordFor(move *v1alpha1.RolloutMove) Record {
	return Record{
		Revision: move.Revision, Content: move.Content, Reason: move.Reason,
		From: move.From, LeftAt: move.LeftAt.Time, StartedAt: move.StartedAt.Time,
	}
}

// encode adds a checksum, which keeps an XR from posing as a canary. Some tenants can write the status of
// their XRs, but they cannot read the cluster-scoped policy.
func (r Record) encode(p *v1alpha1.RolloutPolicy, x xr.XR) string {
	text := r.Revision + " content=" + r.Content
	if r.Reason != v1alpha1.ReasonNotMoved {
		text = fmt.Sprintf(recordFormat, r.Revision, r.Content, r.From, r.LeftAt.UnixMicro(), r.StartedAt.UnixMicro())
	}
	return text + " checksum=" + hashOf(cmp.Or(p.Status.Origin, p.UID), x.GetUID(), r.Reason, text)
}

// recordOf returns only the revision of a record that this policy did not issue.
func recordOf(p *v1alpha1.RolloutPolicy, x xr.XR) Record {
	c := conditionOf(x, commonv1.TypeRevisionAssigned)
	r := Record{Reason: c.Reason}
	var left, started int64
	if _, err := fmt.Sscanf(c.Message, recordFormat, &r.Revision, &r.Content, &r.From, &left, &started); err == nil {
		r.LeftAt, r.StartedAt, r.ArrivedAt = time.UnixMicro(left), time.UnixMicro(started), c.LastTransitionTime.Time
	}
	if r.encode(p, x) != c.Message {
		return Record{Revision: r.Revision, Reason: v1alpha1.ReasonNotMoved}
	}
	return r
}

// IsUnfinished reports whether the policy moved the XR to a revision that has not been proven since.
func (r Record) IsUnfinished(p *v1alpha1.RolloutPolicy) bool {
	listed := p.Status.Unproven(r.Revision)
	return listed != nil && !isReturn(r.Reason) && !r.StartedAt.Before(listed.Since.Time)
}

func isReturn(reason string) bool {
	return reason == v1alpha1.ReasonAborted || reason == v1alpha1.ReasonReverted || reason == v1alpha1.ReasonRolledBack
}

func isChange(reason string) bool { return reason == v1alpha1.ReasonCanary || wasUnhealthy(reason) }

func wasUnhealthy(reason string) bool {
	return reason == v1alpha1.ReasonAlreadyFailing || reason == v1alpha1.ReasonAlreadyPending
}

func conditionOf(x xr.XR, conditionType string) commonv1.Condition {
	status := commonv1.ConditionedStatus{Conditions: x.Conditions()}
	return status.GetCondition(conditionType)
}

func hashOf(values ...any) string {
	encoded, _ := json.Marshal(values) //nolint:errchkjson // The values were decoded from JSON.
	sum := sha256.Sum256(encoded)
	return hex.EncodeToString(sum[:8])
}
