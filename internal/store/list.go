// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store

import (
	"context"
	"encoding/json"
	"fmt"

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
}

// list returns a list whose items are of type *Entry.
func (l lister) list(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) {
	prefix, accept := "apis", runtime.ContentTypeJSON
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
	list, err := l.decodeList(json.NewDecoder(body))
	if err != nil {
		return nil, fmt.Errorf("cannot read the response: %w", err)
	}
	return list, nil
}

// decodeList fails unless the response is a complete list, because objects that are missing from
// the result count as deleted.
func (l lister) decodeList(d *json.Decoder) (*internalversion.List, error) {
	list, kind := &internalversion.List{}, ""
	err := decodeEach(d, '{', func() error {
		key, err := d.Token()
		if err != nil {
			return err
		}
		switch key {
		case "kind":
			return d.Decode(&kind)
		case "metadata":
			return d.Decode(&list.ListMeta)
		case "items":
			return decodeEach(d, '[', func() error {
				entry, itemErr := l.decodeItem(d)
				list.Items = append(list.Items, entry)
				return itemErr
			})
		}
		return d.Decode(&json.RawMessage{})
	})
	if err == nil && (kind == "" || kind == "Status") {
		return nil, fmt.Errorf("expected a list, got kind %q", kind)
	}
	return list, err
}

func (l lister) decodeItem(d *json.Decoder) (*Entry, error) {
	var raw json.RawMessage
	if err := d.Decode(&raw); err != nil {
		return nil, err
	}
	// Unlike d, utiljson matches field names case-sensitively and preserves integers.
	if l.transformer.policy.Mode == OnDemand {
		partial := &metav1.PartialObjectMetadata{}
		if err := utiljson.Unmarshal(raw, partial); err != nil {
			return nil, err
		}
		return l.transformer.transform(partial)
	}
	obj := &unstructured.Unstructured{}
	if err := utiljson.Unmarshal(raw, &obj.Object); err != nil {
		return nil, err
	}
	obj.SetGroupVersionKind(l.transformer.kind) // lists of built-in kinds omit it
	return l.transformer.transform(obj)
}

// decodeEach consumes a JSON object, array or null. It calls next to consume each member.
func decodeEach(d *json.Decoder, open json.Delim, next func() error) error {
	token, err := d.Token()
	if err != nil || token == nil {
		return err
	}
	if token != open {
		return fmt.Errorf("expected %q", open)
	}
	for d.More() {
		if err = next(); err != nil {
			return err
		}
	}
	_, err = d.Token()
	return err
}
