// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package jsonhash hashes decoded JSON values, independent of map order. Hashes are comparable only
// within one process.
package jsonhash

import (
	"fmt"
	"hash/maphash"
	"math"
)

var seed = maphash.MakeSeed()

// Hashes of empty values.
const (
	EmptyMap  uint64 = 1
	EmptyList uint64 = 2
	null      uint64 = 3
)

// Field returns a field's contribution to a map's hash, which is EmptyMap plus the sum over its
// fields.
func Field(name string, value uint64) uint64 {
	return maphash.Comparable(seed, [2]uint64{maphash.String(seed, name), value})
}

// Append is the hash of a list with one more item.
func Append(list, item uint64) uint64 { return maphash.Comparable(seed, [2]uint64{list, item}) }

// Of returns the hash of a value. As in JSON, the float64 1.0 equals the int64 1.
func Of(v any) uint64 {
	switch v := v.(type) {
	case string:
		return maphash.String(seed, v)
	case map[string]any:
		hash := EmptyMap
		for name, value := range v {
			hash += Field(name, Of(value))
		}
		return hash
	case []any:
		hash := EmptyList
		for _, value := range v {
			hash = Append(hash, Of(value))
		}
		return hash
	case nil:
		return null
	case float64:
		if v == math.Trunc(v) && math.Abs(v) < 1<<63 {
			return Of(int64(v))
		}
		return maphash.Comparable(seed, v)
	case bool, int64:
		return maphash.Comparable(seed, v)
	}
	// Other types occur only in values constructed in Go.
	return Append(EmptyMap, maphash.String(seed, fmt.Sprintf("%T %v", v, v)))
}
