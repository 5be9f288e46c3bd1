// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package integration

import (
	"testing"
	"time"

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
