// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xr

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"sigs.k8s.io/json"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
)

// Moves maps former resource names to new ones. Both sides of an entry can have one "*", which stands for
// the same text. No name matches two keys, and no sequence of entries is a cycle.
type Moves map[string]string

// maxMoves bounds the validation, which compares all pairs of entries in each reconcile.
const maxMoves = 200

// ParseMoves returns the Moves in the annotations of a Composition or its revision, or nil.
func ParseMoves(annotations map[string]string) (Moves, error) {
	text, ok := annotations[v1.AnnotationMoved]
	if !ok {
		return nil, nil
	}
	var m Moves
	duplicates, err := json.UnmarshalStrict([]byte(text), &m)
	if err = errors.Join(append(duplicates, err)...); err != nil {
		return nil, fmt.Errorf(`annotation %s must be a JSON object such as {"db": "database"}: %w`, v1.AnnotationMoved, err)
	}
	if err := m.validate(); err != nil {
		return nil, fmt.Errorf("annotation %s: %w", v1.AnnotationMoved, err)
	}
	return m, nil
}

func (m Moves) validate() error {
	if len(m) > maxMoves {
		return fmt.Errorf("it has more than %d entries: use patterns, or remove the entries that every XR has followed", maxMoves)
	}
	sources := slices.Sorted(maps.Keys(m))
	for i, from := range sources {
		if from == "" || m[from] == "" {
			return errors.New("a resource name must not be empty")
		}
		if stars := strings.Count(from, "*"); stars > 1 || stars != strings.Count(m[from], "*") {
			return fmt.Errorf("%q and %q must both have one *, or none", from, m[from])
		}
		if j := slices.IndexFunc(sources[:i], func(other string) bool { return overlap(from, other) }); j >= 0 {
			return fmt.Errorf("%q and %q can match the same resource name: remove one, or list the names", sources[j], from)
		}
	}
	// Only the entries that lead to a cycle remain after the ends of all chains are removed.
	for len(sources) > 0 {
		rest := slices.DeleteFunc(slices.Clone(sources), func(from string) bool {
			return !slices.ContainsFunc(sources, func(next string) bool { return overlap(m[from], next) })
		})
		if len(rest) == len(sources) {
			return fmt.Errorf("the entries for %q lead to a cycle: to undo a move, remove its entry, and list the names if a pattern matches its own result", rest)
		}
		sources = rest
	}
	return nil
}

// Chain returns the names to which a resource name has moved, in order.
func (m Moves) Chain(name string) []string {
	for from, to := range m {
		if text, ok := match(from, name); ok {
			next := strings.Replace(to, "*", text, 1)
			return append([]string{next}, m.Chain(next)...)
		}
	}
	return nil
}

// match returns the text that the pattern's * stands for.
func match(pattern, name string) (text string, ok bool) {
	prefix, suffix, hasStar := strings.Cut(pattern, "*")
	rest, hasPrefix := strings.CutPrefix(name, prefix)
	text, hasSuffix := strings.CutSuffix(rest, suffix)
	coversText := hasStar || text == ""
	return text, hasPrefix && hasSuffix && coversText
}

// overlap reports whether any name matches both patterns.
func overlap(a, b string) bool {
	prefixA, suffixA, starA := strings.Cut(a, "*")
	prefixB, suffixB, starB := strings.Cut(b, "*")
	if !starA || !starB {
		_, aMatches := match(a, b)
		_, bMatches := match(b, a)
		return aMatches || bMatches
	}
	prefixesAgree := strings.HasPrefix(prefixA, prefixB) || strings.HasPrefix(prefixB, prefixA)
	suffixesAgree := strings.HasSuffix(suffixA, suffixB) || strings.HasSuffix(suffixB, suffixA)
	return prefixesAgree && suffixesAgree
}
