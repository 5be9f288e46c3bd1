// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenario

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// ConfigMapKind is the kind of a core ConfigMap.
var ConfigMapKind = corev1.SchemeGroupVersion.WithKind("ConfigMap")

// ComposeNothing is a function that desires no resource.
func ComposeNothing(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	return respond.To(req), nil
}

// NewApp starts a parallel test with a Composition for Apps that calls the function.
func NewApp(t *testing.T, name string, handler functions.Handler) (*framework.Env, *functions.Server) {
	t.Helper()
	env := framework.Parallel(t)
	server := env.ServeFunction(name, handler)
	env.CreateComposition(framework.AppKind, framework.Step(name, nil))
	return env, server
}

// WithLongTTL makes a function's responses cacheable, so that only a changed input causes a call.
func WithLongTTL(handler functions.Handler) functions.Handler {
	return func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp, err := handler(req)
		respond.TTL(rsp, time.Hour)
		return rsp, err
	}
}

// DryRunApply replaces obj with the result that a forced apply by the manager would have.
func DryRunApply(env *framework.Env, obj *unstructured.Unstructured, manager string) {
	env.T.Helper()
	env.Must(env.Client.Apply(env.T.Context(), client.ApplyConfigurationFromUnstructured(obj), client.FieldOwner(manager), client.ForceOwnership, client.DryRunAll))
}

// Reporting returns a function that only sets the XR's status.
func Reporting(status map[string]any) functions.Handler {
	return func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		respond.Status(rsp, status)
		return rsp, nil
	}
}
