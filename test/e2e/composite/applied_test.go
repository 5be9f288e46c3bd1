// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package composite

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"net/http/httptest"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

const webDeployment = `{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}},
	template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: original}]}}}}`

func imageOf(deployment *unstructured.Unstructured) string {
	containers, _, _ := unstructured.NestedSlice(deployment.Object, "spec", "template", "spec", "containers")
	return containers[0].(map[string]any)["image"].(string)
}

// rewriteImages has a mutating webhook replace the image of webDeployment until stop is called.
func (env *testEnv) rewriteImages() (stop func()) {
	env.T.Helper()
	var stopped atomic.Bool
	server := httptest.NewTLSServer(&admission.Webhook{Handler: admission.HandlerFunc(func(_ context.Context, req admission.Request) admission.Response {
		if stopped.Load() {
			return admission.Allowed("")
		}
		return admission.PatchResponseFromRaw(req.Object.Raw, bytes.ReplaceAll(req.Object.Raw, []byte("original"), []byte("rewritten")))
	})})
	env.T.Cleanup(server.Close)
	ca := base64.StdEncoding.EncodeToString(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
	env.Create(&unstructured.Unstructured{Object: env.ParseYAML(`{apiVersion: admissionregistration.k8s.io/v1, kind: MutatingWebhookConfiguration,
		metadata: {name: %s}, webhooks: [{name: images.example.org, admissionReviewVersions: [v1], sideEffects: None,
		namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %[1]s}}, clientConfig: {url: %q, caBundle: %s},
		rules: [{apiGroups: [apps], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [deployments]}]}]}`, env.Namespace, server.URL, ca)})
	env.Eventually("the webhook to take effect", func() (bool, string) {
		probe := env.webDeployment()
		err := env.Client.Create(env.T.Context(), probe, client.DryRunAll)
		return imageOf(probe) == "rewritten", fmt.Sprint(err)
	})
	return func() { stopped.Store(true) }
}

func (env *testEnv) webDeployment() *unstructured.Unstructured {
	deployment := &unstructured.Unstructured{Object: env.ParseYAML(webDeployment)}
	deployment.SetNamespace(env.Namespace)
	return deployment
}

func TestAdmissionRewriteIsUndoneAfterItStops(t *testing.T) {
	for name, tc := range map[string]struct {
		ttl time.Duration
		// trigger causes one more apply.
		trigger func(*testEnv, *unstructured.Unstructured, *skewedClock)
	}{
		"RequestedReconcile": {time.Hour, func(env *testEnv, xr *unstructured.Unstructured, _ *skewedClock) { env.Reconcile(xr) }},
		"ExpiredResponse": {time.Second, func(env *testEnv, _ *unstructured.Unstructured, now *skewedClock) {
			now.offset.Add(int64(time.Minute))
			env.waitForReconciles(4)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			now := &skewedClock{}
			function := func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
				rsp, err := framework.FromSpecFunction(req)
				respond.TTL(rsp, tc.ttl)
				return rsp, err
			}
			env, kind, _ := newEnvWithFunction(t, "from-spec", function, framework.ExactCounts, func(o *app.Options, _ *rest.Config) { o.Clock = now })
			stop := env.rewriteImages()
			xr := env.CreateXR(kind, "xr", env.ParseYAML("resources: {web: %s, plain: {apiVersion: v1, kind: ConfigMap, data: {}}}", webDeployment))
			env.WaitReady(xr)
			env.Settle()

			requests := env.RequestsDuring(func() { tc.trigger(env, xr, now) })
			if name == "RequestedReconcile" { // It applies everything.
				requests = slices.DeleteFunc(requests, func(r string) bool { return r != "patch deployments" })
			}
			if want := []string{"patch deployments"}; !slices.Equal(requests, want) {
				t.Errorf("got requests %q, want %q", requests, want)
			}
			env.expectImage("rewritten", 1)

			stop()
			tc.trigger(env, xr, now)
			env.expectImage("original", 2)
		})
	}
}

func TestResyncUndoesAnAdmissionRewrite(t *testing.T) {
	env, kind, _ := newEnvWithFunction(t, "from-spec", framework.FromSpecFunction, func(o *app.Options, _ *rest.Config) { o.SyncInterval = time.Second })
	stop := env.rewriteImages()
	env.WaitReady(env.CreateXR(kind, "xr", env.ParseYAML("resources: {web: %s}", webDeployment)))
	env.Settle()
	env.waitForReconciles(2)
	env.expectImage("rewritten", 1)

	stop()
	env.expectImage("original", 2)
}

func (env *testEnv) expectImage(image string, generation int64) {
	env.T.Helper()
	env.Eventually("the image "+image, func() (bool, string) {
		live := env.Get(env.webDeployment())
		return imageOf(live) == image && live.GetGeneration() == generation, fmt.Sprintf("%s at generation %d", imageOf(live), live.GetGeneration())
	})
}

func (env *testEnv) waitForReconciles(n int) {
	env.T.Helper()
	before := env.reconcileCount("synced")
	env.Eventually("more reconciles", func() (bool, string) {
		got := env.reconcileCount("synced") - before
		return int(got) >= n, fmt.Sprint(got)
	})
}
