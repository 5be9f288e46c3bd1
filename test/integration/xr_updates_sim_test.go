// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build sim

package integration

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
)

// exempt exempts all resources of a Composition.
func exempt(env *framework.Env, composition string) {
	env.T.Helper()
	policy := &v1alpha1.ProtectionPolicy{Spec: v1alpha1.ProtectionPolicySpec{Exempt: []v1alpha1.ProtectionRule{{Composition: composition}}}}
	policy.Name = composition
	env.Create(policy)
}

func (env omissionEnv) hasExternalName(o client.Object, name string) framework.Check {
	return env.HasField(o, name, "metadata", "annotations", v1.AnnotationExternalName)
}

func TestOmittedOrEmptyExternalNameStays(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newOmissionEnv(t, framework.AppKind, "0s")
		x := env.start(map[string]any{"omitted": env.database("omitted"), "empty": env.database("empty")}, "omitted", "empty")
		omitted, empty := env.managed("omitted"), env.managed("empty")

		emptied := env.managedWith("", "forProvider: {size: large}")
		env.Must(unstructured.SetNestedField(emptied, "", "metadata", "annotations", v1.AnnotationExternalName))
		env.desire(x, map[string]any{"omitted": env.managedWith("", "forProvider: {size: large}"), "empty": emptied})
		for name, bucket := range map[string]client.Object{"omitted": omitted, "empty": empty} {
			env.Eventually("the rest of the update", env.HasField(bucket, "large", "spec", "forProvider", "size"))
			env.expectExternalName(x, bucket, name)
		}
		env.waitHealthy(x)
		env.expectData("omitted", "empty")
		for _, request := range env.RequestsDuring(func() { env.SetSpecFields(x, map[string]any{"unused": "edit"}) }) {
			if strings.Contains(request, "buckets") {
				t.Errorf("a reconcile without a change made the request %q", request)
			}
		}

		for name, bucket := range map[string]client.Object{"omitted-2": omitted, "empty-2": empty} {
			env.MergePatch(bucket, `{"metadata":{"annotations":{%q:%q}}}`, v1.AnnotationExternalName, name)
			env.expectExternalName(x, bucket, name)
		}
		env.waitSynced(x)
	})
}

func TestExternalNameChangesOnlyWhereNoDataIsAbandoned(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newOmissionEnv(t, framework.AppKind, "0s")
		env.provider.Create("first", nil)
		env.provider.Create("second", nil)
		env.provider.RejectAfter("size", "invalid", 0)
		const observe = "managementPolicies: [Observe]"
		x := env.composite("root", map[string]any{"observer": env.managedWith("first", observe), "failed": env.managedWith("taken", "forProvider: {size: invalid}")})
		env.Create(x)
		observer, failed := env.managed("observer"), env.managed("failed")
		env.WaitCondition(failed, "LastAsyncOperation", "False", "AsyncCreateFailure")

		env.desire(x, map[string]any{"observer": env.managedWith("second", observe), "failed": env.managedWith("free", "forProvider: {size: small}")})
		env.Eventually("the observer to be renamed", env.hasExternalName(observer, "second"))
		env.provider.Write("free", "rows of free")
		env.waitHealthy(x)

		env.desire(x, map[string]any{"observer": env.database("third"), "failed": env.managedWith("first", observe)})
		env.WaitSyncError(x, `from "second" to "third"`, `from "free" to "first"`)
		env.expectExternalName(x, observer, "second")
		env.expectExternalName(x, failed, "free")
		env.expectData("free")
	})
}

func TestFormerCompositionStillProtectsAnExternalName(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newOmissionEnv(t, framework.AppKind, "0s")
		env.ProtectComposition(env.composition.Name)
		other := env.AddComposition(framework.AppKind, env.Namespace+"-other", env.composition.Spec.Pipeline...)
		x := env.start(map[string]any{"renamed": env.cache("old"), "omitted": env.cache("kept")}, "old", "kept")

		spec := framework.ComposedBy(other)
		spec["resources"] = map[string]any{"renamed": env.cache("new"), "omitted": env.cache("")}
		env.SetSpecFields(x, spec)
		env.WaitSyncError(x, `from "old" to "new"`)
		env.expectExternalName(x, env.managed("renamed"), "old")
		env.expectExternalName(x, env.managed("omitted"), "kept")
	})
}

