// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package reconcile

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
)

// Names returns the names for a package that the operator creates for a source, which is a
// repository with its registry. preferred is Crossplane's name, which several sources can share.
// unique has at most 50 characters, so that both engines keep its hash in the names of revisions.
func Names(source string) (preferred, unique string) {
	_, path, _ := strings.Cut(source, "/")
	preferred = pkgv1.DNSLabel(path)
	sum := sha256.Sum256([]byte(source))
	return preferred, pkgv1.DNSLabel(fmt.Sprintf("%.41s-%x", preferred, sum[:4]))
}

// PackageFor returns the package in which to install a source that none of the existing packages
// has. It is a new object with the first free name of Names, or else the existing Function of that
// name if it only lists external revisions. existing must include all kinds.
func PackageFor(kind *pkgv1.PackageKind, source string, existing []pkgv1.Package) (pkgv1.Package, error) {
	preferred, unique := Names(source)
	for _, name := range []string{preferred, unique} {
		if i := slices.IndexFunc(existing, func(p pkgv1.Package) bool { return occupies(p, kind, name) }); i >= 0 {
			if existing[i].GetDeletionTimestamp() != nil {
				return nil, fmt.Errorf("waiting for the deletion of %s %q, which has its name", existing[i].PackageKind().Name, name)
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
