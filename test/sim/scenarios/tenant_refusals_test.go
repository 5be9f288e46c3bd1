// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/tenanttest"
)

// A distributor is a claim whose XR copies the Secret "source" to the Secret "token" in the namespaces of three teams. It also composes
// the objects in spec.resources, and a cluster-scoped Cache that repeats the token.
type distributor struct {
	holdtest.Access

	claim, x *unstructured.Unstructured
	// refused is the team in whose namespace the XR is refused an object.
	refused, rotated, revoked *framework.Env
}

// newDistributor starts without the namespace of the refused team.
func newDistributor(t *testing.T) distributor {
	t.Helper()
	env := distributor{Access: holdtest.NewAccess(t, framework.XTeamKind), rotated: framework.New(t), revoked: framework.New(t)}
	env.refused = env.Env
	env.ServeFunction("distribute", env.distribute)
	framework.Update(env.Env, env.Composition, func(c *v1.Composition) {
		c.Spec.Pipeline[0] = framework.Step(env.FunctionName("distribute"), map[string]any{})
	})
	env.rotated.Create(env.rotated.PlainSecret("source", map[string]string{"token": "first"}))
	env.claim = env.Start(map[string]any{})
	env.x = xrOf(env.Access, env.claim)
	env.copyTo(env.rotated, env.revoked)
	env.revoked.WaitSecretData(map[string]string{"token": "first"}, "token")
	env.WaitHealthy(env.x)
	return env
}

func (env distributor) distribute(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp, err := holdtest.Function(req)
	if err != nil {
		return nil, err
	}
	respond.Require(rsp, "source", respond.Selector{APIVersion: "v1", Kind: "Secret", Namespace: env.rotated.Namespace, Name: "source"})
	sources, _ := respond.Required(req, "source")
	namespaces, _, _ := unstructured.NestedStringSlice(respond.Observed(req), "spec", "namespaces")
	for _, source := range sources {
		for _, namespace := range namespaces {
			secret := env.Object(tenanttest.SecretKind, "token")
			secret.SetNamespace(namespace)
			secret.Object["data"] = source["data"]
			respond.Desire(rsp, "token-"+namespace, secret.Object, fnv1.Ready_READY_TRUE)
		}
		cache := env.cache()
		cache.SetAnnotations(map[string]string{"example.org/token": fmt.Sprint(source["data"])})
		respond.Desire(rsp, "cache", cache.Object, fnv1.Ready_READY_TRUE)
	}
	return rsp, nil
}

func (env distributor) cache() *unstructured.Unstructured {
	return env.Provider.Object(buckettest.ClusterCacheKind, env.Namespace, "", nil)
}

func (env distributor) copyTo(teams ...*framework.Env) {
	env.T.Helper()
	namespaces := make([]any, len(teams))
	for i, team := range teams {
		namespaces[i] = team.Namespace
	}
	env.SetSpecFields(env.claim, map[string]any{"namespaces": namespaces})
}

// join adds the refused team's namespace while nothing is refused there yet.
func (env distributor) join() {
	env.T.Helper()
	env.copyTo(env.refused, env.rotated, env.revoked)
	env.refused.WaitSecretData(map[string]string{"token": "first"}, "token")
	env.Settle(env.rotated.Namespace, env.revoked.Namespace)
}

// expectConfined waits for a refusal with the words, and then rotates the token, and leaves a copy only to the remaining teams. It checks
// that this reaches all but the refused team's namespace and the cluster scope.
func (env distributor) expectConfined(remaining []*framework.Env, words ...string) {
	env.T.Helper()
	env.WaitSyncError(env.x, words...)
	token := env.refused.PlainSecret("token", nil)
	data := env.Field(token, "data")
	repeated := env.Field(env.cache(), "metadata", "annotations", "example.org/token")

	env.MergePatch(env.rotated.PlainSecret("source", nil), `{"stringData":{"token":"second"}}`)
	env.rotated.WaitSecretData(map[string]string{"token": "second"}, "token")
	env.copyTo(remaining...)
	env.Eventually("the revocation", env.Gone(env.revoked.PlainSecret("token", nil)))
	env.WaitSyncError(env.x, slices.Concat(words, []string{fmt.Sprintf("applies nothing in namespace %q", env.refused.Namespace)})...)
	env.ExpectField(token, data, "data")
	env.ExpectField(env.cache(), repeated, "metadata", "annotations", "example.org/token")
}

func (env distributor) remaining() []*framework.Env {
	return []*framework.Env{env.refused, env.rotated}
}

func (env distributor) expectRecovery() {
	env.T.Helper()
	env.refused.WaitSecretData(map[string]string{"token": "second"}, "token")
	env.WaitReady(env.x)
}

func TestExistingSecretStopsOnlyItsNamespace(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		annotations map[string]string
		remedy      string
	}{
		"made by hand":           {remedy: "kubectl label"},
		"composed by another XR": {map[string]string{v1.AnnotationCompositionResourceName: "other"}, v1.AnnotationApproveRestore},
	} {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := newDistributor(t)
				existing := env.refused.PlainSecret("token", map[string]string{"token": "of the team"})
				existing.Annotations = c.annotations
				env.Create(existing)
				env.Settle()
				env.copyTo(env.refused, env.rotated, env.revoked)
				env.expectConfined(env.remaining(), env.refused.Namespace+"/token", c.remedy)
				env.refused.WaitSecretData(map[string]string{"token": "of the team"}, "token")
				if references(env, existing) {
					t.Error("the XR references the team's Secret")
				}

				env.DeleteInstance(existing)
				env.expectRecovery()
			})
		})
	}
}

