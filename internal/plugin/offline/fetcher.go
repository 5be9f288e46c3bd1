// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package offline

import (
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"maps"
	"slices"

	"google.golang.org/protobuf/types/known/structpb"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/function/openapi/document"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
)

var secretKind = corev1.SchemeGroupVersion.WithKind("Secret")

// Require implements pipeline.Fetcher.
func (e Environment) Require(_ context.Context, r dependency.Requirement) (pipeline.Reader, error) {
	candidates := e.Required
	if r.From == dependency.Credential {
		candidates = slices.Concat(e.Required, e.Credentials)
	}
	found := reader{}
	for _, object := range candidates {
		if object.GroupVersionKind() == r.Reference.GVK {
			found[types.NamespacedName{Namespace: object.GetNamespace(), Name: object.GetName()}] = asStored(object)
		}
	}
	return found, nil
}

// asStored returns a copy of the object. Like the API server, it adds a Secret's stringData to data.
func asStored(object *unstructured.Unstructured) *unstructured.Unstructured {
	object = object.DeepCopy()
	plain, _ := object.Object["stringData"].(map[string]any)
	if object.GroupVersionKind() != secretKind || len(plain) == 0 {
		return object
	}
	data, ok := object.Object["data"].(map[string]any)
	if !ok {
		data = map[string]any{}
		object.Object["data"] = data
	}
	for key, value := range plain {
		data[key] = base64.StdEncoding.EncodeToString(fmt.Append(nil, value))
	}
	return object
}

// A reader holds the objects of one kind. An object without a namespace is considered
// cluster-scoped, so the namespace of a request does not apply to it.
type reader map[types.NamespacedName]*unstructured.Unstructured

func (r reader) Get(_ context.Context, namespace, name string) (*unstructured.Unstructured, error) {
	return cmp.Or(r[types.NamespacedName{Namespace: namespace, Name: name}], r[types.NamespacedName{Name: name}]), nil
}

func (r reader) List(_ context.Context, namespace string, match map[string]string) ([]*unstructured.Unstructured, error) {
	selector := labels.SelectorFromSet(match)
	var found []*unstructured.Unstructured
	for key, object := range r {
		inNamespace := namespace == "" || key.Namespace == "" || key.Namespace == namespace
		if inNamespace && selector.Matches(labels.Set(object.GetLabels())) {
			found = append(found, object)
		}
	}
	return found, nil
}

// Schemas is a pipeline.SchemaSource. It holds JSON documents as served under /openapi/v3/, by file
// name.
type Schemas map[string][]byte

// Published returns the kind's schema from the first document that has it, or an empty schema.
func (s Schemas) Published(_ context.Context, gvk schema.GroupVersionKind) (*fnv1.Schema, error) {
	return s.find(gvk)
}

// FromCRD is like Published. It ignores the CRD, because building a schema needs the API server's
// code.
func (s Schemas) FromCRD(_ *unstructured.Unstructured, gvk schema.GroupVersionKind) (*fnv1.Schema, error) {
	return s.find(gvk)
}

func (s Schemas) find(gvk schema.GroupVersionKind) (*fnv1.Schema, error) {
	for _, name := range slices.Sorted(maps.Keys(s)) {
		content, err := document.ResolveKind(s[name], gvk)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		if content != nil {
			encoded, err := structpb.NewStruct(content)
			return &fnv1.Schema{OpenapiV3: encoded}, err
		}
	}
	return &fnv1.Schema{}, nil
}
