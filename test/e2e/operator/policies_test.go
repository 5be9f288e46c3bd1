// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package operator

import (
	"fmt"
	"net/http"
	"os"
	"strconv"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	watchv1alpha1 "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

func TestWatchPolicyControlsCachingAndTriggers(t *testing.T) {
	env := newEnv(t)
	env.StartOperator(framework.ExactCounts, framework.WithoutBursts)
	server := env.ServeFunction("reader", framework.ReaderFunction)
	kind := env.DefineKind("PolicyTarget")
	env.CreateComposition(kind, framework.Step("reader", nil))
	cm := env.ConfigMap("settings", nil, map[string]string{"value": "one", "beat": "0"})
	env.Create(cm)
	xr := env.CreateXR(kind, "xr", map[string]any{"settings": "settings"})
	env.WaitReady(xr)
	dws := framework.WatchStatus(kind)
	env.Eventually("the default store mode", env.HasStoreMode(dws, "ConfigMap", framework.DefaultStoreMode()))

	policy := &watchv1alpha1.WatchPolicy{
		Name: env.Namespace,
		Spec: watchv1alpha1.WatchPolicySpec{
			Kinds: []watchv1alpha1.KindSelector{{Kind: "ConfigMap"}}, Store: watchv1alpha1.StoreProjected, Ignore: []string{".data.beat"},
		},
	}
	env.Create(policy)
	env.WaitCondition(policy, "Accepted", "True", "PolicyActive")
	env.Eventually("the Projected store mode", env.HasStoreMode(dws, "ConfigMap", watchv1alpha1.StoreProjected))
	env.Eventually("the policy's status", func() (bool, string) {
		s := env.Get(policy).Object["status"].(map[string]any)
		reads, _ := s["reads"].(map[string]any)
		kinds, _ := s["kinds"].([]any)
		return len(kinds) == 1 && s["objects"] != nil && s["storedBytes"] != nil && s["omittedBytes"] != nil && reads["liveReads"] != nil, fmt.Sprint(s)
	})
	env.Settle()

	server.Reset()
	for i := range 50 {
		framework.Update(env.Env, cm, func(c *corev1.ConfigMap) { c.Data["beat"] = strconv.Itoa(i) })
	}
	framework.Update(env.Env, cm, func(c *corev1.ConfigMap) { c.Data["value"] = "two" })
	env.Eventually("a change that matters", env.HasField(xr, "two", "status", "value"))
	env.Settle()
	if calls := server.TotalCalls(); calls > 2 { // for the update and the resulting status change
		t.Errorf("the function was called %d times for 50 heartbeats and a change", calls)
	}

	framework.Update(env.Env, policy, func(p *watchv1alpha1.WatchPolicy) { p.Spec.Store = watchv1alpha1.StoreOnDemand })
	if message := env.WaitCondition(policy, "Accepted", "False", "InvalidPolicy"); !strings.Contains(message, "use store: Projected") {
		t.Errorf("the message does not suggest a fix: %q", message)
	}
	env.Eventually("the default store mode to be restored", env.HasStoreMode(dws, "ConfigMap", framework.DefaultStoreMode()))
}

// forbidFullSecretLists fails the test if the operator lists or watches full Secrets without a
// selector.
func (env *testEnv) forbidFullSecretLists(_ *app.Options, cfg *rest.Config) {
	if mode := os.Getenv("STORE"); mode != "" && mode != string(watchv1alpha1.StoreOnDemand) {
		return // this store mode needs full Secrets
	}
	cfg.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return framework.RoundTripperFunc(func(r *http.Request) (*http.Response, error) {
			query := r.URL.Query()
			isSelected := query.Get("labelSelector") != "" || query.Get("fieldSelector") != ""
			isWhole := !strings.Contains(r.Header.Get("Accept"), "as=PartialObjectMetadata")
			if r.Method == http.MethodGet && strings.HasSuffix(r.URL.Path, "/secrets") && isWhole && !isSelected {
				env.T.Errorf("the operator requested full Secrets without a selector: %s", r.URL)
			}
			return next.RoundTrip(r)
		})
	})
}

