// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine_test

import (
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
	"github.com/crosswatch-io/crosswatch/internal/xr/changefilter"
	"github.com/crosswatch-io/crosswatch/test/framework/enginetest"
)

func TestSecretsAreCachedOnDemand(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		fx := enginetest.New(t, admin)
		ns := fx.Namespace()
		c := fx.Start("readers", configMaps)
		xr := types.NamespacedName{Namespace: ns, Name: "xr"}
		secret := fx.Create(secrets, ns, "needed", nil)
		fx.Write(secret, "password", "YQ==")
		ref := named(secrets, ns, "needed")
		informer := fx.Require(c, xr, requires(ref))
		if cached := informer.Get(ns, "needed"); cached == nil || cached.Object["data"] != nil {
			t.Errorf("want the metadata only, got %v", cached)
		}
		for _, value := range []string{"YQ==", "Yg=="} {
			if secret.Object["data"].(map[string]any)["password"] != value {
				fx.Write(secret, "password", value)
				fx.Expect(xr) // only the resource version changed in the metadata
			}
			if got := enginetest.Read(t, informer, ref, "password"); got != value {
				t.Errorf("the password is %q, want %q", got, value)
			}
		}
		if informer.Usage().Reads.CachedBytes == 0 {
			t.Error("the fetched Secret was not cached")
		}
		fx.Write(secret, "password", "Yw==")
		fx.Expect(xr)
		if cached := informer.Usage().Reads.CachedBytes; cached != 0 {
			t.Errorf("%d bytes are still cached after the Secret was updated", cached)
		}
		enginetest.Read(t, informer, ref, "password")
		must(t, fx.Client.Delete(t.Context(), secret))
		fx.Expect(xr)
		if cached := informer.Usage().Reads.CachedBytes; cached != 0 {
			t.Errorf("%d bytes are still cached after the Secret was deleted", cached)
		}
	})
}

func TestIgnoredFieldDoesNotEnqueueXR(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		fx := enginetest.New(t, admin)
		changes, err := changefilter.New(nil, []string{".data.beat"})
		must(t, err)
		fx.SetPolicy(&store.Policy{Mode: store.Projected, CacheBytes: store.DefaultCacheBytes, Changes: changes})
		ns := fx.Namespace()
		c := fx.Start("calm", secrets)
		xr := types.NamespacedName{Namespace: ns, Name: "xr"}
		node := fx.Create(configMaps, ns, "node", nil)
		fx.Write(node, "beat", "none")
		ref := named(configMaps, ns, "node")
		informer := fx.Require(c, xr, requires(ref))
		fx.WaitIdle(c)

		for i := range 20 {
			fx.Write(node, "beat", strconv.Itoa(i))
		}
		fx.Eventually(func() bool { return informer.Get(ns, "node").GetResourceVersion() == node.GetResourceVersion() },
			func() string { return "the cache did not catch up" })
		for _, reconciled := range fx.Flush(c, types.NamespacedName{Namespace: ns, Name: "marker"}) {
			if reconciled == xr {
				t.Error("an ignored heartbeat enqueued the XR")
			}
		}
		fx.Write(node, "value", "a")
		fx.Expect(xr)
		if got := enginetest.Read(t, informer, ref, "beat"); got != "19" {
			t.Errorf("the XR sees heartbeat %q, want the last", got)
		}
	})
}

// The XR must see the last update in every cache mode and across mode changes.
func TestPolicyChangesMissNoUpdate(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		fx := enginetest.New(t, admin)
		ns := fx.Namespace()
		ref := named(configMaps, ns, "hot")
		var seen atomic.Value
		c := fx.StartWith("moved", secrets, func(c *engine.Controller, xr types.NamespacedName) {
			if xr.Namespace != ns || xr.Name != "xr" {
				return
			}
			r := c.Begin(xr)
			informer, err := r.Require(t.Context(), requires(ref))
			if err != nil {
				return // enqueued again after the sync
			}
			if obj, err := informer.Read(t.Context(), ref.Namespace, ref.Name); err == nil && obj != nil {
				value, _, _ := unstructured.NestedString(obj.Object, "data", "value")
				seen.Store(value)
			} else {
				c.Enqueue(xr)
			}
			r.Track(nil, []dependency.Requirement{requires(ref)})
		})
		hot := fx.Create(configMaps, ns, "hot", nil)
		fx.Create(secrets, ns, "xr", nil)
		fx.Require(c, types.NamespacedName{Namespace: ns, Name: "xr"}, requires(ref))
		value := 0
		for _, mode := range []store.Mode{store.OnDemand, store.Full, store.Projected, store.OnDemand, store.Projected, store.Full} {
			fx.SetPolicy(&store.Policy{Mode: mode, CacheBytes: store.DefaultCacheBytes})
			for range 10 {
				value++
				fx.Write(hot, "value", strconv.Itoa(value))
			}
			last := strconv.Itoa(value)
			fx.Eventually(func() bool { return seen.Load() == last }, func() string {
				return "after a change to " + string(mode) + ", the XR sees " + seen.Load().(string) + ", want " + last
			})
			fx.Eventually(func() bool { return fx.Engine.Watch(configMaps).Store == mode }, func() string {
				return "the ConfigMap cache mode is not " + string(mode)
			})
		}
	})
}

