// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package replicas

import (
	"fmt"
	"maps"
	"net/http"
	"strconv"
	"sync"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	watchv1alpha1 "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

// callMonitor records the longest gap between function calls.
type callMonitor struct {
	mu      sync.Mutex
	last    time.Time
	longest time.Duration
}

// handle records the call and delegates to ReaderFunction.
func (m *callMonitor) handle(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	now := time.Now()
	m.mu.Lock()
	if !m.last.IsZero() {
		m.longest = max(m.longest, now.Sub(m.last))
	}
	m.last = now
	m.mu.Unlock()
	return framework.ReaderFunction(req)
}

// reset starts measuring now.
func (m *callMonitor) reset() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.last, m.longest = time.Now(), 0
}

func (m *callMonitor) longestGap() time.Duration {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.longest
}

// leader returns the holder of the leader election Lease, or an empty string.
func (env *testEnv) leader() string {
	env.T.Helper()
	lease := &coordinationv1.Lease{}
	err := env.Client.Get(env.T.Context(), client.ObjectKey{Namespace: installation.Namespace, Name: "crosswatch-leader-election"}, lease)
	env.Must(client.IgnoreNotFound(err))
	return ptr.Deref(lease.Spec.HolderIdentity, "")
}

// waitNewLeader waits for a leader other than before and returns its identity.
func (env *testEnv) waitNewLeader(before string) string {
	env.T.Helper()
	var now string
	env.Eventually("a leader", func() (bool, string) {
		now = env.leader()
		return now != "" && now != before, now
	})
	return now
}

// generateLoad increments a ConfigMap's value twice a second. stop returns the last value.
func (env *testEnv) generateLoad(cm *corev1.ConfigMap) (stop func() int) {
	env.T.Helper()
	ctx := env.T.Context()
	ended, last := make(chan struct{}), make(chan int, 1)
	go func() {
		ticker := time.NewTicker(500 * time.Millisecond)
		defer ticker.Stop()
		for n := 0; ; {
			select {
			case <-ended:
				last <- n
				return
			case <-ctx.Done():
				return
			case <-ticker.C:
			}
			patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"data":{"value":"%d"}}`, n+1))
			if err := env.Client.Patch(ctx, cm.DeepCopy(), patch); err != nil {
				env.T.Errorf("cannot change %s: %v", cm.Name, err)
				continue
			}
			n++
		}
	}()
	return func() int {
		close(ended)
		return <-last
	}
}

// reached returns a check that an XR's status.value is at least value.
func reached(value int) func(*unstructured.Unstructured) (bool, string) {
	return func(xr *unstructured.Unstructured) (bool, string) {
		current, _, _ := unstructured.NestedString(xr.Object, "status", "value")
		n, err := strconv.Atoi(current)
		return err == nil && n >= value, current
	}
}

// waitWatchStates waits until the leader has tracked all XRs and reports the wanted watch states.
func (env *testEnv) waitWatchStates(leader string, want map[string]watchv1alpha1.WatchState) {
	env.T.Helper()
	total := &watchv1alpha1.DependencyWatchStatus{}
	total.Name = watchv1alpha1.NameCluster
	env.Eventually("the watches of "+leader, func() (bool, string) {
		env.Must(env.Client.Get(env.T.Context(), client.ObjectKeyFromObject(total), total))
		states := map[string]watchv1alpha1.WatchState{}
		for _, k := range total.Status.Kinds {
			states[k.Kind] = k.Watch
		}
		by, xrs := total.Status.Operator, total.Status.Composites
		return by != nil && by.Leader == leader && xrs.Tracked == xrs.Known && maps.Equal(states, want), fmt.Sprint(by, xrs, states)
	})
}

// After both a crash and a graceful handover, the new leader must watch each kind or report why it
// cannot.
func TestFailoverUnderLoadRestoresWatchesAndMissesNoChange(t *testing.T) {
	const xrs = 200
	env := newEnv(t)
	first := env.StartProcess(append([]string{"--status-interval=1s"}, shortLease...)...)
	firstName := env.waitNewLeader("")
	second := env.StartProcess("--status-interval=1s")

	p := &callMonitor{}
	env.ServeFunction("reader", p.handle)
	kind := env.DefineKind(framework.Sample)
	env.CreateComposition(kind, framework.Step("reader", nil))
	cm := env.ConfigMap("settings", nil, map[string]string{"value": "none yet"})
	env.Create(cm)
	all := env.CreateXRs(kind, "xr", xrs, func(int) map[string]any { return map[string]any{"settings": "settings"} })
	all.WaitReady()
	env.ServeFunction("late-kind", framework.LateFunction)
	other := env.DefineKind(framework.Bystander)
	env.CreateComposition(other, framework.Step("late-kind", nil))
	env.WaitSyncError(env.CreateXR(other, "failing", nil), framework.LateKind.Kind)
	watches := map[string]watchv1alpha1.WatchState{"ConfigMap": watchv1alpha1.WatchActive, framework.LateKind.Kind: watchv1alpha1.WatchNotFound}
	env.waitWatchStates(firstName, watches)

	stop := env.generateLoad(cm)
	env.Eventually("changes under load", func() (bool, string) { return reached(2)(env.Get(all.XR(0))) })
	p.reset()
	first.Kill()
	secondName := env.waitNewLeader(firstName)
	env.Eventually("the standby's first call", func() (bool, string) { return p.longestGap() > time.Second, p.longestGap().String() })
	final := stop()
	all.Eventually("the last change", reached(final))
	env.waitWatchStates(secondName, watches)
	t.Logf("time without progress after the leader was killed: %s", p.longestGap().Round(time.Millisecond))

	third := env.StartProcess("--status-interval=1s")
	env.WaitHTTPStatus("http://"+third.ProbeAddress+"/readyz", "", http.StatusOK)
	p.reset()
	second.Stop()
	thirdName := env.waitNewLeader(secondName)
	framework.Update(env.Env, cm, func(c *corev1.ConfigMap) { c.Data["value"] = "handed over" })
	env.Eventually("a change after the hand-over", env.HasField(all.XR(0), "handed over", "status", "value"))
	t.Logf("time without progress after the leader was stopped: %s", p.longestGap().Round(time.Millisecond))
	env.waitWatchStates(thirdName, watches)
}
