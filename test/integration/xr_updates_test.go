// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package integration

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// exempt exempts all resources of a Composition.
func exempt(env *framework.Env, composition string) {
	env.T.Helper()
	policy := &v1alpha1.ProtectionPolicy{Spec: v1alpha1.ProtectionPolicySpec{Exempt: []v1alpha1.ProtectionRule{{Composition: composition}}}}
	policy.Name = composition
	env.Create(policy)
}

// managedWith returns a Bucket with a generated name, and the spec in YAML.
func (env omissionEnv) managedWith(external, spec string) map[string]any {
	return env.provider.Manifest(buckettest.BucketKind, "", external, env.ParseYAML("%s", spec))
}

func (env omissionEnv) hasExternalName(o client.Object, name string) framework.Check {
	return env.HasField(o, name, "metadata", "annotations", v1.AnnotationExternalName)
}

// expectExternalName reconciles the XR and the managed resource, and then checks the name.
func (env omissionEnv) expectExternalName(x, o client.Object, name string) {
	env.T.Helper()
	env.Reconcile(x)
	env.provider.Poll()
	env.expectField(o, name, "metadata", "annotations", v1.AnnotationExternalName)
}

func (env omissionEnv) waitSynced(x *unstructured.Unstructured) {
	env.T.Helper()
	env.WaitCondition(x, "Synced", "True", commonv1.ReasonReconcileSuccess)
}

func TestProtectedResourceKeepsItsExternalNameUntilAUserChangesIt(t *testing.T) {
	env := newOmissionEnv(t, framework.AppKind, "0s")
	const old, next = "production-orders-a", "production-orders-b" // The connection details have the first.
	db := func(name string) map[string]any {
		return env.managedWith(name, "writeConnectionSecretToRef: {name: connection}")
	}
	x := env.start(map[string]any{"db": db(old), "cache": env.cache("cache-a"), "role": env.cache("role"), "user": env.cache("user")}, old, "role", "user")
	bucket := env.managed("db")

	env.desire(x, map[string]any{"db": db(next), "cache": env.cache("cache-b"), "user": env.cache("user")})
	env.WaitSyncError(x, fmt.Sprintf("from %q to %q", old, next))
	message := env.WaitCondition(x, "Healthy", "False", commonv1.ReasonResourcesFailing)
	env.expectExternalName(x, bucket, old)
	env.expectExternalName(x, env.managed("cache"), "cache-a")
	env.waitHeld(x, "role Together Destroys")
	if env.provider.Exists(next) {
		t.Fatal("the provider created an empty bucket")
	}

	t.Log("What is omitted later still goes")
	env.desire(x, map[string]any{"db": db(next), "cache": env.cache("cache-b")})
	env.waitDestroyed("user")
	env.expectData("role")

	command := regexp.MustCompile("`kubectl (.*)`").FindStringSubmatch(message)
	if command == nil {
		t.Fatalf("no command in %q", message)
	}
	_, err := env.Cluster.Plane.Kubectl(t.Context(), strings.Fields(command[1])...)
	env.Must(err)
	env.waitHealthy(x)
	env.expectExternalName(x, bucket, next)
	env.expectExternalName(x, env.managed("cache"), "cache-b")
	env.waitDestroyed("role")
	env.expectData(old)
}

func TestOmittedOrEmptyExternalNameStays(t *testing.T) {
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
}

func TestExternalNameChangesOnlyWhereNoDataIsAbandoned(t *testing.T) {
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
}

func TestFormerCompositionStillProtectsAnExternalName(t *testing.T) {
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
}

func TestRolloutHaltsOnAChangedExternalNameAndWaitsForADestructiveUpdate(t *testing.T) {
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
}

func TestUpdateThatStopsOrphaningWaitsForTheGracePeriod(t *testing.T) {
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
}

func TestPolicyThatAnotherManagerKeepsDelaysNoUpdate(t *testing.T) {
	env := newOmissionEnv(t, framework.AppKind, "1h")
	const orphans = "managementPolicies: [Observe, Create, Update]"
	x := env.start(map[string]any{"db": env.managedWith("db", orphans)}, "db")
	bucket := env.Object(buckettest.BucketKind, env.managed("db").GetName())
	bucket.Object["spec"] = env.ParseYAML(orphans)
	env.Must(env.Client.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(bucket), client.FieldOwner("administrator")))

	env.desire(x, map[string]any{"db": env.managedWith("db", "forProvider: {size: large}")})
	env.Eventually("the update", env.HasField(bucket, "large", "spec", "forProvider", "size"))
}

