// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package dependency

import (
	"encoding/binary"
	"maps"
	"slices"
)

// A selector is the canonical encoding of a label set: length-prefixed keys and values, sorted by
// key. The empty selector matches everything.
type selector string

func selectorOf(labels map[string]string) selector {
	if len(labels) == 0 {
		return ""
	}
	var b []byte
	for _, key := range slices.Sorted(maps.Keys(labels)) {
		b = appendString(b, key)
		b = appendString(b, labels[key])
	}
	return selector(b)
}

func appendString(b []byte, s string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(s))), s...)
}

// pairs yields each key and its value, in order of the keys.
func (s selector) pairs(yield func(key, value string) bool) {
	for s != "" {
		var key, value string
		key, s = s.cut()
		value, s = s.cut()
		if !yield(key, value) {
			return
		}
	}
}

// cut returns the first length-prefixed string and the remainder.
func (s selector) cut() (string, selector) {
	length := 0
	shift := 0
	for {
		b := s[0]
		s = s[1:]
		length |= int(b&0x7f) << shift
		if b < 0x80 {
			return string(s[:length]), s[length:]
		}
		shift += 7
	}
}

// labels decodes the selector. It returns nil if the selector is empty.
func (s selector) labels() map[string]string {
	if s == "" {
		return nil
	}
	labels := map[string]string{}
	for key, value := range s.pairs {
		labels[key] = value
	}
	return labels
}

// matches reports whether the labels contain every pair of the selector.
func (s selector) matches(labels map[string]string) bool {
	for key, value := range s.pairs {
		if have, ok := labels[key]; !ok || have != value {
			return false
		}
	}
	return true
}

// equals reports whether the selector encodes exactly these labels.
func (s selector) equals(labels map[string]string) bool {
	n := 0
	for range s.pairs {
		n++
	}
	return n == len(labels) && s.matches(labels)
}
