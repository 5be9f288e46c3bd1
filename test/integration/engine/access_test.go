// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package engine_test

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
)

// These tests check that every read path records a dependency. Enqueuing only dependents relies on
// that.

func labeled(gvk schema.GroupVersionKind, namespace, pool string) dependency.Reference {
	return dependency.Reference{GVK: gvk, Namespace: namespace, Labels: map[string]string{"pool": pool}}
}

// readAndTrack simulates a successful reconcile that reads the references.
func (fx *fixture) readAndTrack(c *engine.Controller, xr types.NamespacedName, refs ...dependency.Reference) {
	fx.t.Helper()
	var required []dependency.Requirement
	for _, ref := range refs {
		informer := fx.require(c, xr, requires(ref))
		if ref.Name == "" {
			_, err := informer.ReadAll(fx.t.Context(), ref.Namespace, ref.Labels)
			must(fx.t, err)
		} else {
			_, err := informer.Read(fx.t.Context(), ref.Namespace, ref.Name)
			must(fx.t, err)
		}
		required = append(required, requires(ref))
	}
	c.Begin(xr).Track(nil, required)
	fx.flush(c, marker)
}

func TestSelectorMatchesLaterObjects(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, admin)
	ns := fx.namespace()
	c := fx.start("lister", secrets)
	fx.readAndTrack(c, someXR, labeled(configMaps, ns, "a"))
	later := fx.create(configMaps, ns, "later", nil)
	later.SetLabels(map[string]string{"pool": "a"})
	must(t, fx.client.Update(t.Context(), later)) // now matches the selector
	fx.expect(someXR)
	fx.create(configMaps, ns, "new", map[string]string{"pool": "a"})
	fx.expect(someXR)
}

func TestCreatingMissingObjectEnqueuesXR(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, admin)
	ns := fx.namespace()
	c := fx.start("misser", configMaps)
	xr := types.NamespacedName{Namespace: ns, Name: "xr"}
	for _, kind := range []schema.GroupVersionKind{configMaps, secrets} { // Full and OnDemand cache modes
		fx.readAndTrack(c, xr, named(kind, ns, "missing"))
		fx.create(kind, ns, "missing", nil)
		fx.expect(xr)
	}
}

// The object changes after the read but before the first call to Track.
func TestChangeDuringFirstReconcileIsNotMissed(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, admin)
	ns := fx.namespace()
	xr := types.NamespacedName{Namespace: ns, Name: "xr"}
	ref := named(secrets, ns, "read")
	secret := fx.create(secrets, ns, "read", nil)
	fx.write(secret, "value", "b2xk")
	var seen atomic.Value
	fx.startWith("changed", configMaps, func(c *engine.Controller, name types.NamespacedName) {
		if name != xr {
			return
		}
		r := c.Begin(xr)
		informer, err := r.Require(t.Context(), requires(ref))
		if err != nil {
			return // enqueued again after the sync
		}
		value := read(t, informer, ref, "value")
		if seen.Swap(value) == nil {
			fx.write(secret, "value", "bmV3")
		}
		r.Track(nil, []dependency.Requirement{requires(ref)})
	})
	fx.create(configMaps, ns, "xr", nil)
	fx.eventually(func() bool { return seen.Load() == "bmV3" }, func() string { return "the XR did not see the update" })
}

// The second XR gets a cache hit for the Secret that the first one fetched.
func TestCacheHitRecordsDependency(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, admin)
	ns := fx.namespace()
	c := fx.start("readers", configMaps)
	first, second := types.NamespacedName{Namespace: ns, Name: "first"}, types.NamespacedName{Namespace: ns, Name: "second"}
	secret := fx.create(secrets, ns, "shared", nil)
	ref := named(secrets, ns, "shared")
	fx.readAndTrack(c, first, ref)
	fx.readAndTrack(c, second, ref)
	if reads := fx.require(c, second, requires(ref)).Usage().Reads; reads.Requests != 1 || reads.Hits != 1 {
		t.Errorf("got reads %+v, want one request and one hit", reads)
	}
	fx.write(secret, "value", "YQ==")
	fx.expect(first, second)
}

