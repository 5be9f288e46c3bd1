// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package event records Kubernetes events whose notes contain arbitrary text.
package event

import (
	"fmt"
	"hash/fnv"
	"strings"
	"unicode/utf8"

	"k8s.io/apimachinery/pkg/runtime"
)

// maxNote is the API server's limit on an event's note, in bytes.
const maxNote = 1024

// A Recorder sends events, like client-go's events.EventRecorder.
type Recorder interface {
	Eventf(regarding, related runtime.Object, eventType, reason, action, note string, args ...any)
}

// Record records one event. client-go merges events that differ only in their note and keeps the
// first note, so a hash of the note is appended to the action.
func Record(r Recorder, regarding runtime.Object, eventType, reason, action, note string) {
	h := fnv.New32a()
	_, _ = h.Write([]byte(note))
	r.Eventf(regarding, nil, eventType, reason, fmt.Sprintf("%s-%08x", action, h.Sum32()), "%s", Truncate(note, maxNote))
}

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
