// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package engine_test

import (
	"errors"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/go-logr/logr/funcr"
	"github.com/google/go-cmp/cmp"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
)

// logRecorder collects log lines up to a verbosity.
type logRecorder struct {
	verbosity int

	mu  sync.Mutex
	all []string // guarded by mu
}

func (l *logRecorder) logger() logr.Logger {
	return funcr.New(func(_, args string) {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.all = append(l.all, args)
	}, funcr.Options{Verbosity: l.verbosity})
}

func (l *logRecorder) with(substr string) []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	var found []string
	for _, line := range l.all {
		if strings.Contains(line, substr) {
			found = append(found, line)
		}
	}
	return found
}

func TestWatchTransitionsAreLoggedAndCounted(t *testing.T) {
	log := &logRecorder{verbosity: 1}
	fx := newFixture(t, admin, func(c *engine.Config) { c.Log = log.logger() })
	c := fx.start("xrs", leases)
	fx.waitForState(leases, watch.Active)
	gvk := kindOf(newCRD("Transient", apiextensionsv1.ClusterScoped), "v1")
	states := []watch.State{watch.Starting, watch.NotFound, watch.Active, watch.Stopping}
	before := fx.transitions(states)

	_, _ = c.Begin(someXR).Require(t.Context(), requires(named(gvk, "", "a")))
	fx.waitForState(gvk, watch.NotFound)
	fx.install("Transient", apiextensionsv1.ClusterScoped, "v1")
	fx.waitForState(gvk, watch.Active)
	c.Begin(someXR).Forget()
	fx.engine.Sweep()

	for i, after := range fx.transitions(states) {
		if after != before[i]+1 {
			t.Errorf("%s was counted %v times, want once", states[i], after-before[i])
		}
	}
	var got []string
	for _, line := range log.with(`"watch"="` + gvk.String()) {
		if strings.Contains(line, `"level"=1 "msg"="Watch failed"`) {
			continue // a retry, not a transition
		}
		_, to, _ := strings.Cut(line, `"to"="`)
		to, _, _ = strings.Cut(to, `"`)
		if strings.Contains(line, `"level"=1`) {
			to = "debug:" + to
		}
		got = append(got, to)
	}
	if diff := cmp.Diff([]string{"debug:", "NotFound", "Active", "debug:Stopping"}, got); diff != "" {
		t.Errorf("logged state transitions (-want +got):\n%s", diff)
	}
}

func (fx *fixture) transitions(to []watch.State) []float64 {
	fx.t.Helper()
	var out []float64
	for _, state := range to {
		out = append(out, fx.seriesOf("state", string(state))["crosswatch_watch_transitions_total"])
	}
	return out
}

// A CRD is deleted and recreated with another schema and scope.
func TestRecreatedCRDGetsNewInformer(t *testing.T) {
	fx := newFixture(t, admin, func(c *engine.Config) {
		c.Log = clientGoLog.logger()
		c.FailureTolerance = time.Hour // the tolerance must not apply to a deleted CRD
	})
	ns := fx.namespace()
	c := fx.start("xrs", leases)
	crd := fx.install("Returning", apiextensionsv1.ClusterScoped, "v1")
	gvk := kindOf(crd, "v1")
	ref := named(gvk, "", "a")
	old := fx.require(c, someXR, requires(ref))
	fx.createWithRetry(gvk, "", "a")
	fx.expect(someXR)

	// An XR that requires an absent object gets no deletion event.
	missing := types.NamespacedName{Namespace: "default", Name: "missing"}
	fx.require(c, missing, requires(named(gvk, "", "missing")))

	logged := len(clientGoLog.with(""))
	fx.uninstall(crd)
	fx.expect(someXR, missing)
	fx.waitForState(gvk, watch.NotFound)
	var watchErr *apierror.WatchError
	if _, err := c.Begin(someXR).Require(t.Context(), requires(ref)); !errors.As(err, &watchErr) || watchErr.State != watch.NotFound {
		t.Errorf("got %v for a deleted CRD, want a WatchError in state NotFound", err)
	}
	fx.engine.Sweep() // must keep the failed watch
	fx.awaitAttempts(gvk, 5)
	if more := clientGoLog.with("")[logged:]; len(more) > 5 {
		t.Errorf("%d lines were logged:\n%s", len(more), strings.Join(more, "\n"))
	}
	fx.flush(c, marker)

	fx.install("Returning", apiextensionsv1.NamespaceScoped, "v1")
	fx.expect(someXR)
	fresh := fx.require(c, otherXR, requires(named(gvk, ns, "b")))
	if fresh == old || !fresh.Kind().Namespaced {
		t.Error("the old informer is still in use")
	}
	fx.client = newClient(t)
	fx.createWithRetry(gvk, ns, "b")
	fx.expect(otherXR)

	// Reading from the old informer must not restart the watch.
	for _, xr := range []types.NamespacedName{someXR, otherXR, missing} {
		c.Begin(xr).Forget()
	}
	fx.engine.Sweep()
	old.Get("", "a")
	old.List("", nil)
	if state := fx.engine.Watch(gvk).State; state != watch.Starting || len(fx.engine.Watches()) != 1 {
		t.Errorf("the watch was restarted and is %s", state)
	}
}