func references(env distributor, secret *corev1.Secret) bool {
	return slices.ContainsFunc(xr.Of(env.Get(env.x)).ResourceRefs(), func(ref xr.Ref) bool { return ref.Namespace == secret.Namespace && ref.Name == secret.Name })
}

func TestSecretWithoutItsOwnerStopsOnlyItsNamespace(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := newDistributor(t)
		env.join()
		token := env.refused.PlainSecret("token", nil)
		env.Cluster.Operator.RestartAfter(func() { env.MergePatch(token, `{"metadata":{"ownerReferences":null}}`) })
		env.expectConfined(env.remaining(), env.refused.Namespace+"/token", "remove it from resourceRefs")
		if !references(env, token) {
			t.Error("the XR has dropped its reference")
		}

		env.DeleteInstance(token)
		env.expectRecovery()
	})
}

func TestSecretWithoutItsResourceNameStopsOnlyItsNamespace(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newDistributor(t)
		env.join()
		token := env.refused.PlainSecret("token", nil)
		env.MergePatch(env.x, `{"metadata":{"annotations":{%q:"true"}}}`, v1.AnnotationPaused)
		env.WaitPaused(env.x)
		env.MergePatch(token, `{"metadata":{"annotations":null}}`)
		env.copyTo(env.rotated, env.revoked)
		env.Settle()
		env.MergePatch(env.x, `{"metadata":{"annotations":{%q:null}}}`, v1.AnnotationPaused)
		env.expectConfined([]*framework.Env{env.rotated}, env.refused.Namespace+"/token", "restore its annotation")

		env.MergePatch(token, `{"metadata":{"annotations":{%q:%q}}}`, v1.AnnotationCompositionResourceName, "token-"+env.refused.Namespace)
		env.Eventually("the revocation", env.Gone(token))
	})
}

func TestChangedAddressStopsOnlyItsNamespace(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newDistributor(t)
		env.join()
		env.Desire(env.claim, map[string]any{"db": env.Database("db")})
		env.Provider.Write("db", "rows of db")
		env.WaitHealthy(env.claim)
		db := env.Managed("db")

		env.Desire(env.claim, map[string]any{"db": env.Database("typo")})
		env.expectConfined(env.remaining(), db.GetName(), "cannot change the external name")
		env.WaitCondition(env.x, commonv1.TypeStalled, "True", commonv1.ReasonFatalResult)
		env.WaitConditionMessage(env.claim, commonv1.TypeSynced, "does not apply all of its resources, because it cannot change the external name")
		env.ExpectExternalName(env.x, db, "db")

		env.Desire(env.claim, map[string]any{"db": env.Database("db")})
		env.expectRecovery()
		env.ExpectData("db")
	})
}

func TestExternalResourceOfAnotherXRStopsOnlyOneNamespace(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newDistributor(t)
		env.join()
		inNorth := env.ParseYAML("{forProvider: {region: north}}")
		env.Create(env.Provider.Object(buckettest.BucketKind, "first", "db", inNorth))
		env.Provider.Write("db", "rows of db")
		env.WaitManaged(2)
		env.Settle()

		env.Desire(env.claim, map[string]any{"db": env.Provider.Manifest(buckettest.BucketKind, "", "db", inNorth)})
		env.expectConfined(env.remaining(), `resource "db"`, managedElsewhere)
		env.WaitManaged(2)

		env.Desire(env.claim, map[string]any{})
		env.expectRecovery()
		env.ExpectData("db")
	})
}

func TestKeptSecretOfAnotherTeamStopsOnlyItsNamespace(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newDistributor(t)
		env.join()
		kept := connectionSecret(env.refused, "kept", map[string]string{"password": "kept"})
		kept.Labels = map[string]string{xr.LabelKeptFor: string(xr.KeptPermanently), v1.LabelClaimNamespace: "another-team"}
		env.Create(kept)
		env.Settle()

		env.Desire(env.claim, map[string]any{"db": env.ManagedWith("db", "{writeConnectionSecretToRef: {name: kept}}")})
		env.expectConfined(env.remaining(), env.refused.Namespace+"/kept", "was kept for another team")
		env.WaitManaged(1)
		env.ExpectField(kept, kept.ResourceVersion, "metadata", "resourceVersion")

		env.Desire(env.claim, map[string]any{})
		env.expectRecovery()
	})
}

func TestRefusedClaimComesToRest(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		a := holdtest.NewAccess(t, framework.XTeamKind)
		b := a.Neighbor()
		a.Start(map[string]any{"db": a.Database("db")}, "db")
		claim := b.Root(map[string]any{"db": b.Database("db")})
		b.Create(claim)
		b.WaitSyncError(xrOf(b, claim), managedElsewhere)
		b.WaitAtRest()
	})
}

func TestBlockedRotationKeepsTheSecretInUse(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.XTeamKind)
		stack := func(secret string) map[string]any {
			spec := fmt.Sprintf("forProvider: {tokenSecretRef: {namespace: %s, name: %s}}", env.Namespace, secret)
			return map[string]any{"db": env.ManagedWith("db", spec), secret: env.ComposedSecret(secret)}
		}
		claim := env.Start(stack("old"), "db")
		old := env.Secrets("old")
		env.Create(env.PlainSecret("new", map[string]string{"password": "by hand"}))
		env.Settle()
		env.Desire(claim, stack("new"))
		env.WaitSyncError(xrOf(env, claim), "already exists")
		env.WaitAtRest()
		env.ExpectPasswords(old...)
	})
}
