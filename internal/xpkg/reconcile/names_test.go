// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package reconcile

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
)

func TestNameOfANewFunction(t *testing.T) {
	const plain, hashed = "acme-fn", "acme-fn-b7bf68bd"
	// Each case describes the package that has the plain name.
	for name, tc := range map[string]struct {
		kind          *pkgv1.PackageKind
		image         string
		deleted       *metav1.Time
		want, wantErr string
	}{
		"parent of digests": {pkgv1.Functions, "", nil, plain, ""},
		"Configuration":     {pkgv1.Configurations, "example.org/acme-fn:v1", nil, plain, ""},
		"Provider":          {pkgv1.Providers, "example.org/acme-fn:v1", nil, hashed, ""},
		"punctuation":       {pkgv1.Functions, "example.org/acme/f_n:v1", nil, hashed, ""},
		"other registry":    {pkgv1.Functions, "old.org/acme/fn:v1", nil, "", "already exists with another source"},
		"being deleted":     {pkgv1.Functions, "example.org/acme-fn:v1", new(metav1.Now()), "", "waiting for the deletion"},
	} {
		holder := tc.kind.NewPackage()
		holder.SetName(plain)
		holder.SetDeletionTimestamp(tc.deleted)
		holder.CommonSpec().Package = tc.image
		got, err := PackageFor(pkgv1.Functions, "example.org/acme/fn", []pkgv1.Package{holder})
		if err == nil && got.GetName() != tc.want || err != nil && (tc.wantErr == "" || !strings.Contains(err.Error(), tc.wantErr)) {
			t.Errorf("%s: got %v and error %v, want %q", name, got, err, tc.want+tc.wantErr)
		}
	}
}
