// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	queryv1alpha1 "github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/redact"
	"github.com/crosswatch-io/crosswatch/internal/shard"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// DiffStandalone is like Diff, for a Service outside the operator whose clients are the user's. It passes each page
// to emit. Before the first, it previews all XRs and claims without the proposal, and reports how many of them are
// done to progress. It calls both functions on the caller's goroutine.
func (s *Service) DiffStandalone(ctx context.Context, request *queryv1alpha1.DiffRequest, progress func(done, total int), emit func(*queryv1alpha1.DiffResponse)) error {
	var xrds v1.CompositeResourceDefinitionList
	if err := s.config.Client.List(ctx, &xrds); err != nil {
		return fmt.Errorf("cannot list XRDs: %w", err)
	}
	current := s.newSession(ctx, noPeers{xrds.Items}, request)
	defer current.view.Close()
	current.baseline = newBaseline(current)
	proposals, err := current.propose(ctx)
	if err != nil {
		return err
	}
	var untracked []objectKey
	if len(current.proposed) > 0 {
		if untracked, err = current.baseline.track(ctx, progress); err != nil {
			return err
		}
	}
	lineages := current.affected()
	if current.mayBeRequired() {
		for _, key := range untracked { // Their previews report why they failed.
			lineages = append(lineages, current.lineage(key))
		}
	}
	trees := treesOf(map[shard.Name]Impact{shard.Default: {Lineages: lineages}})
	first := &queryv1alpha1.DiffResponse{Page: queryv1alpha1.Page{Partial: current.partial.Load()}}
	current.addDenials(ctx, proposals)
	current.describeProposals(proposals, nil, &current.baseline.secrets, first)
	return current.stream(ctx, proposals, trees, first, emit)
}

// stream emits the first page, and then the previews of the trees.
func (s *session) stream(ctx context.Context, proposals []*proposal, trees []tree, page *queryv1alpha1.DiffResponse, emit func(*queryv1alpha1.DiffResponse)) error {
	var results []result
	for page.Total = len(trees); ; {
		if err := ctx.Err(); err != nil {
			return err // The errors of this page would blame the XRs.
		}
		page.Crossplane = s.predictsCrossplane()
		for _, r := range results {
			page.XRs = append(page.XRs, r.XRDiff)
		}
		if emit(page); page.Done == page.Total {
			return nil
		}
		previews := s.previewAll(ctx, trees[page.Done:], minPageTime)
		page, results = &queryv1alpha1.DiffResponse{Done: page.Done + len(previews), Total: page.Total}, slices.Concat(previews...)
	}
}

// noPeers is the topology of a preview outside the operator.
type noPeers struct {
	xrds []v1.CompositeResourceDefinition
}

func (p noPeers) Topology() shard.Topology                              { return shard.Topology{Self: shard.Default, XRDs: p.xrds} }
func (noPeers) Call(context.Context, shard.Name, string, any, any) bool { return false }

// mayBeRequired is false if the proposal changes only Compositions and XRDs, whose XRs are known without a tracker.
func (s *session) mayBeRequired() bool {
	for key := range s.proposed {
		if key.Kind.Group != string(s.config.Group) || key.Kind.Kind != v1.KindComposition && key.Kind.Kind != v1.KindCompositeResourceDefinition {
			return true
		}
	}
	return false
}

// A baseline previews single XRs and claims without the proposal. It is safe for concurrent use once track
// has returned.
type baseline struct {
	// session has no proposal.
	session *session
	// trackers has the dependencies that track has found, by the kind of the XR or claim.
	trackers map[schema.GroupKind]*dependency.Tracker
	// settled has the XRs and claims for which track has found no write. secrets has the Secrets that they all read.
	settled sync.Map
	secrets redact.Redactor
}

// newBaseline must precede propose, which modifies the session's kinds.
func newBaseline(s *session) *baseline {
	b := &baseline{trackers: map[schema.GroupKind]*dependency.Tracker{}, session: &session{
		Service: s.Service, peers: s.peers, request: &queryv1alpha1.DiffRequest{}, view: s.view, kinds: map[schema.GroupKind]*reconciledKind{},
	}}
	for kind, k := range s.kinds {
		b.session.kinds[kind], b.trackers[kind] = new(*k), dependency.NewTracker()
	}
	return b
}

