// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
	"github.com/crosswatch-io/crosswatch/test/framework/tenanttest"
)

func TestObjectOfAnotherKindCannotNameAManagedResource(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		tenant := tenanttest.NewPlatform(t).AddTenant()
		provider := buckettest.Start(tenant.Env.Env)
		for i, name := range []string{othersName, "orders"} {
			for j, disguise := range disguises[:2] {
				app, decoy := tenant.AddAppWithDecoy(fmt.Sprint("app", i, "x", j), name, disguise)
				tenant.WaitSyncError(app, name, "kubectl delete")

				tenant.Delete(decoy)
				tenant.WaitUID(tenant.Object(buckettest.BucketKind, xr.ComposedName(app.GetUID(), "data", app.GetName())))
				provider.Poll()
				if provider.Exists(name) {
					t.Fatalf("the provider created the bucket %s", name)
				}
			}
		}
	})
}

func TestTeardownNeitherWritesNorReferencesABorrowedName(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		platform := tenanttest.NewPlatform(t)
		composition := &v1.Composition{}
		composition.Name = "app-" + platform.Namespace
		platform.MergePatch(composition, `{"spec":{"deletionPolicy":%q}}`, v1.DeletionPipeline)
		tenant := platform.AddTenant()
		buckettest.Start(tenant.Env.Env)
		app, decoy := tenant.AddAppWithDecoy("app", "orders", disguises[0])
		tenant.WaitSyncError(app, "orders")
		tenant.Must(tenant.Edit(decoy, "metadata: {finalizers: [example.org/tenant]}"))
		tenant.Must(tenant.DeleteConfirmed(app))
		tenant.WaitCondition(app, "Synced", "True", "ReconcileSuccess")
		tenant.ExpectField(tenant.Object(buckettest.BucketKind, "orders"), nil, "spec")
		if refs := fmt.Sprint(xr.New(tenant.Get(app), false).ResourceRefs()); strings.Contains(refs, "Bucket") {
			t.Errorf("the XR references %s", refs)
		}
		tenant.Must(tenant.Edit(app, "spec: {store: null}"))
		tenant.Must(tenant.Edit(decoy, "metadata: {finalizers: null}"))
	})
}

func TestChangeOfKindWithAFunctionThatRepeatsNames(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		platform := tenanttest.NewPlatform(t)
		tenant := platform.AddTenant()
		provider := buckettest.Start(tenant.Env.Env)
		expectReplaced := func(app *unstructured.Unstructured, name string) {
			tenant.WaitUID(tenant.Object(buckettest.BucketKind, name))
			tenant.Eventually("the old object to be held", func() (bool, string) {
				held := tenant.Condition(app, "DeletionsHeld")
				return held["status"] == "True", fmt.Sprint(held)
			})
			tenant.WaitCondition(app, "Synced", "True", "ReconcileSuccess")
			expectOneRun(tenant.Env.Env, app, platform.Server.TotalCalls)
			provider.Poll()
			if got := provider.Read(name); got != "rows" {
				t.Errorf("%s has the data %q", name, got)
			}
		}

		t.Log("A name that derives from the XR's UID passes to the new kind")
		generated := tenant.AddApp("generated", "store: Cache")
		name := xr.ComposedName(generated.GetUID(), "data", "generated")
		provider.Write(name, "rows")
		tenant.Must(tenant.Edit(generated, "spec: {store: Bucket}"))
		expectReplaced(generated, name)

		t.Log("Any other name stops the XR, until the pipeline sets it")
		named := tenant.AddApp("named", "store: Cache, storeName: orders")
		provider.Write("orders", "rows")
		old := tenant.Object(buckettest.CacheKind, "orders")
		uid := tenant.WaitUID(old)
		tenant.Must(tenant.Edit(named, "spec: {store: Bucket, storeName: null}"))
		tenant.WaitSyncError(named, "orders", "set its metadata.name")
		tenant.Consistently("the old object stays", 2*framework.GracePeriod, tenant.Intact(old, uid))
		tenant.Must(tenant.Edit(named, "spec: {storeName: orders}"))
		expectReplaced(named, "orders")
	})
}

func TestApprovedRestoreWithAFunctionThatRepeatsNames(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := framework.Parallel(t)
		server := env.ServeFunction("vault", scenario.ComposeVault)
		env.CreateComposition(framework.RestorableKind, framework.Step("vault", nil))
		vault := scenario.OrphanedVault(env, othersName, "app")
		app := env.XRObject(framework.RestorableKind, "app", map[string]any{"echo": true})
		recordVault(app, othersName)
		revoke := env.ApproveRestore(framework.RestorableKind)
		env.Create(app)
		env.WaitReady(app)
		revoke()
		expectOneRun(env, app, server.TotalCalls)
		scenario.ExpectAdoptedVault(env, vault, app)
	})
}

// expectOneRun checks that a reconcile at rest runs the pipeline once. On a real server, responses are
// not cached, and other reconciles can add calls.
func expectOneRun(env *framework.Env, app *unstructured.Unstructured, calls func() int) {
	env.T.Helper()
	env.WaitAtRest()
	before := calls()
	env.MergePatch(app, `{"metadata":{"annotations":{"example.org/note":"edited"}}}`)
	env.Settle()
	if runs := calls() - before; runs != 1 && env.Cluster.IsSimulated() {
		env.T.Errorf("a reconcile ran the pipeline %d times", runs)
	}
}
