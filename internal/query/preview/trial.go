// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	queryv1alpha1 "github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/shard"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/health"
)

// A Trial previews XRs on revisions that they do not use yet. It is safe for concurrent use. It keeps
// the XRDs and informers from its start, so it should be short-lived.
type Trial struct{ session *session }

// NewTrial returns a Trial that the caller must close. It follows nested XRs into other shards
// without calling them.
func (s *Service) NewTrial(ctx context.Context, topology shard.Topology) Trial {
	return Trial{s.newSession(ctx, unreachablePeers{topology: topology}, &queryv1alpha1.DiffRequest{})}
}

type unreachablePeers struct {
	noPeers

	topology shard.Topology
}

func (p unreachablePeers) Topology() shard.Topology { return p.topology }

// Close stops the Trial's informers. No other call may be in progress.
func (t Trial) Close() { t.session.view.Close() }

// An Effect summarizes the next reconcile of an XR and of the nested XRs that it would change.
type Effect struct {
	// Changed is true if any object would change, including the XR's status and readiness.
	Changed bool
	// Settles is true if the conditions of a changed object could hide a failed update for a while.
	Settles bool
	// Deleted names the objects that would be deleted, sorted, and DeletionDelay is their longest grace
	// period.
	Deleted       []string
	DeletionDelay time.Duration
	// Err is the first failure. It is redacted.
	Err error
}

// Run previews one XR on the revision.
func (t Trial) Run(ctx context.Context, kind schema.GroupKind, key types.NamespacedName, revision string) (e Effect) {
	root := objectKey{kind, key}
	w := &walk{session: t.session, overlay: overlay{}, visited: sets.New[objectKey](), revisions: map[objectKey]string{root: revision}}
	w.visit(ctx, root, nil)
	for i := range w.results {
		e.add(&w.results[i], i == 0)
	}
	for _, c := range w.overlay {
		if c.after == nil {
			e.Deleted = append(e.Deleted, identify(c.before).String())
		} else if c.before != nil && health.CanLag(c.before, c.after) {
			e.Settles = true
		}
	}
	slices.Sort(e.Deleted)
	return e
}

func (e *Effect) add(r *result, isRoot bool) {
	e.Changed = e.Changed || len(r.Changes) > 0 || r.trial.conditionsChange
	if r.deletes() {
		e.DeletionDelay = max(e.DeletionDelay, r.trial.deletionDelay)
	}
	switch {
	case e.Err != nil:
	case isRoot && r.Held != "":
		e.Err = fmt.Errorf("the XR is %s", r.Held)
	case isRoot:
		e.Err = r.trial.err
	case r.trial.err != nil && !r.trial.mayFail:
		e.Err = fmt.Errorf("%s: %w", r.XR, r.trial.err)
	}
}

// trialResult is the part of a result that only a Trial needs.
type trialResult struct {
	err error
	// mayFail is true for an XR that already fails, or is new and may have to wait for its inputs.
	mayFail          bool
	conditionsChange bool
	deletionDelay    time.Duration
}

func newTrialResult(box *Sandbox, err error) trialResult {
	failing := func(c commonv1.Condition) bool {
		return c.Type == commonv1.TypeSynced && c.Status == corev1.ConditionFalse
	}
	return trialResult{
		err: err, mayFail: box.Stored == nil || slices.ContainsFunc(xr.New(box.Stored, false).Conditions(), failing),
		conditionsChange: box.ConditionsChange, deletionDelay: box.GracePeriod,
	}
}
