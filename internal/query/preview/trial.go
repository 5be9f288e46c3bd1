// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/sets"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	queryv1alpha1 "github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/composer/deletion"
	"github.com/crosswatch-io/crosswatch/internal/rollout"
	"github.com/crosswatch-io/crosswatch/internal/shard"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/health"
	"github.com/crosswatch-io/crosswatch/internal/xr/protect"
)

// A Trial previews XRs on revisions that they do not use yet. It is safe for concurrent use. It keeps
// the XRDs from its start and any informers that it starts, so it should be short-lived.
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
	// Changed is true if any object would be created or changed, including the XR's status and readiness.
	Changed bool
	// Settles is true if the conditions of a changed object could hide a failed update for a while.
	Settles bool
	// Deleted lists the objects that would be undesired, whether or not they would be held.
	Deleted []rollout.Deletion
	// Err is the first failure. It is redacted.
	Err error
}

// A Comparison previews one XR on several revisions. It is not safe for concurrent use.
type Comparison struct {
	session *session
	// xrs has the XR, followed by the nested XRs of all runs so far, parents first.
	xrs []objectKey
}

// Compare returns a Comparison for the XR.
func (t Trial) Compare(kind schema.GroupKind, key types.NamespacedName) *Comparison {
	return &Comparison{session: t.session, xrs: []objectKey{{kind, key}}}
}

// Run previews the XR on the revision. It includes the nested XRs of earlier runs even if the revision
// would not change them, because they may have errors and deletions of their own.
func (c *Comparison) Run(ctx context.Context, revision string) (e Effect) {
	w := &walk{session: c.session, overlay: overlay{}, visited: sets.New[objectKey](), revisions: map[objectKey]string{c.xrs[0]: revision}}
	for _, key := range c.xrs {
		w.visit(ctx, key, nil)
	}
	w.addVerdicts()
	for i := range w.results {
		if key := keyOfReference(w.results[i].XR); !slices.Contains(c.xrs, key) {
			c.xrs = append(c.xrs, key)
		}
		e.add(&w.results[i], i == 0)
		for _, v := range deletion.Decide(w.results[i].facts).Verdicts {
			e.Deleted = append(e.Deleted, rollout.DeletionsOf(v.Resources)...)
		}
	}
	for _, write := range w.overlay {
		e.Settles = e.Settles || write.after != nil && health.CanLag(write.before, write.after)
	}
	return e
}

// maxRounds limits the consecutive reconciles that Foresee previews, besides one for each XR
// through which a value can pass.
const maxRounds = 3

// An Outlook describes what would become of existing objects over several reconciles.
type Outlook struct {
	// Omitted has the objects that no reconcile would desire.
	Omitted sets.Set[types.UID]
	// Orphaning has the managed resources whose policies would be changed to keep their external resources.
	Orphaning sets.Set[types.UID]
	// Partial is true if an XR is paused or already fails, so that the others were previewed with its stored output.
	Partial bool
}

// Foresee previews the XRs and claims in order, on the revisions if there is one for them. It repeats that
// with the updates of each round, because pipelines pass values on through the status. The error is redacted.
func (t Trial) Foresee(ctx context.Context, xrs []v1alpha1.RolloutObject, revisions map[v1alpha1.RolloutObject]string) (Outlook, error) {
	byKey, updates, o := map[objectKey]string{}, overlay{}, Outlook{Orphaning: sets.New[types.UID]()}
	for x, revision := range revisions {
		byKey[keyFor(x)] = revision
	}
	for round, changed := 0, true; changed && round < maxRounds+len(sets.New(xrs...)); round++ {
		w := &walk{session: t.session, overlay: maps.Clone(updates), visited: sets.New[objectKey](), revisions: byKey}
		for _, x := range xrs {
			w.visit(ctx, keyFor(x), nil)
		}
		if err := o.add(w); err != nil {
			return Outlook{}, err
		}
		changed = w.carryOver(updates) && o.Omitted.Len() > 0
	}
	return o, nil
}

func keyFor(x v1alpha1.RolloutObject) objectKey {
	return newKey(schema.FromAPIVersionAndKind(x.APIVersion, x.Kind).GroupKind(), x.Namespace, x.Name)
}

// Undo returns the objects that the last XR of a lineage would keep without the edit. It previews one reconcile
// of each XR and claim, from the edited XR downward. The error is redacted.
func (t Trial) Undo(ctx context.Context, edit *deletion.Edit, lineage []v1alpha1.RolloutObject) (sets.Set[types.UID], error) {
	var keys []objectKey
	for _, x := range lineage {
		if key := keyFor(x); key == keyFor(edit.Root) || len(keys) > 0 {
			keys = append(keys, key)
		}
	}
	var spec any
	if len(keys) == 0 || json.Unmarshal(edit.Before, &spec) != nil {
		return nil, errors.New("the XR no longer has the root XR that was edited")
	}
	w := &walk{session: t.session, overlay: overlay{}, visited: sets.New[objectKey](), shallow: true}
	if err := w.simulate(ctx, keys[0], func(x xr.XR) xr.XR { return x.WithEditableSpec(spec) }); err != nil {
		return nil, err
	}
	for i, child := range keys[1:] {
		if err := w.passDown(ctx, keys[i], child); err != nil {
			return nil, err
		}
	}
	last := keys[len(keys)-1]
	if c, written := w.overlay[last]; written && c.after == nil {
		return nil, errors.New("the XR would be deleted")
	}
	r := w.run(ctx, last)
	if r.trial.kept == nil {
		return nil, cmp.Or(r.trial.err, errors.New("the XR is paused or deleted"))
	}
	return r.trial.kept, nil
}

