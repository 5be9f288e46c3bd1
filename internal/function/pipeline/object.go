// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package pipeline

import (
	"fmt"

	"google.golang.org/protobuf/types/known/structpb"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// AsStruct converts an object to the form that functions receive, without modifying it. Integers
// beyond 2^53 lose precision.
//
// The content is stored pre-encoded as unknown fields, so it is encoded only once for all steps and
// iterations. It is readable only after marshaling and unmarshaling.
func AsStruct(obj *unstructured.Unstructured) (*structpb.Struct, error) {
	return encodeView(obj, xr.View(obj))
}

// AsVersionedStruct is AsStruct for a composed or required resource, which keeps its
// resourceVersion. That of the XR would make each status write invalidate the cached responses.
func AsVersionedStruct(obj *unstructured.Unstructured) (*structpb.Struct, error) {
	view := unstructured.Unstructured{Object: xr.View(obj)} // View copies the metadata map.
	view.SetResourceVersion(obj.GetResourceVersion())
	return encodeView(obj, view.Object)
}

func encodeView(obj *unstructured.Unstructured, view map[string]any) (*structpb.Struct, error) {
	e := encoder{out: make([]byte, 0, 1<<10), keys: make([]string, 0, 32)} // enough for most
	if err := e.fields(view); err != nil {
		return nil, fmt.Errorf("cannot encode %s %q for the function request: %w", obj.GetKind(), obj.GetNamespace()+"/"+obj.GetName(), err)
	}
	return encodedStruct(e.out), nil
}

// encodedStruct returns a Struct that marshals to the given bytes.
func encodedStruct(encoded []byte) *structpb.Struct {
	s := &structpb.Struct{}
	s.ProtoReflect().SetUnknown(encoded)
	return s
}
