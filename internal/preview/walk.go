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
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	queryv1alpha1 "github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/redact"
	"github.com/crosswatch-io/crosswatch/internal/rollout"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// maxTreeSize bounds the memory for a Composition that recursively composes several XRs.
const maxTreeSize = 5000

// An xrResult is the preview of one XR or claim.
type xrResult struct {
	XRDiff
	trial trialResult
	// facts describes the resources that the XR would no longer desire.
	facts model.DeletionFacts
	// losingKeys describes the changes with LostKeys to a rollout.
	losingKeys []rollout.Deletion
	// governed is Sandbox.governed.
	governed string
	// turnOf names the XRD whose turn the XR would take, if any. Only a rehearsal sets it.
	turnOf string
	// The remaining fields are set only in a diff. See write for writes and lineage.
	writes       overlay
	lineage      []objectKey
	requirements []dependency.Requirement
	// isNew is true if the XR is not stored.
	isNew bool
}

// addChange adds a change to an object, which is nil if it is new.
func (r *xrResult) addChange(c ResourceChange, obj *unstructured.Unstructured) {
	r.Changes = append(r.Changes, c)
	if len(c.LostKeys) > 0 {
		r.losingKeys = append(r.losingKeys, rollout.DeletionOfKeys(obj.GetUID(), c.ResourceName, c.Kind, c.LostKeys))
	}
}

// A walk previews one tree, depth first. It is not safe for concurrent use.
type walk struct {
	*session
	// overlay holds the proposal and the writes that were predicted for this tree so far.
	overlay overlay
	// inEffect holds the proposed Compositions that the XRs follow.
	inEffect map[string]Composition
	secrets  *redact.Redactor
	visited  sets.Set[objectKey]
	results  []xrResult
	// sharers has the managed resources that the tree would write.
	sharers []model.Sharer
	// revisions holds the revisions that XRs must use.
	revisions map[objectKey]string
	// barrier is nil unless the walk is part of a Trial.
	barrier *barrier
}

// preview predicts the next reconcile of the tree's members and of the XRs that they would change.
func (s *session) preview(ctx context.Context, t tree) []xrResult {
	w := s.walkTree(ctx, t, s.compositions)
	if s.takeover != nil {
		w.propagate(ctx)
	}
	w.addInterim(ctx, t)
	return w.results
}

func (s *session) walkTree(ctx context.Context, t tree, compositions map[string]Composition) *walk {
	w := &walk{session: s, overlay: maps.Clone(s.proposed), inEffect: compositions, secrets: &redact.Redactor{}, visited: sets.New[objectKey]()}
	// A deleted XR loses its composed resources, even if its parent then creates it again.
	for _, key := range t {
		if c, ok := s.proposed[key]; ok && c.after == nil {
			w.visit(ctx, key, nil)
		}
	}
	for _, key := range t {
		w.visit(ctx, key, nil)
	}
	w.addVerdicts()
	return w
}

// visit previews an XR or claim. The path lists the ancestors whose writes lead to it.
func (w *walk) visit(ctx context.Context, key objectKey, path []queryv1alpha1.ObjectReference) {
	box, err := w.newSandbox(ctx, key)
	if err != nil {
		ref := queryv1alpha1.NewObjectReference(key.Kind.WithVersion(""), key.Namespace, key.Name)
		err = fmt.Errorf("cannot read the XR: %w", err)
		w.results = append(w.results, xrResult{XRDiff: XRDiff{XR: ref, Error: err.Error()}, trial: trialResult{err: err}})
		return
	}
	if box.Object == nil && box.Stored == nil {
		return // It was deleted during the preview.
	}
	r := xrResult{XRDiff: XRDiff{XR: identify(cmp.Or(box.Object, box.Stored))}}
	if len(path) > 0 {
		r.Parent = ptr.To(path[len(path)-1])
	}
	if w.visited.Has(key) && !slices.Contains(path, r.XR) {
		return
	}
	w.visited.Insert(key)
	path = append(slices.Clip(path), r.XR)
	err = context.Cause(ctx)
	if err == nil {
		err = w.checkNesting(path)
	}
	if err == nil {
		err = recovering(ctx, func() error { return w.reconcile(ctx, box) })
	}
	before := w.baseline.outcomeOf(ctx, box)
	box.dropUnrelated(before)
	changed := w.commit(ctx, box, &r)
	box.addRecreations(&r)
	r.trial = newTrialResult(box, w.secrets.Error(err))
	w.addFailure(box, &r, err, before)
	if w.baseline != nil {
		r.isNew = box.Stored == nil
		r.requirements = box.requirements
		r.writes = box.observableWrites()
		r.lineage = w.lineage(keyOfReference(path[0]))
		for _, nested := range path[1:] {
			r.lineage = slices.Insert(r.lineage, 0, keyOfReference(nested))
		}
	}
	w.results = append(w.results, r)
	for _, child := range changed {
		if w.kinds[child.Kind] != nil {
			w.visit(ctx, child, path)
		}
	}
}

