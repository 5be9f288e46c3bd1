// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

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
	"k8s.io/apimachinery/pkg/util/sets"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	protection "github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
	queryv1alpha1 "github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/composer/guard"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/kube/gitops"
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
	Propagate Reconciler
	// Warnings, if any, are added to the Result.
	Warnings []string

	// withheld maps a reference to Secrets to a function that reads their values once.
	withheld *sync.Map
}

// Rehearse previews the first reconcile of every XR and claim. The Service's engine needs no
// controllers, and its clients are the user's. If ctx ends, Rehearse returns the XRs that it has
// previewed with the error. No work continues after Rehearse returns.
func (s *Service) Rehearse(ctx context.Context, takeover Takeover, progress Progress) (Result, error) {
	current := s.newSession(ctx, nil, &Request{})
	defer current.view.Close()
	takeover.withheld = &sync.Map{}
	current.takeover = &takeover

	out := Result{Warnings: slices.Clone(takeover.Warnings)}
	if err := current.reviseCompositions(ctx, &out); err != nil {
		return Result{}, err
	}
	trees, err := current.allTrees(ctx, &out)
	if err != nil {
		return Result{}, err
	}
	results := current.previewAll(ctx, trees, progress)
	out.XRs = append(out.XRs, diffsOf(results)...)
	out.Warnings = append(out.Warnings, turnWarnings(results)...)
	return out, ctx.Err()
}

// turnWarnings returns one line for each XRD whose XRs would take turns.
func turnWarnings(results []xrResult) (warnings []string) {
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
func (s *session) reviseCompositions(ctx context.Context, out *Result) error {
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
			s.compositions[c.Name] = Composition{Object: c, Revisions: revisions}
			out.Warnings = append(out.Warnings, fmt.Sprintf("CompositionRevision %q would become the latest of Composition %q", revisions[next].Name, c.Name))
		}
	}
	slices.Sort(out.Warnings)
	return nil
}

