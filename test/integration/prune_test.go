// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"encoding/base64"
	"fmt"
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
)

func TestPruneOrphanKeepsBucketSecretAndVolume(t *testing.T) {
	env := newPruneEnv(t)
	// The role outlives the test, because the operator's watch does.
	role := framework.ClusterRole(env.Namespace + "-volumes")
	role.Labels = map[string]string{"crosswatch.io/aggregate-to-crosswatch": "true"}
	role.Rules = []rbacv1.PolicyRule{{APIGroups: []string{""}, Resources: []string{"persistentvolumeclaims"}, Verbs: []string{"*"}}}
	env.Must(env.Client.Create(t.Context(), role))
	env.WaitAllowed("watch", "", "persistentvolumeclaims")
	secret, volume := env.Object(corev1.SchemeGroupVersion.WithKind("Secret"), "login"), env.Object(corev1.SchemeGroupVersion.WithKind("PersistentVolumeClaim"), "disk")
	volume.Object["spec"] = env.ParseYAML("{accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}")
	app := env.CreateXR(framework.AppKind, "shop", map[string]any{"resources": map[string]any{
		"db": env.bucket("db", env.ParseYAML("writeConnectionSecretToRef: {name: login}")), "disk": volume.Object,
	}})
	env.provider.Write("db", "rows")
	secretUID, volumeUID := env.WaitUID(secret), env.WaitUID(volume)
	env.omitAll(app, 2)

	// A prune whose filter excludes the XR must not confirm its hold.
	env.run("prune app/shop --yes --composition=other", 0, "No resources")
	env.run("prune --yes -l stage=other", 0, "No resources")

	env.run("prune app/shop --orphan --yes", 0, `Orphans 1 PersistentVolumeClaim (resource "disk")`, "destroys 0, orphans 2")
	env.Delete(app)
	env.expectKept(0)
	env.Eventually("the volume", env.Intact(volume, volumeUID))
	env.Eventually("the Secret", env.Intact(secret, secretUID))
	env.Eventually("the password", env.HasField(secret, base64.StdEncoding.EncodeToString([]byte(env.provider.Password("db"))), "data", "password"))
	if owners := append(env.Get(secret).GetOwnerReferences(), env.Get(volume).GetOwnerReferences()...); len(owners) > 0 {
		t.Errorf("the garbage collector would follow %v", owners)
	}
}

func TestPruneOrphanKeepsDataBelowNestedXRs(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		kind           schema.GroupVersionKind
		depth, objects int
		bucketSpec     map[string]any
		policy         v1.DeletionPolicy
	}{
		"one level":                    {kind: framework.AppKind, depth: 1, objects: 2},
		"two levels":                   {kind: framework.AppKind, depth: 2, objects: 3},
		"nested claim":                 {kind: framework.TeamKind, depth: 1, objects: 3},
		"composed management policies": {kind: framework.AppKind, depth: 2, objects: 3, bucketSpec: map[string]any{"managementPolicies": []any{"*"}}},
		"pipeline teardown":            {kind: framework.AppKind, depth: 2, objects: 3, policy: v1.DeletionPipeline},
	} {
		t.Run(name, func(t *testing.T) {
			env := newPruneEnv(t)
			resource := env.bucket("db", tc.bucketSpec)
			for level := range tc.depth {
				resource = env.nested(tc.kind, fmt.Sprint("level-", level), resource)
			}
			app := env.CreateXR(framework.AppKind, "shop", composing("child", resource))
			env.provider.Write("db", "rows")
			if tc.policy != "" {
				env.MergePatch(env.apps, `{"spec":{"deletionPolicy":%q}}`, tc.policy)
				env.Eventually("the policy", env.HasField(env.Object(tc.kind, "level-0"), string(tc.policy), "status", "crossplane", "deletionPolicy"))
			}
			env.omitAll(app, tc.objects)

			env.run("prune app/shop --orphan --yes", 0, "destroys 0, orphans 1")
			env.expectKept(0)
			env.Eventually("the nested XR to go", env.Gone(&unstructured.Unstructured{Object: resource}))
		})
	}
}

func TestPruneByTenantNeedsOnlyTheClaimUnlessItOrphans(t *testing.T) {
	env := newPruneEnv(t)
	claim := env.CreateXR(framework.TeamKind, "team", composing("child", env.nested(framework.AppKind, "child", env.bucket("db", nil))))
	env.provider.Write("db", "rows")
	env.MergePatch(claim, `{"spec":{"resources":{"child":{"spec":{"resources":null}}}}}`)
	env.waitHeld(claim, 1)
	tenant := env.tenant()

	env.run("prune --dry-run --yes", 0, "Total: destroys 1,") // The claim and the nested XR both list the hold.
	env.run("prune "+tenant, 1, "held by App/child", "not a terminal")
	env.run("prune team/team --orphan --yes "+tenant, 1, "Failed:", "forbidden")
	env.expectUnconfirmed(claim)
	env.expectKept(1)

	env.run("prune team/team --yes -o json "+tenant, 0, `"result": "Ended"`)
	env.Eventually("the bucket to be destroyed", func() (bool, string) { return !env.provider.Exists("db"), "it exists" })
}

func TestPruneOfXRConfirmsOnItsClaimAndReportsDelay(t *testing.T) {
	env := newPruneEnv(t)
	env.MergePatch(env.teams, `{"metadata":{"annotations":{%q:"1h"}}}`, v1.AnnotationDeletionGracePeriod)
	claim := env.CreateXR(framework.TeamKind, "team", composing("db", env.bucket("db", nil)))
	env.provider.Write("db", "rows")
	env.MergePatch(claim, `{"metadata":{"annotations":{%q:"earlier"}}}`, v1.AnnotationPrune)
	env.omitAll(claim, 1)
	hold := xr.New(env.Get(claim), true).Holds()[0]

	env.run("prune --yes --timeout=1s xteam/"+hold.XR.Name, 1, "Delayed: hold "+hold.ID)
	env.Eventually("the confirmation", env.HasField(claim, hold.ID, "metadata", "annotations", v1.AnnotationPrune))
	env.expectKept(1)
}

