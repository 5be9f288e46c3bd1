// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

func TestSecretStaysWithItsReaderAfterItsWriterIsDestroyed(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.AppKind)
		other := holdtest.Orphaning(sharingReader(env, "other"))
		// The label names the reader, which orphans first.
		x := env.Start(map[string]any{"db": env.Instance("password")}, "db")
		secret := env.Secrets("password")[0]
		env.Desire(x, map[string]any{"db": env.Instance("password"), "other": other})
		waitKeptFor(env, secret, env.Managed("other").GetUID())
		env.Provider.Write("other", "rows of other")
		env.Desire(x, map[string]any{"db": holdtest.Orphaning(env.Instance("password")), "other": other})
		waitKeptFor(env, secret, xr.KeptPermanently)
		env.WaitManaged(2)
		env.Must(env.DeleteConfirmed(x))
		env.WaitManaged(0)
		env.WaitDetached(secret)

		x = env.Start(map[string]any{"db": holdtest.Orphaning(env.Instance("password"))})
		env.WaitManaged(1)
		env.Settle()
		env.Desire(x, map[string]any{"db": env.Instance("password")})
		env.Eventually("the policy", env.HasField(env.Managed("db"), []any{"*"}, "spec", "managementPolicies"))
		env.Settle()
		env.Must(env.DeleteConfirmed(x))
		env.WaitDestroyed("db")
		env.WaitManaged(0)
		env.Settle()
		env.WaitDetached(secret)
		env.ExpectData("other")
	})
}

func TestSecretWithOwnersInTwoXRsComesToRest(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.AppKind)
		env.Start(env.Nest(
			map[string]any{"password": env.ComposedSecret("password"), "db": holdtest.Orphaning(sharingReader(env, "db"))},
			"child", map[string]any{"other": holdtest.Orphaning(sharingReader(env, "other"))},
		), "db", "other")
		secret := env.Secrets("password")[0]
		waitKeptFor(env, secret, xr.KeptPermanently)

		other := env.Managed("other")
		secret = env.Get(secret)
		secret.SetOwnerReferences(append(secret.GetOwnerReferences(),
			metav1.OwnerReference{APIVersion: other.GetAPIVersion(), Kind: other.GetKind(), Name: other.GetName(), UID: other.GetUID()}))
		env.Must(env.Client.Update(t.Context(), secret))
		env.Consistently("no write of the Secret", time.Second, env.HasField(secret, secret.GetResourceVersion(), "metadata", "resourceVersion"))
	})
}

// startWithoutClaim creates a cluster-scoped XR that no claim binds.
func startWithoutClaim(env holdtest.Access, name string, resources map[string]any) *unstructured.Unstructured {
	env.T.Helper()
	x := env.Composite(name, resources)
	x.SetNamespace("")
	env.Create(x)
	env.Provider.Write("db", "rows of db")
	env.WaitHealthy(x)
	return x
}

func TestKeptSecretsBelongToTheClaimThatBindsTheirXR(t *testing.T) {
	label.Mark(t, label.Long)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.XTeamKind)
		resources := map[string]any{"db": holdtest.Orphaning(env.Instance("connection"))}
		x := startWithoutClaim(env, "first", resources)
		db, secrets := env.Managed("db"), env.Secrets("connection", "master")

		claim := env.Root(resources)
		env.MergePatch(x, `{"spec":{"claimRef":{"apiVersion":%q,"kind":%q,"namespace":%q,"name":"root"}}}`, claim.GetAPIVersion(), claim.GetKind(), env.Namespace)
		claim.Object["spec"].(map[string]any)["resourceRef"] = map[string]any{"apiVersion": x.GetAPIVersion(), "kind": x.GetKind(), "name": x.GetName()}
		env.Create(claim)
		env.Eventually("the claim's label", env.HasField(db, env.Namespace, "metadata", "labels", v1.LabelClaimNamespace))
		env.WaitHealthy(claim)
		env.Settle()
		env.Must(env.DeleteConfirmed(claim))
		env.WaitManaged(0)
		env.WaitDetached(secrets...)
		env.Eventually("the claim's deletion", env.Gone(claim))

		env.Start(resources)
		env.ExpectPublished(db, "connection")
	})
}

func TestTeamLosesTheSecretThatAnXRWithoutAClaimTookOver(t *testing.T) {
	label.Mark(t, label.Long)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.XTeamKind)
		resources := map[string]any{"db": holdtest.Orphaning(env.Instance("connection"))}
		claim := env.Start(resources, "db")
		secrets := env.Secrets("connection", "master")
		env.Must(env.DeleteConfirmed(claim))
		env.WaitManaged(0)
		env.WaitDetached(secrets...)

		approve := func(tenants string) {
			framework.Update(env.Env, framework.XRD(env.Kind.Kind, v1.ScopeNamespaced, framework.OpenSchema), func(d *v1.CompositeResourceDefinition) {
				metav1.SetMetaDataAnnotation(&d.ObjectMeta, v1.AnnotationApproveRestore, tenants)
			})
		}
		approve("*")
		x := startWithoutClaim(env, "platform", resources)
		env.WaitManaged(1)
		env.Settle()
		approve("")
		env.Must(env.DeleteConfirmed(x))
		env.WaitManaged(0)
		env.WaitDetached(secrets...)

		claim = env.Root(resources)
		env.Create(claim)
		env.WaitSyncError(xrOf(env, claim), "password of an orphaned external resource", v1.AnnotationApproveRestore)
	})
}
