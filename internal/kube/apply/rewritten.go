// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
)

// HasRewritten reports whether the API server stored other values than those of one of the owner's
// applies, as it does under a mutating admission policy.
func (a *Applier) HasRewritten(owner types.UID) bool { return a.history.hasRewritten(owner) }

// ExpireRewritten is like Expire, but only for the objects that HasRewritten reports.
func (a *Applier) ExpireRewritten(owner types.UID) { a.history.expireRewritten(owner) }

// isRewritten compares a request with its response. The API server records managed fields before
// admission, so they include those that a policy has changed or removed.
func isRewritten(in Request, stored *unstructured.Unstructured) bool {
	set, _ := ownEntry(stored, in.FieldManager, in.Subresource)
	return !set.isLeaf() && valuesDiffer(set, in.Object.Object, withStringData(stored, set).Object)
}

func valuesDiffer(set fields, sent, stored any) bool {
	if set.isLeaf() {
		return !keeps(stored, sent)
	}
	return slices.ContainsFunc(set.partsOf(sent), func(p part) bool {
		return valuesDiffer(set.at(p.key), first(p.values), first(resolve(p.key, stored).values))
	})
}

// keeps reports whether stored has all values of sent. Additional fields do not count, because the
// API server sets defaults within atomic values too.
func keeps(stored, sent any) bool {
	switch sent := sent.(type) {
	case nil:
		return true
	case map[string]any:
		for name, value := range sent {
			if field, _ := fieldOf(stored, name); !keeps(field, value) {
				return false
			}
		}
		return true
	case []any:
		items, _ := stored.([]any)
		return slices.EqualFunc(items, sent, keeps)
	}
	omittedAsEmpty := stored == nil && reflect.ValueOf(sent).IsZero()
	return omittedAsEmpty || isSame(sent, stored)
}
