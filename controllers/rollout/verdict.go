// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"errors"
	"net/url"
	"slices"
	"time"

	"google.golang.org/grpc/codes"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/crosswatch-io/crosswatch/internal/function"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/preview"
	"github.com/crosswatch-io/crosswatch/internal/rollout"
)

// maxAttempts is the number of retries after which a transient error of only the new revision is a
// failure. They take 15 seconds.
const maxAttempts = 4

// A job is one preview of a member on a revision.
type job struct {
	member           *rollout.Member
	revision, stable string
	// deadline limits the retries of an error that the revision does not cause.
	deadline time.Duration
	inputs   inputs
	result   *result

	// attempts and waited describe the earlier previews that had no verdict.
	attempts int
	waited   time.Duration
}

// assess previews the member. It blames the revision only for the errors and deletions that the XR
// would not have anyway, so that a tenant cannot halt the rollout by breaking an XR.
func (j *job) assess(run func(revision string) preview.Effect) rollout.Preview {
	effect := run(j.revision)
	switch {
	case effect.Err != nil:
		return rollout.Preview{Verdict: j.assessError(effect.Err, run), Message: effect.Err.Error()}
	case len(effect.Deleted) > 0:
		if deleted := without(effect.Deleted, run(j.member.Revision).Deleted); len(deleted) > 0 {
			stableDeletes := j.stable == j.revision
			if !stableDeletes && j.stable != j.member.Revision {
				stableDeletes = len(without(deleted, run(j.stable).Deleted)) == 0
			}
			return rollout.Preview{Verdict: rollout.Deletes, Deletions: deleted, StableDeletes: stableDeletes}
		}
	}
	if !effect.Changed {
		return rollout.Preview{Verdict: rollout.Unchanged}
	}
	return rollout.Preview{Verdict: rollout.Changes}
}

func (j *job) assessError(err error, run func(revision string) preview.Effect) rollout.Verdict {
	inTime := j.waited < j.deadline
	if function.IsInstalling(err) && inTime {
		return rollout.Unknown
	}
	baseline := j.stable
	if baseline == j.revision {
		baseline = j.member.Revision
	}
	if run(baseline).Err != nil {
		// An outage must not let the steps pass over XRs that work.
		if j.member.Health == rollout.Healthy && inTime {
			return rollout.Unknown
		}
		return rollout.Broken
	}
	if isTransient(err) && j.attempts < maxAttempts {
		return rollout.Unknown
	}
	// An outage may have ended, or the XR may have been edited, between the two previews.
	if run(j.revision).Err == nil {
		return rollout.Unknown
	}
	return rollout.Fails
}

// isTransient reports whether a function or the API server was unavailable or busy, or a watch was behind.
func isTransient(err error) bool {
	if call, ok := errors.AsType[*function.CallError](err); ok {
		return call.Throttled || call.Code == codes.Unavailable
	}
	return errors.Is(err, apierror.ErrBehind) ||
		errors.As(err, new(*url.Error)) || apierror.IsServerFailure(err) || apierrors.IsConflict(err) || apierrors.IsTooManyRequests(err)
}

func without(deletions, others []rollout.Deletion) []rollout.Deletion {
	return slices.DeleteFunc(slices.Clone(deletions), func(d rollout.Deletion) bool {
		return slices.ContainsFunc(others, func(other rollout.Deletion) bool { return other.UID == d.UID && other.LostKeys == d.LostKeys })
	})
}
