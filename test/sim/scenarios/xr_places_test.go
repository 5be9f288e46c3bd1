// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/claimtest"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/tenanttest"
)

// The status after a takeover has no records. A restore loses all of it.
const (
	afterTakeover = `{"status":{"crosswatch":null}}`
	afterRestore  = `{"status":null}`
)

func patchStatusOf(env *framework.Env, x *unstructured.Unstructured, patch string) {
	env.T.Helper()
	env.Must(env.Client.Status().Patch(env.T.Context(), x, client.RawPatch(types.MergePatchType, []byte(patch))))
}

func expectOnlyOwnSecrets(tenant *tenanttest.Tenant) {
	tenant.T.Helper()
	for _, secret := range tenant.Claimed(tenanttest.SecretKind) {
		if secret.GetNamespace() == tenant.Namespace {
			tenant.ExpectField(&secret, tenanttest.EncodedMarker(tenant.Namespace), "data", "password")
		}
	}
}

func TestSecretCannotPoseInAnXRWithoutRecords(t *testing.T) {
	label.Mark(t, label.Long)
	for name, loss := range map[string]string{"Takeover": afterTakeover, "Restore": afterRestore} {
		// While "app" is desired, both resources name one Secret, and that conflict alone prevents the leak.
		for _, isDesired := range []bool{true, false} {
			t.Run(fmt.Sprint(name, "/desired=", isDesired), func(t *testing.T) {
				framework.ExclusiveScenario(t, func(t *testing.T) {
					platform := tenanttest.NewPlatform(t)
					tenant := platform.AddTenant()
					claim := tenant.AddClaim("db", "app: true, echo: true")
					tenant.WaitReady(claim)
					app, x := &tenant.Claimed(tenanttest.SecretKind)[0], tenant.XROf(claim)
					tenant.Cluster.Operator.RestartAfter(func() {
						patchStatusOf(platform.Env, x, loss)
						tenant.Must(tenant.Edit(app, "metadata: {annotations: {"+v1.AnnotationCompositionResourceName+": admin}}"))
						tenant.Must(tenant.Edit(claim, fmt.Sprintf("spec: {app: %t, admin: true}", isDesired)))
						tenant.Merge(x, "spec: {app: %t, admin: true}", isDesired)
					})
					tenant.Eventually("a reconcile of the edit", func() (bool, string) {
						synced := tenant.Condition(x, "Synced")
						return synced["observedGeneration"] == tenant.Get(x).GetGeneration(), fmt.Sprint(synced)
					})
					expectOnlyOwnSecrets(tenant)
					tenant.WaitSyncError(x, platform.Namespace, "kubectl delete secret/"+app.GetName())
					expectOnlyOwnSecrets(tenant)

					tenant.Delete(app)
					tenant.WaitCondition(x, "Synced", "True", "ReconcileSuccess")
					expectOnlyOwnSecrets(tenant)
				})
			})
		}
	}
}

func TestSecretCannotPoseInAnXRWhoseStatusIsTooLarge(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		platform := tenanttest.NewPlatform(t)
		tenant := platform.AddTenant()
		tooLarge := tenant.Cluster.Operator.Proxy.Inject(faults.Fault{Status: http.StatusRequestEntityTooLarge, On: faults.All(
			faults.Writes, faults.Resource(framework.Group, "xteams"), func(r faults.Request) bool { return r.Subresource == "status" })})
		defer tooLarge.Heal()
		claim := tenant.AddClaim("db", "app: true, named: true, echo: true")
		app := tenant.Object(tenanttest.SecretKind, "db-app")
		tenant.WaitUID(app)
		x := tenant.XROf(claim)
		tenant.Cluster.Operator.RestartAfter(func() {
			tenant.Must(tenant.Edit(app, "metadata: {annotations: {"+v1.AnnotationCompositionResourceName+": admin}}"))
			tenant.Must(tenant.Edit(claim, "spec: {app: false, admin: true}"))
			tenant.Merge(x, "spec: {app: false, admin: true}")
		})
		hits := tooLarge.Hits()
		tenant.Eventually("a reconcile", func() (bool, string) { return tooLarge.Hits() > hits+2, strconv.Itoa(tooLarge.Hits()) })
		tenant.ExpectField(x, nil, "status", xr.FieldRecords)
		expectOnlyOwnSecrets(tenant)
		tooLarge.Heal()
		tenant.WaitSyncError(x, platform.Namespace)
	})
}

