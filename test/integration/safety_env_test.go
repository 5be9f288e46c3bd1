// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package integration

import (
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

// safetyEnv has the fixtures of the tests that check that the operator destroys nothing.
type safetyEnv struct{ *framework.Env }

type declaredEnv struct{ scenario.Declared }

// serve runs a function until the test ends, and returns the name of its Function.
func (env safetyEnv) serve(name string, handler functions.Handler) string {
	env.T.Helper()
	env.ServeFunction(name, handler)
	return env.FunctionName(name)
}
