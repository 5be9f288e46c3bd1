// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store

import (
	"context"
	"encoding/binary"
	"hash/maphash"
	"iter"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/cache"
)

// A KeyFunc returns the keys by which Informer.WithKeys finds an object. Only the first seven count.
// In an OnDemand store, it receives only the metadata.
type KeyFunc func(*unstructured.Unstructured) []string

// keyHashes has the hashes of an object's keys, followed by zeros.
type keyHashes [7]uint32

const keyIndex = "key"

var keySeed = maphash.MakeSeed()

func hashKeys(keys []string) (hashes keyHashes) {
	for i := range min(len(keys), len(hashes)) {
		hashes[i] = max(1, uint32(maphash.String(keySeed, keys[i]))) //nolint:gosec // Truncation is harmless in a hash.
	}
	return hashes
}

func (h keyHashes) indexValues() (values []string) {
	for _, hash := range h {
		if hash != 0 {
			values = append(values, string(binary.BigEndian.AppendUint32(nil, hash)))
		}
	}
	return values
}

// WithKeys returns the readable objects that have one of the keys, and rarely others. It leaves out the object with the
// UID, and can repeat one. The order is random, so that many searches for any one object do not all end at the same.
// The index is built by the first call.
func (i *Informer) WithKeys(ctx context.Context, keys []string, except types.UID) iter.Seq[*unstructured.Unstructured] {
	return func(yield func(*unstructured.Unstructured) bool) {
		for _, n := range i.informers {
			for _, o := range n.withKeys(hashKeys(keys)) {
				entry := o.(*Entry)
				if entry.uid == except {
					continue
				}
				if obj, _ := i.Read(ctx, entry.GetNamespace(), entry.name); obj != nil && !yield(obj) {
					return
				}
			}
		}
	}
}

func (n *namespaceInformer) withKeys(hashes keyHashes) (entries []any) {
	indexer := n.shared.GetIndexer()
	n.indexKeys.Do(func() { // The name of the index is unique, which rules out errors.
		_ = indexer.AddIndexers(cache.Indexers{keyIndex: func(o any) ([]string, error) { return o.(*Entry).keys.indexValues(), nil }})
	})
	for _, value := range hashes.indexValues() {
		found, _ := indexer.ByIndex(keyIndex, value)
		entries = append(entries, found...)
	}
	return entries
}
