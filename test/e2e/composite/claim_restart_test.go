// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package composite

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/claimtest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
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
	env := newClaimEnv(t)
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

// The informer receives only a version of the claim that has no resourceRef yet.
func TestStaleClaimDoesNotCreateASecondXR(t *testing.T) {
	label.Mark(t, label.Safety)
	env := newClaimEnv(t)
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
	label.Mark(t, label.Safety)
	env := newClaimEnv(t)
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
