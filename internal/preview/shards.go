// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"context"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	queryv1alpha1 "github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/shard"
)

// The names under which shards call each other's Service methods.
const (
	MethodImpact   = "diff-impact"
	MethodPreview  = "diff-preview"
	MethodRequired = "diff-required"
)

const (
	// broadcastTimeout leaves time to preview the XRs of the shards that respond.
	broadcastTimeout = 20 * time.Second
	// responseMargin is how much earlier than its caller a shard stops previewing.
	responseMargin = 3 * time.Second
	// maxWrites limits the writes in one call to Required.
	maxWrites = 2000
)

// Impact describes the direct effects of a proposal on the XRs of one shard.
type Impact struct {
	// Lineages lists each affected XR or claim, followed by its ancestors in any shard.
	Lineages [][]objectKey
	// Untracked lists other XRs that could depend on the proposal. It is set on the first page.
	Untracked []objectKey
	Partial   bool
}

// Impact resolves a proposal for the shard that serves the request. That shard limits concurrency.
func (s *Service) Impact(ctx context.Context, peers shard.Peers, request queryv1alpha1.DiffRequest) (Impact, error) {
	current := s.newSession(ctx, peers, &request)
	defer current.view.Close()
	if _, err := current.propose(ctx); err != nil {
		return Impact{}, err
	}
	return current.impact(ctx), nil
}

func (s *session) impact(ctx context.Context) Impact {
	lineages := s.affected()
	return Impact{Lineages: lineages, Untracked: s.untracked(ctx, lineages), Partial: s.partial.Load()}
}

// gather returns the affected trees and the untracked XRs of all shards.
func (s *session) gather(ctx context.Context) (trees []tree, untracked []objectKey) {
	impacts := shard.Broadcast[Impact](ctx, s.peers, broadcastTimeout, MethodImpact, s.request)
	impacts[s.peers.Topology().Self] = s.impact(ctx)
	for _, impact := range impacts {
		s.partial.CompareAndSwap(false, impact.Partial)
		untracked = append(untracked, impact.Untracked...)
	}
	return treesOf(impacts), untracked
}

// A Batch asks a shard to preview trees whose roots it reconciles.
type Batch struct {
	Request queryv1alpha1.DiffRequest
	Trees   []tree
	// No tree starts after Duration, and all are canceled after Timeout.
	Duration, Timeout time.Duration
}

// Results holds the previews of the first trees of a Batch, with one element per tree.
type Results [][]result

// Preview previews a batch for the shard that serves the request.
func (s *Service) Preview(ctx context.Context, peers shard.Peers, batch Batch) (Results, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, batch.Timeout, errPageTimeout)
	defer cancel()
	current := s.newSession(ctx, peers, &batch.Request)
	defer current.view.Close()
	if _, err := current.propose(ctx); err != nil {
		return nil, err
	}
	return current.previewAll(ctx, batch.Trees, batch.Duration), nil
}

// previewOnOwner is like previewAll, but runs on the shard of the first tree, which has its objects
// cached. It stops at the first tree of another shard. ctx must have a deadline.
func (s *session) previewOnOwner(ctx context.Context, trees []tree, duration time.Duration) Results {
	if len(trees) == 0 {
		return nil
	}
	owner := trees[0].owner
	if end := slices.IndexFunc(trees, func(t tree) bool { return t.owner != owner }); end >= 0 {
		trees = trees[:end]
	}
	if owner == s.peers.Topology().Self {
		return s.previewAll(ctx, trees, duration)
	}
	deadline, _ := ctx.Deadline()
	batch := Batch{Request: *s.request, Trees: trees, Duration: duration, Timeout: time.Until(deadline) - responseMargin}
	var results Results
	if !s.peers.Call(ctx, owner, MethodPreview, batch, &results) {
		return make(Results, len(trees)) // Skip them. The response names the shard as missing.
	}
	return results
}

// A Write is one state of an object that an XR would change.
type Write struct {
	Object queryv1alpha1.ObjectReference
	Labels map[string]string
	// Writer lists the XR and its ancestors.
	Writer []objectKey
}

// Required returns the indexes of the writes that would enqueue other XRs of this shard.
func (s *Service) Required(ctx context.Context, peers shard.Peers, writes []Write) ([]int, error) {
	current := s.newSession(ctx, peers, nil)
	defer current.view.Close()
	var required []int
	for i, w := range writes {
		obj := &unstructured.Unstructured{}
		obj.SetGroupVersionKind(w.Object.GroupVersionKind())
		obj.SetNamespace(w.Object.Namespace)
		obj.SetName(w.Object.Name)
		obj.SetLabels(w.Labels)
		if current.enqueuesOthers(change{after: obj}, w.Writer) {
			required = append(required, i)
		}
	}
	return required, nil
}

// warnOfRemoteEffects completes checkIndirectEffects for the XRs of other shards.
func (s *session) warnOfRemoteEffects(ctx context.Context, results Results) {
	var writes []Write
	var writers []*result // parallel to writes
	for _, ofTree := range results {
		for i := range ofTree {
			for _, w := range ofTree[i].unchecked {
				writes, writers = append(writes, w), append(writers, &ofTree[i])
			}
		}
	}
	for batch := range slices.Chunk(writes, maxWrites) {
		if ctx.Err() != nil {
			return // The results report the timeout. A failed call would blame another shard.
		}
		var required []int
		for _, indexes := range shard.Broadcast[[]int](ctx, s.peers, broadcastTimeout, MethodRequired, batch) {
			required = append(required, indexes...)
		}
		slices.Sort(required)
		for _, i := range required {
			if warning := indirectWarning(batch[i].Object.Kind); !slices.Contains(writers[i].Warnings, warning) {
				writers[i].Warnings = append(writers[i].Warnings, warning)
			}
		}
		writers = writers[len(batch):]
	}
}

// loadOtherKinds adds the kinds whose controller runs in another shard or has yet to start, so that a
// walk can follow nested XRs into them.
func (s *session) loadOtherKinds() {
	t := s.peers.Topology()
	for i := range t.XRDs {
		xrd := &t.XRDs[i]
		// The spec can name a kind or version that is not in use, as after a refusal.
		used := xrd.Status.Controllers
		for _, ref := range []v1.TypeReference{used.CompositeResourceType, used.CompositeResourceClaimType} {
			if gvk := ref.GroupVersionKind(); gvk.Kind != "" && s.kinds[gvk.GroupKind()] == nil {
				s.kinds[gvk.GroupKind()] = &reconciledKind{gvk: gvk, definition: xrd, isClaim: ref != used.CompositeResourceType}
			}
		}
	}
}

// listNamespace returns at least the objects of a kind in the namespace. It starts no informer, which
// would list all namespaces.
func (s *session) listNamespace(ctx context.Context, k *reconciledKind, namespace string) (store.Kind, []*unstructured.Unstructured, error) {
	if k.isLocal() {
		if informer := k.controller.Informer(); informer != nil {
			return informer.Kind(), informer.List(namespace, nil), nil
		}
	}
	kind, err := store.Resolve(ctx, s.config.Discovery, k.gvk)
	if err != nil || !kind.Namespaced {
		return kind, nil, client.IgnoreNotFound(err)
	}
	list, err := s.config.Dynamic.Resource(kind.Resource).Namespace(namespace).List(ctx, metav1.ListOptions{})
	if err != nil {
		return kind, nil, client.IgnoreNotFound(err)
	}
	objects := make([]*unstructured.Unstructured, len(list.Items))
	for i := range list.Items {
		objects[i] = &list.Items[i]
	}
	return kind, objects, nil
}