// composeStages treats two ConfigMaps as function-patch-and-transform does. Their namespace is in the base, unless
// spec.patched is set. "second" has a required patch from the status that "first" provides, and another from spec.source.
func composeStages(namespace string) functions.Handler {
	return func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp, x := respond.To(req), respond.Observed(req)
		spec, _ := x["spec"].(map[string]any)
		status, _ := x["status"].(map[string]any)
		for _, name := range []string{"first", "second"} {
			object := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "data": map[string]any{"password": rand.Text()}}}
			object.SetName(name)
			object.SetNamespace(namespace)
			observed, exists := respond.ObservedComposed(req, name)
			if exists {
				object.SetNamespace((&unstructured.Unstructured{Object: observed}).GetNamespace())
				object.Object["data"] = observed["data"]
			}
			if spec["patched"] == true {
				object.SetNamespace(namespace)
			}
			if name == "first" && exists {
				respond.Status(rsp, map[string]any{"value": "created"})
			}
			if hasSources := status["value"] != nil && spec["source"] != nil; name == "first" || exists || hasSources {
				respond.Desire(rsp, name, object.Object, fnv1.Ready_READY_TRUE)
			}
		}
		return rsp, nil
	}
}

func TestXRWithoutRecordsConfirmsItsResources(t *testing.T) {
	label.Mark(t, label.Long)
	for name, tc := range map[string]struct {
		kind schema.GroupVersionKind
		// edit comes with the loss. A remedy means that the XR must stop first.
		loss, edit, remedy string
	}{
		"Takeover":                {kind: framework.ClusterAppKind, loss: afterTakeover},
		"StageAwaitsLostStatus":   {kind: framework.ClusterAppKind, loss: afterRestore},
		"LostSourceWithAPatch":    {kind: framework.ClusterAppKind, loss: afterRestore, edit: "source: null, patched: true"},
		"LostSourceInNamespace":   {kind: framework.AppKind, loss: afterRestore, edit: "source: null"},
		"LostSourceIsRestored":    {kind: framework.ClusterAppKind, loss: afterRestore, edit: "source: null", remedy: "source: back"},
		"LostSourceGainsThePatch": {kind: framework.ClusterAppKind, loss: afterTakeover, edit: "source: null", remedy: "patched: true"},
	} {
		t.Run(name, func(t *testing.T) {
			framework.ExclusiveScenario(t, func(t *testing.T) {
				env := claimtest.Env{Env: framework.Parallel(t)}
				server := env.ServeFunction("stages", composeStages(env.Namespace))
				spec := framework.ComposedBy(env.AddComposition(tc.kind, "stages", framework.Step("stages", nil)))
				spec["source"] = "set"
				x := env.CreateXR(tc.kind, env.Namespace, spec)
				second := env.ConfigMap("second", nil, nil)
				env.WaitUID(second)
				env.Settle()
				version, places := env.Get(second).GetResourceVersion(), xr.Of(env.Get(x)).Places()
				env.Cluster.Operator.RestartAfter(func() {
					patchStatusOf(env.Env, x, tc.loss)
					env.Merge(x, "spec: {%s}", tc.edit)
				})
				if tc.remedy != "" {
					env.WaitSyncError(x, `"second"`, "source of a required patch", "namespace with a patch")
					env.Merge(x, "spec: {%s}", tc.remedy)
				}
				env.Eventually("the records", func() (bool, string) {
					got := xr.Of(env.Get(x)).Places()
					return len(got) == 2 && got.Equal(places), fmt.Sprint(env.Field(x, "status"))
				})
				env.WaitCondition(x, "Synced", "True", "ReconcileSuccess")
				expectOneRun(env.Env, x, server.TotalCalls)
				env.ExpectField(second, version, "metadata", "resourceVersion")
			})
		})
	}
}

// composeGrant composes a Bucket if spec.bucket is set, and a ConfigMap that grants access to the observed one.
func composeGrant(namespace string) functions.Handler {
	return func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		if enabled, _, _ := unstructured.NestedBool(respond.Observed(req), "spec", "bucket"); enabled {
			kind := buckettest.BucketKind
			respond.Desire(rsp, "bucket", map[string]any{
				"apiVersion": kind.GroupVersion().String(), "kind": kind.Kind, "metadata": map[string]any{"namespace": namespace},
				"spec": map[string]any{"forProvider": map[string]any{}},
			}, fnv1.Ready_READY_TRUE)
		}
		observed, _ := respond.ObservedComposed(req, "bucket")
		if bucket := (&unstructured.Unstructured{Object: observed}).GetAnnotations()[v1.AnnotationExternalName]; bucket != "" {
			respond.Desire(rsp, "login", map[string]any{
				"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"namespace": namespace, "name": "login-" + bucket},
			}, fnv1.Ready_READY_TRUE)
		}
		return rsp, nil
	}
}

