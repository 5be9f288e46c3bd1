// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build exclusive

package claim

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"reflect"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/claimtest"
)

// intercept passes each of the operator's requests to handle.
func intercept(handle func(r *http.Request, next http.RoundTripper) (*http.Response, error)) framework.OperatorOption {
	return func(_ *app.Options, cfg *rest.Config) {
		cfg.Wrap(func(next http.RoundTripper) http.RoundTripper {
			return framework.RoundTripperFunc(func(r *http.Request) (*http.Response, error) { return handle(r, next) })
		})
	}
}

// isClaimWrite excludes the XR controller's updates, which have the same manager but no namespace.
func isClaimWrite(r *http.Request) bool {
	manager := r.URL.Query().Get("fieldManager")
	return r.Method == http.MethodDelete || manager == v1.ClaimFieldManager ||
		manager == v1.ClientSideManager && strings.Contains(r.URL.Path, "/namespaces/")
}

func TestRequiredResourceReachesTheClaimWithoutPolling(t *testing.T) {
	env := newEnv(t)
	settings := env.ConfigMap("settings", nil, map[string]string{"value": "first"})
	env.Create(settings)
	env.restartOperator(framework.RetryAfter(4*time.Hour), framework.ExactCounts)
	claim := env.CreateClaim("db", object{"settings": "settings", "writeConnectionSecretToRef": claimtest.Named("login")})
	for _, value := range []string{"first", "second", "third"} {
		env.Merge(settings, `data: {value: %s}`, value)
		env.WaitField(claim, value, "status", "value")
		env.WaitSecret("login", value)
	}
}

// A crashPoint cuts the claim controller off from one claim, which is named after its namespace.
type crashPoint struct {
	env   *testEnv
	claim *unstructured.Unstructured
	// afterWrite lets the last write reach the API server, and drops its response.
	afterWrite bool
	writesLeft atomic.Int64
	crashed    atomic.Bool
}

var errKilled = errors.New("the operator was killed")

func (p *crashPoint) roundTrip(r *http.Request, next http.RoundTripper) (*http.Response, error) {
	if p.crashed.Load() || !p.afterWrite && p.writesLeft.Load() == 0 {
		p.crashed.Store(true)
		return nil, errKilled
	}
	rsp, err := next.RoundTrip(r)
	if err != nil || rsp.StatusCode >= http.StatusBadRequest || p.writesLeft.Add(-1) >= 0 {
		return rsp, err
	}
	p.crashed.Store(true)
	return nil, errors.Join(errKilled, rsp.Body.Close())
}

// Each claim stops at a different write. The operator is then replaced, and loses its state.
func TestCrashAtEachWriteLeavesOneXR(t *testing.T) {
	// Both exceed the number of writes, which crashAll verifies. A reconcile from a stale cache can
	// repeat the last of the three deletion writes.
	const creationWrites, deletionWrites = 16, 5
	env := newEnv(t)
	points := make([]*crashPoint, 2*creationWrites)
	for i := range points {
		points[i] = &crashPoint{env: newEnv(t), afterWrite: i%2 == 1}
	}
	crashAll := func(writes int, start func(int, *crashPoint), done func(*crashPoint) bool) {
		env.restartOperator(framework.RetryAfter(time.Second), intercept(func(r *http.Request, next http.RoundTripper) (*http.Response, error) {
			for _, p := range points {
				if isClaimWrite(r) && strings.Contains(r.URL.Path, p.env.Namespace) {
					return p.roundTrip(r, next)
				}
			}
			return next.RoundTrip(r)
		}))
		for i, p := range points {
			p.crashed.Store(false)
			p.writesLeft.Store(int64(i / 2 % writes))
		}
		for i, p := range points {
			start(i, p)
		}
		for i, p := range points {
			env.Eventually("a crash or completion", func() (bool, string) { return p.crashed.Load() || done(p), p.env.Namespace })
			if at := i / 2 % writes; at == 0 && !p.crashed.Load() || at == writes-1 && p.crashed.Load() {
				t.Errorf("write %d: crashed is %t, so the test does not cover every write", at, p.crashed.Load())
			}
		}
		env.restartOperator()
	}

	crashAll(creationWrites, func(i int, p *crashPoint) {
		p.claim = p.env.CreateClaim(p.env.Namespace, object{
			"size": "s", "composeIn": p.env.Namespace, "writeConnectionSecretToRef": claimtest.Named("login"),
			"compositeDeletePolicy": []string{"Background", "Foreground"}[i/2/deletionWrites%2],
		})
	}, func(p *crashPoint) bool { return env.Condition(p.claim, "Ready")["status"] == "True" })
	var created []client.Object
	for i, p := range points {
		env.WaitReady(p.claim)
		p.env.WaitSecret("login", "s")
		xrs, composed := p.env.Claimed(env.XRKind), p.env.Composed()
		if len(xrs) != 1 || len(composed) != 1 {
			t.Fatalf("crash point %d: got %d XRs and %d composed resources, want one of each", i, len(xrs), len(composed))
		}
		source := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: claimtest.SecretNamespace, Name: string(xrs[0].GetUID())}}
		created = append(created, p.claim, &xrs[0], &composed[0], source, p.env.Secret("login"))
	}

	crashAll(deletionWrites, func(_ int, p *crashPoint) { env.Must(env.Client.Delete(t.Context(), p.claim)) },
		func(p *crashPoint) bool { return env.Get(p.claim).GetName() == "" })
	env.WaitDeleted(created...)
}

