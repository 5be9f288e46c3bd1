// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package dependency

import (
	"hash/maphash"
	"slices"
)

// An Input is something that a pipeline read, reduced to hashes of its name and its version. The
// hashes are comparable only within one process.
type Input struct{ name, version uint64 }

var inputSeed = maphash.MakeSeed()

// NewInput returns the Input with the given name and version.
func NewInput[N, V comparable](name N, version V) Input {
	return Input{name: maphash.Comparable(inputSeed, name), version: maphash.Comparable(inputSeed, version)}
}

// SameName reports whether both are versions of the same input.
func (i Input) SameName(other Input) bool { return i.name == other.name }

// InputsChanged reports whether an input has one version before and another after. An input that
// only one list has does not count, because the other inputs determine what a pipeline reads.
func InputsChanged(before, after []Input) bool {
	versions := versionsOf(before)
	return slices.ContainsFunc(after, func(input Input) bool {
		version, ok := versions[input.name]
		return ok && version != input.version
	})
}

// InputsAdded reports whether after has an input that before lacks in any version.
func InputsAdded(before, after []Input) bool {
	versions := versionsOf(before)
	return slices.ContainsFunc(after, func(input Input) bool {
		_, ok := versions[input.name]
		return !ok
	})
}

func versionsOf(inputs []Input) map[uint64]uint64 {
	versions := make(map[uint64]uint64, len(inputs))
	for _, input := range inputs {
		versions[input.name] = input.version
	}
	return versions
}
