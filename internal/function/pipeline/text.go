// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package pipeline

import (
	"strconv"
	"strings"
)

// maxQuoted limits the length of a function-provided name in a message, in bytes.
const maxQuoted = 100

// quote truncates and quotes an untrusted name.
func quote(name string) string {
	return strconv.Quote(Truncate(name, maxQuoted))
}

// Truncate cuts text that exceeds limit bytes at a rune boundary, and appends an ellipsis.
func Truncate(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	return strings.ToValidUTF8(text[:limit], "") + "…"
}