func (w *walk) newSandbox(ctx context.Context, key objectKey) (*Sandbox, error) {
	k := w.kinds[key.Kind]
	if k == nil {
		return nil, errors.New("its XRD has just changed; try again")
	}
	informer, err := w.view.Informer(k.gvk)
	if err != nil {
		return nil, err
	}
	stored, err := informer.Read(ctx, key.Namespace, key.Name)
	if err != nil {
		return nil, err
	}
	box := &Sandbox{
		Object: stored, Stored: stored, Resource: informer.Kind().Resource, Definition: k.definition, controller: k.controller,
		walk: w, key: key, informer: informer, readers: map[schema.GroupVersionResource]reader{}, writes: overlay{},
	}
	if c, ok := w.overlay[key]; ok {
		box.Object = inVersion(c.after, k.gvk)
		if c.before == nil {
			box.Stored = nil
		}
	}
	box.initial = box.Object
	return box, nil
}

// checkNesting returns an error if the last XR of the path must not be followed.
func (w *walk) checkNesting(path []queryv1alpha1.ObjectReference) error {
	names := make([]string, len(path))
	for i, o := range path {
		names[i] = o.Kind + "/" + o.Name
	}
	depth := len(path) - 1
	limit := cmp.Or(w.request.MaxNestedDepth, DefaultMaxNestedDepth)
	switch {
	case slices.Contains(path[:depth], path[depth]):
		return fmt.Errorf("the XRs compose each other in a cycle: %s", strings.Join(names, " -> "))
	case depth > limit:
		return limitError{fmt.Errorf("XRs are nested more than %d levels deep: %s; check the Compositions for a cycle, or raise --max-nested-depth",
			limit, strings.Join(names, " -> "))}
	case len(w.results) >= maxTreeSize:
		return limitError{fmt.Errorf("%s has more than %d nested XRs: check the Compositions for a cycle", names[0], maxTreeSize)}
	}
	return nil
}

func (w *walk) reconcile(ctx context.Context, box *Sandbox) error {
	reconcile := func(ctx context.Context, box *Sandbox) error { return box.previewComposite(ctx) }
	if w.kinds[box.key.Kind].isClaim {
		reconcile = w.config.Claim
	}
	if isPaused(cmp.Or(box.Object, box.Stored)) {
		box.skipped = "paused by the annotation " + v1.AnnotationPaused
	}
	switch {
	case box.Object == nil:
		if c, ok := w.overlay[namespaceKey(box.key.Namespace)]; ok && c.after == nil && box.deletionPolicy() == v1.DeletionPipeline {
			box.Warnings = append(box.Warnings, "its teardown cannot create resources in a namespace that is being deleted: delete the XR first")
		}
		return errors.Join(reconcile(ctx, box), box.collectGarbage(ctx))
	case box.Object.GetDeletionTimestamp() != nil && box.deletionPolicy() == v1.DeletionBackground:
		box.skipped = "being deleted"
	case box.skipped == "":
		return reconcile(ctx, box)
	}
	return nil
}

