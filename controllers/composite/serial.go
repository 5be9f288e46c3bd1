// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"context"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/composer/report"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/kube/jsonhash"
)

// abandonedWriteDelay is the time allowed for an abandoned write to commit or fail. The API server
// cancels a request when its client disconnects, but etcd may already have received it.
const abandonedWriteDelay = 5 * time.Second

// A writeBarrier makes the reconciles of a serial controller read the writes of earlier ones.
//
// Cached objects are used only if they equal the result of a consistent read that followed the
// controller's last write to them. Otherwise they are read from the API server. A new controller
// has made no such reads, so nothing has to be persisted for a restart or a failover.
//
// A nil writeBarrier, that of a parallel controller, does nothing. It is not safe for concurrent
// use: the controller has one worker, and a reconcile reads sequentially.
type writeBarrier struct {
	client dynamic.Interface
	// verified holds the versionHash of the last consistent read, by the text of its reference.
	verified map[readScope]map[string]uint64
	// notBefore is when all abandoned writes are assumed to have ended.
	notBefore time.Time
	// cacheStale is true if the current reconcile found a cache that differs from the API server.
	cacheStale bool
}

// A readScope groups the reads that a write invalidates together: those of one object or, without
// a name, all lists of a kind.
type readScope struct {
	kind            schema.GroupKind
	namespace, name string
}

func readScopeOf(ref dependency.Reference) readScope {
	if ref.Name == "" {
		return readScope{kind: ref.GVK.GroupKind()}
	}
	return readScope{kind: ref.GVK.GroupKind(), namespace: ref.Namespace, name: ref.Name}
}

func newWriteBarrier(config Config) *writeBarrier {
	b := &writeBarrier{client: config.Dynamic, verified: map[readScope]map[string]uint64{}}
	if config.HasPredecessor {
		b.notBefore = time.Now().Add(abandonedWriteDelay)
	}
	return b
}

// wait blocks until a reconcile may start. It returns false if ctx ends first.
func (b *writeBarrier) wait(ctx context.Context) bool {
	if b == nil || !time.Now().Before(b.notBefore) {
		return true
	}
	log.FromContext(ctx).Info("Delaying serial reconciliation, because an earlier write may still be in progress", "until", b.notBefore)
	select {
	case <-time.After(time.Until(b.notBefore)):
		return true
	case <-ctx.Done():
		return false
	}
}

// verifies reports whether the cached entries that match ref include all earlier writes. It may
// reorder the entries.
func (b *writeBarrier) verifies(ref dependency.Reference, cached []*store.Entry) bool {
	if b == nil {
		return true
	}
	hash, ok := b.verified[readScopeOf(ref)][ref.String()]
	return ok && hash == versionHash(store.SortEntries(cached))
}

// read returns the objects that match ref, given the cached ones.
func (b *writeBarrier) read(ctx context.Context, kind store.Kind, ref dependency.Reference, cached []*unstructured.Unstructured) ([]*unstructured.Unstructured, error) {
	if ref.Name != "" && kind.Namespaced != (ref.Namespace != "") {
		return cached, nil // no such object can exist
	}
	ref.GVK = kind.GVK
	key := readScopeOf(ref)
	text := ref.String()
	cachedHash := versionHash(cached)
	if hash, ok := b.verified[key][text]; ok && hash == cachedHash {
		return cached, nil
	}
	live, err := store.ReadConsistent(ctx, b.client.Resource(kind.Resource), ref.Namespace, ref.Name, ref.Labels)
	if err != nil {
		return nil, err
	}
	if b.verified[key] == nil {
		b.verified[key] = map[string]uint64{}
	}
	liveHash := versionHash(live)
	b.verified[key][text] = liveHash
	b.cacheStale = b.cacheStale || liveHash != cachedHash
	return live, nil
}

// finish invalidates the reads that a reconcile's writes may have affected. It reports whether the reconcile found
// a stale cache: a relist may skip the state that was read, in which case no event reports its end.
func (b *writeBarrier) finish(results *model.Results, o report.Outcome, writes []dependency.Write) (cacheStale bool) {
	if b == nil {
		return false
	}
	// o.Err omits the errors of composed resources if the XR was deleted meanwhile.
	isUnknown := func(r model.Applied) bool { return apierror.IsOutcomeUnknown(r.Err) }
	if apierror.IsOutcomeUnknown(o.Err) || slices.ContainsFunc(results.Resources, isUnknown) {
		b.notBefore = time.Now().Add(abandonedWriteDelay)
	}
	if !o.IsSynced() || results.Published {
		b.reset() // The list of writes may be incomplete.
	}
	for _, write := range writes {
		delete(b.verified, readScopeOf(write.Reference))
		delete(b.verified, readScope{kind: write.GVK.GroupKind()})
	}
	cacheStale = b.cacheStale
	b.cacheStale = false
	return cacheStale
}

// reset invalidates all reads. They are not recorded by XR, so this also frees those of a deleted one.
func (b *writeBarrier) reset() {
	if b != nil {
		clear(b.verified)
	}
}

type versioned interface {
	GetUID() types.UID
	GetResourceVersion() string
}

// versionHash identifies a sorted list of objects and their resource versions.
func versionHash[T versioned](objects []T) uint64 {
	versions := make([]any, 0, 2*len(objects))
	for _, obj := range objects {
		versions = append(versions, string(obj.GetUID()), obj.GetResourceVersion())
	}
	return jsonhash.Of(versions)
}
