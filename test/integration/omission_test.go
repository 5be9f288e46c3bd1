// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
)

func TestXRExplainsHowToSaveADesiredResourceThatIsTerminating(t *testing.T) {
	env := holdtest.New(t, framework.AppKind, "0s")
	// The pipeline sets the policies, so an apply would undo the remedy.
	x := env.Start(map[string]any{"db": env.Provider.Manifest(buckettest.BucketKind, "", "db", env.ParseYAML(`managementPolicies: ["*"]`))}, "db")
	db, unblock := env.Managed("db"), env.Provider.BlockDeletion("db")
	env.Omit("db")
	env.Prune(x, env.WaitHeld(x, "db Protected Destroys"))
	env.WaitCondition(db, "Ready", "False", "Deleting")

	env.Omit()
	message := env.WaitCondition(x, "Ready", "False", commonv1.ReasonWaiting)
	command := regexp.MustCompile("being deleted.*`kubectl (.*)`").FindStringSubmatch(message)
	if command == nil {
		t.Fatalf("the Ready condition has no remedy: %s", message)
	}
	// The operator sees the patch before the provider acts on it.
	env.MergePatch(db, `{"metadata":{"annotations":{%q:"true"}}}`, v1.AnnotationPaused)
	env.WaitPaused(db)
	_, err := env.Cluster.Plane.Kubectl(t.Context(), strings.Fields(strings.ReplaceAll(command[1], "'", ""))...)
	env.Must(err)
	env.Settle()
	unblock()
	env.MergePatch(db, `{"metadata":{"annotations":{%q:null}}}`, v1.AnnotationPaused)
	env.WaitCondition(db, "Ready", "True", "Available")
	env.WaitReady(x)
	env.ExpectData("db")
}

func TestUsageThatIsOmittedWithAHeldResourceSurvivesTheRevert(t *testing.T) {
	env := holdtest.New(t, framework.AppKind, "0s")
	db, network := env.Provider.Object(buckettest.BucketKind, "db", "", nil), env.Provider.Object(buckettest.CacheKind, "network", "", nil)
	usage := &unstructured.Unstructured{Object: env.ParseYAML(`{apiVersion: protection.crossplane.io/v1beta1, kind: Usage, metadata: {namespace: %s, name: usage},
		spec: {replayDeletion: true, of: {apiVersion: %s, kind: Cache, resourceRef: {name: network}}, by: {apiVersion: %s, kind: Bucket, resourceRef: {name: db}}}}`,
		env.Namespace, network.GetAPIVersion(), db.GetAPIVersion())}
	x := env.Start(map[string]any{"db": db.Object, "network": network.Object, "usage": usage.Object}, "db", "network")
	env.WaitCondition(usage, "Ready", "True", "Available")
	before := []*unstructured.Unstructured{env.Get(db), env.Get(network), env.Get(usage)}

	held := []string{"db Protected Destroys", "network Together Destroys", "usage Together Deletes"}
	env.Omit("db", "network", "usage")
	env.WaitHeld(x, held...)
	env.ExpectData("db", "network")
	env.WaitReady(x)
	env.Omit()
	env.WaitHeld(x)
	env.ExpectData("db", "network")
	env.ExpectIntact(before...)
	if err := env.Client.Delete(t.Context(), network, client.DryRunAll); !apierrors.IsConflict(err) {
		t.Errorf("deleting the used resource returned %v, want a conflict", err)
	}

	env.Omit("db", "network", "usage")
	env.Prune(x, env.WaitHeld(x, held...))
	env.Eventually("the using resource to be destroyed first", func() (bool, string) {
		got := env.Provider.Destroyed()
		return slices.Equal(got, []string{"db", "network"}), fmt.Sprint(got)
	})
	env.Eventually("the Usage to be deleted", env.Gone(usage))
}

func TestTenantConfirmsADeletionOnItsClaim(t *testing.T) {
	t.Parallel()
	for name, nested := range map[string]bool{"in its XR": false, "in a nested XR": true} {
		t.Run(name, func(t *testing.T) {
			env := holdtest.New(t, framework.XTeamKind, "0s")
			resources := func(db any) map[string]any {
				own := map[string]any{"db": db, "other": env.Database("other")}
				if nested {
					return map[string]any{"child": env.Composite(env.Namespace, own).Object}
				}
				return own
			}
			claim, tenant := env.Start(resources(env.Database("db")), "db", "other"), asTenant(env)
			setDatabase := func(db any) {
				patch, err := json.Marshal(resources(db))
				env.Must(err)
				tenant.MergePatch(claim, `{"spec":{"resources":%s}}`, patch)
			}
			remove := func() string {
				setDatabase(nil)
				message := tenant.WaitCondition(claim, commonv1.TypeDeletionsHeld, "True", commonv1.ReasonResourcesProtected)
				id := regexp.MustCompile(v1.AnnotationPrune + `=(\w+).*destroys Bucket/` + env.Managed("db").GetName()).FindStringSubmatch(message)
				if id == nil {
					t.Fatalf("the condition lacks the ID or the database: %s", message)
				}
				return id[1]
			}

			earlier := remove()
			tenant.Prune(claim, "true,*,"+earlier[1:]+","+xr.OrphanEntry(earlier))
			env.ExpectData("db")
			setDatabase(env.Database("db"))
			tenant.WaitHeld(claim)

			tenant.Prune(claim, earlier)
			id := remove()
			env.ExpectData("db")

			tenant.Prune(claim, id)
			env.WaitDestroyed("db")
			tenant.WaitHeld(claim)
			env.ExpectData("other")
		})
	}
}

// asTenant returns an environment whose client can only get and patch the test's claims.
func asTenant(env holdtest.Fixture) holdtest.Fixture {
	env.T.Helper()
	meta := metav1.ObjectMeta{Namespace: env.Namespace, Name: "tenant"}
	env.Create(&rbacv1.Role{ObjectMeta: meta, Rules: []rbacv1.PolicyRule{{APIGroups: []string{framework.Group}, Resources: []string{"teams"}, Verbs: []string{"get", "patch"}}}})
	env.Create(&rbacv1.RoleBinding{ObjectMeta: meta, RoleRef: rbacv1.RoleRef{Kind: "Role", Name: meta.Name}, Subjects: []rbacv1.Subject{{Kind: "User", Name: env.Namespace}}})
	cfg := env.Cluster.AdminConfig()
	cfg.Impersonate.UserName = env.Namespace
	c, err := client.NewWithWatch(cfg, client.Options{Scheme: env.Cluster.Scheme, Mapper: env.Client.RESTMapper()})
	env.Must(err)
	claim := env.Object(framework.TeamKind, "root")
	env.Eventually("the tenant's permissions", framework.Succeeds(func() error { return c.Get(env.T.Context(), client.ObjectKeyFromObject(claim), claim) }))
	return holdtest.Fixture{Env: &framework.Env{T: env.T, Client: c}}
}
