// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
)

var _ pipeline.SharedReader = referenceReader{}

// ReadShared implements pipeline.SharedReader. It serves only reads that the informer can satisfy
// alone. Get and List handle those that need the API server or are forbidden.
func (r referenceReader) ReadShared() (*pipeline.Resources, error) {
	entries, covered := r.coveredEntries()
	if !covered || !r.handle.barrier.confirms(r.reference, entries) {
		return nil, nil
	}
	found, err := r.handle.selections.Encode(r.reference, entries)
	if found != nil && r.handle.Verifies() {
		r.handle.RecordRead(r.reference, store.SortEntries(entries)...)
	}
	return found, err
}

// coveredEntries returns the entries that the reference matches, in any order, and whether the
// informer is certain to have all of them.
func (r referenceReader) coveredEntries() (entries []*store.Entry, covered bool) {
	// Check first: a namespace that has just become readable may still be syncing.
	ref := r.reference
	if ref.Name == "" {
		covered = r.CheckCoversAll(ref.Namespace, ref.Labels) == nil
		return r.UnsortedEntries(ref.Namespace, ref.Labels), covered
	}
	covered = r.CheckCovers(ref.Namespace, ref.Name) == nil
	if entry := r.Entry(ref.Namespace, ref.Name); entry != nil {
		entries = append(entries, entry)
	}
	return entries, covered
}
