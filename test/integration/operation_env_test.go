// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"testing"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	scriptedfn "github.com/crosswatch-io/crosswatch/test/framework/functions/scripted"
	"github.com/crosswatch-io/crosswatch/test/framework/opstest"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
)

// newOperationFixture marks the test as parallel and installs its Function.
func newOperationFixture(t *testing.T) *opstest.Fixture {
	t.Helper()
	f := &opstest.Fixture{Env: framework.Parallel(t)}
	f.Function = f.ServeFunction(opstest.FunctionName, scriptedfn.Handle)
	// On a busy machine, the first connection can time out, which would use up an attempt.
	f.WaitSucceeded(f.CreateKind("Operation", "connect", "retryLimit: 10", opstest.Steps(opstest.PlainStep)))
	f.Function.Reset()
	return f
}

// installIncapableFunction installs a Function that declares no capabilities, and returns its name.
func installIncapableFunction(env *framework.Env) string {
	env.T.Helper()
	function := pkgtest.NewPublisher(env).Install(pkgv1.Functions, "incapable:v1")
	pkgtest.WaitHealthy(env, function)
	return function.GetName()
}
