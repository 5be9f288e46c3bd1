// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package pipeline

import (
	"context"
	"fmt"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
)

// A SchemaSource provides the OpenAPI v3 schemas of kinds. Callers must not modify the results.
type SchemaSource interface {
	// FromCRD returns the schema that a CRD defines. It is empty if the version is not served.
	FromCRD(crd *unstructured.Unstructured, gvk schema.GroupVersionKind) (*fnv1.Schema, error)
	// Published returns the schema of a kind without a CRD, or nil if the kind is unknown.
	Published(ctx context.Context, gvk schema.GroupVersionKind) (*fnv1.Schema, error)
}

// A crdLookup finds the CRD of a kind.
type crdLookup struct {
	ref    dependency.Reference // already recorded as a dependency
	reader Reader               // reads CRDs

	// require records another dependency and returns its Reader.
	require func(dependency.Reference) (Reader, error)
}

// readSchema returns a kind's schema and the reference to track for it. For an unknown kind, the
// schema is empty and the reference matches all CRDs, so that installing the kind enqueues the XR.
func readSchema(ctx context.Context, s SchemaSource, subject schema.GroupVersionKind, lookup crdLookup) (*fnv1.Schema, dependency.Reference, error) {
	crd, ref, err := lookup.find(ctx, subject)
	if err != nil {
		return nil, ref, err
	}
	if crd != nil {
		found, err := s.FromCRD(crd, subject)
		return found, ref, err
	}

	found, err := s.Published(ctx, subject)
	switch {
	case err != nil:
		return nil, ref, fmt.Errorf("cannot read the schema of %s %s: %w", subject.GroupVersion(), subject.Kind, err)
	case found != nil:
		// Track the name that a future CRD would most likely have.
		return found, guessCRD(subject), nil
	default:
		return &fnv1.Schema{}, ref, nil
	}
}

// find returns a kind's CRD and its reference, which is recorded before the read. It tries the
// guessed name first, to avoid even a temporary dependency on all CRDs.
func (l crdLookup) find(ctx context.Context, subject schema.GroupVersionKind) (*unstructured.Unstructured, dependency.Reference, error) {
	if crd, err := l.reader.Get(ctx, "", l.ref.Name); err != nil || defines(crd, subject) {
		return crd, l.ref, err
	}
	if !isValidCRDGroup(subject.Group) {
		return nil, guessCRD(subject), nil
	}
	every := crdRef("")
	in, err := l.require(every)
	if err != nil {
		return nil, every, err
	}
	name, err := searchCRDs(ctx, in, subject)
	if err != nil || name == "" {
		return nil, every, err
	}
	ref := crdRef(name)
	if in, err = l.require(ref); err != nil {
		return nil, ref, err
	}
	if crd, err := in.Get(ctx, "", name); err != nil || defines(crd, subject) {
		return crd, ref, err
	}
	return nil, every, nil
}

// searchCRDs returns the name of a kind's CRD, or "". It reads only the CRDs of the kind's group,
// because providers install thousands of large ones.
func searchCRDs(ctx context.Context, in Reader, subject schema.GroupVersionKind) (string, error) {
	names, err := listNames(ctx, in)
	if err != nil {
		return "", err
	}
	for _, name := range names {
		if schema.ParseGroupResource(name).Group != subject.Group {
			continue
		}
		if crd, err := in.Get(ctx, "", name); err != nil || defines(crd, subject) {
			return name, err
		}
	}
	return "", nil
}

func listNames(ctx context.Context, in Reader) ([]string, error) {
	if lister, ok := in.(NameLister); ok {
		return lister.Names()
	}
	all, err := in.List(ctx, "", nil)
	names := make([]string, 0, len(all))
	for _, obj := range all {
		names = append(names, obj.GetName())
	}
	return names, err
}

// isValidCRDGroup reports whether a CRD can use the group, which must contain a dot.
func isValidCRDGroup(group string) bool {
	return strings.Contains(group, ".")
}

func defines(crd *unstructured.Unstructured, subject schema.GroupVersionKind) bool {
	if crd == nil {
		return false
	}
	group, _, _ := unstructured.NestedString(crd.Object, "spec", "group")
	kind, _, _ := unstructured.NestedString(crd.Object, "spec", "names", "kind")
	return group == subject.Group && kind == subject.Kind
}

func crdRef(name string) dependency.Reference {
	return dependency.Reference{
		GVK:  apiextensionsv1.SchemeGroupVersion.WithKind("CustomResourceDefinition"),
		Name: name,
	}
}

func usualPlural(gvk schema.GroupVersionKind) string {
	plural, _ := meta.UnsafeGuessKindToResource(gvk)
	return plural.Resource
}