// awaitAttempts waits for n more watch attempts to fail with NotFound.
func (fx *fixture) awaitAttempts(gvk schema.GroupVersionKind, n float64) {
	fx.t.Helper()
	attempts := func() float64 {
		return fx.seriesOf("state", string(watch.NotFound))["crosswatch_watch_failures_total"]
	}
	enough := attempts() + n
	fx.eventually(func() bool { return attempts() >= enough }, func() string { return "kind " + gvk.Kind + " was not retried" })
}

// The CRD is recreated while the watch is disconnected, so the watch never sees NotFound.
func TestScopeChangeDuringOutageReplacesInformer(t *testing.T) {
	t.Parallel()
	o := &outage{resource: "crossings", responder: refuse}
	fx := newFixture(t, o.config(), func(c *engine.Config) { c.FailureTolerance = time.Hour })
	t.Cleanup(o.begin)
	ns := fx.namespace()
	c := fx.start("xrs", leases)
	crd := fx.install("Crossing", apiextensionsv1.ClusterScoped, "v1")
	gvk := kindOf(crd, "v1")
	_, _ = c.Begin(someXR).Require(t.Context(), requires(named(gvk, ns, "a")))
	fx.waitForState(gvk, watch.Active)
	old := fx.require(c, someXR, requires(named(gvk, ns, "a")))

	o.begin()
	fx.uninstall(crd)
	must(t, fx.client.Create(t.Context(), newCRD("Crossing", apiextensionsv1.NamespaceScoped, "v1")))
	fx.createWithRetry(gvk, ns, "a")
	o.end()
	fx.eventually(func() bool { return old.Get(ns, "a") != nil }, func() string { return "the watch did not resume" })
	if same, err := c.Begin(someXR).Require(t.Context(), requires(named(gvk, ns, "a"))); err != nil || same != old {
		t.Fatalf("precondition failed: the informer was already replaced (error: %v)", err)
	}

	fx.notifyCRDChanged(crd)
	fx.eventually(func() bool {
		informer, err := c.Begin(someXR).Require(t.Context(), requires(named(gvk, ns, "a")))
		return err == nil && informer.Kind().Namespaced && informer.Get(ns, "a") != nil
	}, func() string { return "the informer is still cluster-scoped" })
}

func TestWatchSurvivesStorageVersionChange(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, admin)
	c := fx.start("xrs", leases)
	crd := fx.install("Moving", apiextensionsv1.ClusterScoped, "v1", "v2")
	gvk := kindOf(crd, "v1")
	_, _ = c.Begin(someXR).Require(t.Context(), requires(named(gvk, "", "a")))
	fx.waitForState(gvk, watch.Active)
	fx.createWithRetry(gvk, "", "a")
	fx.expect(someXR)

	fx.updateCRD(crd, func() { crd.Spec.Versions[0].Storage, crd.Spec.Versions[1].Storage = false, true })
	fx.flush(c, marker)
	for _, color := range []string{"blue", "green", "red"} { // the API server closes the old watch at some point
		u := object(kindOf(crd, "v2"), "", "a")
		fx.eventually(func() bool {
			must(t, fx.client.Get(t.Context(), types.NamespacedName{Name: "a"}, u))
			u.SetLabels(map[string]string{"color": color})
			return fx.client.Update(t.Context(), u) == nil
		}, func() string { return "cannot update the object" })
		fx.expect(someXR)
	}
	fx.waitForState(gvk, watch.Active)
}

// The API server applies a new default on read, without changing resource versions.
func TestNewCRDDefaultEnqueuesXRAndDependents(t *testing.T) {
	fx := newFixture(t, admin)
	crd := fx.install("Defaulted", apiextensionsv1.ClusterScoped, "v1")
	gvk := kindOf(crd, "v1")
	fx.createWithRetry(gvk, "", "a")
	c := fx.startWith("defaulted", gvk, func(c *engine.Controller, xr types.NamespacedName) { c.Begin(xr) })
	reader := fx.start("reader", leases)
	fx.require(reader, someXR, requires(named(gvk, "", "a")))
	fx.waitForState(gvk, watch.Active)
	fx.flush(c, marker)
	fx.flush(reader, marker)

	fx.updateCRD(crd, func() {
		crd.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties = map[string]apiextensionsv1.JSONSchemaProps{
			"size": {Type: "string", Default: &apiextensionsv1.JSON{Raw: []byte(`"small"`)}},
		}
	})
	fx.expect(someXR, types.NamespacedName{Name: "a"})
	// The API server can serve the first relist with the old schema. The next one must enqueue both again.
	for c.XRs()[0].Object().Object["size"] == nil {
		fx.expect(someXR, types.NamespacedName{Name: "a"})
	}
	if got := c.XRs()[0].Object().Object["size"]; got != "small" {
		t.Errorf("the size is %v, want the default", got)
	}
}

