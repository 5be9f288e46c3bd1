// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package textlimit shortens text and lists for messages whose size is limited.
package textlimit

import (
	"fmt"
	"strings"
	"unicode/utf8"
)

// Truncate shortens text, adding an ellipsis, so that it occupies at most limit bytes in a JSON
// string. It counts escape sequences, so that the limit also bounds the size of a stored object.
// Like the API server, it replaces invalid UTF-8.
func Truncate(text string, limit int) string {
	const ellipsis = "…"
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
	case r == '"', r == '\\', r == '\n', r == '\t':
		return len(`\"`)
	case r < ' ', r == '<', r == '>', r == '&', r == '\u2028', r == '\u2029':
		return len(`\u0000`)
	}
	return utf8.RuneLen(r)
}

// JoinNames lists the first limit names and counts the others, as in "a, b and 3 more".
func JoinNames(names []string, limit int) string {
	if len(names) <= limit {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:limit], ", "), len(names)-limit)
}
