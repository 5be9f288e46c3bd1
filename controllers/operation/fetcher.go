// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package operation

import (
	"context"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
)

// liveFetcher reads required resources from the API server. An Operation runs once, so it needs no
// watch, and no later reconcile would correct a stale read.
type liveFetcher struct {
	client   dynamic.Interface
	streamer store.Streamer
	mapper   meta.RESTMapper
	read     readObjects
}

// readObjects holds the UID that each object had when an attempt first read it.
type readObjects map[objectID]types.UID

type objectID struct {
	kind schema.GroupKind
	key  client.ObjectKey
}

func idOf(obj *unstructured.Unstructured) objectID {
	return objectID{obj.GroupVersionKind().GroupKind(), client.ObjectKeyFromObject(obj)}
}

func (r readObjects) add(obj *unstructured.Unstructured) {
	if _, ok := r[idOf(obj)]; !ok {
		r[idOf(obj)] = obj.GetUID()
	}
}

// Require implements pipeline.Fetcher.
func (f liveFetcher) Require(_ context.Context, r dependency.Requirement) (pipeline.Reader, error) {
	gvk := r.Reference.GVK
	mapping, err := f.mapper.RESTMapping(gvk.GroupKind(), gvk.Version)
	if err != nil {
		return nil, readError(err)
	}
	reader := liveReader{liveFetcher: f, resource: mapping.Resource, namespaced: mapping.Scope.Name() == meta.RESTScopeNameNamespace}
	if !r.Subject.Empty() {
		return crdReader{reader, r.Subject.GroupKind()}, nil
	}
	return reader, nil
}

type liveReader struct {
	liveFetcher

	resource   schema.GroupVersionResource
	namespaced bool
}

// scope returns the namespace, which is ignored for a cluster-scoped kind.
func (r liveReader) scope(namespace string) string {
	if !r.namespaced {
		return ""
	}
	return namespace
}

func (r liveReader) Get(ctx context.Context, namespace, name string) (*unstructured.Unstructured, error) {
	if r.namespaced && namespace == "" {
		return nil, nil
	}
	obj, err := r.client.Resource(r.resource).Namespace(r.scope(namespace)).Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return nil, readError(client.IgnoreNotFound(err))
	}
	r.read.add(obj)
	return obj, nil
}

func (r liveReader) List(ctx context.Context, namespace string, match map[string]string) ([]*unstructured.Unstructured, error) {
	selector, err := labels.ValidatedSelectorFromSet(match)
	if err != nil {
		return nil, err
	}
	var objects []*unstructured.Unstructured
	for obj, err := range r.streamer.Objects(ctx, r.resource, r.scope(namespace), metav1.ListOptions{LabelSelector: selector.String()}) {
		if err != nil {
			return nil, readError(err)
		}
		obj.SetManagedFields(nil) // Functions do not receive them.
		r.read.add(obj)
		objects = append(objects, obj)
	}
	return objects, nil
}

// crdReader serves a schema requirement. Its List returns only the subject's CRD, because all CRDs
// together can take hundreds of megabytes.
type crdReader struct {
	liveReader

	subject schema.GroupKind
}

func (r crdReader) List(ctx context.Context, _ string, _ map[string]string) ([]*unstructured.Unstructured, error) {
	mapping, err := r.mapper.RESTMapping(r.subject)
	if meta.IsNoMatchError(err) {
		return nil, nil
	}
	if err != nil {
		return nil, readError(err)
	}
	crd, err := r.Get(ctx, "", mapping.Resource.GroupResource().String())
	if crd == nil {
		return nil, err
	}
	return []*unstructured.Unstructured{crd}, nil
}

func readError(err error) error { return explainForbidden(apierror.Stable(err)) }