// track finds the dependencies of all XRs and claims. It returns those whose dependencies remain unknown, because
// they fail only in the preview.
func (b *baseline) track(ctx context.Context, progress func(done, total int)) (untracked []objectKey, _ error) {
	var keys []objectKey
	for kind, k := range b.session.kinds {
		informer, err := b.session.view.Informer(k.gvk)
		if err != nil {
			return nil, fmt.Errorf("cannot find the XRs that the change affects: %w", err)
		}
		for _, entry := range informer.UnsortedEntries("", nil) {
			keys = append(keys, objectKey{kind, entry.Key()})
		}
	}
	known, finished := make([]bool, len(keys)), make(chan struct{})
	go func() { // The loop below waits for it.
		defer close(finished)
		var previews errgroup.Group
		previews.SetLimit(MaxWorkers)
		for i, key := range keys {
			previews.Go(func() error {
				var writes overlay
				if writes, known[i] = b.preview(ctx, key, b.trackers[key.Kind]); len(writes) == 0 {
					b.settled.Store(key, true)
				}
				finished <- struct{}{}
				return nil
			})
		}
		_ = previews.Wait()
	}()
	done, reported := 0, time.Time{}
	for range finished {
		if done++; done == len(keys) || time.Since(reported) > minPageTime {
			progress(done, len(keys))
			reported = time.Now()
		}
	}
	for i, key := range keys {
		if !known[i] {
			untracked = append(untracked, key)
		}
	}
	return untracked, ctx.Err()
}

// preview returns the writes that the XR or claim would make anyway. One that fails in the cluster makes none. ok is
// false if it fails only in the preview. With a tracker, preview records the dependencies and sends no dry run, so
// that the user needs no permission to write the objects of unaffected XRs.
func (b *baseline) preview(ctx context.Context, key objectKey, tracker *dependency.Tracker) (writes overlay, ok bool) {
	w := &walk{session: b.session, overlay: overlay{}, secrets: &b.secrets}
	box, err := w.newSandbox(ctx, key)
	if err != nil || box.Object == nil || ctx.Err() != nil {
		return nil, err == nil
	}
	box.tracker = tracker
	err = recovering(ctx, func() error { return w.reconcile(ctx, box) })
	if _, fails := storedFailure(box.Stored); fails {
		return nil, true
	}
	maps.DeleteFunc(box.writes, func(_ objectKey, c change) bool { return reflect.DeepEqual(editable(c.before), editable(c.after)) })
	return box.writes, err == nil
}

// storedFailure returns the error that an XR or claim reports, if any.
func storedFailure(obj *unstructured.Unstructured) (message string, fails bool) {
	synced := (&commonv1.ConditionedStatus{Conditions: xr.Of(obj).Conditions()}).GetCondition(commonv1.TypeSynced)
	return synced.Message, synced.Reason == commonv1.ReasonReconcileError
}

// dropUnrelated removes the writes that the sandbox's object would also make without the proposal. It keeps all
// deletions, so that no error of the baseline can hide one. A nil baseline does nothing.
func (b *baseline) dropUnrelated(ctx context.Context, box *Sandbox) {
	if b == nil || len(box.writes) == 0 {
		return
	}
	if _, settled := b.settled.Load(box.key); settled {
		return
	}
	anyway, _ := b.preview(ctx, box.key, nil)
	maps.DeleteFunc(box.writes, func(key objectKey, c change) bool {
		view := withoutStatus
		if key == box.key {
			view = onlyStatus
		}
		return c.after != nil && anyway[key].after != nil && reflect.DeepEqual(view(anyway[key].after), view(c.after))
	})
}

// dependents returns the XRs and claims that track has seen read the object, in any version.
func (b *baseline) dependents(obj *unstructured.Unstructured) (keys []objectKey) {
	for kind, tracker := range b.trackers {
		for _, gvk := range tracker.GVKs() {
			if gvk.GroupKind() != obj.GroupVersionKind().GroupKind() {
				continue
			}
			for _, name := range tracker.Dependants(nil, gvk, obj) {
				keys = append(keys, objectKey{kind, name})
			}
		}
	}
	return keys
}

// track records a dependency if the sandbox has a tracker. The informer is nil if the kind cannot be read.
func (b *Sandbox) track(ref dependency.Reference, informer *store.Informer) {
	if informer != nil && !informer.Kind().Namespaced {
		ref.Namespace = ""
	}
	if b.tracker != nil {
		b.tracker.Require(b.key.NamespacedName, dependency.Requirement{Reference: ref})
	}
}
