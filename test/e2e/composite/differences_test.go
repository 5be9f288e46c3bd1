// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package composite

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	watchv1alpha1 "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

// The tests in this file apply settings from "Differences from Crossplane" in
// test/e2e/interop/DIFFERENCES.md.

func TestWatchPolicyAllowsSecretsAcrossNamespaces(t *testing.T) {
	label.Mark(t, label.Safety)
	env, other := newEnv(t), newEnv(t)
	env.GrantSecretRead()
	env.StartOperator(framework.ExactCounts)
	env.ServeFunction("login", framework.LoginFunction)
	kind := env.SharedKind(framework.Sample)
	env.CreateComposition(kind, framework.Step("login", nil))
	env.Create(&corev1.Secret{Namespace: other.Namespace, Name: "login", StringData: map[string]string{"user": "a"}})
	xr := env.CreateXR(kind, "xr", map[string]any{"settings": other.Namespace})
	env.WaitSyncError(xr, "requirableFrom: Cluster")

	env.Create(&watchv1alpha1.WatchPolicy{
		// The name sorts before the policy that the suite creates when STORE is set.
		Name: "cross-namespace-secrets",
		Spec: watchv1alpha1.WatchPolicySpec{
			Kinds: []watchv1alpha1.KindSelector{{Kind: "Secret"}}, RequirableFrom: watchv1alpha1.RequirableFromCluster,
		},
	})
	env.Eventually("the function to receive the Secret", env.HasField(xr, "YQ==", "status", "value"))
}

func TestGrantAllowsComposingRBACObjects(t *testing.T) {
	env := newEnv(t)
	env.ExpectForbidden("roles")
	env.Grant(rbacv1.PolicyRule{
		APIGroups: []string{rbacv1.GroupName}, Resources: []string{"roles"},
		Verbs: []string{"get", "list", "watch", "create", "patch", "delete"},
	})
	env.StartOperator()
	env.ServeFunction("role", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		respond.Desire(rsp, "role", map[string]any{
			"apiVersion": rbacv1.SchemeGroupVersion.String(), "kind": "Role", "metadata": map[string]any{"name": "composed"},
		}, fnv1.Ready_READY_TRUE)
		return rsp, nil
	})
	kind := env.SharedKind(framework.Sample)
	env.CreateComposition(kind, framework.Step("role", nil))
	xr := env.CreateXR(kind, "xr", nil)
	env.WaitCondition(xr, "Synced", "True", "ReconcileSuccess")
	role := &rbacv1.Role{Namespace: env.Namespace, Name: "composed"}
	env.Must(env.Client.Get(t.Context(), client.ObjectKeyFromObject(role), role))
}
