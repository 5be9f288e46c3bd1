// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

func TestRestoredResourcesThatAreUndesiredAreHeld(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.RestorableKind, "0s")
		x := env.Start(map[string]any{"db": env.Database("db"), "cache": env.Provider.Manifest(buckettest.CacheKind, "cache", "", nil)}, "db", "cache")
		backup := env.BackUpAndLose(x, env.Managed("db"), env.Managed("cache"))
		unstructured.RemoveNestedField(backup[0].Object, "spec", "resources")
		slices.Reverse(backup)
		env.Restore(backup)
		env.WaitSyncError(x, v1.AnnotationApproveRestore)
		env.ExpectData("db", "cache")

		revoke := env.ApproveRestore(env.Kind)
		id := env.WaitHeld(x, "db Protected Destroys", "cache Together Destroys")
		env.ExpectData("db", "cache")
		revoke()
		env.Prune(x, id)
		env.WaitDestroyed("db", "cache")
	})
}

func TestRestoredUnprotectedResourceThatIsUndesiredIsDeleted(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.RestorableKind, "0s")
		x := env.Start(map[string]any{"db": env.Database("db"), "cache": env.Provider.Manifest(buckettest.CacheKind, "cache", "", nil)}, "db", "cache")
		backup := env.BackUpAndLose(x, env.Managed("db"), env.Managed("cache"))
		unstructured.RemoveNestedField(backup[0].Object, "spec", "resources", "cache")
		slices.Reverse(backup)
		env.Restore(backup)
		env.ApproveRestore(env.Kind)
		env.WaitDestroyed("cache")
		env.ExpectData("db")
	})
}

func TestHeldResourcesSurviveARestore(t *testing.T) {
	label.Mark(t, label.Long)
	for name, tc := range map[string]struct{ ownersFirst, approveFirst bool }{
		"resources first":                 {approveFirst: true},
		"XRs first":                       {ownersFirst: true, approveFirst: true},
		"XRs first and the approval last": {ownersFirst: true},
	} {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := holdtest.New(t, framework.RestorableKind, "0s")
				original := map[string]any{
					"generated": env.Database("generated"),
					"explicit":  env.Provider.Manifest(buckettest.BucketKind, "explicit", "", nil),
					"password":  env.Password().Object,
					"child":     env.Composite("child", map[string]any{"inner": env.Database("inner")}).Object,
					"old":       env.Cache("twin"),
				}
				buckets := []string{"generated", "explicit", "inner", "twin"}
				held := []string{
					"generated Protected Destroys", "explicit Protected Destroys", "password Together Destroys",
					"child - Deletes", "inner Protected Destroys", "old Shared Destroys",
				}
				x := env.Start(original, buckets...)
				env.Desire(x, map[string]any{"new": env.Cache("twin")})
				env.WaitHeld(x, held...)
				objects := append([]*unstructured.Unstructured{x, env.Object(env.Kind, "child"), env.Password()}, env.Provider.List()...)
				password, backup := env.Field(env.Password(), "data"), env.BackUpAndLose(objects...)

				if !tc.ownersFirst {
					slices.Reverse(backup)
				}
				var revoke func()
				if tc.approveFirst {
					revoke = env.ApproveRestore(env.Kind)
				}
				env.Restore(backup)
				if !tc.approveFirst {
					revoke = env.ApproveRestore(env.Kind)
				}
				if tc.ownersFirst && tc.approveFirst {
					held[2] = "password Protected Destroys" // It arrives before the databases.
				}
				env.WaitHeld(x, held...)
				env.WaitPaused(env.Managed("old"))
				env.ExpectData(buckets...)
				revoke()
				restored := env.Provider.List()

				env.Desire(x, original)
				env.WaitHeld(x, "new Shared Destroys")
				env.WaitReady(x, env.Managed("old"))
				env.ExpectData(buckets...)
				env.ExpectIntact(restored...)
				if got := env.Provider.List(); len(got) != 5 {
					t.Errorf("the revert left %d managed resources, want 5: %v", len(got), got)
				}
				if ok, observed := env.HasField(env.Password(), password, "data")(); !ok {
					t.Errorf("the password changed: %s", observed)
				}
			})
		})
	}
}

func TestSecretThatIsRestoredBeforeItsDatabaseStays(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.RestorableKind, "0s")
		x := env.Start(map[string]any{"db": env.Database("db"), "password": env.Password().Object}, "db")
		env.Omit("db", "password")
		env.WaitHeld(x, "db Protected Destroys", "password Together Destroys")
		backup := env.BackUpAndLose(x, env.Password(), env.Managed("db"))
		env.ApproveRestore(env.Kind)
		env.Restore(backup[:1])
		env.WaitReady(x)
		env.Restore(backup[1:])
		env.ExpectIntact(backup...)
		env.WaitHeld(x, "db Protected Destroys", "password Protected Destroys")
		env.ExpectData("db")
	})
}
