// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package composite

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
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

func TestDeletedSecretGetsNewPassword(t *testing.T) {
	label.Mark(t, label.Safety)
	for name, observed := range map[string]bool{"AfterItWasObserved": true, "BeforeItWasObserved": false} {
		t.Run(name, func(t *testing.T) {
			env := newEnv(t)
			env.allowComposingSecrets()
			// While hold is set, the reconcile that writes the Secret blocks until the test resumes it.
			var hold atomic.Bool
			resume := make(chan struct{})
			defer close(resume)
			env.StartOperator(framework.ExactCounts, func(_ *app.Options, cfg *rest.Config) {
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
			env.ServeFunction("password", framework.PasswordFunction)
			env.ServeFunction("noop", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) { return respond.To(req), nil })
			kind := env.SharedKind(framework.Sample)
			env.CreateComposition(kind, framework.Step("password", nil), framework.Step("noop", nil))
			env.WaitReady(env.CreateXR(kind, "xr", nil))
			env.Settle()

			secret := &corev1.Secret{Namespace: env.Namespace, Name: "password"}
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
					env.Settle()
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

func TestGrantIsDeletedWhenTTLExpires(t *testing.T) {
	now := &skewedClock{}
	var ended atomic.Bool
	env := newEnv(t)
	env.StartOperator(framework.NoGracePeriod, framework.ExactCounts, func(o *app.Options, _ *rest.Config) {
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
	env.WaitMoreCalls(server, 3)
	grant := env.Object(framework.GadgetKind, "grant")
	env.Eventually("the grant", env.HasField(grant, "1", "spec", "size"))

	ended.Store(true)
	env.Eventually("the grant's deletion", func() (bool, string) {
		live := env.Get(grant)
		return live.GetUID() == "" || live.GetDeletionTimestamp() != nil, "it exists"
	})
}

func TestResponseTTLAnnotationTakesEffect(t *testing.T) {
	env, kind, server := newEnvWithFunction(t, "pure", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		respond.TTL(rsp, time.Minute)
		respond.Ready(rsp, fnv1.Ready_READY_TRUE)
		return rsp, nil
	}, framework.ExactCounts, framework.RetryAfter(time.Hour))
	xr := env.CreateXR(kind, "xr", nil)
	env.WaitReady(xr)
	for _, obj := range []client.Object{
		&pkgv1.Function{Name: "pure"},
		&v1.Composition{Name: "sample-" + env.Namespace},
	} {
		annotate := func(value string) {
			framework.Update(env.Env, obj, func(o client.Object) { o.SetAnnotations(map[string]string{pkgv1.AnnotationResponseTTL: value}) })
		}
		env.Settle()
		annotate("1s")
		env.WaitMoreCalls(server, 4)
		annotate("forever")
		env.WaitSyncError(xr, obj.GetName(), pkgv1.AnnotationResponseTTL, "forever")
		annotate("4h")
		env.WaitReady(xr)
	}
}
