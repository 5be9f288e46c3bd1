// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package packages

import (
	"fmt"
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"

	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

func TestRestartedRBACManagerWritesOnlyWhatChanged(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.New(t)
	startOperator(env)
	group := pkgtest.Group(env)
	revision := pkgtest.WaitEstablished(env, pkgtest.InstallFamilyMember(env, registry.New(t), "acme/storage", registry.CRD(group, "Bucket")))
	env.Eventually("the binding", pkgtest.ProviderAccessIs(env, true, revision, "watch", "buckets."+group))
	system := pkgtest.WaitProviderRole(env, revision, "system")
	pkgtest.WaitProviderRole(env, revision, "aggregate-to-view")

	// The binding is written last in a reconcile, so its repair marks the end of one.
	env.Must(env.Cluster.StopRBACManager())
	binding := &rbacv1.ClusterRoleBinding{Name: system.Name}
	subjects := env.Field(binding, "subjects")
	framework.Update(env, binding, func(b *rbacv1.ClusterRoleBinding) {
		b.OwnerReferences, b.Subjects = nil, append(b.Subjects, rbacv1.Subject{Kind: "User", Name: "intruder"})
	})
	log, err := env.AuditLog.FromNow()
	env.Must(env.Cluster.RestartRBACManager(t.Context()))
	env.Must(err)
	env.Eventually("the subjects to be restored", env.HasField(binding, subjects, "subjects"))
	if !metav1.IsControlledBy(env.Get(binding), revision) {
		t.Error("the binding was not adopted")
	}
	env.Eventually("exactly one write", func() (bool, string) {
		writes, err := log.Entries(func(e *auditv1.Event) bool {
			return strings.HasSuffix(e.User.Username, installation.RBACManagerServiceAccount) && e.ObjectRef != nil &&
				e.ObjectRef.APIGroup == rbacv1.GroupName && strings.Contains(e.ObjectRef.Name, revision.GetName()) && e.ResponseStatus.Code < 300
		})
		env.Must(err)
		return len(writes) == 1, fmt.Sprint(writes)
	})
}