// An XR depends on the selector, not on the objects that it matched.
func TestSelectorDependencyRespectsNamespace(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, admin)
	ns, otherNS := fx.namespace(), fx.namespace()
	c := fx.start("selectors", secrets)
	pool := ns // unique to this test
	fx.create(configMaps, ns, "first", map[string]string{"pool": pool})
	fx.readAndTrack(c, someXR, labeled(configMaps, "", pool))
	fx.readAndTrack(c, otherXR, labeled(configMaps, ns, pool))
	fx.create(configMaps, otherNS, "second", map[string]string{"pool": pool})
	fx.expect(someXR)
	for _, reconciled := range fx.flush(c, marker) {
		if reconciled == otherXR {
			t.Error("a namespaced selector matched an event in another namespace")
		}
	}
	fx.create(configMaps, ns, "third", map[string]string{"pool": pool, "more": "yes"})
	fx.expect(someXR, otherXR)
}

func TestEventEnqueuesDependentsOfOldObject(t *testing.T) {
	t.Parallel()
	o := &outage{resource: "configmaps", responder: status(http.StatusGone)}
	fx := newFixture(t, o.config())
	t.Cleanup(o.begin)
	ns := fx.namespace()
	c := fx.start("formers", secrets)
	obj := fx.create(configMaps, ns, "moved", map[string]string{"pool": "a"})
	fx.readAndTrack(c, someXR, labeled(configMaps, ns, "a"))
	fx.readAndTrack(c, otherXR, labeled(configMaps, ns, "b"))
	obj.SetLabels(map[string]string{"pool": "b"})
	must(t, fx.client.Update(t.Context(), obj))
	fx.expect(someXR, otherXR)
	fx.flush(c, marker)

	must(t, fx.client.Delete(t.Context(), obj))
	fx.expect(otherXR)
	fx.flush(c, marker)

	obj = fx.create(configMaps, ns, "missed", map[string]string{"pool": "b"})
	fx.expect(otherXR)
	fx.flush(c, marker)
	o.begin() // the watch misses the deletion event
	must(t, fx.client.Delete(t.Context(), obj))
	o.awaitRequest(t)
	o.end()
	fx.expect(otherXR)
}

// An object outside the policy's selection may exist, so it must not be reported as absent.
func TestReadOutsidePolicySelectionIsForbidden(t *testing.T) {
	fx := newFixture(t, admin)
	ns := fx.namespace()
	c := fx.start("narrow", secrets)
	fx.setPolicy(&store.Policy{Name: "pools", Selection: store.Selection{Labels: map[string]string{"pool": "a"}}, Mode: store.Full})
	fx.create(configMaps, ns, "inside", map[string]string{"pool": "a", "zone": "x"})
	fx.create(configMaps, ns, "outside", map[string]string{"zone": "x"})
	fx.readAndTrack(c, someXR, labeled(configMaps, ns, "a"), named(configMaps, ns, "inside"))
	informer := fx.require(c, someXR, requires(labeled(configMaps, ns, "a")))
	for _, obj := range informer.List("", nil) {
		if obj.GetLabels()["pool"] != "a" {
			t.Errorf("%s is cached but does not match the policy's selector", obj.GetName())
		}
	}
	_, errOutside := informer.Read(t.Context(), ns, "outside")
	_, errZone := informer.ReadAll(t.Context(), ns, map[string]string{"zone": "x"})
	_, errComposed := c.Begin(someXR).Depend(t.Context(), named(configMaps, ns, "composed"))
	for _, err := range []error{errOutside, errZone, errComposed} {
		assertForbidden(t, err, `WatchPolicy "pools"`, "with labels pool=a")
	}

	fx.readAndTrack(c, otherXR, labeled(configMaps, ns, "a"))
	outside := object(configMaps, ns, "outside")
	outside.SetLabels(map[string]string{"pool": "a"})
	must(t, fx.client.Update(t.Context(), outside))
	// The start of the watch can also enqueue the XR. The update must then cause another reconcile.
	fx.expect(otherXR)
	for informer.Get(ns, "outside") == nil {
		fx.expect(otherXR)
	}
	if obj, err := informer.Read(t.Context(), ns, "outside"); obj == nil || err != nil {
		t.Errorf("got %v, error %v; want the newly selected object", obj, err)
	}
}

