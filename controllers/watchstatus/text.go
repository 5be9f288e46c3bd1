// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package watchstatus

import (
	"strings"
	"unicode/utf8"
)

// Limits, in bytes of JSON, for strings that come from functions or the API server. They keep an
// object under 100 KiB. A valid kind has at most 63 characters and is never truncated.
const (
	maxAPIVersion = 80
	maxKind       = 63
	maxMessage    = 320
)

const ellipsis = "…"

// truncate shortens text, adding an ellipsis, so that it occupies at most limit bytes in a JSON
// string. Like the API server, it replaces invalid UTF-8.
func truncate(text string, limit int) string {
	text = strings.ToValidUTF8(text, "\uFFFD")
	size := 0
	fits := 0
	for i, r := range text {
		if size <= limit-len(ellipsis) {
			fits = i
		}
		size += jsonLen(r)
		if size > limit {
			return text[:fits] + ellipsis
		}
	}
	return text
}

// jsonLen returns the maximum size of r in a string encoded by encoding/json.
func jsonLen(r rune) int {
	switch {
	case r == '"', r == '\\':
		return len(`\"`)
	case r < ' ', r == '<', r == '>', r == '&', r == '\u2028', r == '\u2029':
		return len(`\u0000`)
	}
	return utf8.RuneLen(r)
}
