// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package selectioncache

import (
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
)

// Decoded is one version of a composed resource. It is shared, and must not be modified.
type Decoded struct {
	Object *unstructured.Unstructured
	// Struct is the result of pipeline.AsVersionedStruct, or nil if the caller must convert Object.
	Struct *structpb.Struct
}

// Decode returns the object of an entry that is not partial. Call it at most once for each entry in
// one reconcile.
//
// The cache admits a version when a second reconcile reads it. A decoded object is many times larger
// than its entry, and a restart would otherwise fill the cache with objects that nothing reads again.
func (s *Cache) Decode(kind schema.GroupVersionKind, entry *store.Entry) Decoded {
	if !s.mayCache(kind) || !entry.MarkRead() {
		return Decoded{Object: entry.Object()}
	}
	key := selectionKey{kind: kind, object: entry.Key(), composed: true}
	found, err := s.load(typeComposed, key, []*store.Entry{entry}, func() (selection, error) {
		object := entry.Object()
		converted, err := pipeline.AsVersionedStruct(object)
		size := store.DecodedSize(object.Object) + proto.Size(converted)
		return selection{sources: []uint64{entry.ID()}, decoded: Decoded{object, converted}, size: size}, err
	})
	if err != nil {
		return Decoded{Object: entry.Object()} // The caller's conversion reports the error.
	}
	return found.decoded
}
