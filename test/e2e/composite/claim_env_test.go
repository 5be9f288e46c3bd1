// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package composite

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/claimtest"
)

type object = map[string]any

const claimFunction = "database"

var (
	claimKind   = schema.GroupVersionKind{Group: framework.Group, Version: "v1", Kind: "Database"}
	claimedKind = claimKind.GroupVersion().WithKind("XDatabase")
)

func databaseXRD() *v1.CompositeResourceDefinition {
	return claimtest.XRD(claimKind.Group, claimKind.Kind)
}

type claimEnv struct{ *claimtest.Env }

// newClaimEnv returns an environment in which the CRDs of Database exist and no operator runs.
func newClaimEnv(t *testing.T) *claimEnv {
	t.Helper()
	env := &claimEnv{&claimtest.Env{Env: framework.New(t), Kind: claimKind, XRKind: claimedKind, Function: claimFunction}}
	env.ServeFunction(claimFunction, claimtest.Compose)
	if xrd := databaseXRD(); env.Get(xrd).GetUID() == "" {
		// Like a shared kind, these outlive the test.
		env.Must(env.Client.Create(t.Context(), xrd))
		env.Must(env.Client.Create(t.Context(), claimtest.Composition(xrd.Name, claimedKind, claimFunction)))
		operator := env.StartOperator()
		env.WaitOffered(databaseXRD())
		operator.Stop()
	}
	t.Cleanup(env.deleteDatabases)
	return env
}

// deleteDatabases deletes all claims and their XRs, which would add to the counts of later tests.
func (env *claimEnv) deleteDatabases() {
	for _, kind := range []schema.GroupVersionKind{claimKind, claimedKind} {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(kind)
		env.Must(env.Client.List(framework.CleanupContext(env.T), list))
		for i := range list.Items {
			env.Delete(&list.Items[i])
		}
	}
}

// restartOperator stops the test's operator, if it has one, and starts another.
func (env *claimEnv) restartOperator(options ...framework.OperatorOption) {
	env.T.Helper()
	for _, operator := range env.Operators {
		operator.Stop()
	}
	env.StartOperator(append(options, func(o *app.Options, _ *rest.Config) { o.StatusInterval = app.NewOptions().StatusInterval })...)
}
