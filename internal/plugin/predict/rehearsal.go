// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package predict

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	queryv1alpha1 "github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/composer"
	"github.com/crosswatch-io/crosswatch/internal/composer/guard"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/preview"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/redact"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/xcrd"
)

// A Takeover describes the operator that would replace Crossplane. All exported fields are required.
type Takeover struct {
	// Allows reports whether the operator would have a permission. An empty namespace means all
	// namespaces. It is called concurrently.
	Allows func(verb string, resource schema.GroupResource, namespace string) bool
	// Propagate copies the state of a claim's XR to the claim and its connection Secret.
	Propagate preview.Reconciler
	// Warnings, if any, are added to the Result.
	Warnings []string
}

type rehearsal struct {
	session

	takeover Takeover
	// withheld maps a reference to Secrets to a function that reads their values once.
	withheld sync.Map
}

// A rehearsed is the preview of one XR or claim.
type rehearsed struct {
	XRDiff

	facts *model.DeletionFacts
	// turnOf names the XRD whose turn the XR would take, if any.
	turnOf string
}

// Rehearse previews the first reconcile of every XR and claim. The Service's engine needs no
// controllers, and its clients are the user's. If ctx ends, Rehearse returns the XRs that it has
// previewed with the error. No work continues after Rehearse returns.
func (s *Service) Rehearse(ctx context.Context, takeover Takeover, progress Progress) (Result, error) {
	config := s.Config
	config.Composite.Mode = model.Rehearsal
	current := &rehearsal{session: s.newSession(preview.NewSession(ctx, config, nil)), takeover: takeover}
	defer current.View.Close()
	current.engine = engineAccess{allows: takeover.Allows}

	out := Result{Warnings: slices.Clone(takeover.Warnings)}
	if err := current.reviseCompositions(ctx, &out); err != nil {
		return Result{}, err
	}
	trees, err := current.allTrees(ctx, &out)
	if err != nil {
		return Result{}, err
	}
	results := previewAll(ctx, trees, progress, current.previewTree)
	for i := range results {
		out.XRs = append(out.XRs, results[i].XRDiff)
	}
	out.Warnings = append(out.Warnings, turnWarnings(results)...)
	return out, ctx.Err()
}

// turnWarnings returns one line for each XRD whose XRs would take turns.
func turnWarnings(results []rehearsed) (warnings []string) {
	xrds := sets.New[string]()
	for i := range results {
		if name := results[i].turnOf; name != "" {
			xrds.Insert(name)
		}
	}
	for _, name := range sets.List(xrds) {
		warnings = append(warnings, fmt.Sprintf("the XRs of XRD %q would take turns to write the objects that they select: "+
			"if they do not compete, annotate it with %s=%s", name, v1.AnnotationReconcileMode, v1.ReconcileModeParallel))
	}
	return warnings
}

// reviseCompositions proposes each Composition whose latest revision the operator would replace.
func (s *rehearsal) reviseCompositions(ctx context.Context, out *Result) error {
	var all v1.CompositionList
	if err := s.config.Client.List(ctx, &all); err != nil {
		return fmt.Errorf("cannot list Compositions: %w", err)
	}
	for i := range all.Items {
		c := &all.Items[i]
		revisions, err := s.config.Revisions(ctx, s.config.Client, c)
		if err != nil {
			return err
		}
		if next := slices.IndexFunc(revisions, func(r v1.CompositionRevision) bool { return r.UID == "" }); next >= 0 {
			s.compositions[c.Name] = composition{Object: c, Revisions: revisions}
			out.Warnings = append(out.Warnings, fmt.Sprintf("CompositionRevision %q would become the latest of Composition %q", revisions[next].Name, c.Name))
		}
	}
	slices.Sort(out.Warnings)
	return nil
}

