// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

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
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/releasetest"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
)

// exempt exempts the resources in the test's namespace whose resource names match the pattern.
func exempt(env *framework.Env, pattern string) {
	env.T.Helper()
	policy := &v1alpha1.ProtectionPolicy{Spec: v1alpha1.ProtectionPolicySpec{Exempt: []v1alpha1.ProtectionRule{{Namespaces: []string{env.Namespace}, ResourceName: pattern}}}}
	policy.Name = env.Namespace
	env.Create(policy)
}

func hasExternalName(env holdtest.Fixture, o client.Object, name string) framework.Check {
	return env.HasField(o, name, "metadata", "annotations", v1.AnnotationExternalName)
}

func TestOmittedOrEmptyExternalNameStays(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.AppKind, "0s")
		x := env.Start(map[string]any{"omitted": env.Database("omitted"), "empty": env.Database("empty")}, "omitted", "empty")
		omitted, empty := env.Managed("omitted"), env.Managed("empty")

		emptied := env.ManagedWith("", "forProvider: {size: large}")
		env.Must(unstructured.SetNestedField(emptied, "", "metadata", "annotations", v1.AnnotationExternalName))
		env.Desire(x, map[string]any{"omitted": env.ManagedWith("", "forProvider: {size: large}"), "empty": emptied})
		for name, bucket := range map[string]client.Object{"omitted": omitted, "empty": empty} {
			env.Eventually("the rest of the update", env.HasField(bucket, "large", "spec", "forProvider", "size"))
			env.ExpectExternalName(x, bucket, name)
		}
		env.WaitHealthy(x)
		env.ExpectData("omitted", "empty")
		for _, request := range env.RequestsDuring(func() { env.SetSpecFields(x, map[string]any{"unused": "edit"}) }) {
			if strings.Contains(request, "buckets") {
				t.Errorf("a reconcile without a change made the request %q", request)
			}
		}

		for name, bucket := range map[string]client.Object{"omitted-2": omitted, "empty-2": empty} {
			env.MergePatch(bucket, `{"metadata":{"annotations":{%q:%q}}}`, v1.AnnotationExternalName, name)
			env.ExpectExternalName(x, bucket, name)
		}
		env.WaitSynced(x)
	})
}

func TestExternalNameChangesOnlyWhereNoDataIsAbandoned(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.AppKind, "0s")
		env.Provider.Create("first", nil)
		env.Provider.Create("second", nil)
		env.Provider.RejectAfter("size", "invalid", 0)
		const observe = "managementPolicies: [Observe]"
		x := env.Composite("root", map[string]any{"observer": env.ManagedWith("first", observe), "failed": env.ManagedWith("taken", "forProvider: {size: invalid}")})
		env.Create(x)
		observer, failed := env.Managed("observer"), env.Managed("failed")
		env.WaitCondition(failed, "LastAsyncOperation", "False", "AsyncCreateFailure")

		env.Desire(x, map[string]any{"observer": env.ManagedWith("second", observe), "failed": env.ManagedWith("free", "forProvider: {size: small}")})
		env.Eventually("the observer to be renamed", hasExternalName(env, observer, "second"))
		env.Provider.Write("free", "rows of free")
		env.WaitHealthy(x)

		env.Desire(x, map[string]any{"observer": env.Database("third"), "failed": env.ManagedWith("first", observe)})
		env.WaitSyncError(x, `from "second" to "third"`, `from "free" to "first"`)
		env.ExpectExternalName(x, observer, "second")
		env.ExpectExternalName(x, failed, "free")
		env.ExpectData("free")
	})
}

