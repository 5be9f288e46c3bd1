// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package engine_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/test/framework/enginetest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

func TestNamespacedPolicyNeedsOnlyRoles(t *testing.T) {
	label.Mark(t, label.Safety)
	cfg, grant := newUser(t, "tenant")
	fx := enginetest.New(t, cfg)
	grant("coordination.k8s.io", "leases", "list", "watch")
	allowed, alsoAllowed, closed := fx.Namespace(), fx.Namespace(), fx.Namespace()
	for _, ns := range []string{allowed, alsoAllowed} {
		permit(fx, cfg.Impersonate.UserName, ns, "secrets", "get", "list", "watch")
	}
	fx.Engine.SetPolicies(store.NewPolicies([]store.Rule{{Kind: secrets.Kind, Policy: &store.Policy{
		Name: "tenants", Selection: store.Selection{Namespaces: []string{allowed, alsoAllowed}}, Mode: store.OnDemand, CacheBytes: store.DefaultCacheBytes,
	}}}))
	c := fx.Start("tenants", leases)
	for i, ns := range []string{allowed, alsoAllowed} {
		ref := named(secrets, ns, "login")
		xr := []types.NamespacedName{someXR, otherXR}[i]
		fx.ReadAndTrack(c, xr, ref)
		secret := fx.Create(secrets, ns, "login", nil)
		fx.Expect(xr)
		fx.Write(secret, "value", "YQ==")
		fx.Expect(xr)
		if got := enginetest.Read(t, fx.Require(c, xr, requires(ref)), ref, "value"); got != "YQ==" {
			t.Errorf("the Secret in %s has unexpected value %q", ns, got)
		}
	}
	informer := fx.Require(c, someXR, requires(named(secrets, closed, "login")))
	_, err := informer.Read(t.Context(), closed, "login")
	enginetest.AssertForbidden(t, err, `WatchPolicy "tenants"`, allowed, alsoAllowed)
	_, err = informer.ReadAll(t.Context(), "", map[string]string{"pool": "a"}, nil)
	enginetest.AssertForbidden(t, err, `WatchPolicy "tenants"`)
	if all := informer.List("", nil); len(all) != 2 {
		t.Errorf("got %d cached Secrets, want 2", len(all))
	}
}

func TestForbiddenNamespaceDoesNotAffectOthers(t *testing.T) {
	label.Mark(t, label.Safety)
	cfg, grant := newUser(t, "closed")
	fx := enginetest.New(t, cfg, func(c *engine.Config) { c.Timing.Watch = 2 * time.Second })
	grant("coordination.k8s.io", "leases", "list", "watch")
	open, closing, closed := fx.Namespace(), fx.Namespace(), fx.Namespace()
	for _, ns := range []string{open, closing} {
		permit(fx, cfg.Impersonate.UserName, ns, "secrets", "get", "list", "watch")
	}
	fx.Engine.SetPolicies(store.NewPolicies([]store.Rule{{Kind: secrets.Kind, Policy: &store.Policy{
		Name: "tenants", Selection: store.Selection{Namespaces: []string{open, closing, closed}}, Mode: store.OnDemand, CacheBytes: store.DefaultCacheBytes,
	}}}))
	c := fx.Start("tenants", leases)
	fx.Create(secrets, open, "login", nil)
	fx.Create(secrets, closing, "login", nil)
	fx.Create(secrets, closed, "login", nil)
	fx.ReadAndTrack(c, someXR, named(secrets, open, "login"), named(secrets, closing, "login"))
	informer := fx.Require(c, someXR, requires(named(secrets, closed, "login")))
	_, err := informer.Read(t.Context(), closed, "login")
	enginetest.AssertForbidden(t, err, "forbidden to watch secrets", closed, `WatchPolicy "tenants"`, "Role")

	must(t, fx.Client.Delete(t.Context(), &rbacv1.RoleBinding{Namespace: closing, Name: "secrets"}))
	fx.Eventually(func() bool {
		_, err = informer.Read(t.Context(), closing, "login")
		return apierrors.IsForbidden(err) && strings.Contains(err.Error(), "Role there")
	}, func() string { return "reads still succeed after access was revoked" })
	fx.Expect(someXR)
	if obj, err := informer.Read(t.Context(), open, "login"); obj == nil || err != nil {
		t.Errorf("got %v, error %v; want the Secret in the accessible namespace", obj, err)
	}
	fx.WaitForState(secrets, watch.Active)

	fx.WaitIdle(c) // an earlier reconcile must not satisfy the next expect
	permit(fx, cfg.Impersonate.UserName, closed, "secrets", "get", "list", "watch")
	fx.Expect(someXR)
	if obj, err := informer.Read(t.Context(), closed, "login"); obj == nil || err != nil {
		t.Errorf("got %v, error %v; want the Secret after access was granted", obj, err)
	}
}

