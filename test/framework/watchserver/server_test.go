// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package watchserver_test

import (
	"context"
	"net/http"
	"testing"
	"time"

	"go.uber.org/goleak"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/test/framework/watchserver"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var (
	things = watchserver.Kind{
		GVK:        schema.GroupVersionKind{Group: "example.org", Version: "v1", Kind: "Thing"},
		Resource:   "things",
		Namespaced: true,
	}
	first = types.NamespacedName{Namespace: "ns", Name: "first"}
)

// fixture is a server and a client-go client for it.
type fixture struct {
	*watchserver.Server
	t      *testing.T
	cfg    *rest.Config
	http   *http.Client
	client dynamic.ResourceInterface
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	server, err := watchserver.Start(t.Context())
	must(t, err)
	cfg := server.Config()
	httpClient, err := rest.HTTPClientFor(cfg)
	must(t, err)
	dyn, err := dynamic.NewForConfigAndClient(cfg, httpClient)
	must(t, err)
	t.Cleanup(func() {
		must(t, server.Close())
		httpClient.CloseIdleConnections()
	})
	server.Serve(things)
	return &fixture{Server: server, t: t, cfg: cfg, http: httpClient, client: dyn.Resource(things.GVK.GroupVersion().WithResource(things.Resource))}
}

func thing(name types.NamespacedName, value string) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "example.org/v1", "kind": "Thing",
		"metadata": map[string]any{"namespace": name.Namespace, "name": name.Name},
		"spec":     map[string]any{"value": value},
	}}
}

// put stores a thing and returns its resource version.
func (f *fixture) put(name types.NamespacedName, value string) string {
	f.t.Helper()
	stored, _, err := f.Put(thing(name, value))
	must(f.t, err)
	return stored.GetResourceVersion()
}

func (f *fixture) watch(from string) watch.Interface {
	f.t.Helper()
	open, err := f.client.Watch(context.Background(), metav1.ListOptions{ResourceVersion: from})
	must(f.t, err)
	f.t.Cleanup(open.Stop)
	return open
}

// next returns the next event, or false if the watch has closed.
func (f *fixture) next(open watch.Interface) (event watch.Event, isOpen bool) {
	f.t.Helper()
	select {
	case event, isOpen = <-open.ResultChan():
		return event, isOpen
	case <-time.After(20 * time.Second):
		f.t.Fatal("timed out waiting for a watch event")
		return watch.Event{}, false
	}
}

func (f *fixture) expect(open watch.Interface, what watch.EventType, version string) {
	f.t.Helper()
	event, isOpen := f.next(open)
	if !isOpen || event.Type != what {
		f.t.Fatalf("got event %+v, want %s", event, what)
	}
	if got := event.Object.(*unstructured.Unstructured).GetResourceVersion(); got != version {
		f.t.Errorf("%s of version %s, want %s", what, got, version)
	}
}

func TestWatchReplaysFromResourceVersion(t *testing.T) {
	f := newFixture(t)
	before := f.put(first, "a")
	created := f.put(types.NamespacedName{Namespace: "ns", Name: "second"}, "b")
	changed := f.put(first, "c")
	if again := f.put(first, "c"); again != changed {
		t.Errorf("a write that changes nothing made version %s of %s", again, changed)
	}
	open := f.watch(before)
	f.expect(open, watch.Added, created)
	f.expect(open, watch.Modified, changed)
	if !f.Delete(things.GVK, first) {
		t.Error("there was nothing to delete")
	}
	if event, _ := f.next(open); event.Type != watch.Deleted {
		t.Errorf("got event %+v, want a deletion", event)
	}
}

func TestListReturnsCurrentObjects(t *testing.T) {
	f := newFixture(t)
	f.put(first, "a")
	version := f.put(first, "b")
	list, err := f.client.List(t.Context(), metav1.ListOptions{})
	must(t, err)
	if len(list.Items) != 1 || list.Items[0].GetResourceVersion() != version || list.GetResourceVersion() != version {
		t.Errorf("listed %+v, want one of version %s", list, version)
	}
}

func TestCompactExpiresOlderVersions(t *testing.T) {
	f := newFixture(t)
	old := f.put(first, "a")
	present := f.put(first, "b")
	f.Compact(things.GVK)
	event, _ := f.next(f.watch(old))
	if event.Type != watch.Error || !apierrors.IsResourceExpired(apierrors.FromObject(event.Object)) {
		t.Errorf("got event %+v, want that its version has expired", event)
	}
	open := f.watch(present)
	f.expect(open, watch.Modified, f.put(first, "c"))
}

func TestStalePutConflicts(t *testing.T) {
	f := newFixture(t)
	stored, _, err := f.Put(thing(first, "a"))
	must(t, err)
	stale := stored.DeepCopy()
	f.put(first, "b")
	if _, _, err := f.Put(stale.DeepCopy()); !apierrors.IsConflict(err) {
		t.Errorf("an older version was written: %v", err)
	}
	f.Delete(things.GVK, first)
	if _, _, err := f.Put(stale.DeepCopy()); !apierrors.IsNotFound(err) {
		t.Errorf("a deleted object was written: %v", err)
	}
	f.put(first, "c")
	stale.SetResourceVersion("")
	if _, _, err := f.Put(stale); !apierrors.IsConflict(err) {
		t.Errorf("another object of that name was written: %v", err)
	}
}

func TestRejectAppliesUntilCleared(t *testing.T) {
	f := newFixture(t)
	version := f.put(first, "a")
	open := f.watch(version)
	for _, status := range []int{http.StatusForbidden, http.StatusInternalServerError} {
		f.Reject(things.GVK, status)
		_, err := f.client.List(t.Context(), metav1.ListOptions{})
		if got := apierrors.ReasonForError(err); status == http.StatusForbidden && got != metav1.StatusReasonForbidden || err == nil {
			t.Errorf("a list returned %v, want status %d", err, status)
		}
	}
	// An open watch is not authorized again.
	f.expect(open, watch.Modified, f.put(first, "b"))
	f.Reject(things.GVK, 0)
	_, err := f.client.List(t.Context(), metav1.ListOptions{})
	must(t, err)
}

func TestHangBlocksUntilReleased(t *testing.T) {
	f := newFixture(t)
	f.Hang(things.GVK, true)
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if _, err := f.client.List(ctx, metav1.ListOptions{}); err == nil {
		t.Fatal("the list did not hang")
	}
	responded := make(chan error, 1)
	go func() {
		_, err := f.client.List(context.Background(), metav1.ListOptions{})
		responded <- err
	}()
	f.Hang(things.GVK, false)
	must(t, <-responded)
}

func TestRemoveKindDeletesObjects(t *testing.T) {
	f := newFixture(t)
	disco, err := discovery.NewDiscoveryClientForConfigAndClient(f.cfg, f.http)
	must(t, err)
	open := f.watch(f.put(first, "a"))
	f.RemoveKind(things.GVK)
	if event, isOpen := f.next(open); isOpen {
		t.Errorf("got event %+v, want its end", event)
	}
	if _, err := f.client.List(t.Context(), metav1.ListOptions{}); !apierrors.IsNotFound(err) {
		t.Errorf("a list returned %v, want that the kind is not found", err)
	}
	resources, err := disco.ServerResourcesForGroupVersion("example.org/v1")
	must(t, err)
	if len(resources.APIResources) != 0 {
		t.Errorf("still discovered: %+v", resources.APIResources)
	}
	f.Serve(things)
	list, err := f.client.List(t.Context(), metav1.ListOptions{})
	must(t, err)
	if len(list.Items) != 0 {
		t.Errorf("objects still exist: %+v", list.Items)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
