// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package composite

import (
	"fmt"
	"os"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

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

// setValue creates or updates a ConfigMap with the value.
func (env *testEnv) setValue(name, value string) {
	env.T.Helper()
	cm := env.ConfigMap(name, nil, map[string]string{"value": value})
	patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"data":{"value":%q}}`, value))
	err := env.Client.Patch(env.T.Context(), cm, patch)
	if apierrors.IsNotFound(err) {
		env.Create(env.ConfigMap(name, nil, map[string]string{"value": value}))
		return
	}
	env.Must(err)
}

// reconcileCount returns the number of reconciles with the result, across all operators in this
// process.
func (env *testEnv) reconcileCount(result string) float64 {
	env.T.Helper()
	return framework.Metric(env.T, "crosswatch_reconciles_total", map[string]string{"result": result})
}
