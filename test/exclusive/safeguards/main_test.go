// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build exclusive

package safeguards

import (
	"os"
	"testing"

	"github.com/crosswatch-io/crosswatch/test/framework"
)

// TestMain starts the shared control plane. Each top-level test starts an operator with its own
// options, so only subtests may call t.Parallel.
func TestMain(m *testing.M) {
	os.Exit(framework.Main(m, framework.DefaultOptions()))
}
