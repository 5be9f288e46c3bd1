// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package pkg_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	authorizationv1 "k8s.io/api/authorization/v1"
	eventsv1 "k8s.io/api/events/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

// installFamilyMember installs a provider of the test's family from a repository such as acme/base.
func installFamilyMember(env *framework.Env, r *registry.Registry, repository string, crds ...any) pkgv1.Package {
	env.T.Helper()
	meta := registry.Meta("Provider", map[string]any{"capabilities": []string{"SafeStart"}})
	meta["metadata"] = map[string]any{"name": "member", "labels": map[string]string{pkgv1.LabelProviderFamily: env.Namespace}}
	image := r.MustPush(env.T, repository+":v1.0.0", registry.Package(append(crds, meta)...))
	return installPackage(env, pkgv1.Providers, env.Namespace+"-"+pkgv1.DNSLabel(repository), image)
}

// providerAccessIs checks the API server's decision for the revision's ServiceAccount.
func providerAccessIs(env *framework.Env, allowed bool, revision pkgv1.Revision, verb, resource string) framework.Check {
	return func() (bool, string) {
		gr := schema.ParseGroupResource(resource)
		review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
			User:               "system:serviceaccount:" + installation.Namespace + ":" + revision.GetName(),
			ResourceAttributes: &authorizationv1.ResourceAttributes{Verb: verb, Group: gr.Group, Resource: gr.Resource},
		}}
		env.Must(env.Client.Create(env.T.Context(), review))
		return review.Status.Allowed == allowed, fmt.Sprintf("%s %s: %+v", verb, resource, review.Status)
	}
}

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

func waitProviderRole(env *framework.Env, revision pkgv1.Revision, name string) *rbacv1.ClusterRole {
	env.T.Helper()
	role := framework.ClusterRole("crossplane:provider:" + revision.GetName() + ":" + name)
	env.Eventually(role.Name, framework.Succeeds(func() error { return env.Client.Get(env.T.Context(), client.ObjectKeyFromObject(role), role) }))
	return role
}

func TestPK9FamilySharesAccessWithinOneOrganization(t *testing.T) {
	env := parallelEnv(t)
	r, group := registry.New(t), env.Namespace+".example.org"
	first := waitEstablished(env, installFamilyMember(env, r, "acme/storage", registry.CRD(group, "Bucket")))
	env.Eventually("access to its own kind", providerAccessIs(env, true, first, "watch", "buckets."+group))

	for _, outsider := range []pkgv1.Package{
		installFamilyMember(env, r, "acme-fork/base", registry.CRD("org."+group, "ProviderConfig")),
		installFamilyMember(env, registry.New(t), "acme/elsewhere", registry.CRD("host."+group, "ProviderConfig")),
	} {
		revision := waitEstablished(env, outsider)
		waitRoleWarning(env, first, outsider.CommonSpec().Package)
		env.Eventually("the outsider's binding", providerAccessIs(env, true, revision, "get", "secrets"))
		env.Consistently("the outsider has no access", 0, providerAccessIs(env, false, revision, "get", "buckets."+group))
	}

	base := installFamilyMember(env, r, "acme/base", registry.CRD(group, "ProviderConfig"))
	env.Eventually("the role to grow", providerAccessIs(env, true, first, "get", "providerconfigs."+group))
	for _, resource := range []string{"providerconfigs.org." + group, "providerconfigs.host." + group} {
		env.Consistently("the role excludes outsiders", 0, providerAccessIs(env, false, first, "get", resource))
	}
	env.Delete(base)
	env.Eventually("the role to shrink", providerAccessIs(env, false, first, "get", "providerconfigs."+group))
}

func TestProviderRolesExcludeKubernetesGroups(t *testing.T) {
	env := parallelEnv(t)
	group := env.Namespace + ".example.org"
	reserved := registry.CRD(env.Namespace+".k8s.io", "ProviderConfig")
	reserved.Annotations = map[string]string{"api-approved.kubernetes.io": "unapproved"}
	revision := waitEstablished(env, installFamilyMember(env, registry.New(t), "acme/storage", registry.CRD(group, "Bucket"), reserved))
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
		role := waitProviderRole(env, revision, name)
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

func TestRestartedRBACManagerWritesOnlyWhatChanged(t *testing.T) {
	env := serialEnv(t)
	startOperator(env)
	group := env.Namespace + ".example.org"
	revision := waitEstablished(env, installFamilyMember(env, registry.New(t), "acme/storage", registry.CRD(group, "Bucket")))
	env.Eventually("the binding", providerAccessIs(env, true, revision, "watch", "buckets."+group))
	system := waitProviderRole(env, revision, "system")
	waitProviderRole(env, revision, "aggregate-to-view")

	// The binding is written last in a reconcile, so its repair marks the end of one.
	env.Must(env.Cluster.StopRBACManager())
	binding := &rbacv1.ClusterRoleBinding{ObjectMeta: metav1.ObjectMeta{Name: system.Name}}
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
