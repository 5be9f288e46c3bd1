// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package usage

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"

	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

func TestAvailability(t *testing.T) {
	f := newFixture(t)
	defer f.restart()
	used, unused := f.configMap("used"), f.configMap("unused")
	f.usage("u", "of: %s, reason: durable", ref(used))

	operator.Stop()
	f.Delete(unused)
	if err := f.Client.Delete(t.Context(), used); !apierrors.IsInternalError(err) {
		t.Fatalf("deleting a used object with every replica down: got %v, want a failed webhook call", err)
	}

	// The lease of a crashed leader keeps the only replica on standby.
	lease := &coordinationv1.Lease{
		ObjectMeta: metav1.ObjectMeta{Namespace: installation.Namespace, Name: "crosswatch-leader-election"},
		Spec:       coordinationv1.LeaseSpec{HolderIdentity: ptr.To("crashed"), LeaseDurationSeconds: ptr.To[int32](3600), RenewTime: ptr.To(metav1.NowMicro())},
	}
	f.Delete(lease.DeepCopy())
	f.Must(f.Client.Create(t.Context(), lease))
	defer f.DeleteInstance(lease)
	f.restart(func(o *app.Options, _ *rest.Config) { o.LeaderElect = true })
	f.assertDenied(used, "durable")
	f.waitAttempt(used, "Background")
	f.Eventually("the replica to be on standby", f.HasField(lease, "crashed", "spec", "holderIdentity"))
}

func TestWebhooksDisabled(t *testing.T) {
	f := newFixture(t)
	f.restart(func(o *app.Options, _ *rest.Config) { o.WebhookBindAddress, o.WebhookURL = "0", "" })
	u := f.create(usageKind, "u", "spec: {of: %s, reason: unenforced}", ref(f.configMap("a")))
	f.WaitConditionMessage(u, "Ready", "webhooks are disabled")
	f.restart()
	f.waitAvailable(u)
}

// writeLimiter allows N writes for the objects named crash-N, and blocks the next one until the
// operator stops. One restart therefore simulates a crash at every write.
type writeLimiter struct {
	writes  [4]atomic.Int32 // setup and deletion each take four writes
	blocked atomic.Int32
}

func (l *writeLimiter) install(_ *app.Options, cfg *rest.Config) {
	cfg.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return framework.RoundTripperFunc(func(req *http.Request) (*http.Response, error) {
			_, suffix, _ := strings.Cut(strings.TrimSuffix(req.URL.Path, "/status"), "/crash-")
			if n, err := strconv.Atoi(suffix); err == nil && req.Method != http.MethodGet && int(l.writes[n].Add(1)) > n {
				l.blocked.Add(1)
				<-req.Context().Done()
				return nil, req.Context().Err()
			}
			return next.RoundTrip(req)
		})
	})
}

func TestCrashAtEachWrite(t *testing.T) {
	f := newFixture(t)
	by := f.configMap("by")
	var usages, used []object
	crash := func(act func(i int)) {
		limiter := &writeLimiter{}
		f.restart(limiter.install)
		defer f.restart()
		for i := range len(limiter.writes) {
			act(i)
		}
		f.Eventually("every Usage to reach its limit", func() (bool, string) {
			return int(limiter.blocked.Load()) == len(limiter.writes), fmt.Sprint(limiter.blocked.Load(), " blocked")
		})
	}
	crash(func(i int) {
		used = append(used, f.configMap(fmt.Sprint("crash-", i)))
		usages = append(usages, f.create(usageKind, used[i].GetName(), "spec: {of: %s, by: %s, replayDeletion: true}", ref(used[i]), ref(by)))
	})
	f.waitAvailable(usages...)
	for _, obj := range used {
		f.assertDenied(obj)
	}
	crash(func(i int) { f.Must(f.Client.Delete(t.Context(), usages[i])) })
	f.waitDeleted(slices.Concat(usages, used)...)
}