// observeWhileConfigured makes the resource "db" observe only while the ConfigMap "config" exists.
func observeWhileConfigured(namespace string) func(*fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	return func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp, err := omittingFunction(req)
		db := rsp.GetDesired().GetResources()["db"]
		if db == nil {
			return rsp, err
		}
		respond.Require(rsp, "config", respond.Selector{APIVersion: "v1", Kind: "ConfigMap", Namespace: namespace, Name: "config"})
		object, policy := db.GetResource().AsMap(), "*"
		if found, _ := respond.Required(req, "config"); len(found) > 0 {
			policy = "Observe"
		}
		object["spec"].(map[string]any)["managementPolicies"] = []any{policy}
		respond.Desire(rsp, "db", object, fnv1.Ready_READY_TRUE)
		return rsp, nil
	}
}

func newConfiguredEnv(t *testing.T, kind schema.GroupVersionKind, policy v1.DeletionPolicy) omissionEnv {
	t.Helper()
	env := newOmissionEnv(t, kind, "0s")
	env.ServeFunction("configured", observeWhileConfigured(env.Namespace))
	framework.Update(env.Env, env.composition, func(c *v1.Composition) {
		c.Spec.DeletionPolicy, c.Spec.Pipeline[0] = policy, framework.Step(env.FunctionName("configured"), map[string]any{})
	})
	env.provider.Create("db", nil)
	env.provider.Write("db", "rows of db")
	return env
}

func TestDeletingARootKeepsTheDataThatItsConfigurationOrphans(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		xr, composed schema.GroupVersionKind
		propagation  metav1.DeletionPropagation
	}{
		"background": {framework.AppKind, framework.AppKind, metav1.DeletePropagationBackground},
		"foreground": {framework.AppKind, framework.AppKind, metav1.DeletePropagationForeground},
		"claims":     {framework.XTeamKind, framework.TeamKind, metav1.DeletePropagationBackground},
	} {
		t.Run(name, func(t *testing.T) {
			env := newConfiguredEnv(t, tc.xr, "")
			nested := func(name string, resources map[string]any) *unstructured.Unstructured {
				x := env.composite(name, resources)
				x.SetKind(tc.composed.Kind)
				x.SetNamespace(env.Namespace)
				return x
			}
			leaf := nested("leaf", map[string]any{"db": env.cache("db")})
			middle := nested("middle", map[string]any{"leaf": leaf.Object})
			config := env.Object(schema.FromAPIVersionAndKind("v1", "ConfigMap"), "config")
			root := env.start(map[string]any{"config": config.Object, "middle": middle.Object}, "db")
			db := env.managed("db")
			env.Eventually("the observer", env.HasField(db, []any{"Observe"}, "spec", "managementPolicies"))
			owner := metav1.GetControllerOf(db)
			composite := env.Object(tc.xr, owner.Name)

			// The Usage decides the garbage collector's race in favor of the configuration.
			usage := env.Object(schema.FromAPIVersionAndKind("protection.crossplane.io/v1beta1", "Usage"), "usage")
			usage.Object["spec"] = env.ParseYAML("{reason: test, replayDeletion: true, of: {apiVersion: %s, kind: %s, resourceRef: {name: middle}}}", middle.GetAPIVersion(), middle.GetKind())
			env.Create(usage)
			env.WaitCondition(usage, "Ready", "True", "Available")
			env.Must(env.Client.Delete(t.Context(), root, client.PropagationPolicy(tc.propagation)))
			env.WaitSyncError(composite, "above it, is being deleted or is gone")

			env.Delete(usage)
			env.Eventually("the managed resource to be deleted", env.Gone(db))
			env.expectData("db")
		})
	}
}

func TestTeardownDoesNotStopOrphaning(t *testing.T) {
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
}

func (env omissionEnv) expectField(o client.Object, want any, path ...string) {
	env.T.Helper()
	if ok, observed := env.HasField(o, want, path...)(); !ok {
		env.T.Fatalf("%s of %s: got %s, want %v", strings.Join(path, "."), o.GetName(), observed, want)
	}
}