// allTrees loads the kinds of all XRDs, and groups their objects. A kind that the operator could not
// reconcile is reported in out as a failure of its XRD.
func (s *session) allTrees(ctx context.Context, out *Result) ([]tree, error) {
	var all v1.CompositeResourceDefinitionList
	if err := s.config.Client.List(ctx, &all); err != nil {
		return nil, fmt.Errorf("cannot list XRDs: %w", err)
	}
	var keys []objectKey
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
func (s *session) loadKind(k xcrd.Kind) ([]objectKey, error) {
	if err := k.ValidateNames(); err != nil {
		return nil, err
	}
	if _, err := k.CRD(); err != nil {
		return nil, err
	}
	gvk := k.GroupVersionKind()
	informer, err := s.view.Informer(gvk)
	if err != nil {
		return nil, err
	}
	if err := s.takeover.checkWatch(informer, ""); err != nil {
		return nil, err
	}
	s.kinds[gvk.GroupKind()] = &reconciledKind{gvk: gvk, definition: k.XRD, isClaim: k.IsClaim, informer: informer}
	entries := informer.UnsortedEntries("", nil)
	keys := make([]objectKey, len(entries))
	for i, entry := range entries {
		keys[i] = newKey(gvk.GroupKind(), entry.GetNamespace(), entry.GetName())
	}
	return keys, nil
}

// redactWithheld adds the Secrets that the XR may not read to the redactor of a rehearsal. Crossplane
// did read them, and a function may have copied their values to the stored objects. It bypasses the
// informer, which a WatchPolicy can restrict.
func (w *walk) redactWithheld(ctx context.Context, ref dependency.Reference) error {
	if w.takeover == nil || ref.GVK != corev1.SchemeGroupVersion.WithKind("Secret") {
		return nil
	}
	read, _ := w.takeover.withheld.LoadOrStore(ref.String(), sync.OnceValues(func() ([]redact.Value, error) {
		options := metav1.ListOptions{LabelSelector: labels.Set(ref.Labels).String()}
		if ref.Name != "" {
			options = metav1.ListOptions{FieldSelector: fields.OneTermEqualSelector("metadata.name", ref.Name).String()}
		}
		var values []redact.Value
		for secret, err := range w.config.Streamer.Objects(ctx, corev1.SchemeGroupVersion.WithResource("secrets"), ref.Namespace, options) {
			if err != nil {
				return nil, fmt.Errorf("cannot list the Secrets to redact: %w", err)
			}
			values = append(values, redact.Values(secret.Object)...)
		}
		return values, nil
	}))
	values, err := read.(func() ([]redact.Value, error))()
	w.secrets.Add(values...)
	return err
}

// propagate completes the results of the tree's claims, once those of their XRs are known.
func (w *walk) propagate(ctx context.Context) {
	for i := range w.results {
		r := &w.results[i]
		key := newKey(r.XR.GroupVersionKind().GroupKind(), r.XR.Namespace, r.XR.Name)
		if k := w.kinds[key.Kind]; k == nil || !k.isClaim || r.Skipped != "" || r.Error != "" {
			continue
		}
		box, err := w.newSandbox(ctx, key)
		if err == nil && box.Object != nil {
			err = recovering(ctx, func() error { return w.takeover.Propagate(ctx, box) })
			w.commit(ctx, box, r)
		}
		if err != nil {
			r.Error = w.secrets.Text(err.Error())
		}
	}
}

// recordOwnChange replaces the change to the status of the sandbox's object with the change to all
// of it. A diff omits the other fields, but in a takeover no user has asked for them to change. The
// change joins the overlay, from which a claim reads its XR.
func (b *Sandbox) recordOwnChange() {
	if b.Stored == nil || b.Object == nil {
		return
	}
	after := &unstructured.Unstructured{Object: maps.Clone(b.withoutDeletedRefs().Object)}
	if written := b.writes[b.key].after; written != nil {
		after.Object["status"] = written.Object["status"]
	}
	b.writes[b.key] = change{before: b.initial, after: after}
	b.walk.overlay[b.key] = change{before: b.Stored, after: after}
}

// withoutDeletedRefs returns the sandbox's object without the references that the next reconcile
// would remove, when it finds that the objects are gone.
func (b *Sandbox) withoutDeletedRefs() xr.XR {
	x := xr.New(b.Object, b.Definition.GetScope() == v1.ScopeLegacyCluster)
	kept := slices.DeleteFunc(x.ResourceRefs(), func(ref xr.Ref) bool {
		kind := schema.FromAPIVersionAndKind(ref.APIVersion, ref.Kind).GroupKind()
		c, written := b.writes[newKey(kind, cmp.Or(b.key.Namespace, ref.Namespace), ref.Name)]
		return written && c.after == nil && c.delay == "" && !b.holds(c.before.GetUID())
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

// withoutBookkeeping omits the fields of an XR or claim that depend on the time or on other
// controllers, and the finalizers, which a sandbox does not merge. It treats resourceRefs as a set,
// because Crossplane repeats an object that is desired twice, and 2.3.0 does not sort by namespace.
func withoutBookkeeping(obj *unstructured.Unstructured) map[string]any {
	x := xr.Of(obj).Fork()
	if refs := x.ResourceRefs(); len(refs) > 0 {
		x.SetResourceRefs(slices.Compact(xr.SortedRefs(refs)))
	}
	view := withoutStatus(x.Unstructured)
	status := onlyStatus(obj)["status"].(map[string]any)
	unstructured.RemoveNestedField(view, "metadata", "finalizers")
	delete(status, "claimConditionTypes")
	delete(status, "connectionDetails")
	view["status"] = status
	return view
}

// viewOfOthers returns the view of the other objects that a sandbox writes. For a claim that Crossplane
// reconciles, it omits what the engines write differently to the XR without an effect: the annotations that keep Argo CD
// from pruning it, and the marks of a Usage of the claim, which only Crossplane copies.
func (w *walk) viewOfOthers(box *Sandbox) func(*unstructured.Unstructured) map[string]any {
	if k := w.kinds[box.key.Kind]; k == nil || !k.isClaim {
		return withoutStatus
	}
	if w.takeover == nil && !w.predictsCrossplane() {
		return withoutStatus
	}
	return func(obj *unstructured.Unstructured) map[string]any {
		view := &unstructured.Unstructured{Object: withoutStatus(obj)}
		view.SetAnnotations(without(view.GetAnnotations(), gitops.ArgoSyncOptions, gitops.ArgoCompareOptions, protection.AnnotationDeletionAttempt))
		view.SetLabels(without(view.GetLabels(), protection.LabelInUse))
		return view.Object
	}
}

// without deletes the keys, and returns nil instead of an empty map.
func without(m map[string]string, keys ...string) map[string]string {
	for _, key := range keys {
		delete(m, key)
	}
	if len(m) == 0 {
		return nil
	}
	return m
}

// excuseInherited turns a failure into a warning if the XR fails under Crossplane too, because a takeover
// does not cause it. The XR's changes still count, and so does a refusal, which also stops the
// resources that Crossplane applies.
func (w *walk) excuseInherited(box *Sandbox, r *xrResult) {
	if w.takeover == nil || box.Stored == nil || errors.Is(r.trial.err, guard.ErrRefused) {
		return
	}
	if message, fails := storedFailure(box.Stored); fails {
		r.Warnings = append(r.Warnings, fmt.Sprintf("it fails under Crossplane (%s), and would still fail: %s", w.secrets.Text(message), r.Error))
		r.Error = ""
	}
}
