// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store

import (
	"cmp"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// An Event is a change to a cached object. It is not safe for concurrent use.
type Event struct {
	// Old is nil for a creation, and Current is nil for a deletion.
	Old, Current *Entry

	decodedOld, decodedCurrent *unstructured.Unstructured
}

// Latest returns Current or, for a deletion, Old.
func (e *Event) Latest() *Entry { return cmp.Or(e.Current, e.Old) }

// Relabeled reports whether the event is an update that changed the object's labels.
func (e *Event) Relabeled() bool {
	return e.Old != nil && e.Current != nil && e.Old.labels != e.Current.labels
}

// Objects decodes both entries in its first call. All callers share the results, and must not
// modify them.
func (e *Event) Objects() (old, current *unstructured.Unstructured) {
	if e.decodedOld == nil && e.decodedCurrent == nil {
		e.decodedOld = e.Old.Object()
		e.decodedCurrent = e.Current.Object()
	}
	return e.decodedOld, e.decodedCurrent
}
