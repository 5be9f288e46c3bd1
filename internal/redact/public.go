// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package redact

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"
)

// AddPublic adds the strings of decoded JSON values that the reader can see anyway, such as names
// and templates. A match that one of them contains stays readable, unless it is part of a value
// whose key suggests a credential. The data of Secrets within the values does not become public.
func (r *Redactor) AddPublic(values ...any) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.public == nil {
		r.public = sets.New[string]()
	}
	mapStrings(walker{}.value(values, nil, exposed), func(text string) string {
		if len(text) >= minValue {
			r.public.Insert(text)
		}
		return text
	})
}

func (r *Redactor) isPublic(value any) bool {
	text, _ := value.(string)
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.public.Has(text)
}

// findPrivate is like find, but omits the public matches.
func (r *Redactor) findPrivate(texts map[string]string) map[string][]bool {
	found := find(texts, r.load())
	if len(found) == 0 {
		return nil
	}
	r.mu.Lock()
	public := r.public.UnsortedList()
	credentials := r.credentials.UnsortedList()
	r.mu.Unlock()
	if len(public) == 0 {
		return found
	}
	for text, secret := range found {
		reveal(text, secret, public)
	}
	for text, credential := range find(texts, credentials) {
		for i := range found[text] {
			found[text][i] = found[text][i] || credential[i]
		}
	}
	return found
}

// reveal clears each run of secret bytes that one of the public texts contains.
func reveal(text string, secret []bool, public []string) {
	for start := 0; start < len(text); {
		end := start
		for end < len(text) && secret[end] {
			end++
		}
		if slices.ContainsFunc(public, func(p string) bool { return strings.Contains(p, text[start:end]) }) {
			clear(secret[start:end])
		}
		start = end + 1
	}
}
