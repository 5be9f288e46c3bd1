// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build exclusive

package composite

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"strings"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/scripted"
)

// crash simulates an operator crash by failing all requests, starting at a given write to the
// namespace.
type crash struct {
	namespace string
	// afterWrite lets the final write reach the API server and drops its response.
	afterWrite bool

	mu         sync.Mutex
	writesLeft int // guarded by mu
	crashed    chan struct{}
}

var errKilled = errors.New("the operator was killed")

func (c *crash) install(_ *app.Options, cfg *rest.Config) {
	cfg.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return framework.RoundTripperFunc(func(r *http.Request) (*http.Response, error) {
			switch last, dead := c.count(r); {
			case dead:
				return nil, errKilled
			case last && c.afterWrite:
				if rsp, err := next.RoundTrip(r); err == nil {
					_ = rsp.Body.Close()
				}
				return nil, errKilled
			case last:
				return nil, errKilled
			}
			return next.RoundTrip(r)
		})
	})
}

// count records a request. It reports whether the operator crashes at this request, or has already
// crashed.
func (c *crash) count(r *http.Request) (last, dead bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	select {
	case <-c.crashed:
		return false, true
	default:
	}
	if r.Method == http.MethodGet || !strings.Contains(r.URL.Path, "/"+c.namespace+"/") || strings.HasSuffix(r.URL.Path, "/events") {
		return false, false
	}
	if c.writesLeft--; c.writesLeft >= 0 {
		return false, false
	}
	close(c.crashed)
	return true, false
}

// crashWrites is the number of writes in an XR's first reconcile: the Composition reference, the
// resource references, three composed resources and the status.
const crashWrites = 6

// TestSoakCrashes repeatedly crashes the operator before and after each write of an XR's first
// reconcile. After a restart, it must find the existing resources and create no duplicates.
func TestSoakCrashes(t *testing.T) {
	if os.Getenv("SOAK") == "" {
		t.Skip("set SOAK, or run make test-soak")
	}
	crashAt := newCrashTest(t)
	for i := range 100 {
		crashAt(i%crashWrites, i/crashWrites%2 == 0)
	}
}

// newCrashTest returns a function that creates an XR, crashes the operator at the given write,
// restarts it and checks the composed resources.
func newCrashTest(t *testing.T) func(at int, afterWrite bool) {
	env := newEnv(t)
	env.ServeFunction("scripted", scripted.Handle)
	first := env.StartOperator()
	kind := env.SharedKind(framework.Sample)
	resources := map[string]any{}
	for _, name := range []string{"a", "b", "c"} {
		resources[name] = map[string]any{"object": map[string]any{"apiVersion": "v1", "kind": "ConfigMap"}}
	}
	env.CreateComposition(kind, framework.Step("scripted", map[string]any{"desire": resources}))
	first.Stop()
	iteration := 0
	return func(at int, afterWrite bool) {
		c := &crash{namespace: env.Namespace, afterWrite: afterWrite, writesLeft: at, crashed: make(chan struct{})}
		killed := env.StartOperator(framework.ExactCounts, c.install)
		iteration++
		obj := env.Object(kind, fmt.Sprintf("xr-%d", iteration))
		obj.Object["spec"] = map[string]any{}
		env.Must(env.Client.Create(t.Context(), obj))
		<-c.crashed
		killed.Stop()

		next := env.StartOperator()
		env.WaitReady(obj)
		created := &corev1.ConfigMapList{}
		env.Must(env.Client.List(t.Context(), created, client.InNamespace(env.Namespace), client.MatchingLabels{v1.LabelComposite: obj.GetName()}))
		if len(created.Items) != len(resources) {
			t.Errorf("crash at write %d (persisted: %t): got %d composed resources, want %d", at, afterWrite, len(created.Items), len(resources))
		}
		env.Delete(obj)
		next.Stop()
	}
}
