// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store

import (
	"context"
	"fmt"
	"io"

	"k8s.io/apimachinery/pkg/apis/meta/internalversion"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/client-go/rest"
)

// acceptMetadataList falls back to whole objects for aggregated APIs that cannot convert them.
const acceptMetadataList = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json"

// A lister converts the items of a list response to entries as they arrive. The dynamic client
// would decode all of them at once. Pagination does not bound that: the limit is not in bytes, and
// the API server ignores it for a reflector's first list.
type lister struct {
	client      rest.Interface
	resource    schema.GroupVersionResource
	namespace   string // empty for all namespaces
	transformer *transformer
	limits      limits
}

// list returns a list whose items are of type *Entry.
func (l lister) list(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) {
	prefix := "apis"
	accept := runtime.ContentTypeJSON
	if l.resource.Group == "" {
		prefix = "api"
	}
	if l.transformer.policy.Mode == OnDemand {
		accept = acceptMetadataList
	}
	body, err := l.client.Get().
		AbsPath(prefix, l.resource.Group, l.resource.Version).
		NamespaceIfScoped(l.namespace, l.namespace != "").
		Resource(l.resource.Resource).
		SpecificallyVersionedParams(&o, metav1.ParameterCodec, metav1.SchemeGroupVersion).
		SetHeader("Accept", accept).
		Stream(ctx)
	if err != nil {
		return nil, err
	}
	defer func() { _ = body.Close() }()
	list, err := l.decodeList(body)
	if err != nil {
		return nil, fmt.Errorf("cannot read the response: %w", err)
	}
	return list, nil
}

// decodeList fails unless the response is a complete list, because objects that are missing from
// the result count as deleted.
func (l lister) decodeList(body io.Reader) (*internalversion.List, error) {
	s := newScanner(body)
	list := &internalversion.List{}
	kind := ""
	err := s.eachField(func(name string) error {
		switch name {
		case "kind":
			return s.decode(&kind)
		case "metadata":
			return s.decode(&list.ListMeta)
		case "items":
			return s.each('[', ']', func() error {
				entry, err := l.decodeItem(s)
				list.Items = append(list.Items, entry)
				return err
			})
		}
		_, err := s.value()
		return err
	})
	isList := kind != "" && kind != "Status"
	if err == nil && !isList {
		return nil, fmt.Errorf("expected a list, got kind %q", kind)
	}
	return list, err
}

func (l lister) decodeItem(s scanner) (*Entry, error) {
	item, err := s.value()
	if err != nil {
		return nil, err
	}
	// Unlike encoding/json, utiljson matches field names case-sensitively and preserves integers.
	if l.transformer.policy.Mode == OnDemand {
		partial, err := decodeMetadata(item)
		if err != nil {
			return nil, err
		}
		return l.transformer.transform(partial)
	}
	obj := &unstructured.Unstructured{}
	if err := utiljson.Unmarshal(l.limits.apply(item, l.transformer.kind.Kind), &obj.Object); err != nil {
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
