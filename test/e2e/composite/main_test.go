// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build exclusive

package composite

import (
	"os"
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
)

func TestMain(m *testing.M) { os.Exit(framework.Main(m, framework.DefaultOptions())) }

// testEnv adds this package's helpers to framework.Env.
type testEnv struct{ *framework.Env }

func newEnv(t *testing.T) *testEnv {
	t.Helper()
	return &testEnv{framework.New(t)}
}

// newEnvWithFunction starts an operator, serves a function and creates a Composition that calls it.
func newEnvWithFunction(t *testing.T, name string, handler functions.Handler, settings ...framework.OperatorOption) (*testEnv, schema.GroupVersionKind, *functions.Server) {
	t.Helper()
	env := newEnv(t)
	env.StartOperator(settings...)
	server := env.ServeFunction(name, handler)
	kind := env.SharedKind(framework.Sample)
	env.CreateComposition(kind, framework.Step(name, nil))
	return env, kind, server
}
