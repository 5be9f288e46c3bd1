// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package composite

import (
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"math"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"
	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

func (env *testEnv) allowComposingSecrets() {
	env.T.Helper()
	env.ExpectForbidden("secrets") // the grant is aggregated asynchronously
	env.Grant(rbacv1.PolicyRule{
		APIGroups: []string{""}, Resources: []string{"secrets"},
		Verbs: []string{"get", "list", "watch", "create", "patch", "delete"},
	})
	env.Eventually("permission to write Secrets", func() (bool, string) {
		review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
			User: framework.OperatorUser, ResourceAttributes: &authorizationv1.ResourceAttributes{Verb: "patch", Resource: "secrets"},
		}}
		env.Must(env.Client.Create(env.T.Context(), review))
		return review.Status.Allowed, review.Status.Reason
	})
}

// generatePassword composes a Secret with the observed password, or else a new one.
func generatePassword(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp := respond.To(req)
	respond.TTL(rsp, time.Hour)
	var data any = map[string]any{"pw": base64.StdEncoding.EncodeToString([]byte(rand.Text()))}
	if observed, ok := respond.ObservedComposed(req, "password"); ok {
		data = observed["data"]
	}
	respond.Desire(rsp, "password", map[string]any{
		"apiVersion": "v1", "kind": "Secret", "metadata": map[string]any{"name": "password"}, "data": data,
	}, fnv1.Ready_READY_TRUE)
	return rsp, nil
}

func TestW4DeletedSecretGetsNewPassword(t *testing.T) {
	for name, observed := range map[string]bool{"AfterItWasObserved": true, "BeforeItWasObserved": false} {
		t.Run(name, func(t *testing.T) {
			env := newEnv(t)
			env.allowComposingSecrets()
			// While hold is set, the reconcile that writes the Secret blocks until the test resumes it.
			var hold atomic.Bool
			resume := make(chan struct{})
			defer close(resume)
			env.StartOperator(func(_ *app.Options, cfg *rest.Config) {
				cfg.Wrap(func(next http.RoundTripper) http.RoundTripper {
					return framework.RoundTripperFunc(func(r *http.Request) (*http.Response, error) {
						rsp, err := next.RoundTrip(r)
						if hold.Load() && r.Method == http.MethodPatch && strings.HasSuffix(r.URL.Path, "/secrets/password") {
							<-resume
						}
						return rsp, err
					})
				})
			})
			server := env.ServeFunction("password", generatePassword)
			env.ServeFunction("noop", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) { return respond.To(req), nil })
			kind := env.SharedKind(framework.Sample)
			env.CreateComposition(kind, framework.Step("password", nil), framework.Step("noop", nil))
			env.WaitReady(env.CreateXR(kind, "xr", nil))
			env.WaitStable(server.TotalCalls)

			secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: env.Namespace, Name: "password"}}
			seen := map[any]bool{env.Field(secret, "data", "pw"): true}
			hold.Store(!observed)
			for i := range 4 {
				env.Must(env.Client.Delete(t.Context(), secret))
				if !observed && i > 0 {
					resume <- struct{}{}
				}
				env.Eventually("a new Secret", func() (bool, string) { return env.Field(secret, "data") != nil, "none" })
				password := env.Field(secret, "data", "pw")
				if seen[password] {
					t.Fatalf("deletion %d restored an earlier password", i+1)
				}
				seen[password] = true
				if observed {
					env.WaitStable(server.TotalCalls)
				}
			}
		})
	}
}

// skewedClock runs ahead of the real clock by an adjustable offset.
type skewedClock struct {
	clock.RealClock
	offset atomic.Int64
}

func (c *skewedClock) Now() time.Time                  { return time.Now().Add(time.Duration(c.offset.Load())) }
func (c *skewedClock) Since(t time.Time) time.Duration { return c.Now().Sub(t) }

