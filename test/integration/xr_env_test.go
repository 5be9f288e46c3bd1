// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration || sim

package integration

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// newAppEnv starts a parallel test with a Composition for Apps that calls the function.
func newAppEnv(t *testing.T, name string, handler functions.Handler) (*framework.Env, *functions.Server) {
	t.Helper()
	env := framework.Parallel(t)
	server := env.ServeFunction(name, handler)
	env.CreateComposition(framework.AppKind, framework.Step(name, nil))
	return env, server
}

// withLongTTL makes a function's responses cacheable, so that only a changed input causes a call.
func withLongTTL(handler functions.Handler) functions.Handler {
	return func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp, err := handler(req)
		respond.TTL(rsp, time.Hour)
		return rsp, err
	}
}

// expectNoLoop checks that the objects are at rest after a few writes. Settle alone would also
// accept a loop that is throttled.
func expectNoLoop(env claimEnv, objects ...*unstructured.Unstructured) {
	env.T.Helper()
	env.Settle()
	for _, obj := range objects {
		if live := env.Get(obj); live.GetGeneration() > 8 || env.Condition(obj, "Responsive")["status"] == "False" {
			env.T.Errorf("%s %s is in a loop: %v", obj.GetKind(), obj.GetName(), live.Object)
		}
	}
}

func dryRunApply(env *framework.Env, obj *unstructured.Unstructured, manager string) {
	env.T.Helper()
	env.Must(env.Client.Apply(env.T.Context(), client.ApplyConfigurationFromUnstructured(obj), client.FieldOwner(manager), client.ForceOwnership, client.DryRunAll))
}

func reporting(status map[string]any) functions.Handler {
	return func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		respond.Status(rsp, status)
		return rsp, nil
	}
}