func TestRolloutHaltsOnAChangedExternalNameAndWaitsForADestructiveUpdate(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := releasetest.New(t, buckettest.BucketKind)
		line := func(suffix, policies string) string {
			return fmt.Sprintf(`data: {{mr %q "managementPolicies: %s"}}`, suffix, policies)
		}
		const orphans = "[Observe, Create, Update, LateInitialize]"
		env.DefineTemplate("main", line("data", orphans))
		env.Start("data")
		env.Govern(rollouttest.CanaryThenApproval)

		env.Release(line("other", orphans))
		env.ExpectUpdated(0, v1alpha1.ReasonTooManyFailures, `-data" to "db-`)
		env.ExpectKept()

		env.Retarget(func() {
			framework.Update(env.Env.Env, env.Composition, func(c *v1.Composition) {
				c.Annotations[v1.AnnotationDeletionGracePeriod], c.Spec.Pipeline[0] = "1h", env.TemplateStep(line("data", "['*']"))
			})
		})
		env.ExpectUpdated(1, v1alpha1.ReasonMoving, "Updating at Bucket/")
	})
}

func TestUpdateThatStopsOrphaningWaitsForTheGracePeriod(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.AppKind, "1h")
		env.ProtectNamespace(env.Namespace + "-unused") // The verification compares the policies.
		const orphans = "{managementPolicies: [Observe, Create, Update], forProvider: {size: small}}"
		x := env.Start(map[string]any{"set": env.ManagedWith("set", orphans), "removed": env.ManagedWith("removed", orphans)}, "set", "removed")
		buckets := []*unstructured.Unstructured{env.Managed("set"), env.Managed("removed")}

		env.Desire(x, map[string]any{
			"set":     env.ManagedWith("set", "{managementPolicies: ['*'], forProvider: {size: large}}"),
			"removed": env.ManagedWith("removed", "forProvider: {size: large}"),
			"other":   env.Cache("other"),
		})
		env.WaitReady(env.Managed("other"))
		env.Reconcile(x)
		if message := env.WaitCondition(x, "Healthy", "Unknown", commonv1.ReasonResourcesPending); !strings.Contains(message, "Updating at Bucket/") {
			t.Errorf("got the health %q", message)
		}
		env.WaitSynced(x)
		for _, bucket := range buckets {
			env.ExpectField(bucket, "small", "spec", "forProvider", "size")
		}

		framework.Update(env.Env, env.Composition, func(c *v1.Composition) { c.Annotations[v1.AnnotationDeletionGracePeriod] = "1s" })
		for _, bucket := range buckets {
			env.Eventually("the update", env.HasField(bucket, []any{"*"}, "spec", "managementPolicies"))
		}
		env.WaitHealthy(x)
	})
}

func TestPolicyThatAnotherManagerKeepsDelaysNoUpdate(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.AppKind, "1h")
		const orphans = "managementPolicies: [Observe, Create, Update]"
		x := env.Start(map[string]any{"db": env.ManagedWith("db", orphans)}, "db")
		bucket := env.Object(buckettest.BucketKind, env.Managed("db").GetName())
		bucket.Object["spec"] = env.ParseYAML(orphans)
		env.Must(env.Client.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(bucket), client.FieldOwner("administrator")))

		env.Desire(x, map[string]any{"db": env.ManagedWith("db", "forProvider: {size: large}")})
		env.Eventually("the update", env.HasField(bucket, "large", "spec", "forProvider", "size"))
	})
}

func TestTeardownDoesNotStopOrphaning(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewConfigured(t, framework.AppKind, v1.DeletionPipeline)
		config := env.ConfigMap("config", nil, nil)
		env.Create(config)
		x := env.Start(map[string]any{"db": env.Database("db")}, "db")
		db := env.Managed("db")
		env.Eventually("the policy", env.HasField(x, string(v1.DeletionPipeline), "status", "crossplane", "deletionPolicy"))

		env.Must(env.Client.Delete(t.Context(), x))
		env.Delete(config)
		env.WaitSyncError(x, "is being deleted", "kubectl edit")
		env.Desire(x, nil)
		env.Eventually("the managed resource to be deleted", env.Gone(db))
		env.ExpectData("db")
	})
}
