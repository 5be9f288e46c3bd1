// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package integration

import (
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
)

func TestRolloutOfARoleAndItsBindingFinishesWithWaivedPreviews(t *testing.T) {
	env := newReleaseEnv(t, buckettest.CacheKind)
	env.Grant(rbacv1.PolicyRule{
		APIGroups: []string{rbacv1.GroupName}, Resources: []string{"roles", "rolebindings"},
		Verbs: []string{"get", "list", "watch", "create", "update", "patch", "delete"},
	})
	env.WaitAllowed("patch", rbacv1.GroupName, "rolebindings")
	env.composition("main", versionLine("a"))
	env.start()
	// The binding can be applied before its Role, and then needs a retry.
	env.Govern(oneCanary + ", settlingTime: 5s")
	const common = `apiVersion: rbac.authorization.k8s.io/v1, metadata: {name: {{xr "metadata.name"}} }`
	env.release(versionLine("a"), `access: {kind: Role, `+common+`}`,
		`binding: {kind: RoleBinding, `+common+`, roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{xr "metadata.name"}} }}`)
	env.expectUpdated(0, v1alpha1.ReasonTooManyFailures, "--waive-previews")
	env.Promote(func(a *v1alpha1.RolloutApproval) { a.WaivePreviews = true })
	env.expectUpdated(2, v1alpha1.ReasonRolloutComplete)
	env.WaitUID(env.Object(rbacv1.SchemeGroupVersion.WithKind("RoleBinding"), "db-1"))
}