func TestPruneOfRenamedNestedXRKeepsImportedData(t *testing.T) {
	env := newPruneEnv(t)
	app := env.CreateXR(framework.AppKind, "shop", composing("old", env.nested(framework.AppKind, "old", env.bucket("db", nil))))
	env.provider.Write("db", "rows")
	successor := env.provider.Object(buckettest.BucketKind, "imported", "db", nil)
	env.SetSpecFields(app, composing("new", env.nested(framework.AppKind, "new", successor.Object)))
	env.WaitCondition(app, "DeletionsHeld", "True", "ResourcesShared")
	uid := env.WaitUID(successor)

	env.run("prune app/shop --yes", 0, "may be the same external resource as Bucket/imported", "destroys 0, orphans 1, deletes 1")
	env.expectKept(1)
	env.Eventually("the successor", env.Intact(successor, uid))
}

func TestTraceMarksProtectedAndHeldResources(t *testing.T) {
	env := newPruneEnv(t)
	app := env.CreateXR(framework.AppKind, "shop", map[string]any{"resources": map[string]any{
		"child": env.nested(framework.AppKind, "child", env.bucket("db", nil)), "logs": env.bucket("logs", nil),
		"cache": env.provider.Manifest(buckettest.CacheKind, "cache", "cache", nil),
	}})
	env.provider.Write("db", "rows")
	env.WaitReady(app)
	env.MergePatch(app, `{"spec":{"resources":{"child":null,"cache":{"apiVersion":"v1","kind":"ConfigMap","spec":null}}}}`)
	env.waitHeld(app, 3)

	out := env.run("trace app/shop", 0)
	for object, mark := range map[string]string{
		"Bucket/logs": "[protected]", "Bucket/db": "[protected, held: prune destroys it]", "App/child": "[held: prune deletes it]",
		"Cache/cache": "[protected, held: prune destroys it]",
	} {
		if !regexp.MustCompile(object + ".*" + regexp.QuoteMeta(mark)).MatchString(out) {
			t.Errorf("%s lacks the mark %s:\n%s", object, mark, out)
		}
	}
	env.run("trace app/shop -o json", 0, `"protected": true`, `"held": {`)
}

func TestDenialNamesOnlyTheDataThatADeletionDestroys(t *testing.T) {
	env := newPruneEnv(t)
	env.CreateXR(framework.TeamKind, "team", map[string]any{"resources": map[string]any{
		"child": env.nested(framework.AppKind, "child", env.bucket("db", nil)), "cache": env.provider.Manifest(buckettest.CacheKind, "cache", "cache", nil),
		"logs": env.bucket("logs", env.ParseYAML("managementPolicies: [Observe]")),
	}})
	env.provider.Write("db", "rows")
	// A reference to another XR's resource must reveal nothing.
	forged := env.Object(framework.AppKind, "forged")
	forged.SetAnnotations(map[string]string{v1.AnnotationPaused: "true"})
	forged.Object["spec"] = env.ParseYAML("crossplane: {resourceRefs: [{apiVersion: %s, kind: Bucket, name: db}]}", buckettest.BucketKind.GroupVersion())
	env.Create(forged)

	destroys := "may contain data: Bucket/db. "
	for _, tc := range []struct{ args, want string }{
		{"team/team", destroys},
		{"team/team --cascade=orphan", destroys},
		{"team/team " + env.tenant(), destroys},
		{"app/child", destroys},
		{"app/child --cascade=orphan", ""},
		{"app/forged", ""},
	} {
		args := strings.Fields("delete --dry-run=server -n " + env.Namespace + " " + strings.Replace(tc.args, "/", "."+framework.Group+"/", 1))
		env.Eventually(fmt.Sprintf("the denial %q for %s", tc.want, tc.args), func() (bool, string) {
			out, err := env.Cluster.Plane.KubectlCombinedOutput(t.Context(), args...)
			return (err == nil) == (tc.want == "") && strings.Contains(out, tc.want), out
		})
	}
}

func TestPluginRefusesToEditFieldsThatAreInGit(t *testing.T) {
	env := newPruneEnv(t)
	sync := func(format string, args ...any) *unstructured.Unstructured {
		obj := &unstructured.Unstructured{Object: env.ParseYAML("%s", fmt.Sprintf(format, args...))}
		env.Must(env.Client.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(obj), client.FieldOwner("kustomize-controller")))
		return obj
	}
	claim := env.CreateXR(framework.TeamKind, "team", composing("db", env.bucket("db", nil)))
	env.provider.Write("db", "rows")
	sync("{apiVersion: %s, kind: Team, metadata: {namespace: %s, name: team, annotations: {%s: earlier}}}", claim.GetAPIVersion(), env.Namespace, v1.AnnotationPrune)
	env.omitAll(claim, 1)
	env.run("prune team/team --yes", 1, "kustomize-controller", fmt.Sprintf("set it to %q in Git", xr.New(env.Get(claim), true).Holds()[0].ID))
	env.expectKept(1)

	policy := sync("{apiVersion: crosswatch.io/v1alpha1, kind: RolloutPolicy, metadata: {name: %s}, spec: {compositionRef: {name: %[1]s-absent}, paused: false}}", env.Namespace)
	env.run("rollout pause "+env.Namespace, 1, "manages spec.paused", "set it to true in Git")
	env.Must(env.Client.Delete(t.Context(), policy))
}
