// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store_test

import (
	"testing"

	"github.com/crosswatch-io/crosswatch/internal/engine/store"
)

// A requirement outside the selection must fail rather than return an empty result.
func TestSelectionCoverage(t *testing.T) {
	labels := func(pairs ...string) map[string]string {
		out := map[string]string{}
		for i := 0; i < len(pairs); i += 2 {
			out[pairs[i]] = pairs[i+1]
		}
		return out
	}
	for name, tc := range map[string]struct {
		selection  store.Selection
		named, all bool // covers object a/b; covers pool=x,zone=y in namespace a
	}{
		"Everything":     {named: true, all: true},
		"Labels":         {selection: store.Selection{Labels: labels("pool", "x")}, all: true},
		"OtherLabels":    {selection: store.Selection{Labels: labels("pool", "x", "zone", "z")}},
		"MoreLabels":     {selection: store.Selection{Labels: labels("tier", "x")}},
		"Namespace":      {selection: store.Selection{Fields: labels("metadata.namespace", "a")}, named: true, all: true},
		"OtherNamespace": {selection: store.Selection{Fields: labels("metadata.namespace", "b")}},
		"Name":           {selection: store.Selection{Fields: labels("metadata.name", "b")}, named: true},
		"OtherName":      {selection: store.Selection{Fields: labels("metadata.name", "c")}},
		"Type":           {selection: store.Selection{Fields: labels("type", "Opaque")}},
	} {
		if got := tc.selection.HasNamed("a", "b"); got != tc.named {
			t.Errorf("%s: HasNamed() = %t, want %t", name, got, tc.named)
		}
		if got := tc.selection.HasAll("a", labels("pool", "x", "zone", "y")); got != tc.all {
			t.Errorf("%s: HasAll() = %t, want %t", name, got, tc.all)
		}
	}
}
