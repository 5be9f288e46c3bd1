// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/internalversion"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utiljson "k8s.io/apimachinery/pkg/util/json"
)

// A lister converts the items of a list response to entries as they arrive.
type lister struct {
	streamer    Streamer
	resource    schema.GroupVersionResource
	namespace   string // empty for all namespaces
	transformer *transformer
}

// list returns a list whose items are of type *Entry.
func (l lister) list(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) {
	accept := runtime.ContentTypeJSON
	if l.transformer.policy.Mode == OnDemand {
		accept = acceptMetadataList
	}
	list := &internalversion.List{}
	page, err := l.streamer.readPage(ctx, l.resource, l.namespace, o, accept, l.appendTo(list))
	if err != nil {
		return nil, err
	}
	list.ListMeta = page
	return list, nil
}

func (l lister) appendTo(list *internalversion.List) itemFunc {
	return func(item rawValue, _ string) error {
		entry, err := l.decodeItem(item)
		list.Items = append(list.Items, entry)
		return err
	}
}

func (l lister) decodeItem(item rawValue) (*Entry, error) {
	// Unlike encoding/json, utiljson matches field names case-sensitively and preserves integers.
	if l.transformer.policy.Mode == OnDemand {
		partial, err := decodeMetadata(item)
		if err != nil {
			return nil, err
		}
		return l.transformer.transform(partial)
	}
	obj := &unstructured.Unstructured{}
	if err := utiljson.Unmarshal(l.streamer.limits.apply(item, l.transformer.kind.Kind), &obj.Object); err != nil {
		return nil, err
	}
	obj.SetGroupVersionKind(l.transformer.kind) // lists of built-in kinds omit it
	return l.transformer.transform(obj)
}

// decodeMetadata falls back to omitting managed fields, which are not stored. They are the only
// metadata that the API server does not fully validate.
func decodeMetadata(item rawValue) (*metav1.PartialObjectMetadata, error) {
	partial := &metav1.PartialObjectMetadata{}
	if utiljson.Unmarshal(item.data, partial) == nil {
		return partial, nil
	}
	metadata := item.fields()["metadata"].fields()
	delete(metadata, "managedFields")
	partial = &metav1.PartialObjectMetadata{}
	return partial, utiljson.Unmarshal(rawObject(metadata).data, &partial.ObjectMeta)
}
