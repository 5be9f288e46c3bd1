// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/releasetest"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
)

func TestRolloutOfARoleAndItsBindingFinishesWithWaivedPreviews(t *testing.T) {
	env := releasetest.New(t, buckettest.CacheKind)
	env.Grant(rbacv1.PolicyRule{
		APIGroups: []string{rbacv1.GroupName}, Resources: []string{"roles", "rolebindings"},
		Verbs: []string{"get", "list", "watch", "create", "update", "patch", "delete"},
	})
	env.WaitAllowed("patch", rbacv1.GroupName, "rolebindings")
	env.DefineTemplate("main", releasetest.VersionLine("a"))
	env.Start()
	// The binding can be applied before its Role, and then needs a retry.
	env.Govern(rollouttest.OneCanary + ", settlingTime: 5s")
	const common = `apiVersion: rbac.authorization.k8s.io/v1, metadata: {name: {{xr "metadata.name"}} }`
	env.Release(releasetest.VersionLine("a"), `access: {kind: Role, `+common+`}`,
		`binding: {kind: RoleBinding, `+common+`, roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{xr "metadata.name"}} }}`)
	env.ExpectUpdated(0, v1alpha1.ReasonTooManyFailures, "--waive-previews")
	env.Promote(func(a *v1alpha1.RolloutApproval) { a.WaivePreviews = true })
	env.ExpectUpdated(2, v1alpha1.ReasonRolloutComplete)
	env.WaitUID(env.Object(rbacv1.SchemeGroupVersion.WithKind("RoleBinding"), "db-1"))
}