// Frequent changes are coalesced, and the last one is always reconciled.
func TestMinIntervalCoalescesChanges(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		const minInterval, changes = 500 * time.Millisecond, 30
		fx := enginetest.New(t, admin)
		fx.SetPolicy(&store.Policy{Mode: store.Full, MinInterval: minInterval})
		ns := fx.Namespace()
		ref := named(configMaps, ns, "hot")
		var runs atomic.Int64
		var seen atomic.Value
		c := fx.StartWith("paced", secrets, func(c *engine.Controller, xr types.NamespacedName) {
			r := c.Begin(xr)
			r.Cause()
			if xr.Namespace != ns || xr.Name != "xr" {
				return
			}
			if informer, err := r.Require(t.Context(), requires(ref)); err == nil {
				runs.Add(1)
				if obj := informer.Get(ref.Namespace, ref.Name); obj != nil {
					value, _, _ := unstructured.NestedString(obj.Object, "data", "value")
					seen.Store(value)
				}
			}
		})
		hot := fx.Create(configMaps, ns, "hot", nil)
		fx.Create(secrets, ns, "xr", nil)
		fx.Require(c, types.NamespacedName{Namespace: ns, Name: "xr"}, requires(ref))
		fx.Eventually(func() bool { return runs.Load() > 0 }, func() string { return "the XR was not reconciled" })

		began, before := time.Now(), runs.Load()
		for i := range changes {
			fx.Write(hot, "value", strconv.Itoa(i))
		}
		last := strconv.Itoa(changes - 1)
		fx.Eventually(func() bool { return seen.Load() == last }, func() string { return "the XR missed the last change" })
		limit := int64(time.Since(began)/minInterval) + 2 // the first change is not delayed
		if reconciled := runs.Load() - before; reconciled > limit {
			t.Errorf("got %d reconciles in %s, want at most %d", reconciled, time.Since(began), limit)
		}
	})
}

func TestNamespacedXRRequiresSecretsOnlyInOwnNamespace(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		fx := enginetest.New(t, admin)
		ns := fx.Namespace()
		c := fx.Start("curious", configMaps)
		from := func(source dependency.Source, namespace string) dependency.Requirement {
			r := requires(named(secrets, namespace, "a"))
			r.From = source
			return r
		}
		inside, cluster := types.NamespacedName{Namespace: ns, Name: "xr"}, types.NamespacedName{Name: "xr"}
		for _, tc := range []struct {
			reason  string
			xr      types.NamespacedName
			r       dependency.Requirement
			wantErr bool
		}{
			{reason: "Same namespace.", xr: inside, r: from(dependency.Resources, ns)},
			{reason: "Other namespace.", xr: inside, r: from(dependency.Resources, "default"), wantErr: true},
			{reason: "All namespaces.", xr: inside, r: from(dependency.ExtraResources, ""), wantErr: true},
			{reason: "Connection Secret named by a user.", xr: inside, r: from(dependency.Connection, "default"), wantErr: true},
			{reason: "Declared in the Composition.", xr: inside, r: from(dependency.Bootstrap, "default")},
			{reason: "Function credential.", xr: inside, r: from(dependency.Credential, "default")},
			{reason: "Cluster-scoped XR.", xr: cluster, r: from(dependency.Resources, "default")},
		} {
			var err error
			fx.Eventually(func() bool {
				_, err = c.Begin(tc.xr).Require(t.Context(), tc.r)
				return err == nil || !strings.Contains(err.Error(), "not complete yet")
			}, func() string { return err.Error() })
			if (err != nil) != tc.wantErr || err != nil && !strings.Contains(err.Error(), "requirableFrom: Cluster") {
				t.Errorf("%s Want an error: %t, got %v", tc.reason, tc.wantErr, err)
			}
		}
	})
}

