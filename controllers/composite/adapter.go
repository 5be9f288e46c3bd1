// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/composer"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/internal/selectioncache"
)

// controllerAdapter adapts an engine.Controller to xrController.
type controllerAdapter struct {
	*engine.Controller

	barrier    *writeBarrier
	selections *selectioncache.Cache
}

var _ xrController = controllerAdapter{}

func (c controllerAdapter) Begin(xr types.NamespacedName) reconcileHandle {
	return handleAdapter{c.Controller.Begin(xr), c.barrier, c.selections, map[*store.Entry]selectioncache.Decoded{}}
}

func (c controllerAdapter) Resource() (schema.GroupVersionResource, bool) {
	informer := c.Informer()
	if informer == nil {
		return schema.GroupVersionResource{}, false
	}
	return informer.Kind().Resource, true
}

func (c controllerAdapter) Epoch() uint64 {
	if informer := c.Informer(); informer != nil {
		return informer.Epoch()
	}
	return 0
}

// handleAdapter adapts an engine.Reconcile, which returns concrete informers, to reconcileHandle.
type handleAdapter struct {
	*engine.Reconcile

	barrier    *writeBarrier
	selections *selectioncache.Cache
	// decoded holds the composed resources that the reconcile's own goroutine has read.
	decoded map[*store.Entry]selectioncache.Decoded
}

func (h handleAdapter) Require(ctx context.Context, r dependency.Requirement) (pipeline.Reader, error) {
	informer, confinedTo, err := h.RequireConfined(ctx, r)
	if err != nil {
		return nil, err
	}
	if confinedTo != "" {
		r.Reference.Namespace = confinedTo
		return pipeline.ConfinedReader{
			Reader: referenceReader{informer, h, r.Reference}, Namespace: confinedTo,
			MatchesElsewhere: func(name string) bool { return informer.MatchesOutside(confinedTo, name, r.Reference.Labels) },
		}, nil
	}
	if !informer.Kind().Namespaced {
		r.Reference.Namespace = ""
		return clusterReader{referenceReader{informer, h, r.Reference}}, nil
	}
	return referenceReader{informer, h, r.Reference}, nil
}

// clusterReader reads required objects of a cluster-scoped kind, ignoring the namespace.
type clusterReader struct{ referenceReader }

func (r clusterReader) Get(ctx context.Context, _, name string) (*unstructured.Unstructured, error) {
	return r.referenceReader.Get(ctx, "", name)
}

func (r clusterReader) List(ctx context.Context, _ string, match map[string]string) ([]*unstructured.Unstructured, error) {
	return r.referenceReader.List(ctx, "", match)
}

var _ pipeline.NameLister = clusterReader{}

func (r clusterReader) Names() ([]string, error) {
	entries := r.Entries("", nil)
	r.handle.RecordRead(r.reference, entries...)
	names := make([]string, 0, len(entries))
	for _, entry := range entries {
		names = append(names, entry.GetName())
	}
	return names, r.wrapError(r.CheckCoversAll("", nil))
}

func (h handleAdapter) Depend(ctx context.Context, composed dependency.Reference) (composer.Objects, error) {
	informer, err := h.Reconcile.Depend(ctx, composed)
	if err != nil {
		return nil, err
	}
	return composedReader{referenceReader{informer, h, composed}}, nil
}

// referenceReader reads the objects that match one reference of an XR. If verification is enabled,
// it reports them to the controller.
type referenceReader struct {
	*store.Informer

	handle    handleAdapter
	reference dependency.Reference
}

func (r referenceReader) Get(ctx context.Context, namespace, name string) (*unstructured.Unstructured, error) {
	return r.get(ctx, namespace, name, (*store.Entry).Object)
}

func (r referenceReader) get(ctx context.Context, namespace, name string, decode store.DecodeFunc) (*unstructured.Unstructured, error) {
	if r.handle.Verifies() && name == r.reference.Name && namespace == r.reference.Namespace {
		r.handle.RecordRead(r.reference, r.Entry(namespace, name))
	}
	found, err := r.ReadWith(ctx, namespace, name, decode)
	if err != nil || r.handle.barrier == nil || name == "" {
		return found, r.wrapError(err)
	}
	var cached []*unstructured.Unstructured
	if found != nil {
		cached = append(cached, found)
	}
	current, err := r.handle.barrier.read(ctx, r.Kind(), dependency.Reference{Namespace: namespace, Name: name}, cached)
	if len(current) == 0 {
		return nil, r.wrapError(err)
	}
	return current[0], nil
}

func (r referenceReader) List(ctx context.Context, namespace string, match map[string]string) ([]*unstructured.Unstructured, error) {
	if r.handle.Verifies() {
		r.handle.RecordRead(r.reference, r.Entries(namespace, match)...)
	}
	found, err := r.ReadAll(ctx, namespace, match)
	if err == nil && r.handle.barrier != nil {
		found, err = r.handle.barrier.read(ctx, r.Kind(), dependency.Reference{Namespace: namespace, Labels: match}, found)
	}
	return found, r.wrapError(err)
}

// wrapError adds the reference to a read error.
func (r referenceReader) wrapError(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("cannot read %s: %w", r.reference, apierror.Stable(err))
}

func (r referenceReader) Resource() schema.GroupVersionResource { return r.Kind().Resource }
func (r referenceReader) Namespaced() bool                      { return r.Kind().Namespaced }
