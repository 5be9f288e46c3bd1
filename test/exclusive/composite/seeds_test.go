// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package composite

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// A step's first request is seeded with its previous requirements, in the field that the function
// used, so one call is enough.
func TestSeededStepIsCalledOnce(t *testing.T) {
	cases := map[string]struct {
		require  func(*fnv1.RunFunctionResponse, string)
		isSeeded func(*fnv1.RunFunctionRequest) bool
	}{
		"resources": {
			require: func(rsp *fnv1.RunFunctionResponse, namespace string) {
				respond.Require(rsp, "it", framework.ConfigMapSelector(namespace, "settings"))
			},
			isSeeded: func(req *fnv1.RunFunctionRequest) bool {
				found, _ := respond.Required(req, "it")
				return len(found) == 1
			},
		},
		"extra_resources": {
			require: func(rsp *fnv1.RunFunctionResponse, namespace string) {
				respond.RequireExtra(rsp, "it", framework.ConfigMapSelector(namespace, "settings"))
			},
			isSeeded: func(req *fnv1.RunFunctionRequest) bool {
				found, _ := respond.RequiredExtra(req, "it")
				_, both := respond.Required(req, "it")
				return len(found) == 1 && !both
			},
		},
		"schemas": {
			require: func(rsp *fnv1.RunFunctionResponse, _ string) {
				respond.RequireSchema(rsp, "it", framework.GadgetKind.GroupVersion().String(), framework.GadgetKind.Kind)
			},
			isSeeded: func(req *fnv1.RunFunctionRequest) bool {
				schema, _ := respond.RequiredSchema(req, "it")
				_, found, _ := unstructured.NestedMap(schema, "properties", "spec", "properties", "size")
				return found
			},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			env, kind, server := newEnvWithFunction(t, "seeded", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
				rsp := respond.To(req)
				tc.require(rsp, functions.XR(req).Namespace)
				respond.Ready(rsp, fnv1.Ready_READY_TRUE)
				return rsp, nil
			})
			env.Create(env.ConfigMap("settings", nil, nil))
			xr := env.CreateXR(kind, "xr", nil)
			env.WaitReady(xr)
			env.WaitStable(server.TotalCalls)

			server.Reset()
			framework.Update(env.Env, xr, func(u *unstructured.Unstructured) {
				u.SetAnnotations(map[string]string{"crossplane.io/reconcile-requested-at": "now"})
			})
			env.Eventually("the acknowledgement", env.HasField(xr, "now", "status", "lastHandledReconcileAt"))
			// The acknowledgement updates the XR's status, which triggers a second reconcile.
			if calls := env.WaitStable(server.TotalCalls); calls > 2 {
				t.Errorf("two reconciles made %d calls, want one each", calls)
			}
			for i, req := range server.Requests(client.ObjectKeyFromObject(xr)) {
				if !tc.isSeeded(req) {
					t.Errorf("request %d was not seeded with the previous requirements", i)
				}
			}
		})
	}
}