// allTrees loads the kinds of all XRDs, and groups their objects. A kind that the operator could not
// reconcile is reported in out as a failure of its XRD.
func (s *rehearsal) allTrees(ctx context.Context, out *Result) ([]tree, error) {
	var all v1.CompositeResourceDefinitionList
	if err := s.config.Client.List(ctx, &all); err != nil {
		return nil, fmt.Errorf("cannot list XRDs: %w", err)
	}
	var keys []preview.Key
	for i := range all.Items {
		xrd := &all.Items[i]
		for _, k := range xcrd.KindsOf(xrd) {
			found, err := s.loadKind(k)
			if err != nil {
				ref := queryv1alpha1.NewObjectReference(v1.GroupVersion.WithKind(v1.KindCompositeResourceDefinition), "", xrd.Name)
				out.XRs = append(out.XRs, XRDiff{XR: ref, Error: fmt.Sprintf("cannot reconcile its %ss: %v", k.Noun(), err)})
			}
			keys = append(keys, found...)
		}
	}
	return s.treesOf(sets.New(keys...)), ctx.Err()
}

// loadKind adds a kind of XR or claim to the session, and returns its objects.
func (s *rehearsal) loadKind(k xcrd.Kind) ([]preview.Key, error) {
	if err := k.ValidateNames(); err != nil {
		return nil, err
	}
	if _, err := k.CRD(); err != nil {
		return nil, err
	}
	gvk := k.GroupVersionKind()
	informer, err := s.View.Informer(gvk)
	if err != nil {
		return nil, err
	}
	if err := s.engine.checkWatch(informer, ""); err != nil {
		return nil, err
	}
	s.Kinds[gvk.GroupKind()] = &preview.Kind{GVK: gvk, Definition: k.XRD, IsClaim: k.IsClaim}
	s.informers[gvk.GroupKind()] = informer
	entries := informer.UnsortedEntries("", nil)
	keys := make([]preview.Key, len(entries))
	for i, entry := range entries {
		keys[i] = preview.NewKey(gvk.GroupKind(), entry.GetNamespace(), entry.GetName())
	}
	return keys, nil
}

// A rehearsalWalk is the preview.Visitor of one tree.
type rehearsalWalk struct {
	*walk

	rehearsal *rehearsal
	results   []rehearsed
}

func (s *rehearsal) previewTree(ctx context.Context, t tree) []rehearsed {
	w := &rehearsalWalk{walk: s.newWalk(s.compositions, &redact.Redactor{}), rehearsal: s}
	for _, key := range t {
		w.Visit(ctx, key, w)
	}
	w.Settle()
	decided := map[preview.Key]ResourceChange{}
	for i := range w.results {
		w.results[i].addVerdicts(w.results[i].facts, decided)
	}
	w.propagate(ctx)
	return w.results
}

func (w *rehearsalWalk) Unreadable(ref queryv1alpha1.ObjectReference, err error) {
	w.results = append(w.results, rehearsed{XR: ref, Error: err.Error()})
}

func (w *rehearsalWalk) Preview(ctx context.Context, box *preview.Sandbox) {
	b := w.enter(box)
	err := b.Reconcile(ctx)
	r := rehearsed{XR: b.Reference(), Protected: b.protected, facts: b.Facts, turnOf: b.turnOf}
	b.commitAll(ctx, &r.XRDiff)
	if err != nil {
		r.Error = w.Secrets.Error(err).Error()
		b.excuseInherited(&r.XRDiff, err)
		if awaitsInstall(err, false, preview.Overlay{}) {
			r.Incomplete, r.Error = r.Error, ""
		}
	}
	w.results = append(w.results, r)
}

// A rehearsalSandbox is the preview.Mode of the first reconcile after a takeover.
type rehearsalSandbox struct {
	*sandbox

	rehearsal *rehearsal
	// selectors are those that the reconcile has read; see composer.Turns.
	selectors []dependency.Reference
	protected []ProtectedResource
	turnOf    string
}

func (w *rehearsalWalk) enter(box *preview.Sandbox) *rehearsalSandbox {
	b := &rehearsalSandbox{sandbox: w.newSandbox(box), rehearsal: w.rehearsal}
	b.stopsAtDenial = true
	box.Mode = b
	return b
}

