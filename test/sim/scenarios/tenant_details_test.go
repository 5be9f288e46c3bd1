// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"encoding/base64"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/claimtest"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

// withPublishingXRs returns a fixture whose XRs publish the connection details of their resource "source".
func withPublishingXRs(t *testing.T) holdtest.Access {
	t.Helper()
	env := holdtest.NewAccess(t, framework.XTeamKind)
	env.ServeFunction("publish", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp, err := holdtest.Function(req)
		if err != nil {
			return nil, err
		}
		for key, value := range req.GetObserved().GetResources()["source"].GetConnectionDetails() {
			respond.Connection(rsp, key, value)
		}
		return rsp, nil
	})
	framework.Update(env.Env, env.Composition, func(c *v1.Composition) {
		c.Spec.Pipeline[0] = framework.Step(env.FunctionName("publish"), map[string]any{})
		c.Spec.WriteConnectionSecretsToNamespace = &env.Namespace
	})
	return env
}

// startPublishingClaim creates a claim in the team's namespace, whose connection Secret is "published". It returns the claim's XR too.
func startPublishingClaim(env holdtest.Access, team *framework.Env, resources map[string]any) (claim, x *unstructured.Unstructured) {
	env.T.Helper()
	claim = env.Root(resources)
	claim.SetNamespace(team.Namespace)
	claim.Object["spec"].(map[string]any)["writeConnectionSecretToRef"] = claimtest.Named("published")
	env.Create(claim)
	env.WaitReady(claim)
	return claim, xrOf(env, claim)
}

// namingSecret returns a resource that names a connection Secret in the test's namespace. No controller writes that.
func namingSecret(env holdtest.Access, name, secret string) map[string]any {
	gadget := framework.Gadget(name, map[string]any{"writeConnectionSecretToRef": claimtest.Named(secret)})
	gadget["metadata"].(map[string]any)["namespace"] = env.Namespace
	return gadget
}

func connectionSecret(env *framework.Env, name string, data map[string]string) *corev1.Secret {
	secret := env.PlainSecret(name, data)
	secret.Type = xr.SecretTypeConnection
	return secret
}

func waitPublished(team *framework.Env, password string) {
	team.T.Helper()
	encoded := base64.StdEncoding.EncodeToString([]byte(password))
	team.Eventually("the published password", team.HasField(team.PlainSecret("published", nil), encoded, "data", "password"))
}

// expectWithheld waits for the XR's warning, and checks that the team has no details. A published key would stay.
func expectWithheld(env holdtest.Access, team *framework.Env, x *unstructured.Unstructured, cause string) {
	env.T.Helper()
	(&claimtest.Env{Env: env.Env}).WaitEvent(env.Get(x), cause)
	env.Settle(team.Namespace)
	if data := team.Field(team.PlainSecret("published", nil), "data"); data != nil {
		env.T.Fatalf("the claim's Secret has the data %v", data)
	}
}

func TestClaimDoesNotGetThePasswordOfAnotherClaimWithTheSameSecretName(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := withPublishingXRs(t)
		login := func(name, secret string) map[string]any {
			mr := env.Login(buckettest.ClusterLoginKind, name)
			env.Must(unstructured.SetNestedField(mr, secret, "spec", "writeConnectionSecretToRef", "name"))
			return mr
		}
		first := framework.New(t)
		second := framework.New(t)
		_, firstXR := startPublishingClaim(env, first, map[string]any{"db": env.Shop("")["db"], "source": login("ann", "orders")})
		waitPublished(first, env.Provider.LoginPassword("ann"))

		extra := env.Secret("extra")
		claim, x := startPublishingClaim(env, second, map[string]any{"source": login("bob", "orders"), "extra": extra.Object})
		expectWithheld(env, second, x, "is controlled by an object outside the root XR")

		t.Log("The pipeline may omit a resource only because it lacks the details")
		env.Desire(claim, map[string]any{"source": login("bob", "orders")})
		message := env.WaitCondition(x, commonv1.TypeDeletionsHeld, "True", commonv1.ReasonInputsIncomplete)
		if !strings.Contains(message, `resource "source"`) || strings.Contains(message, first.Namespace) || strings.Contains(message, firstXR.GetName()) {
			t.Errorf("the message must name the resource, and nothing of the other team: %s", message)
		}

		t.Log("The pipeline corrects the name")
		env.Desire(claim, map[string]any{"source": login("bob", "invoices")})
		waitPublished(second, env.Provider.LoginPassword("bob"))
		env.Eventually("the held deletion", env.Gone(extra))
		waitPublished(first, env.Provider.LoginPassword("ann"))
	})
}

