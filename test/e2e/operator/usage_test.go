// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package operator

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/usagetest"
	"github.com/crosswatch-io/crosswatch/webhooks"
)

// usageWebhookAddress is the same for all tests, so that the API server never calls an earlier one.
var usageWebhookAddress = sync.OnceValues(func() (string, error) { return controlplane.FreeAddress(context.Background()) })

// usageEnv has an operator that serves webhooks. It retries only after hours, so every change that a
// test observes was caused by a watch event.
type usageEnv struct {
	usagetest.Fixture

	operator *framework.Operator
}

// newUsageEnv starts the operator, and deletes the test's Usages when the test ends.
func newUsageEnv(t *testing.T, options ...framework.OperatorOption) *usageEnv {
	t.Helper()
	// These webhooks fail closed, and the operators of other tests do not serve them.
	t.Cleanup(func() {
		patch := fmt.Sprintf(`{"webhooks":[{"name":%q,"$patch":"delete"},{"name":%q,"$patch":"delete"}]}`, webhooks.ProtectedDataWebhook, webhooks.HeldDataWebhook)
		_, err := framework.SharedCluster().Plane.Kubectl(framework.CleanupContext(t), "patch", "validatingwebhookconfiguration", webhooks.ValidationName, "-p", patch)
		framework.Must(t, err)
	})
	f := &usageEnv{Env: framework.New(t)}
	f.restart(options...)
	_, err := f.Cluster.Plane.Kubectl(t.Context(), "wait", "--timeout=2m",
		"--for=jsonpath={.webhooks[0].failurePolicy}=Fail", "validatingwebhookconfiguration/crossplane-no-usages")
	f.Must(err)
	t.Cleanup((&framework.XRSet{Env: f.Env, Kind: usagetest.Kind}).Delete)
	return f
}

// restart replaces the operator, and waits until it serves webhooks.
func (f *usageEnv) restart(options ...framework.OperatorOption) {
	f.T.Helper()
	if f.operator != nil {
		f.operator.Stop()
	}
	address, err := usageWebhookAddress()
	f.Must(err)
	probes := framework.FreeAddress(f.T)
	serve := func(o *app.Options, _ *rest.Config) {
		o.HealthProbeBindAddress = probes
		o.WebhookBindAddress, o.WebhookURL = address, "https://"+strings.Replace(address, "127.0.0.1", "localhost", 1)
	}
	f.operator = f.StartOperator(append([]framework.OperatorOption{serve, framework.RetryAfter(4 * time.Hour)}, options...)...)
	f.WaitHTTPStatus("http://"+probes+"/readyz", "", http.StatusOK)
}

func TestAvailability(t *testing.T) {
	label.Mark(t, label.Safety)
	f := newUsageEnv(t)
	defer f.restart()
	used, unused := f.AddConfigMap("used"), f.AddConfigMap("unused")
	f.AddUsage("u", "of: %s, reason: durable", usagetest.Ref(used))

	f.operator.Stop()
	f.Delete(unused)
	if err := f.Client.Delete(t.Context(), used); !apierrors.IsInternalError(err) {
		t.Fatalf("deleting a used object with every replica down: got %v, want a failed webhook call", err)
	}

	// The lease of a crashed leader keeps the only replica on standby.
	lease := &coordinationv1.Lease{
		Namespace: installation.Namespace, Name: "crosswatch-leader-election",
		Spec: coordinationv1.LeaseSpec{HolderIdentity: new("crashed"), LeaseDurationSeconds: new(int32(3600)), RenewTime: new(metav1.NowMicro())},
	}
	f.Delete(lease.DeepCopy())
	f.Must(f.Client.Create(t.Context(), lease))
	defer f.DeleteInstance(lease)
	f.restart(func(o *app.Options, _ *rest.Config) { o.LeaderElect = true })
	f.AssertDenied(used, "durable")
	f.WaitAttempt(used, "Background")
	f.Eventually("the replica to be on standby", f.HasField(lease, "crashed", "spec", "holderIdentity"))
}

