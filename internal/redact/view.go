// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package redact

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"regexp"
	"strconv"
	"strings"
)

// maxDepth is how many layers of escaping and encoding are undone.
const maxDepth = 3

// A view is a text, or a token in it, with some of its escaping and encoding undone. Encoders differ
// and can be nested, so the text is decoded instead of the values being encoded.
type view struct {
	text string
	// hide marks the bytes of the original from which a range of text was decoded.
	hide func(start, end int)
	// encoded is true within a base64 or hexadecimal token.
	encoded bool
}

// visit yields the view itself and each way to decode it.
func (v view) visit(depth int, yield func(view)) {
	yield(v)
	if depth == 0 {
		return
	}
	// Most tokens decode to noise, which has no further layers.
	if v.encoded && len(strings.ToValidUTF8(v.text, "")) < len(v.text)*3/4 {
		return
	}
	for _, e := range escapings {
		if strings.IndexByte(v.text, e.start) < 0 {
			continue
		}
		if unescaped := v.unescape(e); unescaped.text != v.text {
			unescaped.visit(depth-1, yield)
		}
	}
	for _, e := range tokenEncodings {
		v.decodeTokens(e, func(token view) { token.visit(depth-1, yield) })
	}
}

// A tokenEncoding turns bytes into a run of characters.
type tokenEncoding struct {
	alphabet string
	bits     int // per character
	group    int // how many characters encode a whole number of bytes
	// decode returns what precedes an incomplete group along with its error.
	decode func(token string) ([]byte, error)
}

var (
	fromURLAlphabet = strings.NewReplacer("-", "+", "_", "/")

	tokenEncodings = []tokenEncoding{
		{"0123456789abcdefABCDEF", 4, 2, hex.DecodeString},
		{"0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ+/-_", 6, 4, func(token string) ([]byte, error) {
			return base64.RawStdEncoding.DecodeString(fromURLAlphabet.Replace(token))
		}},
	}
)

func (v view) decodeTokens(e tokenEncoding, yield func(view)) {
	for start := 0; start < len(v.text); {
		end := start
		for end < len(v.text) && strings.IndexByte(e.alphabet, v.text[end]) >= 0 {
			end++
		}
		if (end-start)*e.bits >= minValue*8 {
			v.decodeToken(e, start, end, yield)
		}
		start = end + 1
	}
}

// decodeToken yields the token at each alignment, because it can be cut off or follow other text.
// A match hides all of it, since adjacent characters hold bits of the value.
func (v view) decodeToken(e tokenEncoding, start, end int, yield func(view)) {
	hidden := false
	hide := func(int, int) {
		if !hidden {
			hidden = true
			v.hide(start, len(v.text)-len(strings.TrimLeft(v.text[end:], "=")))
		}
	}
	for shift := range e.group {
		if decoded, _ := e.decode(v.text[start+shift : end]); len(decoded) >= minValue {
			yield(view{text: string(decoded), hide: hide, encoded: true})
		}
	}
}

// An escaping is a syntax whose sequences start with one character.
type escaping struct {
	start byte
	// decode decodes the sequence at the start of the text. The size is zero if there is none.
	decode func(text string) (decoded string, size int)
}

var escapings = []escaping{{'%', decodePercent}, {'\\', decodeBackslash}}

func (v view) unescape(e escaping) view {
	var text strings.Builder
	offsets := make([]int, 0, len(v.text)+1) // of each byte of the result, and of its end
	for i := 0; i < len(v.text); {
		decoded := ""
		size := 0
		if v.text[i] == e.start {
			decoded, size = e.decode(v.text[i:])
		}
		if size == 0 {
			decoded = v.text[i : i+1]
			size = 1
		}
		text.WriteString(decoded)
		for range len(decoded) {
			offsets = append(offsets, i)
		}
		i += size
	}
	offsets = append(offsets, len(v.text))
	return view{text.String(), func(start, end int) { v.hide(offsets[start], offsets[end]) }, v.encoded}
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
