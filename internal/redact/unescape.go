// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package redact

import (
	"encoding/json"
	"iter"
	"regexp"
	"strconv"
	"strings"
)

// maxEscapes is how many rounds of escaping are undone. A quoted URL has two.
const maxEscapes = 2

// A view is a text with some of its escaping undone. Encoders disagree on which characters they
// escape and how, so the text is decoded instead of the values being encoded.
type view struct {
	text string
	// offsets holds the position in the original of each byte of text, and of its end. It is nil for
	// the original.
	offsets []int
}

func (v view) offset(i int) int {
	if v.offsets == nil {
		return i
	}
	return v.offsets[i]
}

// An escaping is a syntax whose sequences start with one character.
type escaping struct {
	start byte
	// decode decodes the sequence at the start of the text. The size is zero if there is none.
	decode func(text string) (decoded string, size int)
}

var escapings = []escaping{{'%', decodePercent}, {'\\', decodeBackslash}}

// viewsOf yields the text itself and each different way to unescape it.
func viewsOf(text string) iter.Seq[view] {
	return func(yield func(view) bool) { view{text: text}.visit(maxEscapes, yield) }
}

func (v view) visit(rounds int, yield func(view) bool) bool {
	if !yield(v) {
		return false
	}
	for _, e := range escapings {
		if rounds > 0 && strings.IndexByte(v.text, e.start) >= 0 && !v.unescape(e).visit(rounds-1, yield) {
			return false
		}
	}
	return true
}

func (v view) unescape(e escaping) view {
	var text strings.Builder
	offsets := make([]int, 0, len(v.text)+1)
	for i := 0; i < len(v.text); {
		decoded, size := "", 0
		if v.text[i] == e.start {
			decoded, size = e.decode(v.text[i:])
		}
		if size == 0 {
			decoded, size = v.text[i:i+1], 1
		}
		text.WriteString(decoded)
		for range len(decoded) {
			offsets = append(offsets, v.offset(i))
		}
		i += size
	}
	return view{text.String(), append(offsets, v.offset(len(v.text)))}
}

func decodePercent(text string) (string, int) {
	const size = len("%00")
	if len(text) < size {
		return "", 0
	}
	value, err := strconv.ParseUint(text[1:size], 16, 8)
	if err != nil {
		return "", 0
	}
	return string([]byte{byte(value)}), size
}

// surrogatePair matches JSON's escape for a rune beyond U+FFFF.
var surrogatePair = regexp.MustCompile(`^(?i)\\ud[89ab][0-9a-f]{2}\\ud[c-f][0-9a-f]{2}`)

func decodeBackslash(text string) (string, int) {
	if len(text) > 1 && strings.IndexByte(`/'"`, text[1]) >= 0 {
		return text[1:2], 2
	}
	var decoded string
	if pair := surrogatePair.FindString(text); pair != "" && json.Unmarshal([]byte(`"`+pair+`"`), &decoded) == nil {
		return decoded, len(pair)
	}
	value, multibyte, tail, err := strconv.UnquoteChar(text, 0)
	switch {
	case err != nil:
		return "", 0
	case multibyte:
		return string(value), len(text) - len(tail)
	}
	return string([]byte{byte(value)}), len(text) - len(tail)
}
