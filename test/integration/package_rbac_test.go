// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	eventsv1 "k8s.io/api/events/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

func waitRoleWarning(env *framework.Env, revision pkgv1.Revision, text string) {
	env.T.Helper()
	env.Eventually("a warning about "+text, func() (bool, string) {
		events := &eventsv1.EventList{}
		env.Must(env.Client.List(env.T.Context(), events, client.MatchingFields{"regarding.name": revision.GetName(), "reason": "ApplyClusterRoles"}))
		return slices.ContainsFunc(events.Items, func(e eventsv1.Event) bool {
			return e.Type == "Warning" && strings.Contains(e.Note, text)
		}), fmt.Sprint(events.Items)
	})
}

func TestFamilySharesAccessWithinOneOrganization(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.Parallel(t)
	r, group := registry.New(t), pkgtest.Group(env)
	first := pkgtest.WaitEstablished(env, pkgtest.InstallFamilyMember(env, r, "acme/storage", registry.CRD(group, "Bucket")))
	env.Eventually("access to its own kind", pkgtest.ProviderAccessIs(env, true, first, "watch", "buckets."+group))

	for _, outsider := range []pkgv1.Package{
		pkgtest.InstallFamilyMember(env, r, "acme-fork/base", registry.CRD("org."+group, "ProviderConfig")),
		pkgtest.InstallFamilyMember(env, registry.New(t), "acme/elsewhere", registry.CRD("host."+group, "ProviderConfig")),
	} {
		revision := pkgtest.WaitEstablished(env, outsider)
		waitRoleWarning(env, first, outsider.CommonSpec().Package)
		env.Eventually("the outsider's binding", pkgtest.ProviderAccessIs(env, true, revision, "get", "secrets"))
		env.Consistently("the outsider has no access", 0, pkgtest.ProviderAccessIs(env, false, revision, "get", "buckets."+group))
	}

	base := pkgtest.InstallFamilyMember(env, r, "acme/base", registry.CRD(group, "ProviderConfig"))
	env.Eventually("the role to grow", pkgtest.ProviderAccessIs(env, true, first, "get", "providerconfigs."+group))
	for _, resource := range []string{"providerconfigs.org." + group, "providerconfigs.host." + group} {
		env.Consistently("the role excludes outsiders", 0, pkgtest.ProviderAccessIs(env, false, first, "get", resource))
	}
	env.Delete(base)
	env.Eventually("the role to shrink", pkgtest.ProviderAccessIs(env, false, first, "get", "providerconfigs."+group))
}

func TestProviderRolesExcludeKubernetesGroups(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.Parallel(t)
	group := pkgtest.Group(env)
	reserved := registry.CRD(env.Namespace+".k8s.io", "ProviderConfig")
	reserved.Annotations = map[string]string{"api-approved.kubernetes.io": "unapproved"}
	revision := pkgtest.WaitEstablished(env, pkgtest.InstallFamilyMember(env, registry.New(t), "acme/storage", registry.CRD(group, "Bucket"), reserved))
	waitRoleWarning(env, revision, reserved.Name)

	rule := func(groups, resources, verbs string) rbacv1.PolicyRule {
		return rbacv1.PolicyRule{APIGroups: strings.Split(groups, ","), Resources: strings.Split(resources, ","), Verbs: strings.Split(verbs, ",")}
	}
	const buckets, to = "buckets,buckets/status", "rbac.crossplane.io/aggregate-to-"
	for name, want := range map[string]struct {
		labels map[string]string
		rules  []rbacv1.PolicyRule
	}{
		"aggregate-to-edit": {map[string]string{to + "crossplane": "true", to + "admin": "true", to + "edit": "true"}, []rbacv1.PolicyRule{rule(group, buckets, "*")}},
		"aggregate-to-view": {map[string]string{to + "view": "true"}, []rbacv1.PolicyRule{rule(group, buckets, "get,list,watch")}},
		"system": {map[string]string{"rbac.crossplane.io/system": revision.GetName()}, []rbacv1.PolicyRule{
			rule(group, buckets, "get,list,watch,update,patch,create"),
			rule(group, "*/finalizers", "update"),
			rule(",coordination.k8s.io", "secrets,configmaps,events,leases", "*"),
			rule("apiextensions.k8s.io", "customresourcedefinitions", "get,list,watch"),
		}},
	} {
		role := pkgtest.WaitProviderRole(env, revision, name)
		delete(role.Labels, "app.kubernetes.io/managed-by")
		if diff := cmp.Diff(want.labels, role.Labels) + cmp.Diff(want.rules, role.Rules); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
		if !metav1.IsControlledBy(role, revision) {
			t.Errorf("%s has owners %v, want the revision as controller", name, role.OwnerReferences)
		}
	}
	env.WaitAllowed("delete", group, "buckets")
}
