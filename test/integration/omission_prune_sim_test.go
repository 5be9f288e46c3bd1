// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build sim

package integration

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

func TestDetachedObjectReturnsOnlyToItsOwnXR(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newOmissionEnv(t, framework.AppKind, "0s")
		original := map[string]any{"db": env.database("db"), "password": env.password().Object}
		x := env.start(original, "db")
		password := env.Field(env.password(), "data")
		env.desire(x, map[string]any{})
		id := env.waitHeld(x, "db Protected Destroys", "password Together Destroys")
		env.prune(env.managed("db"), xr.OrphanEntry(id))
		env.prune(env.password(), xr.OrphanEntry(id))
		env.prune(x, env.waitHeld(x, "db Protected Orphans", "password Together Orphans"))
		env.Eventually("no references", env.HasField(x, []any{}, "spec", "crossplane", "resourceRefs"))

		other := env.composite("other", map[string]any{"password": env.password().Object})
		env.Create(other)
		env.WaitSyncError(other, v1.AnnotationApproveRestore)
		env.Delete(other)

		env.desire(x, original)
		env.Eventually("the XR to control the Secret", func() (bool, string) { return metav1.IsControlledBy(env.Get(env.password()), x), "" })
		env.expectData("db")
		env.Eventually("the same password", env.HasField(env.password(), password, "data"))
	})
}

func TestCredentialsOutliveThePrunedDatabase(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newOmissionEnv(t, framework.AppKind, "0s")
		x := env.start(map[string]any{"db": env.database("db"), "password": env.password().Object}, "db")
		secret, unblock := env.Get(env.password()), env.provider.BlockDeletion("db")
		env.omit("db", "password")
		env.prune(x, env.waitHeld(x, "db Protected Destroys", "password Together Destroys"))
		env.waitHeld(x, "password - Destroys")
		env.Reconcile(x)
		env.expectIntact(secret)
		if message := env.WaitCondition(x, "DeletionsHeld", "True", "ResourcesProtected"); !strings.Contains(message, "is confirmed") {
			t.Errorf("the condition asks for a confirmation again: %s", message)
		}
		unblock()
		env.Eventually("the Secret to be deleted", env.Gone(secret))
	})
}

func TestTeardownOfAHeldXROrphansItsSharedResource(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newOmissionEnv(t, framework.AppKind, "0s")
		framework.Update(env.Env, env.composition, func(c *v1.Composition) { c.Spec.DeletionPolicy = v1.DeletionPipeline })
		old := env.composite("old", map[string]any{"twin": env.database("db")})
		x := env.start(map[string]any{"old": old.Object}, "db")
		defer env.omit("old", "twin", "db") // so that the teardowns of the cleanup finish
		env.Eventually("the policy", env.HasField(old, "Pipeline", "status", "crossplane", "deletionPolicy"))
		env.desire(x, map[string]any{"db": env.database("db")})
		env.waitPaused(env.managed("twin"))

		env.Must(env.Client.Delete(t.Context(), old))
		env.waitHeld(x)
		env.Reconcile(old)
		env.omit("twin")
		env.Eventually("the teardown to finish", env.Gone(old))
		env.expectData("db")
	})
}
