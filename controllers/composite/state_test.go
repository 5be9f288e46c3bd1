// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// These stores have entries only for XRs that fail or are held. The other stores are
// covered by TestNoStateRemainsAfterDeletionOrHandoff.
func TestReleaseFreesSharedStores(t *testing.T) {
	f := newFixture(t)
	f.EditStatus(apps, emptyXR(), "earlier-operator", func(o object) {
		o["status"] = object{xr.FieldDeletionHolds: []any{
			object{"id": "a", "xr": object{"uid": o["metadata"].(object)["uid"]}, "resources": []any{object{"name": "db"}}},
		}}
	})
	f.reader.compositions = nil // The pipeline does not run, so the hold stays.
	if _, err := f.reconcile(t); err == nil || f.reconciler.config.Deletions.Held() != 1 {
		t.Fatalf("got error %v and %d held deletions, want an error and 1", err, f.reconciler.config.Deletions.Held())
	}

	f.state.Release()
	if held := f.reconciler.config.Deletions.Held(); held != 0 {
		t.Errorf("%d deletions are still held", held)
	}
	if want := []types.UID{f.app().GetUID()}; !slices.Equal(f.forgottenCalls, want) {
		t.Errorf("the calls of %v were forgotten, want %v", f.forgottenCalls, want)
	}
}