func TestConfigMapCannotPoseAsABucket(t *testing.T) {
	label.Mark(t, label.Long)
	for _, kind := range []schema.GroupVersionKind{framework.AppKind, framework.ClusterAppKind} {
		for _, isDesired := range []bool{true, false} {
			t.Run(fmt.Sprint(kind.Kind, "/desired=", isDesired), func(t *testing.T) {
				framework.ExclusiveScenario(t, func(t *testing.T) {
					env := claimtest.Env{Env: framework.Parallel(t)}
					buckettest.Start(env.Env)
					x := env.CreateXR(kind, env.Namespace, framework.ComposedBy(env.Compose(kind, "grant", composeGrant(env.Namespace))))
					env.WaitReady(x)
					decoy := env.ConfigMap("decoy", nil, nil)
					decoy.Annotations = map[string]string{v1.AnnotationCompositionResourceName: "bucket", v1.AnnotationExternalName: "theirs"}
					decoy.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(x, kind)}
					env.Cluster.Operator.RestartAfter(func() {
						env.Create(decoy)
						env.Merge(x, "spec: {bucket: %t, crossplane: {resourceRefs: [{apiVersion: v1, kind: ConfigMap, namespace: %s, name: decoy}]}}", isDesired, env.Namespace)
					})
					if isDesired {
						env.WaitSyncError(x, "decoy", "kubectl delete")
						env.ExpectField(env.ConfigMap("login-theirs", nil, nil), nil, "metadata", "uid")
						env.Delete(decoy)
					}
					env.WaitDeleted(decoy)
					env.ExpectField(env.ConfigMap("login-theirs", nil, nil), nil, "metadata", "uid")
					env.WaitCondition(x, "Synced", "True", "ReconcileSuccess")
				})
			})
		}
	}
}

func TestChangeOfKindKeepsThePassword(t *testing.T) {
	for _, kind := range []schema.GroupVersionKind{framework.AppKind, framework.ClusterAppKind} {
		t.Run(kind.Kind, func(t *testing.T) {
			framework.ExclusiveScenario(t, func(t *testing.T) {
				env := claimtest.Env{Env: framework.Parallel(t)}
				x := env.CreateXR(kind, env.Namespace, framework.ComposedBy(env.Compose(kind, "spec", framework.FromSpecFunction)))
				env.Merge(x, "spec: {resources: {login: {apiVersion: v1, kind: Secret, metadata: {namespace: %s, name: old}, data: {password: a2VwdA==}}}}", env.Namespace)
				env.WaitUID(env.Secret("old"))
				env.Settle()
				env.Cluster.Operator.RestartAfter(func() {
					env.Merge(x, "spec: {resources: {login: {kind: ConfigMap, metadata: {name: new}, data: null}}}")
				})
				env.WaitField(env.ConfigMap("new", nil, nil), "a2VwdA==", "data", "password")
				env.WaitCondition(x, "Synced", "True", "ReconcileSuccess")
			})
		})
	}
}

// The pipeline no longer observes the undesired object, so it would omit the one that must outlast it.
func TestLossOfRecordsKeepsTheOrderOfDeletions(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := claimtest.Env{Env: framework.Parallel(t)}
		composition := env.Compose(framework.AppKind, "ordered", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
			rsp, err := framework.FromSpecFunction(req)
			if _, exists := respond.ObservedComposed(req, "app"); exists {
				respond.Desire(rsp, "db", env.ParseYAML(configMapIn, env.Namespace, "db", "rows"), fnv1.Ready_READY_TRUE)
			}
			return rsp, err
		})
		x := env.CreateXR(framework.AppKind, "shop", framework.ComposedBy(composition))
		env.Merge(x, "spec: {resources: {app: "+configMapIn+"}}", env.Namespace, "app", "running")
		app, db := env.ConfigMap("app", nil, nil), env.ConfigMap("db", nil, nil)
		uid := env.WaitUID(db)
		env.Merge(app, "metadata: {finalizers: [example.org/slow]}")
		env.Cluster.Operator.RestartAfter(func() {
			patchStatusOf(env.Env, x, afterRestore)
			env.Merge(x, "spec: {resources: null}")
		})
		env.Eventually("the deletion of the app", env.Deleting(app))
		env.Consistently("the database stays", 2*framework.GracePeriod, env.Intact(db, uid))
		env.Merge(app, "metadata: {finalizers: null}")
		env.WaitDeleted(app, db)
	})
}

func TestRecordsAddNoWriteToACreation(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := framework.Parallel(t)
		spec := framework.ComposedBy(env.Compose(framework.AppKind, "spec", framework.FromSpecFunction))
		spec["resources"] = framework.UnnamedConfigMaps("a", "b")["resources"]
		env.WaitReady(env.CreateXR(framework.AppKind, "watching", spec)) // The first XR also reports that it waits for a watch.
		requests := env.RecordRequests()
		x := env.CreateXR(framework.AppKind, "shop", spec)
		env.WaitReady(x)
		env.WaitAtRest()
		got := requests()
		if writes := len(slices.DeleteFunc(slices.Clone(got), func(r string) bool { return r != "patch apps/status" })); writes != 1 && env.Cluster.IsSimulated() {
			t.Errorf("got the requests %q, want one write of the status", got)
		}
		if places := xr.Of(env.Get(x)).Places(); len(places) != 2 {
			t.Errorf("the XR records %d places, want 2", len(places))
		}
	})
}