// The informer receives only a version of the claim that has no resourceRef yet.
func TestStaleClaimDoesNotCreateASecondXR(t *testing.T) {
	env := newEnv(t)
	env.restartOperator()
	stale := env.CreateClaim("db", nil).DeepCopy()
	env.WaitReady(stale)
	var conflicts atomic.Int64
	env.restartOperator(intercept(func(r *http.Request, next http.RoundTripper) (*http.Response, error) {
		if strings.HasSuffix(r.URL.Path, "/v1/databases") {
			return serveSnapshot(r, stale), nil
		}
		rsp, err := next.RoundTrip(r)
		if err == nil && isClaimWrite(r) && rsp.StatusCode == http.StatusConflict {
			conflicts.Add(1)
		}
		return rsp, err
	}))
	defer env.restartOperator() // Only a current cache lets the operator finalize the claim.
	env.Eventually("two attempts to bind", func() (bool, string) { return conflicts.Load() >= 2, "fewer conflicts" })
	if got := len(env.Claimed(env.XRKind)); got != 1 {
		t.Errorf("got %d XRs, want 1", got)
	}
}

// serveSnapshot responds to a list or watch request with one object that never changes.
func serveSnapshot(r *http.Request, obj *unstructured.Unstructured) *http.Response {
	metadata := object{"resourceVersion": obj.GetResourceVersion(), "annotations": object{metav1.InitialEventsAnnotationKey: "true"}}
	var body bytes.Buffer
	out := json.NewEncoder(&body)
	idle, closer := io.Pipe()
	context.AfterFunc(r.Context(), func() { _ = closer.Close() })
	switch query := r.URL.Query(); {
	case !query.Has("watch"):
		_ = out.Encode(object{"apiVersion": obj.GetAPIVersion(), "kind": obj.GetKind() + "List", "metadata": metadata, "items": []any{obj}})
		_ = closer.Close()
	case query.Has("sendInitialEvents"):
		_ = out.Encode(object{"type": "ADDED", "object": obj})
		_ = out.Encode(object{"type": "BOOKMARK", "object": object{"apiVersion": obj.GetAPIVersion(), "kind": obj.GetKind(), "metadata": metadata}})
	}
	return &http.Response{
		StatusCode: http.StatusOK, Request: r, Header: http.Header{"Content-Type": {"application/json"}},
		Body: io.NopCloser(io.MultiReader(&body, idle)),
	}
}

