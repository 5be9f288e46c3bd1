// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"slices"
	"testing"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
)

func TestParsePackageRuntime(t *testing.T) {
	for value, want := range map[string][]*pkgv1.PackageKind{
		"Deployment":                            {pkgv1.Providers, pkgv1.Functions},
		"External":                              nil,
		"Provider=External;Function=Deployment": {pkgv1.Functions},
		"Function=External":                     {pkgv1.Providers},
		"Provider=Deployment; External":         {pkgv1.Providers},
	} {
		if got, err := parsePackageRuntime(value); err != nil || !slices.Equal(got, want) {
			t.Errorf("%q: got %v, error %v, want %v", value, got, err, want)
		}
	}
	for _, value := range []string{"", "Docker", "Configuration=External", "Provider=", "=External"} {
		if _, err := parsePackageRuntime(value); err == nil {
			t.Errorf("%q was accepted", value)
		}
	}
}
