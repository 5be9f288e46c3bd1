// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package pipeline

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
)

// A Fetcher provides the resources that a pipeline requires. The pipeline calls it and its Readers
// only from the goroutine that called Run.
type Fetcher interface {
	// Require returns a Reader for the requirement's kind. The pipeline calls it before each read, so
	// that an implementation can record the dependency and start a watch.
	Require(ctx context.Context, r dependency.Requirement) (Reader, error)
}

// A Reader reads objects of one kind, usually from a cache. The objects are shared and must not be
// modified.
type Reader interface {
	// Get returns nil if there is no such object.
	Get(ctx context.Context, namespace, name string) (*unstructured.Unstructured, error)

	// List returns the objects with all of these labels; in every namespace if
	// the namespace is empty.
	List(ctx context.Context, namespace string, labels map[string]string) ([]*unstructured.Unstructured, error)
}

// A NameLister is a Reader that can list names without decoding objects.
type NameLister interface {
	Reader

	// Names returns the sorted names of all objects of a cluster-scoped kind. It may include names
	// for which Get returns nil.
	Names() ([]string, error)
}

// A SharedReader is a Reader that can share encoded results between pipelines.
type SharedReader interface {
	Reader

	// ReadShared returns what Get or List would return for the requirement that was passed to
	// Require, sorted by namespace and name. If it returns nil, the pipeline calls Get or List.
	ReadShared() (*Resources, error)
}

// A ConfinedReader serves a requirement without a namespace, for an XR that may read the kind only in
// its own. It returns no object of another namespace.
type ConfinedReader struct {
	// Reader reads the requirement's labels in Namespace.
	Reader    Reader
	Namespace string
	// MatchesElsewhere reports whether objects in other namespaces have the requirement's labels.
	MatchesElsewhere func() bool
}

// Get returns nil, because a name without a namespace matches no object of a namespaced kind.
func (ConfinedReader) Get(context.Context, string, string) (*unstructured.Unstructured, error) {
	return nil, nil
}

// List returns the matches in the XR's namespace.
func (c ConfinedReader) List(ctx context.Context, _ string, labels map[string]string) ([]*unstructured.Unstructured, error) {
	return c.Reader.List(ctx, c.Namespace, labels)
}
