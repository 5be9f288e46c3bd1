// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"context"
	"fmt"
	"slices"
	"sync"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/hold"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/redact"
	"github.com/crosswatch-io/crosswatch/internal/rollout"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A Trial previews XRs on revisions that they do not use yet. It is safe for concurrent use. It keeps
// the XRDs from its start and any informers that it starts, so it should be short-lived.
type Trial struct {
	session *session
	// caughtUp is shared by the barriers of all runs.
	caughtUp *sync.Map
}

// NewTrial returns a Trial that the caller must close. It follows nested XRs into the kinds of
// all the XRDs, including those of other shards.
func (s *Service) NewTrial(ctx context.Context, xrds []v1.CompositeResourceDefinition) Trial {
	return Trial{session: s.newSession(ctx, xrds, &Request{}), caughtUp: &sync.Map{}}
}

// Close stops the Trial's informers. No other call may be in progress.
func (t Trial) Close() { t.session.view.Close() }

// An Effect summarizes the next reconcile of an XR and of the nested XRs that it would change.
type Effect struct {
	// Changed is true if any object would be created or changed, including the XR's status and readiness.
	Changed bool
	// Deleted lists the objects that would be undesired, whether or not they would be held, and those
	// that would lose keys.
	Deleted []rollout.Deletion
	// Err is the first failure. It is redacted.
	Err error
}

// A Comparison previews one XR on several revisions. It is not safe for concurrent use.
type Comparison struct {
	trial Trial
	// xrs has the XR, followed by the nested XRs of all runs so far, parents first.
	xrs []objectKey
}

// Compare returns a Comparison for the XR.
func (t Trial) Compare(kind schema.GroupKind, key types.NamespacedName) *Comparison {
	return &Comparison{trial: t, xrs: []objectKey{{kind, key}}}
}

// Run previews the XR on the revision. It includes the nested XRs of earlier runs even if the revision
// would not change them, because they may have errors and deletions of their own.
func (c *Comparison) Run(ctx context.Context, revision string) (e Effect) {
	w := &walk{session: c.trial.session, overlay: overlay{}, secrets: &redact.Redactor{}, visited: sets.New[objectKey](), revisions: map[objectKey]string{c.xrs[0]: revision}}
	w.barrier = &barrier{revision: revision, caughtUp: c.trial.caughtUp}
	for _, key := range c.xrs {
		w.visit(ctx, key, nil)
	}
	w.addVerdicts()
	for i := range w.results {
		if key := keyOfReference(w.results[i].XR); !slices.Contains(c.xrs, key) {
			c.xrs = append(c.xrs, key)
		}
		e.add(&w.results[i], i == 0)
		for _, v := range hold.Decide(w.results[i].facts).Verdicts {
			e.Deleted = append(e.Deleted, rollout.DeletionsOf(v.Resources, v.NeedsConsent)...)
		}
		e.Deleted = append(e.Deleted, w.results[i].losingKeys...)
	}
	return e
}

// A barrier makes a preview see the changes to required objects that preceded its revision. A release often
// adds an input just before the revision that reads it, and a stale cache would halt its rollout.
type barrier struct {
	revision string
	// caughtUp has a key for each revision and reference, so that XRs with the same requirement share a request.
	caughtUp *sync.Map
}

// await does nothing on a nil barrier, or for a polled kind, whose cache may never match the API server.
// Its error wraps apierror.ErrBehind.
func (b *barrier) await(ctx context.Context, informer *store.Informer, namespace string, ref dependency.Reference) error {
	if b == nil || !informer.Kind().Watchable {
		return nil
	}
	key := [...]string{b.revision, namespace, ref.String()}
	if _, ok := b.caughtUp.Load(key); ok {
		return nil
	}
	if err := informer.CatchUp(ctx, namespace, ref.Name, ref.Labels); err != nil {
		return fmt.Errorf("the watch of kind %q %w", ref.GVK.Kind, err)
	}
	b.caughtUp.Store(key, true)
	return nil
}

func (e *Effect) add(r *xrResult, isRoot bool) {
	writes := slices.ContainsFunc(r.Changes, func(c ResourceChange) bool { return c.Type != ChangeRemoved })
	e.Changed = e.Changed || writes || r.trial.conditionsChange
	switch {
	case e.Err != nil:
	case isRoot && r.Skipped != "":
		e.Err = fmt.Errorf("the XR is %s", r.Skipped)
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
}

func newTrialResult(box *Sandbox, err error) trialResult {
	failing := func(c commonv1.Condition) bool {
		return c.Type == commonv1.TypeSynced && c.Status == corev1.ConditionFalse
	}
	return trialResult{
		err: err, mayFail: box.Stored == nil || slices.ContainsFunc(xr.New(box.Stored, false).Conditions(), failing),
		conditionsChange: box.conditionsChange,
	}
}