func TestWatchReportsUnservedVersionAndRecovers(t *testing.T) {
	t.Parallel()
	// A CRD update also relists v2, which enqueues otherXR. The test delays that list to observe only
	// the effect of the failed v1 watch.
	var delayV2 atomic.Bool
	release := make(chan struct{})
	fx := newFixture(t, withTransport(func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(r *http.Request) (*http.Response, error) {
			if delayV2.Load() && strings.Contains(r.URL.Path, "/v2/retired") {
				select {
				case <-release:
				case <-r.Context().Done():
					return nil, r.Context().Err()
				}
			}
			return next.RoundTrip(r)
		})
	}))
	c := fx.start("xrs", leases)
	crd := fx.install("Retired", apiextensionsv1.ClusterScoped, "v2", "v1")
	v1, v2 := kindOf(crd, "v1"), kindOf(crd, "v2")
	_, _ = c.Begin(someXR).Require(t.Context(), requires(named(v1, "", "a")))
	_, _ = c.Begin(otherXR).Require(t.Context(), requires(named(v2, "", "a")))
	fx.waitForState(v1, watch.Active)
	fx.waitForState(v2, watch.Active)
	fx.flush(c, marker)

	delayV2.Store(true)
	fx.updateCRD(crd, func() { crd.Spec.Versions[1].Served = false })
	fx.waitForState(v1, watch.NotFound)
	fx.expectOnly(c, someXR, otherXR)
	close(release)
	var watchErr *apierror.WatchError
	if _, err := c.Begin(someXR).Require(t.Context(), requires(named(v1, "", "a"))); !errors.As(err, &watchErr) || watchErr.Served != "v2" {
		t.Errorf("got %v, want a WatchError with served version v2", err)
	}

	fx.updateCRD(crd, func() { crd.Spec.Versions[1].Served = true })
	fx.waitForState(v1, watch.Active)
	fx.expect(someXR)
	fx.createWithRetry(v2, "", "a")
	fx.expect(someXR, otherXR)
}

// requests counts API requests by path.
type requests struct {
	next http.RoundTripper

	mu     sync.Mutex
	byPath map[string]int // guarded by mu
}

func (r *requests) wrap(next http.RoundTripper) http.RoundTripper {
	r.next, r.byPath = next, map[string]int{}
	return r
}

func (r *requests) RoundTrip(req *http.Request) (*http.Response, error) {
	r.mu.Lock()
	r.byPath[req.URL.Path]++
	r.mu.Unlock()
	return r.next.RoundTrip(req)
}

func (r *requests) of(path string) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.byPath[path]
}

func TestCRDEventDoesNotAffectOtherWatches(t *testing.T) {
	t.Parallel()
	counts := &requests{}
	fx := newFixture(t, withTransport(counts.wrap))
	c := fx.start("xrs", leases)
	concerned, other := newCRD("Concerned", apiextensionsv1.ClusterScoped), newCRD("Unconcerned", apiextensionsv1.ClusterScoped)
	const path, otherPath, live = "/apis/concerneds.example.org/v1", "/apis/unconcerneds.example.org/v1", "/apis/coordination.k8s.io/v1"
	_, _ = c.Begin(someXR).Require(t.Context(), requires(named(kindOf(concerned, "v1"), "", "a")))
	_, _ = c.Begin(otherXR).Require(t.Context(), requires(named(kindOf(other, "v1"), "", "a")))
	fx.waitForState(leases, watch.Active)
	// After five attempts, the backoff exceeds a second.
	fx.eventually(func() bool { return min(counts.of(path), counts.of(otherPath)) >= 5 }, func() string { return "the watches were not retried" })

	before, otherBefore, liveBefore := counts.of(path), counts.of(otherPath), counts.of(live)
	fx.engine.KindChanged(schema.ParseGroupResource(concerned.Name))
	fx.eventually(func() bool { return counts.of(path) >= before+3 }, func() string { return "the watch's backoff was not reset" })
	if counts.of(otherPath) > otherBefore+1 || counts.of(live) > liveBefore {
		t.Errorf("got %d and %d discovery requests for unrelated kinds", counts.of(otherPath)-otherBefore, counts.of(live)-liveBefore)
	}
}