func TestWebhooksDisabled(t *testing.T) {
	label.Mark(t, label.Safety)
	f := newUsageEnv(t)
	f.restart(func(o *app.Options, _ *rest.Config) { o.WebhookBindAddress, o.WebhookURL = "0", "" })
	u := f.Add(usagetest.Kind, "u", "spec: {of: %s, reason: unenforced}", usagetest.Ref(f.AddConfigMap("a")))
	f.WaitConditionMessage(u, "Ready", "webhooks are disabled")
	f.restart()
	f.WaitAvailable(u)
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
	label.Mark(t, label.Safety)
	f := newUsageEnv(t)
	by := f.AddConfigMap("by")
	var usages, used []*unstructured.Unstructured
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
		used = append(used, f.AddConfigMap(fmt.Sprint("crash-", i)))
		usages = append(usages, f.Add(usagetest.Kind, used[i].GetName(), "spec: {of: %s, by: %s, replayDeletion: true}", usagetest.Ref(used[i]), usagetest.Ref(by)))
	})
	f.WaitAvailable(usages...)
	for _, obj := range used {
		f.AssertDenied(obj)
	}
	crash(func(i int) { f.Must(f.Client.Delete(t.Context(), usages[i])) })
	f.WaitDeleted(slices.Concat(usages, used)...)
}

func TestUsageIsNotReadyWhileItsPredecessorRemovesTheLabel(t *testing.T) {
	label.Mark(t, label.Safety)
	f := newUsageEnv(t)
	a := f.AddConfigMap("handover")
	previous := f.AddUsage("previous", "of: %s, reason: previous", usagetest.Ref(a))
	var removing atomic.Bool
	held, resume := context.WithCancel(t.Context())
	defer resume() // the transport then has no effect on the cleanup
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

	u := f.Add(usagetest.Kind, "next", "spec: {of: %s, reason: first}", usagetest.Ref(a))
	// The second annotation shows that the first reconcile has ended.
	for _, reason := range []string{"first", "second"} {
		f.Patch(u, "spec: {reason: %s}", reason)
		f.Eventually("the details", f.HasField(u, reason, "metadata", "annotations", "crossplane.io/usage-details"))
	}
	if f.Condition(u, "Ready")["status"] == "True" {
		t.Error("the Usage is Ready although its object is about to lose the label")
	}
	resume()
	f.WaitAvailable(u)
	f.AssertDenied(a, "second")
}

func TestMissingPermission(t *testing.T) {
	f := newUsageEnv(t)
	f.ExpectForbidden("limitranges")
	used := f.Add(corev1.SchemeGroupVersion.WithKind("LimitRange"), "a", "")
	abandoned := f.Add(usagetest.Kind, "abandoned", "spec: {of: %s, reason: forbidden}", usagetest.Ref(used))
	f.WaitConditionMessage(abandoned, "Ready", "limitranges")
	f.Delete(abandoned)

	u := f.Add(usagetest.Kind, "u", "spec: {of: %s, reason: forbidden}", usagetest.Ref(used))
	f.WaitConditionMessage(u, "Ready", "limitranges")
	f.Grant(rbacv1.PolicyRule{APIGroups: []string{""}, Resources: []string{"limitranges"}, Verbs: []string{"get", "list", "watch", "patch"}})
	f.WaitAvailable(u)
	f.Delete(u)
}

func TestUsedResourceIsNoLongerDesired(t *testing.T) {
	label.Mark(t, label.Safety)
	f := newUsageEnv(t, framework.NoGracePeriod)
	kind := f.SharedKind(framework.Sample)
	resources := strings.Replace(usagetest.StackResources(usagetest.Sibling("b")), "replayDeletion: true,", "", 1)
	s := f.AddStack(kind, f.Compose(kind, "echo", usagetest.Echo), resources)
	f.Patch(s.XR, "spec: {resources: {a: null}}")
	f.WaitSyncError(s.XR, "no longer desired", "is in use")
	f.AssertIntact(s.A)
	f.Patch(s.XR, "spec: {resources: {usage: null}}")
	f.WaitDeleted(s.Usage, s.A)
	f.WaitReady(s.XR)
}
