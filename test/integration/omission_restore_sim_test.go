// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build sim

package integration

import (
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
)

// backUpAndLose returns the objects as a backup tool would restore them, and removes them from the
// cluster without touching the buckets. Owners must precede their dependents.
func (env omissionEnv) backUpAndLose(objects ...*unstructured.Unstructured) (backup []*unstructured.Unstructured) {
	env.T.Helper()
	env.Settle()
	for _, o := range objects {
		saved := env.Get(o)
		for _, field := range []string{"uid", "resourceVersion", "ownerReferences", "managedFields"} {
			unstructured.RemoveNestedField(saved.Object, "metadata", field)
		}
		backup = append(backup, saved)
	}
	for _, o := range objects {
		env.MergePatch(o, `{"metadata":{"annotations":{%q:"true",%q:null}}}`, v1.AnnotationPaused, v1.AnnotationPausedByHold)
		if o.GetKind() != "Secret" {
			env.waitPaused(o)
		}
	}
	for _, o := range slices.Backward(objects) {
		env.MergePatch(o, `{"metadata":{"finalizers":null}}`)
		env.Delete(o)
	}
	return backup
}

// restore imports the objects that do not exist. The operator reacts to each before the next arrives.
func (env omissionEnv) restore(backup []*unstructured.Unstructured) {
	env.T.Helper()
	for _, o := range backup {
		env.Must(client.IgnoreAlreadyExists(env.Client.Create(env.T.Context(), o)))
		env.Settle()
	}
}

func TestRestoredResourcesThatAreUndesiredAreHeld(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newOmissionEnv(t, framework.RestorableKind, "0s")
		x := env.start(map[string]any{"db": env.database("db"), "cache": env.provider.Manifest(buckettest.CacheKind, "cache", "", nil)}, "db", "cache")
		backup := env.backUpAndLose(x, env.managed("db"), env.managed("cache"))
		unstructured.RemoveNestedField(backup[0].Object, "spec", "resources")
		slices.Reverse(backup)
		env.restore(backup)
		env.WaitSyncError(x, v1.AnnotationApproveRestore)
		env.expectData("db", "cache")

		revoke := env.ApproveRestore(env.kind)
		id := env.waitHeld(x, "db Protected Destroys", "cache Together Destroys")
		env.expectData("db", "cache")
		revoke()
		env.prune(x, id)
		env.waitDestroyed("db", "cache")
	})
}

func TestRestoredUnprotectedResourceThatIsUndesiredIsDeleted(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newOmissionEnv(t, framework.RestorableKind, "0s")
		x := env.start(map[string]any{"db": env.database("db"), "cache": env.provider.Manifest(buckettest.CacheKind, "cache", "", nil)}, "db", "cache")
		backup := env.backUpAndLose(x, env.managed("db"), env.managed("cache"))
		unstructured.RemoveNestedField(backup[0].Object, "spec", "resources", "cache")
		slices.Reverse(backup)
		env.restore(backup)
		env.ApproveRestore(env.kind)
		env.waitDestroyed("cache")
		env.expectData("db")
	})
}

func TestHeldResourcesSurviveARestore(t *testing.T) {
	for name, tc := range map[string]struct{ ownersFirst, approveFirst bool }{
		"resources first":                 {approveFirst: true},
		"XRs first":                       {ownersFirst: true, approveFirst: true},
		"XRs first and the approval last": {ownersFirst: true},
	} {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := newOmissionEnv(t, framework.RestorableKind, "0s")
				original := map[string]any{
					"generated": env.database("generated"),
					"explicit":  env.provider.Manifest(buckettest.BucketKind, "explicit", "", nil),
					"password":  env.password().Object,
					"child":     env.composite("child", map[string]any{"inner": env.database("inner")}).Object,
					"old":       env.cache("twin"),
				}
				buckets := []string{"generated", "explicit", "inner", "twin"}
				held := []string{
					"generated Protected Destroys", "explicit Protected Destroys", "password Together Destroys",
					"child - Deletes", "inner Protected Destroys", "old Shared Orphans",
				}
				x := env.start(original, buckets...)
				env.desire(x, map[string]any{"new": env.cache("twin")})
				env.waitHeld(x, held...)
				objects := append([]*unstructured.Unstructured{x, env.Object(env.kind, "child"), env.password()}, env.provider.List()...)
				password, backup := env.Field(env.password(), "data"), env.backUpAndLose(objects...)

				if !tc.ownersFirst {
					slices.Reverse(backup)
				}
				var revoke func()
				if tc.approveFirst {
					revoke = env.ApproveRestore(env.kind)
				}
				env.restore(backup)
				if !tc.approveFirst {
					revoke = env.ApproveRestore(env.kind)
				}
				if tc.ownersFirst && tc.approveFirst {
					held[2] = "password Protected Destroys" // It arrives before the databases.
				}
				env.waitHeld(x, held...)
				env.waitPaused(env.managed("old"))
				env.expectData(buckets...)
				revoke()
				restored := env.provider.List()

				env.desire(x, original)
				env.waitHeld(x, "new Shared Orphans")
				env.WaitReady(x, env.managed("old"))
				env.expectData(buckets...)
				env.expectIntact(restored...)
				if got := env.provider.List(); len(got) != 5 {
					t.Errorf("the revert left %d managed resources, want 5: %v", len(got), got)
				}
				if ok, observed := env.HasField(env.password(), password, "data")(); !ok {
					t.Errorf("the password changed: %s", observed)
				}
			})
		})
	}
}

func TestSecretThatIsRestoredBeforeItsDatabaseStays(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newOmissionEnv(t, framework.RestorableKind, "0s")
		x := env.start(map[string]any{"db": env.database("db"), "password": env.password().Object}, "db")
		env.omit("db", "password")
		env.waitHeld(x, "db Protected Destroys", "password Together Destroys")
		backup := env.backUpAndLose(x, env.password(), env.managed("db"))
		env.ApproveRestore(env.kind)
		env.restore(backup[:1])
		env.WaitReady(x)
		env.restore(backup[1:])
		env.expectIntact(backup...)
		env.waitHeld(x, "db Protected Destroys", "password Protected Destroys")
		env.expectData("db")
	})
}
