// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"context"
	"maps"
	"reflect"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/redact"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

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
		Service: s.Service, request: &Request{}, view: s.view, kinds: map[schema.GroupKind]*reconciledKind{},
	}}
	for kind, k := range s.kinds {
		b.session.kinds[kind], b.trackers[kind] = new(*k), dependency.NewTracker()
	}
	return b
}

// track finds the dependencies of all XRs and claims. It returns those whose dependencies remain unknown, because
// they fail only in the preview.
func (b *baseline) track(ctx context.Context, progress Progress) (untracked []objectKey, _ error) {
	var keys []objectKey
	for kind, k := range b.session.kinds {
		for _, entry := range k.informer.UnsortedEntries("", nil) {
			keys = append(keys, objectKey{kind, entry.Key()})
		}
	}
	known := make([]bool, len(keys))
	runStage(ctx, "Found the dependencies of", len(keys), progress, func(i int) {
		key := keys[i]
		writes, ok := b.preview(ctx, key, b.trackers[key.Kind])
		known[i] = ok
		if len(writes) == 0 {
			b.settled.Store(key, true)
		}
	})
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