func TestW5GrantIsDeletedWhenTTLExpires(t *testing.T) {
	now := &skewedClock{}
	var ended atomic.Bool
	env := newEnv(t)
	env.StartOperator(func(o *app.Options, _ *rest.Config) {
		o.Clock, o.DefaultResponseTTL = now, app.NewOptions().DefaultResponseTTL
	})
	server := env.ServeFunction("grant", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		respond.TTL(rsp, time.Minute)
		if !ended.Load() {
			respond.Desire(rsp, "grant", framework.Gadget("grant", map[string]any{"size": "1"}), fnv1.Ready_READY_TRUE)
		}
		return rsp, nil
	})
	// This step uses up most of the first step's TTL, so that the test does not wait for a minute.
	env.ServeFunction("skip", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		now.offset.Add(int64(59 * time.Second))
		return respond.To(req), nil
	})
	kind := env.SharedKind(framework.Sample)
	env.CreateComposition(kind, framework.Step("grant", nil), framework.Step("skip", nil))
	env.WaitReady(env.CreateXR(kind, "xr", nil))
	// The XR's own writes cause at most two more calls. After those, only expiry causes a call.
	env.awaitMoreCalls(server, 3)
	grant := env.Object(framework.GadgetKind, "grant")
	env.Eventually("the grant", env.HasField(grant, "1", "spec", "size"))

	ended.Store(true)
	env.Eventually("the grant's deletion", func() (bool, string) {
		live := env.Get(grant)
		return live.GetUID() == "" || live.GetDeletionTimestamp() != nil, "it exists"
	})
}

func TestExpiryWithoutChangeMakesNoAPIRequest(t *testing.T) {
	env := newEnv(t)
	env.allowComposingSecrets()
	env.StartOperator()
	server := env.ServeFunction("password", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp, err := generatePassword(req)
		respond.TTL(rsp, time.Second)
		respond.Require(rsp, "secrets", respond.Selector{APIVersion: "v1", Kind: "Secret", Namespace: env.Namespace})
		respond.Require(rsp, "missing", respond.Selector{APIVersion: "v1", Kind: "Secret", Namespace: env.Namespace, Name: "missing"})
		respond.Normal(rsp, "composed")
		return rsp, err
	})
	env.Create(&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: env.Namespace, Name: "db"}})
	kind := env.SharedKind(framework.Sample)
	env.CreateComposition(kind, framework.Step("password", nil))
	env.WaitReady(env.CreateXR(kind, "xr", nil))
	expire := func() { env.awaitMoreCalls(server, 3) }
	env.requestsDuring(expire) // discard the requests of the creation
	if got := env.requestsDuring(expire); len(got) > 0 {
		t.Errorf("expiries made API requests: %v", got)
	}
}

func (env *testEnv) awaitMoreCalls(server *functions.Server, n int) {
	env.T.Helper()
	before := server.TotalCalls()
	env.Eventually("more function calls", func() (bool, string) {
		got := server.TotalCalls() - before
		return got >= n, strconv.Itoa(got)
	})
}

func TestResponseTTLAnnotationTakesEffect(t *testing.T) {
	env, kind, server := newEnvWithFunction(t, "pure", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		respond.TTL(rsp, time.Minute)
		respond.Ready(rsp, fnv1.Ready_READY_TRUE)
		return rsp, nil
	}, framework.RetryAfter(time.Hour))
	xr := env.CreateXR(kind, "xr", nil)
	env.WaitReady(xr)
	for _, obj := range []client.Object{
		&pkgv1.Function{ObjectMeta: metav1.ObjectMeta{Name: "pure"}},
		&v1.Composition{ObjectMeta: metav1.ObjectMeta{Name: "sample-" + env.Namespace}},
	} {
		annotate := func(value string) {
			framework.Update(env.Env, obj, func(o client.Object) { o.SetAnnotations(map[string]string{pkgv1.AnnotationResponseTTL: value}) })
		}
		env.WaitStable(server.TotalCalls)
		annotate("1s")
		env.awaitMoreCalls(server, 4)
		annotate("forever")
		env.WaitSyncError(xr, obj.GetName(), pkgv1.AnnotationResponseTTL, "forever")
		annotate("4h")
		env.WaitReady(xr)
	}
}

func TestW7RequestContainsOnlyOwnRequirements(t *testing.T) {
	env, kind, server := newEnvWithFunction(t, "reader", framework.ReaderFunction)
	env.Create(env.ConfigMap("a", nil, map[string]string{"value": "a"}))
	env.Create(env.ConfigMap("b", nil, map[string]string{"value": "b"}))
	first := env.CreateXR(kind, "first", map[string]any{"settings": "a"})
	env.WaitReady(first, env.CreateXR(kind, "second", map[string]any{"settings": "a"}))
	env.Delete(first)
	server.Reset()
	for _, name := range []string{"third", "first"} {
		xr := env.CreateXR(kind, name, map[string]any{"settings": "b"})
		env.Eventually("the required value", env.HasField(xr, "b", "status", "value"))
		for i, req := range server.Requests(client.ObjectKeyFromObject(xr)) {
			if found, _ := respond.Required(req, "settings"); framework.Value(found) == "a" {
				t.Errorf("request %d of XR %s contains an object that only other XRs required", i, name)
			}
		}
	}
}