func TestNamespacedPolicyNeedsOnlyRoles(t *testing.T) {
	cfg, grant := newUser(t, "tenant")
	fx := newFixture(t, cfg)
	grant("coordination.k8s.io", "leases", "list", "watch")
	allowed, alsoAllowed, closed := fx.namespace(), fx.namespace(), fx.namespace()
	for _, ns := range []string{allowed, alsoAllowed} {
		fx.permit(cfg.Impersonate.UserName, ns, "secrets", "get", "list", "watch")
	}
	fx.engine.SetPolicies(store.NewPolicies([]store.Rule{{Kind: secrets.Kind, Policy: &store.Policy{
		Name: "tenants", Selection: store.Selection{Namespaces: []string{allowed, alsoAllowed}}, Mode: store.OnDemand, CacheBytes: store.DefaultCacheBytes,
	}}}))
	c := fx.start("tenants", leases)
	for i, ns := range []string{allowed, alsoAllowed} {
		ref := named(secrets, ns, "login")
		xr := []types.NamespacedName{someXR, otherXR}[i]
		fx.readAndTrack(c, xr, ref)
		secret := fx.create(secrets, ns, "login", nil)
		fx.expect(xr)
		fx.write(secret, "value", "YQ==")
		fx.expect(xr)
		if got := read(t, fx.require(c, xr, requires(ref)), ref, "value"); got != "YQ==" {
			t.Errorf("the Secret in %s has unexpected value %q", ns, got)
		}
	}
	informer := fx.require(c, someXR, requires(named(secrets, closed, "login")))
	_, err := informer.Read(t.Context(), closed, "login")
	assertForbidden(t, err, `WatchPolicy "tenants"`, allowed, alsoAllowed)
	_, err = informer.ReadAll(t.Context(), "", map[string]string{"pool": "a"})
	assertForbidden(t, err, `WatchPolicy "tenants"`)
	if all := informer.List("", nil); len(all) != 2 {
		t.Errorf("got %d cached Secrets, want 2", len(all))
	}
}

// A reconcile that waits for a new informer may already have read from the old one.
func TestChangeDuringInformerReplacementIsNotMissed(t *testing.T) {
	fx := newFixture(t, admin)
	ns := fx.namespace()
	xr := types.NamespacedName{Namespace: ns, Name: "xr"}
	first, second := named(configMaps, ns, "first"), named(configMaps, ns, "second")
	obj := fx.create(configMaps, ns, "first", nil)
	fx.write(obj, "value", "old")
	fx.create(configMaps, ns, "second", nil)
	var seen atomic.Value
	isFirst := true
	fx.startWith("waiter", secrets, func(c *engine.Controller, name types.NamespacedName) {
		if name != xr {
			return
		}
		r := c.Begin(xr)
		informer, err := r.Require(t.Context(), requires(first))
		if err != nil {
			return // enqueued again after the sync
		}
		value := read(t, informer, first, "value")
		if isFirst {
			isFirst = false
			fx.setPolicy(&store.Policy{Mode: store.Projected, CacheBytes: store.DefaultCacheBytes})
			fx.waitForState(configMaps, watch.Starting)
			if tracked := r.TrackedObjects(); len(tracked) != 1 {
				t.Errorf("got tracked objects %v during the replacement, want %s", tracked, first)
			}
			fx.write(obj, "value", "new")
		}
		if _, err := r.Require(t.Context(), requires(second)); err != nil {
			r.Fail()
			return
		}
		r.Track(nil, []dependency.Requirement{requires(first), requires(second)})
		seen.Store(value)
	})
	fx.create(secrets, ns, "xr", nil)
	fx.eventually(func() bool { return seen.Load() == "new" }, func() string { return "the XR did not see the update" })
}