func TestXRWrittenByClientSideCrossplaneIsTakenOver(t *testing.T) {
	env := newEnv(t)
	xr := env.NewXR(object{
		"size": "s", "tags": object{"a": "1", "b": "2"}, "composeIn": env.Namespace, "compositionRef": claimtest.Named(databaseXRD().Name),
		"claimRef":     object{"apiVersion": framework.Group + "/v1", "kind": "Database", "namespace": env.Namespace, "name": "db"},
		"resourceRefs": []any{object{"apiVersion": "v1", "kind": "ConfigMap", "namespace": env.Namespace, "name": "existing"}},
	})
	xr.SetLabels(map[string]string{"team": "red", v1.LabelClaimName: "db", v1.LabelClaimNamespace: env.Namespace})
	xr.SetFinalizers([]string{v1.FinalizerComposite})
	env.Must(env.Client.Create(t.Context(), xr, client.FieldOwner("crossplane")))
	existing := env.ConfigMap("existing", nil, nil)
	existing.Annotations = map[string]string{v1.AnnotationCompositionResourceName: "data"}
	existing.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(xr, env.XRKind)}
	env.Must(env.Client.Create(t.Context(), existing, client.FieldOwner("crossplane")))
	claim := env.CreateClaim("db", object{"size": "s", "tags": object{"a": "1", "b": "2"}, "composeIn": env.Namespace, "resourceRef": claimtest.RefTo(xr)})
	env.Merge(claim, `metadata: {labels: {team: red}}`)
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(env.XRKind)
	history, err := env.Client.Watch(t.Context(), list, client.MatchingFields{"metadata.name": xr.GetName()})
	env.Must(err)
	defer history.Stop()

	env.restartOperator()
	env.ExpectRemovalsPropagate(claim)
	if composed := env.Composed(); len(composed) != 1 || composed[0].GetUID() != existing.UID {
		t.Errorf("got composed resources %v, want only the existing one", composed)
	}
	last, want := env.Get(xr).GetResourceVersion(), xr.Object["spec"].(object)["resourceRefs"]
	for change := range history.ResultChan() {
		version := change.Object.(*unstructured.Unstructured)
		if got := version.Object["spec"].(object)["resourceRefs"]; !reflect.DeepEqual(got, want) {
			t.Errorf("resourceRefs changed to %v", got)
		}
		if version.GetResourceVersion() == last {
			return
		}
	}
	t.Error("the watch ended early")
}

func TestClaimsAtRestMakeNoRequests(t *testing.T) {
	const count = 20
	env := newEnv(t)
	resyncOften := func(o *app.Options, _ *rest.Config) { o.SyncInterval = 2 * time.Second }
	env.restartOperator(resyncOften, framework.ExactCounts)
	env.ProtectComposition(databaseXRD().Name)
	claims := make([]*unstructured.Unstructured, count)
	env.Concurrently(count, func(i int) error {
		claims[i] = env.Object(env.Kind, "db-"+strconv.Itoa(i))
		claims[i].Object["spec"] = object{"size": "s", "tags": object{}, "writeConnectionSecretToRef": claimtest.Named(claims[i].GetName())}
		if i%2 == 0 { // Half of the claims have protected data.
			claims[i].Object["spec"].(object)["composeIn"] = env.Namespace
		}
		return env.Client.Create(t.Context(), claims[i])
	})
	env.WaitReady(claims...)
	env.WaitDeletionDenied(claims[0])
	reconciles := func(labels map[string]string) int {
		return int(framework.Metric(t, "crosswatch_reconciles_total", labels))
	}
	waitResyncs := func() {
		synced := map[string]string{"controller": "claim/" + databaseXRD().Name, "result": "synced"}
		want := reconciles(synced) + 2*count
		env.Eventually("two resyncs", func() (bool, string) { return reconciles(synced) >= want, strconv.Itoa(reconciles(synced)) })
	}
	waitResyncs() // Settle does not wait for the retry after a conflict.
	env.Settle()

	var reads atomic.Int64
	env.restartOperator(resyncOften, framework.ExactCounts,
		intercept(func(r *http.Request, next http.RoundTripper) (*http.Response, error) {
			switch path := r.URL.Path; {
			case !strings.Contains(path, framework.Group+"/v1/") && !strings.Contains(path, "/secrets/") && !strings.Contains(path, "/events"):
			case r.Method != http.MethodGet:
				t.Errorf("write after a restart: %s %s", r.Method, r.URL)
			case !r.URL.Query().Has("watch"):
				reads.Add(1)
			}
			return next.RoundTrip(r)
		}))
	defer env.restartOperator() // Deleting the claims takes writes.
	waitResyncs()
	env.Settle()
	before := int(reads.Load())
	waitResyncs()
	if got := int(reads.Load()) - before; got != 0 {
		t.Errorf("got %d requests at rest, want 0", got)
	}
}
