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
	"strings"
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

// The API server adds an apiVersion to the atomic fieldRef, and omits hostNetwork.
const defaultedDeployment = `{apiVersion: apps/v1, kind: Deployment, spec: {selector: {matchLabels: {app: api}}, strategy: {},
	template: {metadata: {labels: {app: api}}, spec: {hostNetwork: false,
	containers: [{name: api, image: api, env: [{name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]}]}}}}`

func imageOf(deployment *unstructured.Unstructured) string {
	containers, _, _ := unstructured.NestedSlice(deployment.Object, "spec", "template", "spec", "containers")
	return containers[0].(map[string]any)["image"].(string)
}

// rewrite has a mutating webhook replace "original" with "rewritten" in objects of probe's kind, until
// stop is called.
func rewrite(env *framework.Env, probe *unstructured.Unstructured) (stop func()) {
	env.T.Helper()
	var stopped atomic.Bool
	server := httptest.NewTLSServer(&admission.Webhook{Handler: admission.HandlerFunc(func(_ context.Context, req admission.Request) admission.Response {
		if stopped.Load() || req.Kind.Kind != probe.GetKind() {
			return admission.Allowed("")
		}
		return admission.PatchResponseFromRaw(req.Object.Raw, bytes.ReplaceAll(req.Object.Raw, []byte("original"), []byte("rewritten")))
	})})
	env.T.Cleanup(server.Close)
	ca := base64.StdEncoding.EncodeToString(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
	env.Create(&unstructured.Unstructured{Object: env.ParseYAML(`{apiVersion: admissionregistration.k8s.io/v1, kind: MutatingWebhookConfiguration,
		metadata: {name: %s}, webhooks: [{name: rewrite.example.org, admissionReviewVersions: [v1], sideEffects: None,
		clientConfig: {url: %q, caBundle: %s},
		rules: [{apiGroups: [%s], apiVersions: ["*"], operations: [CREATE, UPDATE], resources: ["*"]}]}]}`,
		env.Namespace, server.URL, ca, probe.GroupVersionKind().Group)})
	env.Eventually("the webhook to take effect", func() (bool, string) {
		admitted := probe.DeepCopy()
		err := env.Client.Create(env.T.Context(), admitted, client.DryRunAll)
		return strings.Contains(fmt.Sprint(admitted.Object["spec"]), "rewritten"), fmt.Sprint(err)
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
		// applies is how many of the two Deployments the trigger has applied again.
		applies int
		trigger func(*testEnv, *unstructured.Unstructured, *skewedClock)
	}{
		"RequestedReconcile": {time.Hour, 2, func(env *testEnv, xr *unstructured.Unstructured, _ *skewedClock) { env.Reconcile(xr) }},
		"ExpiredResponse": {time.Second, 1, func(env *testEnv, _ *unstructured.Unstructured, now *skewedClock) {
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
			stop := rewrite(env.Env, env.webDeployment())
			xr := env.CreateXR(kind, "xr", env.ParseYAML("resources: {web: %s, defaulted: %s}", webDeployment, defaultedDeployment))
			env.WaitReady(xr)
			env.Settle()

			requests := env.RequestsDuring(func() { tc.trigger(env, xr, now) })
			if n := len(slices.DeleteFunc(requests, func(r string) bool { return r != "patch deployments" })); n != tc.applies {
				t.Errorf("got %d applies of Deployments, want %d", n, tc.applies)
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
	stop := rewrite(env.Env, env.webDeployment())
	env.WaitReady(env.CreateXR(kind, "xr", env.ParseYAML("resources: {web: %s}", webDeployment)))
	env.Settle()
	env.waitForReconciles(2)
	env.expectImage("rewritten", 1)

	stop()
	env.expectImage("original", 2)
}

func TestResyncUndoesAnAdmissionRewriteOfAClaimsXR(t *testing.T) {
	env := newClaimEnv(t)
	env.restartOperator(func(o *app.Options, _ *rest.Config) { o.SyncInterval = time.Second })
	stop := rewrite(env.Env.Env, env.NewXR(object{"size": "original"}))
	claim := env.CreateClaim("db", object{"size": "original"})
	env.WaitReady(claim)
	env.Settle()
	env.ExpectField(env.XROf(claim), "rewritten", "spec", "size")

	stop()
	env.WaitField(env.XROf(claim), "original", "spec", "size")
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