func TestUsageIsNotReadyWhileItsPredecessorRemovesTheLabel(t *testing.T) {
	f := newFixture(t)
	a := f.configMap("handover")
	previous := f.usage("previous", "of: %s, reason: previous", ref(a))
	var removing atomic.Bool
	held, resume := context.WithCancel(t.Context())
	defer resume() // the transport then has no effect on later tests
	f.restart(func(_ *app.Options, cfg *rest.Config) {
		cfg.Wrap(func(next http.RoundTripper) http.RoundTripper {
			return framework.RoundTripperFunc(func(req *http.Request) (*http.Response, error) {
				if req.Method == http.MethodPatch && strings.HasSuffix(req.URL.Path, "/handover") {
					removing.Store(true)
					<-held.Done()
				}
				return next.RoundTrip(req)
			})
		})
	})
	f.Must(f.Client.Delete(t.Context(), previous))
	f.Eventually("the request that removes the label", func() (bool, string) { return removing.Load(), "" })

	u := f.create(usageKind, "next", "spec: {of: %s, reason: first}", ref(a))
	// The second annotation shows that the first reconcile has ended.
	for _, reason := range []string{"first", "second"} {
		f.patch(u, "spec: {reason: %s}", reason)
		f.Eventually("the details", f.HasField(u, reason, "metadata", "annotations", "crossplane.io/usage-details"))
	}
	if f.Condition(u, "Ready")["status"] == "True" {
		t.Error("the Usage is Ready although its object is about to lose the label")
	}
	resume()
	f.waitAvailable(u)
	f.assertDenied(a, "second")
}

func TestMissingPermission(t *testing.T) {
	f := newFixture(t)
	f.ExpectForbidden("limitranges")
	used := f.create(corev1.SchemeGroupVersion.WithKind("LimitRange"), "a", "")
	abandoned := f.create(usageKind, "abandoned", "spec: {of: %s, reason: forbidden}", ref(used))
	f.WaitConditionMessage(abandoned, "Ready", "limitranges")
	f.Delete(abandoned)

	u := f.create(usageKind, "u", "spec: {of: %s, reason: forbidden}", ref(used))
	f.WaitConditionMessage(u, "Ready", "limitranges")
	f.Grant(rbacv1.PolicyRule{APIGroups: []string{""}, Resources: []string{"limitranges"}, Verbs: []string{"get", "list", "watch", "patch"}})
	f.waitAvailable(u)
	f.Delete(u)
}

func TestUsagesAtRest(t *testing.T) {
	const count = 200
	f := newFixture(t)
	by := f.configMap("by")
	var used, usages []object
	for i := range count {
		used = append(used, f.build(configMapKind, fmt.Sprint("n", i), ""))
		usages = append(usages, f.build(usageKind, fmt.Sprint("n", i), fmt.Sprintf("spec: {of: %s, by: %s}", ref(used[i]), ref(by))))
	}
	f.Concurrently(count, func(i int) error {
		return errors.Join(f.Client.Create(t.Context(), used[i]), f.Client.Create(t.Context(), usages[i]))
	})
	f.waitAvailable(usages...)

	reconciles := func() int {
		return int(framework.Metric(t, "crosswatch_reconciles_total", map[string]string{"controller": "usage/Usage.protection.crossplane.io", "result": "synced"}))
	}
	assertNoRequests := func(when string, trigger func(), verbs ...string) {
		before, log := f.WaitStable(reconciles), f.auditFromNow()
		trigger()
		f.Eventually("all Usages to be reconciled", func() (bool, string) {
			return reconciles() >= before+count, fmt.Sprint(reconciles()-before, " reconciles")
		})
		f.WaitStable(reconciles)
		if requests := f.requests(log, verbs...); len(requests) > 0 {
			t.Errorf("%d requests %s, such as %s", len(requests), when, requests[0])
		}
	}
	assertNoRequests("at rest", func() { f.patch(by, "data: {changed: x}") }, "list", "get", "create", "update", "patch", "delete")
	assertNoRequests("after a restart", func() { f.restart() }, "get", "create", "update", "patch", "delete")
}
