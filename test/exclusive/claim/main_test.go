// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build exclusive

package claim

import (
	"context"
	"errors"
	"os"
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/claimtest"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
)

type object = map[string]any

const functionName = "database"

var (
	claimKind = schema.GroupVersionKind{Group: framework.Group, Version: "v1", Kind: "Database"}
	xrKind    = claimKind.GroupVersion().WithKind("XDatabase")
)

func databaseXRD() *v1.CompositeResourceDefinition {
	return claimtest.XRD(claimKind.Group, claimKind.Kind)
}

func TestMain(m *testing.M) {
	var function *functions.Server
	o := framework.DefaultOptions()
	o.Setup = func(ctx context.Context, c *framework.Cluster) (err error) {
		if function, err = c.Serve(ctx, claimtest.Compose); err != nil {
			return err
		}
		_, err = c.RegisterFunction(ctx, functionName, function.Target())
		xrd := databaseXRD()
		return errors.Join(err, c.Admin.Create(ctx, xrd), c.Admin.Create(ctx, claimtest.Composition(xrd.Name, xrKind, functionName)))
	}
	o.Teardown = func() error {
		function.Stop()
		return nil
	}
	os.Exit(framework.Main(m, o))
}

type testEnv struct{ *claimtest.Env }

// newEnv returns an environment in which the CRDs of Database exist and no operator runs.
func newEnv(t *testing.T) *testEnv {
	t.Helper()
	env := &testEnv{&claimtest.Env{Env: framework.New(t), Kind: claimKind, XRKind: xrKind, Function: functionName}}
	if env.Condition(databaseXRD(), "Offered")["status"] != "True" {
		operator := env.StartOperator()
		env.WaitOffered(databaseXRD())
		operator.Stop()
	}
	return env
}

// restartOperator stops the test's operator, if it has one, and starts another.
func (env *testEnv) restartOperator(options ...framework.OperatorOption) {
	env.T.Helper()
	for _, operator := range env.Operators {
		operator.Stop()
	}
	env.StartOperator(append(options, func(o *app.Options, _ *rest.Config) { o.StatusInterval = app.NewOptions().StatusInterval })...)
}
