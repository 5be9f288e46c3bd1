// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package lock

import (
	"cmp"
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	pkgv1beta1 "github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
	pkggraph "github.com/crosswatch-io/crosswatch/internal/xpkg/graph"
)

// Entry returns the Lock entry of a revision. kind is the package's kind, and image is the
// revision's spec.image. If the image has both a tag and a digest, the entry's version is the tag.
func Entry(revision, kind, image string, dependencies []pkgv1beta1.Dependency) pkgv1beta1.LockPackage {
	source, version := pkggraph.SplitImage(image)
	return pkgv1beta1.LockPackage{
		Name:         revision,
		APIVersion:   pkgv1.GroupVersion.String(),
		Kind:         kind,
		Source:       source,
		Version:      cmp.Or(version.Tag, version.Digest),
		Dependencies: append([]pkgv1beta1.Dependency{}, dependencies...),
	}
}

// Revision returns the entry's revision, or nil if it does not exist or is external. An entry that
// Crossplane wrote for an external revision therefore holds no source, and is pruned.
func Revision(ctx context.Context, reader client.Reader, entry pkgv1beta1.LockPackage) (pkgv1.Revision, error) {
	kind := pkgv1.PackageKindNamed(cmp.Or(entry.Kind, entry.Type))
	if kind == nil {
		return nil, nil
	}
	revision := kind.NewRevision()
	err := reader.Get(ctx, client.ObjectKey{Name: entry.Name}, revision)
	if apierrors.IsNotFound(err) || pkgv1.IsExternal(revision) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("cannot get %s %q: %w", kind.RevisionName, entry.Name, err)
	}
	return revision, nil
}

// Graph returns the dependency graph of the entries. An entry cannot hold both a tag and a digest,
// so Graph takes the version from the entry's revision if that exists.
func Graph(ctx context.Context, reader client.Reader, entries []pkgv1beta1.LockPackage) (*pkggraph.Graph, error) {
	packages := make([]pkggraph.Package, 0, len(entries))
	for _, entry := range entries {
		revision, err := Revision(ctx, reader, entry)
		if err != nil {
			return nil, err
		}
		source, version := pkggraph.SplitImage(entry.Source)
		switch {
		case revision != nil:
			_, version = pkggraph.SplitImage(revision.CommonSpec().Image)
		case pkggraph.IsDigest(entry.Version):
			version.Digest = entry.Version
		default:
			version.Tag = entry.Version
		}
		packages = append(packages, pkggraph.Package{Source: source, Version: version, Dependencies: entry.Dependencies})
	}
	return pkggraph.New(packages), nil
}

// sourceOf returns the repository of an image. It also normalizes the source of an entry in which
// Crossplane left the tag of an image that has a digest.
func sourceOf(image string) string {
	source, _ := pkggraph.SplitImage(image)
	return source
}
