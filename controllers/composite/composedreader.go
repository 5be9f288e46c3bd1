// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"context"

	"google.golang.org/protobuf/types/known/structpb"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/crosswatch-io/crosswatch/internal/composer"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
)

// composedReader reads a composed resource, and reuses the work done for the same version.
type composedReader struct{ referenceReader }

var _ composer.CachedObjects = composedReader{}

func (r composedReader) Get(ctx context.Context, namespace, name string) (*unstructured.Unstructured, error) {
	return r.get(ctx, namespace, name, r.decode)
}

func (r composedReader) decode(entry *store.Entry) *unstructured.Unstructured {
	found, ok := r.handle.decoded[entry]
	if !ok {
		found = r.handle.selections.Decode(r.reference.GVK, entry)
		r.handle.decoded[entry] = found
	}
	return found.Object
}

func (r composedReader) Converted(obj *unstructured.Unstructured) *structpb.Struct {
	if found := r.handle.decoded[r.Entry(obj.GetNamespace(), obj.GetName())]; found.Object == obj {
		return found.Struct
	}
	return nil
}