func TestW14OnlyFinalDesiredStateIsValidated(t *testing.T) {
	name := "a\tb" + strings.Repeat("c", 2000)
	env := newEnv(t)
	env.StartOperator()
	env.ServeFunction("partial", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		rsp.Meta = &fnv1.ResponseMeta{Tag: "other", Ttl: &durationpb.Duration{Seconds: 100, Nanos: -1}}
		respond.Context(rsp, "limit", math.Inf(1))
		respond.Require(rsp, name, framework.ConfigMapSelector(env.Namespace, "settings"))
		rsp.Desired.Resources = map[string]*fnv1.Resource{"": {}, name: {}}
		if _, ok := respond.Required(req, name); ok {
			respond.Desire(rsp, name, map[string]any{"metadata": map[string]any{"labels": map[string]any{"step": "one"}}}, fnv1.Ready_READY_TRUE)
		}
		if functions.XR(req).Name == "fatal" {
			respond.Fatal(rsp, "quota exceeded")
		}
		return rsp, nil
	})
	env.ServeFunction("complete", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		delete(rsp.Desired.Resources, "")
		if functions.XR(req).Name == "valid" {
			obj := &unstructured.Unstructured{Object: req.GetDesired().GetResources()[name].GetResource().AsMap()}
			obj.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("ConfigMap"))
			obj.SetName("result")
			respond.Desire(rsp, name, obj.Object, fnv1.Ready_READY_TRUE)
		}
		return rsp, nil
	})
	kind := env.SharedKind(framework.Sample)
	env.CreateComposition(kind, framework.Step("partial", nil), framework.Step("complete", nil))
	if got := env.WaitCondition(env.CreateXR(kind, "fatal", nil), "Synced", "False", "ReconcileError"); !strings.Contains(got, "quota exceeded") {
		t.Fatalf("got message %q, want the function's", got)
	}
	env.WaitReady(env.CreateXR(kind, "valid", nil))
	env.Eventually("the first step's label", env.HasField(env.ConfigMap("result", nil, nil), "one", "metadata", "labels", "step"))
	env.WaitSyncError(env.CreateXR(kind, "incomplete", nil), `resource "a\tb`)
}

func TestW15RequiredResourcesHaveResourceVersion(t *testing.T) {
	env, kind, server := newEnvWithFunction(t, "version", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		namespace := functions.XR(req).Namespace
		respond.Require(rsp, "settings", framework.ConfigMapSelector(namespace, "settings"))
		// Requiring the XR and its composed resource must not cause a reconcile loop.
		respond.Require(rsp, "self", respond.Selector{APIVersion: framework.Group + "/v1", Kind: framework.Sample, Namespace: namespace})
		respond.Require(rsp, "own", respond.Selector{APIVersion: framework.Group + "/v1", Kind: framework.GadgetKind.Kind, Namespace: namespace})
		if found, _ := respond.Required(req, "settings"); len(found) > 0 {
			version := (&unstructured.Unstructured{Object: found[0]}).GetResourceVersion()
			respond.Status(rsp, map[string]any{"value": version})
			respond.Desire(rsp, "copy", framework.Gadget("copy", map[string]any{"size": version}), fnv1.Ready_READY_TRUE)
		}
		return rsp, nil
	})
	source := env.ConfigMap("settings", nil, nil)
	env.Create(source)
	xr := env.CreateXR(kind, "xr", nil)
	env.WaitReady(xr)
	if got := fmt.Sprint(env.Field(xr, "status", "value")); got != source.ResourceVersion {
		t.Fatalf("got resourceVersion %q, want %q", got, source.ResourceVersion)
	}
	framework.Update(env.Env, source, func(c *corev1.ConfigMap) { c.Data = map[string]string{"value": "new"} })
	env.Eventually("the new resourceVersion", env.HasField(xr, source.ResourceVersion, "status", "value"))
	if calls := env.WaitStable(server.TotalCalls); calls > 15 {
		t.Errorf("one creation and one update caused %d calls", calls)
	}
}
