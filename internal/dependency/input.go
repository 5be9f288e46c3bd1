// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package dependency

import (
	"hash/maphash"
)

// An Input is the hashed name of something that a pipeline read. It is comparable only within one process.
type Input uint64

var inputSeed = maphash.MakeSeed()

// NewInput returns the Input with the given name.
func NewInput[N comparable](name N) Input { return Input(maphash.Comparable(inputSeed, name)) }