func (b *rehearsalSandbox) WatchRequired(ctx context.Context, r dependency.Requirement) (*store.Informer, string, error) {
	informer, confinedTo, err := b.Plain.WatchRequired(ctx, r)
	if err != nil || confinedTo != "" {
		err = cmp.Or(b.redactWithheld(ctx, r.Reference), err)
	}
	if err != nil {
		return nil, "", err
	}
	ref := r.Reference
	ref.Namespace = cmp.Or(confinedTo, ref.Namespace)
	if err := b.checkWatch(informer, ref.Namespace); err != nil {
		return nil, "", err
	}
	if composer.IsSelector(r) {
		b.selectors = append(b.selectors, inScope(ref, informer))
	}
	return informer, confinedTo, nil
}

func (b *rehearsalSandbox) Compose(ctx context.Context, r *composer.Request) error {
	err := b.sandbox.Compose(ctx, r)
	t := b.values
	if !t.Results.Complete || b.Stored == nil {
		return err
	}
	b.listProtected(t)
	if composer.TakesTurn(t, b.selectors) {
		b.turnOf = b.Definition.Name
	}
	if out := &t.Desired.Pipeline; len(out.Withheld) > 0 || out.PartlyWithheld { // Its functions would receive less than from Crossplane.
		return errors.Join(err, errors.New("a requirement has no namespace, and its matches outside the XR's namespace would be withheld: "+
			"make the function select the XR's namespace, or declare the requirement in the Composition"))
	}
	return err
}

// listProtected reports the resources that Crossplane would delete after an omission, and the operator would keep.
func (b *rehearsalSandbox) listProtected(t *model.Values) {
	x := t.Job.XR
	composition := t.Selection.Composition
	for _, r := range t.Results.Resources {
		if r.Object != nil && !x.IsDeleting() &&
			t.Observed.Rules.Classify(protection.Subject{Object: r.Object, XR: x.Unstructured, ResourceName: r.Name}) == protection.Protected {
			b.protected = append(b.protected, ProtectedResource{Composition: composition, ResourceName: r.Name, Kind: r.Object.GetKind()})
		}
	}
}

func (b *rehearsalSandbox) commitAll(ctx context.Context, r *XRDiff) {
	b.recordOwnChange()
	b.commit(ctx, r, withoutBookkeeping, b.partUnderCrossplane())
}

// redactWithheld adds the Secrets that the XR may not read to the redactor of a rehearsal. Crossplane
// did read them, and a function may have copied their values to the stored objects. It bypasses the
// informer, which a WatchPolicy can restrict.
func (b *rehearsalSandbox) redactWithheld(ctx context.Context, ref dependency.Reference) error {
	if ref.GVK != corev1.SchemeGroupVersion.WithKind("Secret") {
		return nil
	}
	read, _ := b.rehearsal.withheld.LoadOrStore(ref.String(), sync.OnceValues(func() ([]redact.Value, error) {
		options := metav1.ListOptions{LabelSelector: labels.Set(ref.Labels).String()}
		if ref.Name != "" {
			options = metav1.ListOptions{FieldSelector: fields.OneTermEqualSelector("metadata.name", ref.Name).String()}
		}
		var values []redact.Value
		for secret, err := range b.rehearsal.config.Streamer.Objects(ctx, corev1.SchemeGroupVersion.WithResource("secrets"), ref.Namespace, options) {
			if err != nil {
				return nil, fmt.Errorf("cannot list the Secrets to redact: %w", err)
			}
			values = append(values, redact.Values(secret.Object)...)
		}
		return values, nil
	}))
	values, err := read.(func() ([]redact.Value, error))()
	b.walk.Secrets.Add(values...)
	return err
}

