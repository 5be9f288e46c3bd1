// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
)

func TestDetachedObjectReturnsOnlyToItsOwnXR(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.AppKind, "0s")
		original := map[string]any{"db": env.Database("db"), "password": env.Password().Object}
		x := env.Start(original, "db")
		password := env.Field(env.Password(), "data")
		env.Desire(x, map[string]any{})
		id := env.WaitHeld(x, "db Protected Destroys", "password Together Destroys")
		env.Prune(env.Managed("db"), xr.OrphanEntry(id))
		env.Prune(env.Password(), xr.OrphanEntry(id))
		env.Prune(x, env.WaitHeld(x, "db Protected Orphans", "password Together Orphans"))
		env.Eventually("no references", env.HasField(x, []any{}, "spec", "crossplane", "resourceRefs"))

		other := env.Composite("other", map[string]any{"password": env.Password().Object})
		env.Create(other)
		env.WaitSyncError(other, v1.AnnotationApproveRestore)
		env.Delete(other)

		env.Desire(x, original)
		env.Eventually("the XR to control the Secret", func() (bool, string) { return metav1.IsControlledBy(env.Get(env.Password()), x), "" })
		env.ExpectData("db")
		env.Eventually("the same password", env.HasField(env.Password(), password, "data"))
	})
}

func TestCredentialsOutliveThePrunedDatabase(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.AppKind, "0s")
		x := env.Start(map[string]any{"db": env.Database("db"), "password": env.Password().Object}, "db")
		secret, unblock := env.Get(env.Password()), env.Provider.BlockDeletion("db")
		env.Omit("db", "password")
		env.Prune(x, env.WaitHeld(x, "db Protected Destroys", "password Together Destroys"))
		env.WaitHeld(x, "password - Destroys")
		env.Reconcile(x)
		env.ExpectIntact(secret)
		if message := env.WaitCondition(x, "DeletionsHeld", "True", "ResourcesProtected"); !strings.Contains(message, "is confirmed") {
			t.Errorf("the condition asks for a confirmation again: %s", message)
		}
		unblock()
		env.Eventually("the Secret to be deleted", env.Gone(secret))
	})
}

func TestTeardownOfAHeldXROrphansItsSharedResource(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.AppKind, "0s")
		framework.Update(env.Env, env.Composition, func(c *v1.Composition) { c.Spec.DeletionPolicy = v1.DeletionPipeline })
		old := env.Composite("old", map[string]any{"twin": env.Database("db")})
		x := env.Start(map[string]any{"old": old.Object}, "db")
		defer env.Omit("old", "twin", "db") // so that the teardowns of the cleanup finish
		env.Eventually("the policy", env.HasField(old, "Pipeline", "status", "crossplane", "deletionPolicy"))
		env.Desire(x, map[string]any{"db": env.Database("db")})
		env.WaitPaused(env.Managed("twin"))

		env.Must(env.DeleteConfirmed(old))
		env.WaitHeld(x)
		env.Reconcile(old)
		env.Omit("twin")
		env.Eventually("the teardown to finish", env.Gone(old))
		env.ExpectData("db")
	})
}
