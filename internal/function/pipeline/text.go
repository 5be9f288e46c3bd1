// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package pipeline

import (
	"strconv"

	"github.com/crosswatch-io/crosswatch/internal/textlimit"
)

// maxQuoted limits the length of a function-provided name in a message, in bytes.
const maxQuoted = 100

// quote truncates and quotes an untrusted name.
func quote(name string) string {
	return strconv.Quote(textlimit.Truncate(name, maxQuoted))
}