func TestClaimDoesNotGetThePlatformsCredentials(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := withPublishingXRs(t)
		team := framework.New(t)
		credentials := env.PlainSecret("credentials", map[string]string{"password": "of the platform"})
		env.Create(credentials)
		_, x := startPublishingClaim(env, team, map[string]any{"source": namingSecret(env, "source", "credentials")})
		expectWithheld(env, team, x, "has neither a controller nor the type")

		t.Log("An administrator gives the Secret to the resource")
		env.MergePatch(credentials, `{"metadata":{"ownerReferences":[{"apiVersion":%q,"kind":%q,"name":"source","uid":%q,"controller":true}]}}`,
			framework.GadgetKind.GroupVersion(), framework.GadgetKind.Kind, env.WaitUID(env.Object(framework.GadgetKind, "source")))
		waitPublished(team, "of the platform")
	})
}

func TestClaimDoesNotGetTheKeptConnectionSecretOfAnotherTeam(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := withPublishingXRs(t)
		team := framework.New(t)
		kept := connectionSecret(env.Env, "kept", map[string]string{"password": "kept"})
		kept.Labels = map[string]string{xr.LabelKeptFor: string(xr.KeptPermanently), v1.LabelClaimNamespace: "another-team"}
		env.Create(kept)
		_, x := startPublishingClaim(env, team, map[string]any{"source": namingSecret(env, "source", "kept")})
		expectWithheld(env, team, x, "was kept for another team")

		env.MergePatch(kept, `{"metadata":{"labels":{%q:%q}}}`, v1.LabelClaimNamespace, team.Namespace)
		waitPublished(team, "kept")
	})
}

func TestResourceWhoseDetailsAreWithheldCanBeRemoved(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := withPublishingXRs(t)
		team := framework.New(t)
		env.Create(env.PlainSecret("credentials", map[string]string{"password": "of the platform"}))
		claim, x := startPublishingClaim(env, team, map[string]any{"source": namingSecret(env, "source", "credentials")})
		expectWithheld(env, team, x, "has neither a controller nor the type")

		env.Desire(claim, map[string]any{})
		env.Eventually("the deletion", env.Gone(env.Object(framework.GadgetKind, "source")))
	})
}

func TestXRGetsTheDetailsThatAnObjectUnderItsRootControls(t *testing.T) {
	t.Parallel()
	for _, controller := range []string{"none", "xr", "source", "sibling", "nested", "terminating"} {
		t.Run(fmt.Sprint("controller=", controller), func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := withPublishingXRs(t)
				team := framework.New(t)
				gadget := func(name string) map[string]any { return namingSecret(env, name, "absent") }
				resources := map[string]any{"source": namingSecret(env, "source", "details"), "sibling": gadget("sibling")}
				inner := map[string]any{"nested": gadget("nested"), "terminating": gadget("terminating")}
				_, x := startPublishingClaim(env, team, env.Nest(resources, env.Namespace, inner))

				secret := connectionSecret(env.Env, "details", map[string]string{"password": "own"})
				owner := env.Object(framework.GadgetKind, controller)
				if controller == "xr" {
					owner = x
				}
				if controller != "none" {
					owner.SetUID(env.WaitUID(owner))
					secret.Type = corev1.SecretTypeOpaque
					secret.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(owner, owner.GroupVersionKind())}
				}
				if controller == "terminating" {
					env.MergePatch(owner, `{"metadata":{"finalizers":["example.org/provider"]}}`)
					defer env.MergePatch(owner, `{"metadata":{"finalizers":null}}`)
					env.Must(env.Client.Delete(t.Context(), owner))
					env.Settle()
				}
				env.Create(secret)
				waitPublished(team, "own")
			})
		})
	}
}

func TestNestedNamespacedXRGetsNoDetailsFromOutsideItsRoot(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := withPublishingXRs(t)
		team := framework.New(t)
		var received atomic.Value
		env.ServeFunction("inner", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
			if password := req.GetObserved().GetResources()["source"].GetConnectionDetails()["password"]; password != nil {
				received.Store(string(password))
			}
			return holdtest.Function(req)
		})
		inner := env.Fixture
		inner.Kind = framework.AppKind
		inner.Composition = installation.Composition(framework.AppKind, framework.Step(env.FunctionName("inner"), map[string]any{}))
		inner.Composition.Name = env.Namespace + "-inner"
		env.Create(inner.Composition)
		env.Create(env.PlainSecret("credentials", map[string]string{"password": "of the platform"}))
		nested := inner.Composite("nested", map[string]any{"source": namingSecret(env, "source", "credentials")})
		startPublishingClaim(env, team, map[string]any{"nested": nested.DeepCopy().Object})
		env.WaitReady(nested)
		env.Reconcile(nested)
		if password := received.Load(); password != nil {
			t.Errorf("the function of the claim's nested XR received the password %q", password)
		}
	})
}