// commit adds the sandbox's writes to the result and the overlay. It returns the changed objects,
// other than the sandbox's own.
func (w *walk) commit(ctx context.Context, box *Sandbox, r *xrResult) (changed []objectKey) {
	for _, c := range box.writes {
		addSecrets(w.secrets, c.before, c.after)
		addPublicNames(w.secrets, c.before, c.after)
	}
	r.Skipped = box.skipped
	r.Protected = box.protected
	r.governed = box.governed
	if box.takesTurn {
		r.turnOf = box.Definition.Name
	}
	if box.deletions != nil {
		r.facts = box.deletions.Facts
	}
	for _, warning := range box.Warnings {
		r.Warnings = append(r.Warnings, w.secrets.TextExcept(warning, box.publicNames...))
	}
	ownView := onlyStatus
	otherView := w.viewOfOthers(box)
	if w.takeover != nil {
		ownView = withoutBookkeeping
		box.recordOwnChange()
	}
	for _, key := range slices.SortedFunc(maps.Keys(box.writes), compareKeys) {
		c := w.withDelay(box, box.writes[key])
		view := otherView
		if key == box.key {
			view = ownView
		}
		described, differs := describe(c, view, w.secrets)
		if !differs {
			continue
		}
		described.LostKeys = w.lostKeys(ctx, c, box.Object, w.secrets)
		r.addChange(described, c.before)
		if c.before == nil {
			w.visited.Delete(key) // It may replace a deleted XR.
		}
		if c.after != nil && box.Object != nil {
			w.sharers = append(w.sharers, box.sharerFor(c))
		}
		if key != box.key {
			w.overlay[key] = c
			changed = append(changed, key)
		}
	}
	order := []ChangeType{ChangeRemoved, ChangeModified, ChangeAdded}
	slices.SortStableFunc(r.Changes, func(a, b ResourceChange) int {
		return cmp.Compare(slices.Index(order, a.Type), slices.Index(order, b.Type))
	})
	return changed
}

// withDelay adds the reason that would delay the change, if it is a deletion.
func (w *walk) withDelay(box *Sandbox, c change) change {
	if c.after != nil {
		return c
	}
	c.delay = joinReasons(c.delay, w.deletionDelay(box))
	c.cascades = box.Object == nil
	return c
}

func (w *walk) deletionDelay(box *Sandbox) string {
	switch {
	case box.Object == nil && w.overlay[box.key].delay != "":
		return "waits for the deletion of its owner"
	case box.Object == nil && box.deletionPolicy() == v1.DeletionPipeline:
		return "waits until the pipeline of the deleted XR no longer desires it"
	case box.gracePeriod > 0:
		return fmt.Sprintf("waits for the deletion grace period of %s", box.gracePeriod)
	}
	return ""
}

func joinReasons(a, b string) string {
	if a == "" || b == "" {
		return a + b
	}
	return a + "; " + b
}

// addSecrets ignores objects that are nil or not Secrets.
func addSecrets(secrets *redact.Redactor, objects ...*unstructured.Unstructured) {
	for _, obj := range objects {
		if obj != nil && obj.GetKind() == "Secret" {
			secrets.Add(redact.Values(obj.Object)...)
		}
	}
}

// describe returns the redacted form of a change, or false if the view of the object is unchanged.
func describe(c change, view func(*unstructured.Unstructured) map[string]any, secrets *redact.Redactor) (ResourceChange, bool) {
	before := view(c.before)
	after := view(c.after)
	if reflect.DeepEqual(before, after) {
		return ResourceChange{}, false
	}
	obj := cmp.Or(c.after, c.before)
	out := ResourceChange{
		Type: ChangeModified, ObjectReference: identify(obj), Delay: c.delay, Denied: c.denied,
		ResourceName: obj.GetAnnotations()[v1.AnnotationCompositionResourceName],
	}
	switch {
	case c.before == nil:
		out.Type = ChangeAdded
	case c.after == nil:
		out.Type = ChangeRemoved
		out.Effect = string(model.EffectOf(c.before))
		if c.cascades {
			out.Effect = string(model.CascadeEffectOf(c.before))
		}
	case reflect.DeepEqual(before["status"], after["status"]):
		delete(before, "status")
		delete(after, "status")
	}
	addPublicNames(secrets, obj)
	out.Before, out.After = secrets.Diff(before, after)
	out.describeAddress(c)
	return out, true
}

func withoutStatus(obj *unstructured.Unstructured) map[string]any {
	view := editable(obj)
	delete(view, "status")
	return view
}

// onlyStatus returns the status of an XR without its records, its conditions and their generation.
func onlyStatus(obj *unstructured.Unstructured) map[string]any {
	stored, _ := obj.Object["status"].(map[string]any)
	status := map[string]any{}
	maps.Copy(status, stored)
	delete(status, "conditions")
	delete(status, "observedGeneration")
	delete(status, xr.FieldRecords)
	return map[string]any{"status": status}
}

func identify(obj *unstructured.Unstructured) queryv1alpha1.ObjectReference {
	return queryv1alpha1.ObjectReference{APIVersion: obj.GetAPIVersion(), Kind: obj.GetKind(), Namespace: obj.GetNamespace(), Name: obj.GetName()}
}
