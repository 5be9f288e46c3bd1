// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

func orphaningReader(env holdtest.Access, secret string) map[string]any {
	return map[string]any{"db": holdtest.Orphaning(env.Reading(secret))}
}

// writerLayouts return the resources of an XR with an orphaning database, whose Secret belongs to another XR.
var writerLayouts = map[string]func(env holdtest.Access, secret string) map[string]any{
	"written by its child": func(env holdtest.Access, secret string) map[string]any {
		resources := orphaningReader(env, secret)
		resources[secret] = generatingXR(env, secret, map[string]any{})
		return resources
	},
	"written by a sibling": func(env holdtest.Access, secret string) map[string]any {
		return env.Nest(map[string]any{secret: generatingXR(env, secret, map[string]any{})}, "child", orphaningReader(env, secret))
	},
	"written by a resource of its parent": func(env holdtest.Access, secret string) map[string]any {
		ref := map[string]any{"namespace": env.Namespace, "name": secret}
		writer := env.Provider.Manifest(buckettest.ClusterCacheKind, "", secret, map[string]any{"writeConnectionSecretToRef": ref})
		return env.Nest(map[string]any{secret: writer}, "child", orphaningReader(env, secret))
	},
	"composed by its child": func(env holdtest.Access, secret string) map[string]any {
		return env.Nest(orphaningReader(env, secret), secret, map[string]any{"password": env.ComposedSecret(secret)})
	},
}

func TestOrphanedDatabaseKeepsOnlyItsLatestSecretOfAnotherXR(t *testing.T) {
	label.Mark(t, label.Long)
	for name, layout := range writerLayouts {
		t.Run(name, func(t *testing.T) {
			framework.ExclusiveScenario(t, func(t *testing.T) {
				env := withGeneratingXRs(t)
				claim := env.Start(layout(env, "first"), "db")
				env.Secrets("first")
				env.Desire(claim, layout(env, "second"))
				env.Eventually("the deletion of the rotated Secret", env.Gone(env.Secret("first")))
				env.WaitHeld(xrOf(env, claim))

				secrets := env.Secrets("second")
				env.Must(env.DeleteConfirmed(claim))
				env.WaitManaged(0)
				env.WaitDetached(secrets...)
				env.ExpectData("db")
			})
		})
	}
}

func TestOrphanedDatabaseKeepsTheConnectionSecretOfItsRootXR(t *testing.T) {
	label.Mark(t, label.Long)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := withGeneratingXRs(t)
		x := &unstructured.Unstructured{Object: generatingXR(env, "password", env.Nest(map[string]any{}, "child", orphaningReader(env, "password")))}
		x.SetNamespace("")
		env.Create(x)
		env.Provider.Write("db", "rows of db")
		env.WaitHealthy(x)
		secrets := env.Secrets("password")
		env.Must(env.DeleteConfirmed(x))
		env.WaitManaged(0)
		env.WaitDetached(secrets...)
		env.ExpectData("db")
	})
}

func TestOrphaningResourceLabelsNoSecretThatAnotherRootWrites(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := withGeneratingXRs(t)
		other := env.Root(map[string]any{"generator": generatingXR(env, "password", map[string]any{})})
		other.SetName("other")
		env.Create(other)
		secret := env.Secrets("password")[0]
		env.Start(orphaningReader(env, "password"), "db")
		env.Settle()
		env.ExpectField(secret, nil, "metadata", "labels", xr.LabelKeptFor)
	})
}

func TestFormerConnectionSecretStaysOnlyWithItsDatabase(t *testing.T) {
	t.Parallel()
	for name, orphans := range map[string]bool{"orphans": true, "destroys": false} {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := holdtest.NewAccess(t, framework.AppKind)
				x := env.Start(map[string]any{"db": holdtest.Orphaning(env.Instance("first"))}, "db")
				former := env.Secrets("first")[0]
				env.Desire(x, map[string]any{"db": holdtest.Orphaning(env.Instance("second"))})
				env.WaitUID(env.Secret("second"))
				env.Settle()
				if orphans {
					env.Must(env.DeleteConfirmed(x))
					env.WaitDetached(former)
					return
				}
				env.Desire(x, map[string]any{"db": env.Instance("second")})
				env.Eventually("no label", env.HasField(former, nil, "metadata", "labels", xr.LabelKeptFor))
				env.Must(env.DeleteConfirmed(x))
				env.WaitDestroyed("db")
				env.WaitNoSecrets()
			})
		})
	}
}