func TestForbiddenNamespaceDoesNotAffectOthers(t *testing.T) {
	cfg, grant := newUser(t, "closed")
	fx := newFixture(t, cfg, func(c *engine.Config) { c.Timing.Watch = 2 * time.Second })
	grant("coordination.k8s.io", "leases", "list", "watch")
	open, closing, closed := fx.namespace(), fx.namespace(), fx.namespace()
	for _, ns := range []string{open, closing} {
		fx.permit(cfg.Impersonate.UserName, ns, "secrets", "get", "list", "watch")
	}
	fx.engine.SetPolicies(store.NewPolicies([]store.Rule{{Kind: secrets.Kind, Policy: &store.Policy{
		Name: "tenants", Selection: store.Selection{Namespaces: []string{open, closing, closed}}, Mode: store.OnDemand, CacheBytes: store.DefaultCacheBytes,
	}}}))
	c := fx.start("tenants", leases)
	fx.create(secrets, open, "login", nil)
	fx.create(secrets, closing, "login", nil)
	fx.create(secrets, closed, "login", nil)
	fx.readAndTrack(c, someXR, named(secrets, open, "login"), named(secrets, closing, "login"))
	informer := fx.require(c, someXR, requires(named(secrets, closed, "login")))
	_, err := informer.Read(t.Context(), closed, "login")
	assertForbidden(t, err, "forbidden to watch secrets", closed, `WatchPolicy "tenants"`, "Role")

	must(t, fx.client.Delete(t.Context(), &rbacv1.RoleBinding{ObjectMeta: metav1.ObjectMeta{Namespace: closing, Name: "secrets"}}))
	fx.eventually(func() bool {
		_, err = informer.Read(t.Context(), closing, "login")
		return apierrors.IsForbidden(err) && strings.Contains(err.Error(), "Role there")
	}, func() string { return "reads still succeed after access was revoked" })
	fx.expect(someXR)
	if obj, err := informer.Read(t.Context(), open, "login"); obj == nil || err != nil {
		t.Errorf("got %v, error %v; want the Secret in the accessible namespace", obj, err)
	}
	fx.waitForState(secrets, watch.Active)

	fx.waitIdle(c) // an earlier reconcile must not satisfy the next expect
	fx.permit(cfg.Impersonate.UserName, closed, "secrets", "get", "list", "watch")
	fx.expect(someXR)
	if obj, err := informer.Read(t.Context(), closed, "login"); obj == nil || err != nil {
		t.Errorf("got %v, error %v; want the Secret after access was granted", obj, err)
	}
}

func TestLargeSelectionStaysInNamespace(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, admin)
	ns, otherNS := fx.namespace(), fx.namespace()
	const count = 9 // enough to trigger a list instead of gets
	for i := range count {
		fx.create(secrets, ns, "secret-"+strconv.Itoa(i), map[string]string{"pool": ns})
	}
	fx.create(secrets, otherNS, "other", map[string]string{"pool": ns})
	ref, xr := labeled(secrets, ns, ns), types.NamespacedName{Namespace: ns, Name: "xr"}
	found, err := fx.require(fx.start("many", configMaps), xr, requires(ref)).ReadAll(t.Context(), ns, ref.Labels)
	if err != nil || len(found) != count {
		t.Errorf("got %d Secrets, want %d; error %v", len(found), count, err)
	}
}

// permit grants a user verbs in a namespace and waits for the grant to take effect.
func (fx *fixture) permit(user, namespace, resource string, verbs ...string) {
	fx.t.Helper()
	role := &rbacv1.Role{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: resource},
		Rules:      []rbacv1.PolicyRule{{APIGroups: []string{""}, Resources: []string{resource}, Verbs: verbs}},
	}
	must(fx.t, fx.client.Create(fx.t.Context(), role))
	must(fx.t, fx.client.Create(fx.t.Context(), &rbacv1.RoleBinding{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: resource},
		Subjects:   []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: user}},
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: resource},
	}))
	fx.eventually(func() bool {
		review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
			User: user, ResourceAttributes: &authorizationv1.ResourceAttributes{Namespace: namespace, Verb: verbs[0], Resource: resource},
		}}
		must(fx.t, fx.client.Create(fx.t.Context(), review))
		return review.Status.Allowed
	}, func() string { return fmt.Sprintf("%s cannot %s %s in %s", user, verbs[0], resource, namespace) })
}

// assertForbidden checks that err is Forbidden and contains each substring.
func assertForbidden(t *testing.T, err error, wantText ...string) {
	t.Helper()
	if !apierrors.IsForbidden(err) {
		t.Errorf("got error %v, want Forbidden", err)
		return
	}
	for _, substr := range wantText {
		if !strings.Contains(err.Error(), substr) {
			t.Errorf("the error lacks %q: %v", substr, err)
		}
	}
}