func TestSelectorDoesNotApplyToXRKinds(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		fx := enginetest.New(t, admin)
		ns := fx.Namespace()
		fx.SetPolicy(&store.Policy{Name: "narrow", Mode: store.Full, Selection: store.Selection{Fields: map[string]string{"metadata.name": "other"}}})
		fx.Create(configMaps, ns, "xr", nil)
		fx.Create(configMaps, ns, "other", nil)
		informer := fx.Require(fx.Start("first", secrets), someXR, requires(named(configMaps, ns, "other")))
		if informer.Get(ns, "xr") != nil || informer.Get(ns, "other") == nil {
			t.Error("the policy does not select by a field")
		}
		fx.Start("second", configMaps) // its XRs are ConfigMaps
		fx.Expect(types.NamespacedName{Namespace: ns, Name: "xr"})
	})
}

// This engine has no controller for the XR kind, as when another shard owns it.
func TestFilterExemptsTheParentOfAnotherShardsXR(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		fx := enginetest.New(t, admin)
		crd := enginetest.NewCRD("Remote", apiextensionsv1.ClusterScoped, "v1")
		crd.Spec.Names.Categories = []string{"composite"}
		must(t, fx.Client.Create(t.Context(), crd))
		kind := enginetest.KindOf(crd, "v1")
		child := fx.CreateWithRetry(kind, "", "child")
		changes, err := changefilter.New(nil, []string{".data"})
		must(t, err)
		policy := &store.Policy{Mode: store.Projected, Changes: changes}
		fx.Engine.SetPolicies(store.NewPolicies([]store.Rule{{Group: kind.Group, Kind: kind.Kind, Policy: policy}}))

		c := fx.Start("parents", secrets)
		ref := named(kind, "", "child")
		parent, reader := someXR, otherXR
		fx.Reconcile(c, parent, []dependency.Reference{ref}, requires(ref))
		fx.Reconcile(c, reader, nil, requires(ref))
		fx.WaitIdle(c)

		fx.Write(child, "beat", "1")
		var reconciled []types.NamespacedName
		fx.Eventually(func() bool {
			reconciled = append(reconciled, fx.Flush(c, marker)...)
			return slices.Contains(reconciled, parent)
		}, func() string { return "the heartbeat did not enqueue the parent" })
		if slices.Contains(slices.Concat(reconciled, fx.Flush(c, marker)), reader) {
			t.Error("the heartbeat enqueued an XR that only requires the object")
		}
	})
}

func TestPolicyChangeRetriesForbiddenXR(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		fx := enginetest.New(t, admin)
		c := fx.Start("refused", configMaps)
		fx.WaitForState(configMaps, watch.Active)
		fx.Flush(c, marker)
		c.Begin(someXR).Finish(engine.Outcome{Forbidden: true})
		fx.Engine.SetPolicies(nil)
		fx.Expect(someXR)
	})
}

// The list request blocks until the policy has changed.
func TestPolicyChangeDuringInitialSyncIsApplied(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		listing, release := make(chan struct{}), make(chan struct{})
		var once sync.Once
		fx := enginetest.New(t, enginetest.WithTransport(admin, func(next http.RoundTripper) http.RoundTripper {
			return enginetest.RoundTripper(func(r *http.Request) (*http.Response, error) {
				if strings.HasSuffix(r.URL.Path, "/configmaps") {
					once.Do(func() {
						close(listing)
						<-release
					})
				}
				return next.RoundTrip(r)
			})
		}))
		c := fx.Start("early", secrets)
		go func() { _, _ = c.Begin(someXR).Require(t.Context(), requires(named(configMaps, "default", "a"))) }()
		<-listing
		fx.SetPolicy(&store.Policy{Mode: store.OnDemand, CacheBytes: store.DefaultCacheBytes})
		close(release)
		fx.Eventually(func() bool { return fx.Engine.Watch(configMaps).Store == store.OnDemand }, func() string { return "the new policy was not applied" })
	})
}