func TestXRCanRequireSecretsOnlyInItsNamespace(t *testing.T) {
	label.Mark(t, label.Safety)
	env := newEnv(t)
	env.GrantSecretRead()
	env.StartOperator(env.forbidFullSecretLists, framework.ExactCounts)
	env.ServeFunction("login", framework.LoginFunction)
	kind := env.DefineKind("Discreet")
	env.CreateComposition(kind, framework.Step("login", nil))
	secret := &corev1.Secret{Namespace: env.Namespace, Name: "login", StringData: map[string]string{"user": "a"}}
	env.Create(secret)
	xr := env.CreateXR(kind, "xr", nil)
	env.Eventually("the XR to show the Secret", env.HasField(xr, "YQ==", "status", "value"))
	framework.Update(env.Env, secret, func(s *corev1.Secret) { s.Data["user"] = []byte("b") })
	env.Eventually("the Secret's change", env.HasField(xr, "Yg==", "status", "value"))

	curious := env.CreateXR(kind, "curious", map[string]any{"settings": "kube-system"})
	env.WaitSyncError(curious, "kube-system", "that namespace only", "requirableFrom: Cluster")
}

// requireAndCopy requires resources by name and by label, and copies the latter into a composed
// ConfigMap.
func requireAndCopy(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp := respond.To(req)
	respond.TTL(rsp, 0) // disable response caching
	respond.Ready(rsp, fnv1.Ready_READY_TRUE)
	namespace := functions.XR(req).Namespace
	respond.Require(rsp, "settings", framework.ConfigMapSelector(namespace, "settings"))
	respond.Require(rsp, "login", respond.Selector{APIVersion: "v1", Kind: "Secret", Namespace: namespace, Name: "login"})
	respond.Require(rsp, "colored", respond.Selector{APIVersion: "v1", Kind: "ConfigMap", Namespace: namespace, Labels: map[string]string{"color": "red"}})
	found, _ := respond.Required(req, "colored")
	respond.Desire(rsp, "copy", map[string]any{
		"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": "copy"}, "data": map[string]any{"value": strings.Join(framework.NamedValues(found), ",")},
	}, fnv1.Ready_READY_TRUE)
	return rsp, nil
}

// The store mode affects only memory use. It must not change requests or cause writes.
func TestStoreModeDoesNotChangeRequests(t *testing.T) {
	env := newEnv(t)
	env.GrantSecretRead()
	env.StartOperator(framework.ExactCounts)
	server := env.ServeFunction("thorough", requireAndCopy)
	kind := env.DefineKind("Constant")
	env.CreateComposition(kind, framework.Step("thorough", nil))
	env.Create(env.ConfigMap("settings", nil, map[string]string{"value": "one"}))
	env.Create(&corev1.Secret{Namespace: env.Namespace, Name: "login", StringData: map[string]string{"user": "a"}})
	for i := range 12 { // enough to trigger a list instead of individual gets
		env.Create(env.ConfigMap(fmt.Sprintf("red-%d", i), map[string]string{"color": "red"}, map[string]string{"value": strconv.Itoa(i)}))
	}
	xr := env.CreateXR(kind, "xr", nil)
	env.WaitReady(xr)
	dws := framework.WatchStatus(kind)
	policy := &watchv1alpha1.WatchPolicy{
		Name: env.Namespace,
		Spec: watchv1alpha1.WatchPolicySpec{
			Kinds: []watchv1alpha1.KindSelector{{Kind: "ConfigMap"}, {Kind: "Secret"}}, Store: watchv1alpha1.StoreProjected,
		},
	}
	env.Create(policy)

	var firstRequest, composed string
	for _, mode := range []watchv1alpha1.StoreMode{watchv1alpha1.StoreFull, watchv1alpha1.StoreProjected, watchv1alpha1.StoreOnDemand} {
		server.Reset()
		framework.Update(env.Env, policy, func(p *watchv1alpha1.WatchPolicy) { p.Spec.Store = mode })
		for _, kind := range []string{"ConfigMap", "Secret"} {
			env.Eventually(kind+"s to use store mode "+string(mode), env.HasStoreMode(dws, kind, mode))
		}
		env.Eventually("a function call", func() (bool, string) { return server.TotalCalls() > 0, "no call" })
		env.Settle()
		requested := server.Requests(client.ObjectKeyFromObject(xr))
		request, err := proto.MarshalOptions{Deterministic: true}.Marshal(requested[len(requested)-1])
		env.Must(err)
		copied := env.Get(env.ConfigMap("copy", nil, nil))
		if firstRequest == "" {
			firstRequest, composed = string(request), copied.GetResourceVersion()
			if !strings.Contains(firstRequest, "red-11") || !strings.Contains(firstRequest, "login") {
				t.Errorf("the request lacks required resources: %s", requested[len(requested)-1])
			}
		}
		if string(request) != firstRequest {
			t.Errorf("store mode %s changed the request: %s", mode, requested[len(requested)-1])
		}
		if now := copied.GetResourceVersion(); now != composed {
			t.Errorf("store mode %s updated the composed resource: resourceVersion %s, then %s", mode, composed, now)
		}
	}
}
