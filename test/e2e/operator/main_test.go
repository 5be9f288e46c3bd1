// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package operator

import (
	"os"
	"testing"

	"github.com/crosswatch-io/crosswatch/test/framework"
)

func TestMain(m *testing.M) { os.Exit(framework.Main(m, framework.DefaultOptions())) }

// testEnv adds this package's helpers to framework.Env.
type testEnv struct{ *framework.Env }

func newEnv(t *testing.T) *testEnv {
	t.Helper()
	return &testEnv{framework.New(t)}
}
