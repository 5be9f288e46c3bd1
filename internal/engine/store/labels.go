// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/tools/cache"
)

// packedLabels holds labels as one string of terminated keys and values, sorted by key. A map would
// take several times their serialized size.
type packedLabels string

// labelTerminator cannot occur in UTF-8 text.
const labelTerminator = "\xff"

func packLabels(labels map[string]string) packedLabels {
	var packed []byte
	for _, key := range slices.Sorted(maps.Keys(labels)) {
		packed = append(packed, key+labelTerminator+labels[key]+labelTerminator...)
	}
	return packedLabels(packed)
}

// all is an iter.Seq2 of keys and values.
func (p packedLabels) all(yield func(key, value string) bool) {
	for rest := string(p); rest != ""; {
		var key, value string
		key, rest, _ = strings.Cut(rest, labelTerminator)
		value, rest, _ = strings.Cut(rest, labelTerminator)
		if !yield(key, value) {
			return
		}
	}
}

func (p packedLabels) get(label string) (string, bool) {
	for key, value := range p.all {
		if key == label {
			return value, true
		}
	}
	return "", false
}

func (p packedLabels) hasAll(match map[string]string) bool {
	for label, wanted := range match {
		if value, ok := p.get(label); !ok || value != wanted {
			return false
		}
	}
	return true
}

// labelIndexes tracks the indexes by label value. An index is created when a label key is first
// used in a selector, up to maxLabelIndexes.
type labelIndexes struct {
	mu    sync.Mutex
	known map[string]bool // whether each label key is indexed; guarded by mu
}

const maxLabelIndexes = 16

// candidates returns a superset of the objects that match the namespace and labels. An empty
// namespace means all namespaces.
func (n *namespaceInformer) candidates(namespace string, match map[string]string) []any {
	indexer := n.shared.GetIndexer()
	var best, value string
	fewest := -1
	for label, wanted := range match {
		if !n.ensureIndex(label) {
			continue
		}
		// These lookups fail only if the index does not exist.
		var keys []string
		if len(match) > 1 { // counting costs as much as the lookup itself
			keys, _ = indexer.IndexKeys(indexOf(label), wanted)
		}
		if fewest < 0 || len(keys) < fewest {
			best = label
			value = wanted
			fewest = len(keys)
		}
	}
	switch {
	case fewest >= 0:
		found, _ := indexer.ByIndex(indexOf(best), value)
		return found
	case namespace != "":
		found, _ := indexer.ByIndex(cache.NamespaceIndex, namespace)
		return found
	}
	return indexer.List()
}

// ensureIndex indexes the label unless the limit is reached, and reports whether it is indexed.
func (n *namespaceInformer) ensureIndex(label string) bool {
	n.labels.mu.Lock()
	defer n.labels.mu.Unlock()
	indexed, ok := n.labels.known[label]
	if ok || len(n.labels.known) >= maxLabelIndexes {
		return indexed
	}
	if n.labels.known == nil {
		n.labels.known = map[string]bool{}
	}
	err := n.shared.GetIndexer().AddIndexers(cache.Indexers{indexOf(label): func(o any) ([]string, error) {
		if value, ok := o.(*Entry).labels.Value().get(label); ok {
			return []string{strings.Clone(value)}, nil // the index may outlive the entry
		}
		return nil, nil
	}})
	n.labels.known[label] = err == nil
	return err == nil
}

func indexOf(label string) string { return "label " + label }

func hasLabels(obj *unstructured.Unstructured, match map[string]string) bool {
	return packLabels(obj.GetLabels()).hasAll(match)
}
