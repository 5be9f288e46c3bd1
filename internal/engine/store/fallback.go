// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/tools/cache"
)

// pendingEventTimeout is how long a new watch may take to send an event that has already occurred.
const pendingEventTimeout = 500 * time.Millisecond

type watchFunc = func(context.Context, metav1.ListOptions) (watch.Interface, error)

// A watchFallback gets past events that the API server cannot encode. A built-in object that was
// written as protobuf can have managed fields that are too deep for a JSON event. The API server
// then ends every JSON watch at that event, without an error (seen in Kubernetes 1.37). It can still
// send the object in a list, and its metadata as protobuf.
type watchFallback struct {
	objects, metadata watchFunc
	list              func(context.Context, metav1.ListOptions) (runtime.Object, error)
	// suspect is true if the last watch ended immediately.
	suspect atomic.Bool
}

// observe receives the informer's failures.
func (f *watchFallback) observe(err error) { f.suspect.Store(errors.Is(err, errShortWatch)) }

// watch watches whole objects, unless the next event is one that ended the last watch. For the
// duration of one request it then watches metadata, and reads each changed object.
func (f *watchFallback) watch(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
	if !f.suspect.Swap(false) || o.SendInitialEvents != nil {
		return f.objects(ctx, o)
	}
	if w, err := f.metadata(ctx, o); err == nil {
		select {
		case event := <-w.ResultChan():
			if hasDeepManagedFields(event.Object) {
				reporter := apierrors.NewClientErrorReporter(http.StatusInternalServerError, verbWatch, "ClientWatchDecoding")
				return watch.NewStreamWatcher(&fetchingDecoder{ctx: ctx, list: f.list, source: w, first: &event}, reporter), nil
			}
		case <-time.After(pendingEventTimeout):
		}
		w.Stop()
	}
	return f.objects(ctx, o)
}

func hasDeepManagedFields(obj runtime.Object) bool {
	partial, ok := obj.(*metav1.PartialObjectMetadata)
	return ok && slices.ContainsFunc(partial.ManagedFields, func(entry metav1.ManagedFieldsEntry) bool {
		if entry.FieldsV1 == nil || len(entry.FieldsV1.GetRawBytes()) <= maxDepth {
			return false
		}
		fields, _ := newScanner(bytes.NewReader(entry.FieldsV1.GetRawBytes())).value()
		return fields.depth > maxDepth
	})
}

// A fetchingDecoder replaces the metadata in a watch's events with the entries of whole objects.
type fetchingDecoder struct {
	ctx    context.Context // of the watch request
	list   func(context.Context, metav1.ListOptions) (runtime.Object, error)
	source watch.Interface
	first  *watch.Event // already received from source, or nil
}

// Decode implements watch.Decoder.
func (d *fetchingDecoder) Decode() (watch.EventType, runtime.Object, error) {
	var event watch.Event
	if d.first != nil {
		event = *d.first
		d.first = nil
	} else {
		next, open := <-d.source.ResultChan()
		if !open {
			return "", nil, io.EOF
		}
		event = next
	}
	if event.Type != watch.Added && event.Type != watch.Modified {
		return event.Type, event.Object, nil
	}
	changed := metadataOf(event.Object)
	name := cache.MetaObjectToName(changed)
	list, err := d.list(d.ctx, metav1.ListOptions{
		FieldSelector: selectorOf(name), ResourceVersion: changed.GetResourceVersion(), ResourceVersionMatch: metav1.ResourceVersionMatchExact,
	})
	if err != nil {
		return "", nil, fmt.Errorf("cannot read %s: %w", name, err)
	}
	items, _ := meta.ExtractList(list) // fails only for an object that is not a list
	if len(items) != 1 {
		return "", nil, fmt.Errorf("cannot read %s: it did not exist at resourceVersion %s", name, changed.GetResourceVersion())
	}
	return event.Type, items[0], nil
}

// Close implements watch.Decoder.
func (d *fetchingDecoder) Close() { d.source.Stop() }