// propagate completes the results of the tree's claims, once those of their XRs are known.
func (w *rehearsalWalk) propagate(ctx context.Context) {
	for i := range w.results {
		r := &w.results[i]
		key := preview.KeyOfReference(r.XR)
		if k := w.Kinds[key.Kind]; k == nil || !k.IsClaim || r.Skipped != "" || r.Error != "" {
			continue
		}
		box, err := w.NewSandbox(ctx, key)
		if err == nil && box.Object != nil {
			b := w.enter(box)
			err = preview.Recovering(ctx, func() error { return w.rehearsal.takeover.Propagate(ctx, box) })
			b.commitAll(ctx, &r.XRDiff)
		}
		if err != nil {
			r.Error = w.Secrets.Text(err.Error())
		}
	}
}

// recordOwnChange replaces the change to the status of the sandbox's object with the change to all
// of it. A diff omits the other fields, but in a takeover no user has asked for them to change. The
// change joins the overlay, from which a claim reads its XR.
func (b *rehearsalSandbox) recordOwnChange() {
	if b.Stored == nil || b.Object == nil {
		return
	}
	after := &unstructured.Unstructured{Object: maps.Clone(b.withoutDeletedRefs().Object)}
	if written := b.Writes[b.Key].After; written != nil {
		after.Object["status"] = written.Object["status"]
	}
	b.Writes[b.Key] = preview.Change{Before: b.Initial, After: after}
	b.walk.Overlay[b.Key] = preview.Change{Before: b.Stored, After: after}
}

// withoutDeletedRefs returns the sandbox's object without the references that the next reconcile
// would remove, when it finds that the objects are gone.
func (b *rehearsalSandbox) withoutDeletedRefs() xr.XR {
	x := xr.New(b.Object, b.Definition.GetScope() == v1.ScopeLegacyCluster)
	kept := slices.DeleteFunc(x.ResourceRefs(), func(ref xr.Ref) bool {
		kind := schema.FromAPIVersionAndKind(ref.APIVersion, ref.Kind).GroupKind()
		c, written := b.Writes[preview.NewKey(kind, cmp.Or(b.Key.Namespace, ref.Namespace), ref.Name)]
		return written && c.After == nil && c.Delay == "" && !b.holds(c.Before.GetUID())
	})
	if len(kept) < len(x.ResourceRefs()) {
		x = x.Fork()
		x.SetResourceRefs(kept)
		if len(kept) == 0 {
			x.SetNoResourceRefs()
		}
	}
	return x
}

// holds reports whether the XR would keep an undesired object.
func (b *rehearsalSandbox) holds(uid types.UID) bool {
	deletions := b.values.Plan.Deletions
	return deletions != nil && slices.ContainsFunc(deletions.Verdicts, func(v model.Verdict) bool { return v.IsHeld() && v.Resources[0].UID == uid })
}

// withoutBookkeeping omits the fields of an XR or claim that depend on the time or on other
// controllers, and the finalizers, which a sandbox does not merge. It treats resourceRefs as a set,
// because Crossplane repeats an object that is desired twice, and 2.3.0 does not sort by namespace.
func withoutBookkeeping(obj *unstructured.Unstructured) map[string]any {
	x := xr.Of(obj).Fork()
	if refs := x.ResourceRefs(); len(refs) > 0 {
		x.SetResourceRefs(slices.Compact(xr.SortedRefs(refs)))
	}
	view := preview.WithoutStatus(x.Unstructured)
	status := preview.OnlyStatus(obj)["status"].(map[string]any)
	unstructured.RemoveNestedField(view, "metadata", "finalizers")
	delete(status, "claimConditionTypes")
	delete(status, "connectionDetails")
	view["status"] = status
	return view
}

// excuseInherited turns a failure into a warning if the XR fails under Crossplane too, because a takeover
// does not cause it. The XR's changes still count, and so does a refusal, which also stops the
// resources that Crossplane applies.
func (b *rehearsalSandbox) excuseInherited(r *XRDiff, err error) {
	if b.Stored == nil || errors.Is(err, guard.ErrRefused) || len(b.values.Plan.Refusals) > 0 {
		return
	}
	if message, fails := storedFailure(b.Stored); fails {
		r.Warnings = append(r.Warnings, fmt.Sprintf("it fails under Crossplane (%s), and would still fail: %s", b.walk.Secrets.Text(message), r.Error))
		r.Error = ""
	}
}
