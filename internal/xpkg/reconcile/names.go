// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package reconcile

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	pkggraph "github.com/crosswatch-io/crosswatch/internal/xpkg/graph"
)

// Names returns the names for a package that the operator creates for a source, which is a
// repository with its registry. preferred is Crossplane's name, which several sources can share.
// unique has at most 50 characters, so that both engines keep its hash in the names of revisions.
func Names(source string) (preferred, unique string) {
	preferred = pkgv1.DNSLabel(pathOf(source))
	sum := sha256.Sum256([]byte(source))
	return preferred, pkgv1.DNSLabel(fmt.Sprintf("%.41s-%x", preferred, sum[:4]))
}

// PackageFor returns the package in which to install a source that none of the existing packages
// has. It is a new object with the first free name of Names, or else the existing Function of that
// name if it only lists external revisions. existing must include all kinds.
//
// It returns an error if a name belongs to the same path in another registry. That is usually a copy
// of the package, and two copies would compete for their CRDs.
func PackageFor(kind *pkgv1.PackageKind, source string, existing []pkgv1.Package) (pkgv1.Package, error) {
	preferred, unique := Names(source)
	for _, name := range []string{preferred, unique} {
		if i := slices.IndexFunc(existing, func(p pkgv1.Package) bool { return occupies(p, kind, name) }); i >= 0 {
			if existing[i].GetDeletionTimestamp() != nil {
				return nil, fmt.Errorf("waiting for the deletion of %s %q, which has its name", existing[i].PackageKind().Name, name)
			}
			if image := existing[i].CommonSpec().Package; pathOf(image) == pathOf(source) {
				return nil, fmt.Errorf("%s %q already exists with another source, %s; change its spec.package, or install %s under another name",
					existing[i].PackageKind().Name, name, image, source)
			}
			continue
		}
		if i := slices.IndexFunc(existing, func(p pkgv1.Package) bool { return p.PackageKind() == kind && p.GetName() == name }); i >= 0 {
			return existing[i], nil
		}
		p := kind.NewPackage()
		p.SetName(name)
		return p, nil
	}
	return nil, fmt.Errorf("other packages have the names %q and %q; create the %s under another name", preferred, unique, kind.Name)
}

// occupies reports whether p keeps a package of the kind from using the name. A Provider and a
// Function with one name would need the same Service and TLS Secret.
func occupies(p pkgv1.Package, kind *pkgv1.PackageKind, name string) bool {
	return p.GetName() == name && p.CommonSpec().Package != "" && (p.PackageKind() == pkgv1.Configurations) == (kind == pkgv1.Configurations)
}

func pathOf(image string) string {
	source, _ := pkggraph.SplitImage(image)
	_, path, _ := strings.Cut(source, "/")
	return path
}