// simulate adds a version of a stored XR or claim to the overlay. Writes to it then bypass the API server.
func (w *walk) simulate(ctx context.Context, key objectKey, version func(xr.XR) xr.XR) error {
	box, err := w.newSandbox(ctx, key)
	if err != nil {
		return err
	}
	if box.Stored == nil {
		return fmt.Errorf("%s %q no longer exists", key.Kind.Kind, key.Name)
	}
	w.overlay[key] = change{before: box.Stored, after: version(xr.New(box.Stored, box.Definition.GetScope() == v1.ScopeLegacyCluster)).Unstructured}
	return nil
}

// passDown previews the parent. A failure matters only if it keeps the parent from writing the child.
func (w *walk) passDown(ctx context.Context, parent, child objectKey) error {
	r := w.run(ctx, parent)
	if _, written := w.overlay[child]; written {
		return nil
	}
	if r.trial.err == nil || r.trial.kept == nil {
		return r.trial.err
	}
	// A transition rule or a webhook may reject the way back, for example if a size can only grow.
	if err := w.simulate(ctx, child, xr.XR.Fork); err != nil {
		return err
	}
	stored := w.overlay[child]
	if r = w.run(ctx, parent); w.overlay[child].after != stored.after {
		return nil
	}
	return r.trial.err
}

// run visits an XR or claim of a shallow walk, even again. The result is zero if it does not exist.
func (w *walk) run(ctx context.Context, key objectKey) result {
	w.visited.Delete(key)
	w.results = nil
	if w.visit(ctx, key, nil); len(w.results) == 0 {
		return result{}
	}
	return w.results[0]
}

func (o *Outlook) add(w *walk) error {
	omitted := sets.New[types.UID]()
	for _, r := range w.results {
		if r.trial.err != nil && (!r.trial.mayFail || w.revisions[keyOfReference(r.XR)] != "") {
			return r.trial.err
		}
		o.Partial = o.Partial || r.trial.err != nil || r.Held != ""
		for _, c := range r.facts.Candidates {
			for _, object := range c.Objects {
				if c.Incomplete == "" && (o.Omitted == nil || o.Omitted.Has(object.UID)) {
					omitted.Insert(object.UID)
				}
			}
		}
	}
	o.Omitted = omitted
	o.addOrphaning(w.overlay)
	return nil
}

func (o *Outlook) addOrphaning(changes overlay) {
	for _, c := range changes {
		if c.after != nil && protect.Orphans(c.after) {
			o.Orphaning.Insert(c.after.GetUID())
		}
	}
}

// carryOver adds the walk's updates of existing objects to the overlay, and reports whether any was new.
func (w *walk) carryOver(updates overlay) (changed bool) {
	for key, c := range w.overlay {
		if c.before != nil && c.after != nil && c != updates[key] {
			updates[key], changed = c, true
		}
	}
	for _, r := range w.results {
		written, key := r.trial.status, keyOfReference(r.XR)
		if written.before == nil {
			continue
		}
		if last := cmp.Or(updates[key].after, written.before); !reflect.DeepEqual(onlyStatus(last), onlyStatus(written.after)) {
			next := &unstructured.Unstructured{Object: maps.Clone(last.Object)}
			next.Object["status"] = written.after.Object["status"]
			updates[key], changed = change{before: written.before, after: next}, true
		}
	}
	return changed
}

func (e *Effect) add(r *result, isRoot bool) {
	writes := slices.ContainsFunc(r.Changes, func(c queryv1alpha1.ResourceChange) bool { return c.Type != queryv1alpha1.ChangeRemoved })
	e.Changed = e.Changed || writes || r.trial.conditionsChange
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
	// kept is nil unless the pipeline has completed. A write may have failed since.
	kept sets.Set[types.UID]
	// status is the write of the XR's status, or zero.
	status change
}

func newTrialResult(box *Sandbox, err error) trialResult {
	failing := func(c commonv1.Condition) bool {
		return c.Type == commonv1.TypeSynced && c.Status == corev1.ConditionFalse
	}
	return trialResult{
		err: err, mayFail: box.Stored == nil || slices.ContainsFunc(xr.New(box.Stored, false).Conditions(), failing),
		conditionsChange: box.ConditionsChange, kept: box.Kept, status: box.writes[box.key],
	}
}
