// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package redact

import (
	"encoding/base64"
	"encoding/hex"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"
)

// The shortest matches, in bytes. Shorter ones, such as "true" or a port, occur by coincidence.
const (
	minValue    = 6
	minPrefix   = 8
	minFragment = 16
)

const (
	// stride is the distance between samples. Every fragment contains the key of one.
	stride = minFragment - minValue + 1
	// maxSamples limits the samples with one key, which keeps a search linear in the length of the
	// text. Beyond it, the key itself is secret.
	maxSamples = 256
)

// common lists the values that Secrets often hold as user names and settings, and that ordinary
// messages contain too. The empty string stands for indentation.
var common = sets.New("", "administrator", "cluster", "crossplane", "database", "default", "development", "disable", "disabled",
	"enabled", "kube-system", "kubernetes", "localhost", "master", "mongodb", "postgres", "postgresql", "production", "redacted",
	"require", "required", "staging")

// An index holds samples of the encodings of all values, by minValue bytes of each sample.
type index map[string][]sample

// A sample is the part of an encoded value that surrounds a key.
type sample struct {
	before string // precedes the key; empty at the start of the value
	rest   string // starts with the key
	// encoded is true for base64 and hexadecimal, which do not resemble words.
	encoded bool
}

func (x index) add(value []byte) {
	if len(value) < minValue {
		return
	}
	x.addSamples(string(value), false)
	x.addSamples(strings.ReplaceAll(string(value), " ", "+"), false) // as in a query
	digits := hex.EncodeToString(value)
	x.addSamples(digits, true)
	x.addSamples(strings.ToUpper(digits), true)
	// A function receives a Secret's data in base64, and may encode that again.
	x.addSamples(base64.RawStdEncoding.EncodeToString(base64.RawStdEncoding.AppendEncode(nil, value)), true)
	for _, encoding := range []*base64.Encoding{base64.RawStdEncoding, base64.RawURLEncoding} {
		for shift := range 3 {
			// Omit the characters that also depend on the surrounding bytes.
			shifted := encoding.EncodeToString(slices.Concat(make([]byte, shift), value))
			x.addSamples(shifted[(8*shift+5)/6:8*(shift+len(value))/6], true)
		}
	}
}

func (x index) addSamples(value string, encoded bool) {
	for at := 0; at+minValue <= len(value); at += stride {
		key := value[at : at+minValue]
		s := sample{before: value[max(0, at-stride+1):at], rest: value[at:min(len(value), at+minFragment)], encoded: encoded}
		if len(x[key]) < maxSamples && !slices.Contains(x[key], s) {
			x[key] = append(x[key], s)
		}
	}
}

// search calls found with the bounds of each match. Matches can overlap.
func (x index) search(text string, found func(start, end int)) {
	token := 0 // the end of the last encoded token that was found
	for at := 0; at+minValue <= len(text); at++ {
		samples := x[text[at:at+minValue]]
		if len(samples) == maxSamples {
			found(max(0, at-stride+1), min(len(text), at+minFragment))
			continue
		}
		for _, s := range samples {
			start, end, ok := s.match(text, at)
			switch {
			case !ok:
			case !s.encoded:
				found(start, end)
			case end > token:
				start, token = expandToken(text, start, end)
				found(start, token)
			}
		}
	}
}

// match compares the sample with the text, which has the sample's key at the offset.
func (s sample) match(text string, at int) (start, end int, ok bool) {
	left, right := 0, 0
	for left < min(at, len(s.before)) && text[at-left-1] == s.before[len(s.before)-left-1] {
		left++
	}
	for right < min(len(text)-at, len(s.rest)) && text[at+right] == s.rest[right] {
		right++
	}
	start, end = at-left, at+right
	ok = left+right >= minFragment || s.before == "" && s.isEnough(right, text[end:])
	return start, end, ok && !common.Has(strings.ToLower(strings.TrimSpace(text[start:end])))
}

// isEnough reports whether the first n bytes of a value are a match, given the text that follows.
func (s sample) isEnough(n int, following string) bool {
	switch {
	case n == len(s.rest):
		return true
	case n < minPrefix:
		return false
	case s.encoded, strings.HasPrefix(following, "…"), strings.HasPrefix(following, "..."):
		return true
	}
	// A host or user name often starts like the name of an object. Then the two differ from a
	// separator onwards, or the text goes on with other letters.
	return !strings.ContainsRune("-._:/ ", rune(s.rest[n])) && (following == "" || !isAlphanumeric(following[0]))
}

// expandToken extends a match over its base64 or hexadecimal token, whose adjacent characters hold
// bits of the value.
func expandToken(text string, start, end int) (int, int) {
	inToken := func(c byte) bool { return isAlphanumeric(c) || strings.IndexByte("+/-_", c) >= 0 }
	for start > 0 && inToken(text[start-1]) {
		start--
	}
	for end < len(text) && inToken(text[end]) {
		end++
	}
	for end < len(text) && text[end] == '=' {
		end++
	}
	return start, end
}

func isAlphanumeric(c byte) bool {
	return '0' <= c && c <= '9' || 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z'
}
