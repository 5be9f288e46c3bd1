// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package engine_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
)

// newUser returns the config of a user who can only get CRDs, and a function that grants more
// permissions.
func newUser(t *testing.T, user string) (cfg *rest.Config, grant func(group, resource string, verbs ...string) (revoke func())) {
	t.Helper()
	c := newClient(t)
	user = fmt.Sprintf("%s-%d", user, time.Now().UnixNano())
	cfg = rest.CopyConfig(admin)
	cfg.Impersonate.UserName = user
	grant = func(group, resource string, verbs ...string) func() {
		t.Helper()
		role := &rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{GenerateName: user + "-"}, Rules: []rbacv1.PolicyRule{
			{APIGroups: []string{group}, Resources: []string{resource}, Verbs: verbs},
		}}
		must(t, c.Create(t.Context(), role))
		binding := &rbacv1.ClusterRoleBinding{
			ObjectMeta: metav1.ObjectMeta{Name: role.Name},
			Subjects:   []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: user}},
			RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: role.Name},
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
	fx := newFixture(t, cfg)
	grant("coordination.k8s.io", "leases", "list", "watch")
	ns := fx.namespace()
	c := fx.start("xrs", leases)
	fx.waitForState(leases, watch.Active)

	const rule = "add {apiGroups: [\"\"], resources: [configmaps], verbs: [get, list, watch]}"
	_ = fx.requireError(c, someXR, requires(named(configMaps, ns, "a")))
	for range 3 {
		_, err := c.Begin(someXR).Require(t.Context(), requires(named(configMaps, ns, "a")))
		assertWatchForbidden(t, err, "list", `kind "ConfigMap" of v1`, rule)
		c.Begin(someXR).Fail()
	}
	fx.require(c, otherXR, requires(named(leases, ns, "b")))
	fx.create(leases, ns, "b", nil)
	fx.expect(otherXR)
	fx.flush(c, marker)

	grant("", "configmaps", "list")
	fx.expect(someXR)
	assertWatchForbidden(t, fx.requireError(c, someXR, requires(named(configMaps, ns, "a"))), "watch", rule)
	grant("", "configmaps", "watch")
	fx.expect(someXR)
	fx.waitForState(configMaps, watch.Active)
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
	fx := newFixture(t, cfg, func(c *engine.Config) { c.Timing = store.Timing{Watch: 4 * time.Second} })
	grant("coordination.k8s.io", "leases", "list", "watch")
	revoke := grant("", "configmaps", "list", "watch")
	c := fx.start("xrs", leases)
	_, _ = c.Begin(someXR).Require(t.Context(), requires(named(configMaps, "default", "a")))
	fx.waitForState(configMaps, watch.Active)
	fx.flush(c, marker)

	revoke()
	fx.waitForState(configMaps, watch.Forbidden)
	fx.expect(someXR)
	grant("", "configmaps", "list", "watch")
	fx.engine.RBACChanged()
	fx.waitForState(configMaps, watch.Active)
	fx.expect(someXR)
}

func TestRBACChangeRetriesForbiddenXR(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, admin)
	c := fx.start("xrs", leases)
	fx.waitForState(leases, watch.Active)
	c.Enqueue(someXR, otherXR)
	fx.expect(someXR, otherXR)

	c.Begin(someXR).Finish(engine.Outcome{Forbidden: true})
	fx.engine.RBACChanged()
	fx.expectOnly(c, someXR, otherXR)
	fx.engine.RBACChanged()
	if slices.Contains(fx.flush(c, marker), someXR) {
		t.Error("the XR was retried without a new Forbidden error")
	}
}

// A permission may be granted between the Forbidden response and the end of the reconcile.
func TestRBACChangeDuringReconcileRetriesForbiddenXR(t *testing.T) {
	fx := newFixture(t, admin)
	var refused sync.Once
	c := fx.startWith("xrs", leases, func(c *engine.Controller, xr types.NamespacedName) {
		if xr == someXR {
			refused.Do(func() {
				fx.engine.RBACChanged()
				c.Begin(xr).Finish(engine.Outcome{Forbidden: true})
			})
		}
	})
	fx.waitForState(leases, watch.Active)
	c.Enqueue(someXR)
	fx.expect(someXR)
	fx.expect(someXR)
	if slices.Contains(fx.flush(c, marker), someXR) {
		t.Error("the XR was retried without a new Forbidden error")
	}
}