// permit grants a user verbs in a namespace and waits for the grant to take effect.
func permit(fx *enginetest.Fixture, user, namespace, resource string, verbs ...string) {
	fx.T.Helper()
	role := &rbacv1.Role{
		Namespace: namespace, Name: resource,
		Rules: []rbacv1.PolicyRule{{APIGroups: []string{""}, Resources: []string{resource}, Verbs: verbs}},
	}
	must(fx.T, fx.Client.Create(fx.T.Context(), role))
	must(fx.T, fx.Client.Create(fx.T.Context(), &rbacv1.RoleBinding{
		Namespace: namespace, Name: resource,
		Subjects: []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: user}},
		RoleRef:  rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: resource},
	}))
	fx.Eventually(func() bool {
		review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
			User: user, ResourceAttributes: &authorizationv1.ResourceAttributes{Namespace: namespace, Verb: verbs[0], Resource: resource},
		}}
		must(fx.T, fx.Client.Create(fx.T.Context(), review))
		return review.Status.Allowed
	}, func() string { return fmt.Sprintf("%s cannot %s %s in %s", user, verbs[0], resource, namespace) })
}

// newUser returns the config of a user who can only get CRDs, and a function that grants more
// permissions.
func newUser(t *testing.T, user string) (cfg *rest.Config, grant func(group, resource string, verbs ...string) (revoke func())) {
	t.Helper()
	c := enginetest.NewClient(t, admin)
	user = fmt.Sprintf("%s-%d", user, time.Now().UnixNano())
	cfg = rest.CopyConfig(admin)
	cfg.Impersonate.UserName = user
	grant = func(group, resource string, verbs ...string) func() {
		t.Helper()
		role := &rbacv1.ClusterRole{GenerateName: user + "-", Rules: []rbacv1.PolicyRule{
			{APIGroups: []string{group}, Resources: []string{resource}, Verbs: verbs},
		}}
		must(t, c.Create(t.Context(), role))
		binding := &rbacv1.ClusterRoleBinding{
			Name:     role.Name,
			Subjects: []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: user}},
			RoleRef:  rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: role.Name},
		}
		must(t, c.Create(t.Context(), binding))
		return func() {
			t.Helper()
			must(t, c.Delete(t.Context(), binding))
			must(t, c.Delete(t.Context(), role))
		}
	}
	grant("apiextensions.k8s.io", "customresourcedefinitions", "get")
	return cfg, grant
}

// The error names the verb, the kind and the missing rule. Other kinds are unaffected, and
// the watch recovers after the grant.
func TestForbiddenWatchIsReportedAndRecovers(t *testing.T) {
	cfg, grant := newUser(t, "a7")
	fx := enginetest.New(t, cfg)
	grant("coordination.k8s.io", "leases", "list", "watch")
	ns := fx.Namespace()
	c := fx.Start("xrs", leases)
	fx.WaitForState(leases, watch.Active)

	const rule = "add {apiGroups: [\"\"], resources: [configmaps], verbs: [get, list, watch]}"
	_ = fx.RequireError(c, someXR, requires(named(configMaps, ns, "a")))
	for range 3 {
		_, err := c.Begin(someXR).Require(t.Context(), requires(named(configMaps, ns, "a")))
		assertWatchForbidden(t, err, "list", `kind "ConfigMap" of v1`, rule)
		c.Begin(someXR).Fail()
	}
	fx.Require(c, otherXR, requires(named(leases, ns, "b")))
	fx.Create(leases, ns, "b", nil)
	fx.Expect(otherXR)
	fx.Flush(c, marker)

	grant("", "configmaps", "list")
	fx.Expect(someXR)
	assertWatchForbidden(t, fx.RequireError(c, someXR, requires(named(configMaps, ns, "a"))), "watch", rule)
	grant("", "configmaps", "watch")
	fx.Expect(someXR)
	fx.WaitForState(configMaps, watch.Active)
}

func assertWatchForbidden(t *testing.T, err error, verb string, wantText ...string) {
	t.Helper()
	var watchErr *apierror.WatchError
	if !errors.As(err, &watchErr) || watchErr.State != watch.Forbidden {
		t.Fatalf("got %v, want a WatchError in state Forbidden", err)
	}
	for _, substr := range append(wantText, "the operator is forbidden to "+verb+" it") {
		if !strings.Contains(err.Error(), substr) {
			t.Errorf("the error lacks %q: %v", substr, err)
		}
	}
}

// The API server authorizes a watch only when it starts.
func TestRevocationIsDetectedOnWatchRenewal(t *testing.T) {
	t.Parallel()
	cfg, grant := newUser(t, "revoked")
	fx := enginetest.New(t, cfg, func(c *engine.Config) { c.Timing = store.Timing{Watch: 4 * time.Second} })
	grant("coordination.k8s.io", "leases", "list", "watch")
	revoke := grant("", "configmaps", "list", "watch")
	c := fx.Start("xrs", leases)
	_, _ = c.Begin(someXR).Require(t.Context(), requires(named(configMaps, "default", "a")))
	fx.WaitForState(configMaps, watch.Active)
	fx.Flush(c, marker)

	revoke()
	fx.WaitForState(configMaps, watch.Forbidden)
	fx.Expect(someXR)
	grant("", "configmaps", "list", "watch")
	fx.Engine.RBACChanged()
	fx.WaitForState(configMaps, watch.Active)
	fx.Expect(someXR)
}
