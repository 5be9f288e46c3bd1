// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package operator

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

// laggingServer imitates an API server that has yet to unload LateKind after the deletion of its CRD.
// It lags until an informer has started, and never ends that informer's watch.
type laggingServer struct {
	lagging   atomic.Bool
	discovery atomic.Pointer[[]byte]
}

func (s *laggingServer) roundTrip(next http.RoundTripper, req *http.Request) (*http.Response, error) {
	groupVersion, query := framework.LateKind.GroupVersion().String(), req.URL.Query()
	respond := func(body io.Reader) (*http.Response, error) {
		return &http.Response{StatusCode: http.StatusOK, Header: http.Header{"Content-Type": {"application/json"}}, Body: io.NopCloser(body), Request: req}, nil
	}
	switch isDiscovery := req.URL.Path == "/apis/"+groupVersion; {
	case isDiscovery:
		if !s.lagging.Load() {
			rsp, err := next.RoundTrip(req)
			if err != nil || rsp.StatusCode != http.StatusOK {
				return rsp, err
			}
			defer rsp.Body.Close()
			body, _ := io.ReadAll(rsp.Body)
			s.discovery.Store(&body)
		}
		return respond(bytes.NewReader(*s.discovery.Load()))
	case s.lagging.Load() && query.Has("watch") && strings.HasPrefix(req.URL.Path, "/apis/"+groupVersion):
		open, writer := io.Pipe()
		context.AfterFunc(req.Context(), func() { _ = writer.Close() })
		if !query.Has("sendInitialEvents") {
			return respond(open)
		}
		s.lagging.Store(false)
		return respond(io.MultiReader(strings.NewReader(fmt.Sprintf(`{"type":"BOOKMARK","object":{"apiVersion":%q,"kind":%q,`+
			`"metadata":{"resourceVersion":"2","annotations":{"k8s.io/initial-events-end":"true"}}}}`+"\n", groupVersion, framework.LateKind.Kind)), open))
	}
	return next.RoundTrip(req)
}

func TestWatchThatStartsAfterItsCRDIsDeletedFails(t *testing.T) {
	env := newEnv(t)
	env.ExpectForbidden("lates")
	server := &laggingServer{}
	env.StartOperator(framework.RetryAfter(time.Hour), func(_ *app.Options, cfg *rest.Config) {
		cfg.Wrap(func(next http.RoundTripper) http.RoundTripper {
			return framework.RoundTripperFunc(func(req *http.Request) (*http.Response, error) { return server.roundTrip(next, req) })
		})
	})
	env.ServeFunction("late-kind", framework.LateFunction)
	kind := env.DefineKind("Lagged")
	env.CreateComposition(kind, framework.Step("late-kind", nil))
	crd := framework.LateCRD()
	env.Create(crd)
	xr := env.CreateXR(kind, "xr", nil)
	env.WaitReady(xr)

	server.lagging.Store(true)
	env.Delete(crd)
	// The XR can also report an error before the next informer starts, so reconcile it afterwards.
	env.Eventually("an informer to start after the deletion", func() (bool, string) { return !server.lagging.Load(), "" })
	env.Reconcile(xr)
	env.WaitSyncError(xr, "late-kind", `"it"`, framework.LateKind.Kind)
}
