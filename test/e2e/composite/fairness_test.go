// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package composite

import (
	"fmt"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
)

func readsSettings(int) map[string]any { return map[string]any{"settings": "settings"} }

// The slow tenant's calls neither return nor time out, so the other tenant is served only if it has
// its own share.
func TestSlowTenantDoesNotBlockOthers(t *testing.T) {
	for name, tc := range map[string]struct {
		xrs, blocked int
		// A function that has responded slowly is not limited, so its calls occupy workers instead.
		firstResponse time.Duration
	}{
		"FunctionCalls": {xrs: 12, blocked: 7},
		"Workers":       {xrs: 20, blocked: 12, firstResponse: 3 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			env := framework.New(t)
			slow := framework.New(t)
			env.StartOperator(framework.RetryAfter(200*time.Millisecond), func(o *app.Options, _ *rest.Config) {
				o.FunctionCallTimeout = time.Hour
				if tc.firstResponse > 0 {
					o.MaxConcurrentReconciles = 16
				}
			})
			kind := env.SharedKind(framework.Sample)
			var blocked atomic.Int64
			released := make(chan struct{})
			defer close(released)
			delayFirst := sync.OnceFunc(func() { <-time.After(tc.firstResponse) })
			env.ServeFunction("shared", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
				delayFirst()
				if functions.XR(req).Namespace == slow.Namespace {
					blocked.Add(1)
					<-released
				}
				return framework.ReaderFunction(req)
			})
			env.CreateComposition(kind, framework.Step("shared", nil))
			first := env.CreateXR(kind, "first", nil)
			env.WaitReady(first)
			env.Delete(first)

			slow.CreateXRs(kind, "slow", tc.xrs, readsSettings)
			env.Eventually("the slow tenant's calls", func() (bool, string) {
				return int(blocked.Load()) >= tc.blocked, fmt.Sprint(blocked.Load(), " blocked")
			})

			// The later XRs arrive through the same watch, so all slow XRs are enqueued before them.
			settings := env.ConfigMap("settings", nil, map[string]string{"value": "initial"})
			env.Create(settings)
			others := env.CreateXRs(kind, "other", 10, readsSettings)
			others.WaitReady()
			for i := range 3 {
				framework.Update(env, settings, func(c *corev1.ConfigMap) { c.Data["value"] = strconv.Itoa(i) })
				others.WaitValue(strconv.Itoa(i))
			}
			for _, event := range env.Events() {
				if strings.Contains(event.Note, `function "shared"`) {
					t.Errorf("%s reported: %s", event.Regarding.Name, event.Note)
				}
			}
		})
	}
}