func TestRolloutHaltsOnAChangedExternalNameAndWaitsForADestructiveUpdate(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newReleaseEnv(t, buckettest.BucketKind)
		line := func(suffix, policies string) string {
			return fmt.Sprintf(`data: {{mr %q "managementPolicies: %s"}}`, suffix, policies)
		}
		const orphans = "[Observe, Create, Update, LateInitialize]"
		env.composition("main", line("data", orphans))
		env.start("data")
		env.Govern(canaryThenApproval)

		env.release(line("other", orphans))
		env.expectUpdated(0, v1alpha1.ReasonTooManyFailures, `-data" to "db-`)
		env.expectKept()

		env.Retarget(func() {
			framework.Update(env.Env.Env, env.Composition, func(c *v1.Composition) {
				c.Annotations[v1.AnnotationDeletionGracePeriod], c.Spec.Pipeline[0] = "1h", env.templateStep(line("data", "['*']"))
			})
		})
		env.expectUpdated(1, v1alpha1.ReasonMoving, "Updating at Bucket/")
	})
}

func TestUpdateThatStopsOrphaningWaitsForTheGracePeriod(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newOmissionEnv(t, framework.AppKind, "1h")
		env.ProtectComposition(env.Namespace + "-unused") // The confirmation compares the policies.
		const orphans = "{managementPolicies: [Observe, Create, Update], forProvider: {size: small}}"
		x := env.start(map[string]any{"set": env.managedWith("set", orphans), "removed": env.managedWith("removed", orphans)}, "set", "removed")
		buckets := []*unstructured.Unstructured{env.managed("set"), env.managed("removed")}

		env.desire(x, map[string]any{
			"set":     env.managedWith("set", "{managementPolicies: ['*'], forProvider: {size: large}}"),
			"removed": env.managedWith("removed", "forProvider: {size: large}"),
			"other":   env.cache("other"),
		})
		env.WaitReady(env.managed("other"))
		env.Reconcile(x)
		if message := env.WaitCondition(x, "Healthy", "Unknown", commonv1.ReasonResourcesPending); !strings.Contains(message, "Updating at Bucket/") {
			t.Errorf("got the health %q", message)
		}
		env.waitSynced(x)
		for _, bucket := range buckets {
			env.expectField(bucket, "small", "spec", "forProvider", "size")
		}

		framework.Update(env.Env, env.composition, func(c *v1.Composition) { c.Annotations[v1.AnnotationDeletionGracePeriod] = "1s" })
		for _, bucket := range buckets {
			env.Eventually("the update", env.HasField(bucket, []any{"*"}, "spec", "managementPolicies"))
		}
		env.waitHealthy(x)
	})
}

func TestPolicyThatAnotherManagerKeepsDelaysNoUpdate(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newOmissionEnv(t, framework.AppKind, "1h")
		const orphans = "managementPolicies: [Observe, Create, Update]"
		x := env.start(map[string]any{"db": env.managedWith("db", orphans)}, "db")
		bucket := env.Object(buckettest.BucketKind, env.managed("db").GetName())
		bucket.Object["spec"] = env.ParseYAML(orphans)
		env.Must(env.Client.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(bucket), client.FieldOwner("administrator")))

		env.desire(x, map[string]any{"db": env.managedWith("db", "forProvider: {size: large}")})
		env.Eventually("the update", env.HasField(bucket, "large", "spec", "forProvider", "size"))
	})
}

func TestTeardownDoesNotStopOrphaning(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newConfiguredEnv(t, framework.AppKind, v1.DeletionPipeline)
		config := env.ConfigMap("config", nil, nil)
		env.Create(config)
		x := env.start(map[string]any{"db": env.database("db")}, "db")
		db := env.managed("db")
		env.Eventually("the policy", env.HasField(x, string(v1.DeletionPipeline), "status", "crossplane", "deletionPolicy"))

		env.Must(env.Client.Delete(t.Context(), x))
		env.Delete(config)
		env.WaitSyncError(x, "is being deleted", "kubectl edit")
		env.desire(x, nil)
		env.Eventually("the managed resource to be deleted", env.Gone(db))
		env.expectData("db")
	})
}
