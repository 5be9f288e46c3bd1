// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package redact

import (
	"regexp"
	"strings"
)

// The shortest matches, in bytes. Shorter ones, such as "true" or a port, occur by coincidence.
const (
	minValue      = 6 // a whole value, or either end of one that was visibly cut off
	minPrefix     = 8
	minWordPrefix = 12 // a prefix that reads like words, as that of a host or user name does
	minFragment   = 16
)

const (
	// stride is the distance between the samples of a value. Every fragment contains one.
	stride = minFragment - minValue + 1
	// maxIndexed is how many positions an index holds. A longer text is searched in several passes.
	maxIndexed = 64 << 10
)

var words = regexp.MustCompile(`^([A-Z]?[-._:/ a-z]*|[-._:/ A-Z]*)$`)

// A role tells where a part of the text occurs in the values.
type role uint8

const (
	prefix role = 1 << iota
	suffix
	whole
	fragment
)

// A section is a range of the positions in a view at which a match can start.
type section struct {
	view
	from, to int
	folded   string // the text from the first position to the end of the last possible match
}

// An index holds sections of texts. The values are streamed past it, so its size does not depend on
// theirs.
type index struct {
	values   []string
	sections []section
	size     int

	seeds map[string]bool // each minValue bytes of the text; true if a match may start with them
	parts map[string]role // each minFragment bytes of the text, and the ends of values that it has
}

// fold makes a space equal to the plus sign that replaces it in a query.
func fold(text string) string { return strings.ReplaceAll(text, "+", " ") }

// add searches the view, at the latest in the next call of flush.
func (x *index) add(v view) {
	last := len(v.text) - minValue
	for from := 0; from <= last; {
		to := min(last+1, from+maxIndexed-x.size)
		x.sections = append(x.sections, section{v, from, to, fold(v.text[from:min(len(v.text), to+minFragment)])})
		x.size += to - from
		if x.size == maxIndexed {
			x.flush()
		}
		from = to
	}
}

// flush reports the matches to their views, and empties the index.
func (x *index) flush() {
	x.seeds = make(map[string]bool, x.size)
	x.parts = make(map[string]role, x.size)
	for _, s := range x.sections {
		for at := 0; at+minValue <= len(s.folded); at++ {
			x.seeds[s.folded[at:at+minValue]] = false
			if at+minFragment <= len(s.folded) {
				x.parts[s.folded[at:at+minFragment]] = 0
			}
		}
	}
	for _, value := range x.values {
		x.noteEnds(value)
		x.noteFragments(value)
	}
	for _, s := range x.sections {
		x.report(s)
	}
	x.sections = nil
	x.size = 0
}

func (x *index) hasSeed(text string) bool {
	_, ok := x.seeds[text[:minValue]]
	return ok
}

func (x *index) note(part string, r role) {
	x.seeds[part[:minValue]] = true
	x.parts[part] |= r
}

func (x *index) noteEnds(value string) {
	longest := min(len(value), minFragment-1)
	for n := minValue; n <= longest && x.hasSeed(value[n-minValue:]); n++ {
		x.note(value[:n], prefix)
		if n == len(value) {
			x.note(value, whole)
		}
	}
	for n := minValue; n <= longest && x.hasSeed(value[len(value)-n:]); n++ {
		x.note(value[len(value)-n:], suffix)
	}
}

func (x *index) noteFragments(value string) {
	for at := 0; at+minValue <= len(value); at += stride {
		if !x.hasSeed(value[at:]) {
			continue
		}
		for start := max(0, at-stride+1); start <= min(at, len(value)-minFragment); start++ {
			part := value[start : start+minFragment]
			if r, ok := x.parts[part]; ok && r == 0 {
				x.note(part, fragment)
			}
		}
	}
}

// report hides the longest match at each position.
func (x *index) report(s section) {
	for start := s.from; start < s.to; start++ {
		rest := s.folded[start-s.from:]
		if !x.seeds[rest[:minValue]] {
			continue
		}
		for n := min(len(rest), minFragment); n >= minValue; n-- {
			if r := x.parts[rest[:n]]; r != 0 && s.isSecret(start, start+n, r) {
				s.hide(start, start+n)
				break
			}
		}
	}
}

// isSecret reports whether a part that the text shares with a value is more than a coincidence.
func (v view) isSecret(start, end int, r role) bool {
	part := v.text[start:end]
	switch {
	case r&whole != 0:
		return true
	case r&fragment != 0:
		return strings.TrimSpace(part) != "" // indentation
	case v.isCut(start, end, r) && !isCommon(part):
		return true
	case r&prefix == 0:
		return false
	case len(part) >= minWordPrefix:
		return true
	}
	return len(part) >= minPrefix && !words.MatchString(part)
}

// isCut reports whether an ellipsis stands for the rest of the value. Within an encoded token it
// would not be visible, and no word can be mistaken for a value.
func (v view) isCut(start, end int, r role) bool {
	for _, ellipsis := range []string{"...", "…"} {
		endIsCut := r&prefix != 0 && strings.HasPrefix(v.text[end:], ellipsis)
		startIsCut := r&suffix != 0 && strings.HasSuffix(v.text[:start], ellipsis)
		if endIsCut || startIsCut {
			return true
		}
	}
	return v.encoded
}
