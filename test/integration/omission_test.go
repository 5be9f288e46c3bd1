// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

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
)

func TestXRExplainsHowToSaveADesiredResourceThatIsTerminating(t *testing.T) {
	env := newOmissionEnv(t, framework.AppKind, "0s")
	// The pipeline sets the policies, so an apply would undo the remedy.
	x := env.start(map[string]any{"db": env.provider.Manifest(buckettest.BucketKind, "", "db", env.ParseYAML(`managementPolicies: ["*"]`))}, "db")
	db, unblock := env.managed("db"), env.provider.BlockDeletion("db")
	env.omit("db")
	env.prune(x, env.waitHeld(x, "db Protected Destroys"))
	env.WaitCondition(db, "Ready", "False", "Deleting")

	env.omit()
	message := env.WaitCondition(x, "Ready", "False", commonv1.ReasonWaiting)
	command := regexp.MustCompile("being deleted.*`kubectl (.*)`").FindStringSubmatch(message)
	if command == nil {
		t.Fatalf("the Ready condition has no remedy: %s", message)
	}
	// The operator sees the patch before the provider acts on it.
	env.MergePatch(db, `{"metadata":{"annotations":{%q:"true"}}}`, v1.AnnotationPaused)
	env.waitPaused(db)
	_, err := env.Cluster.Plane.Kubectl(t.Context(), strings.Fields(strings.ReplaceAll(command[1], "'", ""))...)
	env.Must(err)
	env.Settle()
	unblock()
	env.MergePatch(db, `{"metadata":{"annotations":{%q:null}}}`, v1.AnnotationPaused)
	env.WaitCondition(db, "Ready", "True", "Available")
	env.WaitReady(x)
	env.expectData("db")
}

func TestUsageThatIsOmittedWithAHeldResourceSurvivesTheRevert(t *testing.T) {
	env := newOmissionEnv(t, framework.AppKind, "0s")
	db, network := env.provider.Object(buckettest.BucketKind, "db", "", nil), env.provider.Object(buckettest.CacheKind, "network", "", nil)
	usage := &unstructured.Unstructured{Object: env.ParseYAML(`{apiVersion: protection.crossplane.io/v1beta1, kind: Usage, metadata: {namespace: %s, name: usage},
		spec: {replayDeletion: true, of: {apiVersion: %s, kind: Cache, resourceRef: {name: network}}, by: {apiVersion: %s, kind: Bucket, resourceRef: {name: db}}}}`,
		env.Namespace, network.GetAPIVersion(), db.GetAPIVersion())}
	x := env.start(map[string]any{"db": db.Object, "network": network.Object, "usage": usage.Object}, "db", "network")
	env.WaitCondition(usage, "Ready", "True", "Available")
	before := []*unstructured.Unstructured{env.Get(db), env.Get(network), env.Get(usage)}

	held := []string{"db Protected Destroys", "network Together Destroys", "usage Together Deletes"}
	env.omit("db", "network", "usage")
	env.waitHeld(x, held...)
	env.expectData("db", "network")
	env.WaitReady(x)
	env.omit()
	env.waitHeld(x)
	env.expectData("db", "network")
	env.expectIntact(before...)
	if err := env.Client.Delete(t.Context(), network, client.DryRunAll); !apierrors.IsConflict(err) {
		t.Errorf("deleting the used resource returned %v, want a conflict", err)
	}

	env.omit("db", "network", "usage")
	env.prune(x, env.waitHeld(x, held...))
	env.Eventually("the using resource to be destroyed first", func() (bool, string) {
		got := env.provider.Destroyed()
		return slices.Equal(got, []string{"db", "network"}), fmt.Sprint(got)
	})
	env.Eventually("the Usage to be deleted", env.Gone(usage))
}

func TestTenantConfirmsADeletionOnItsClaim(t *testing.T) {
	for name, nested := range map[string]bool{"in its XR": false, "in a nested XR": true} {
		t.Run(name, func(t *testing.T) {
			env := newOmissionEnv(t, framework.XTeamKind, "0s")
			resources := func(db any) map[string]any {
				own := map[string]any{"db": db, "other": env.database("other")}
				if nested {
					return map[string]any{"child": env.composite(env.Namespace, own).Object}
				}
				return own
			}
			claim, tenant := env.start(resources(env.database("db")), "db", "other"), env.asTenant()
			setDatabase := func(db any) {
				patch, err := json.Marshal(resources(db))
				env.Must(err)
				tenant.MergePatch(claim, `{"spec":{"resources":%s}}`, patch)
			}
			remove := func() string {
				setDatabase(nil)
				message := tenant.WaitCondition(claim, commonv1.TypeDeletionsHeld, "True", commonv1.ReasonResourcesProtected)
				id := regexp.MustCompile(v1.AnnotationPrune + `=(\w+).*destroys Bucket/` + env.managed("db").GetName()).FindStringSubmatch(message)
				if id == nil {
					t.Fatalf("the condition lacks the ID or the database: %s", message)
				}
				return id[1]
			}

			earlier := remove()
			tenant.prune(claim, "true,*,"+earlier[1:]+","+xr.OrphanEntry(earlier))
			env.expectData("db")
			setDatabase(env.database("db"))
			tenant.waitHeld(claim)

			tenant.prune(claim, earlier)
			id := remove()
			env.expectData("db")

			tenant.prune(claim, id)
			env.waitDestroyed("db")
			tenant.waitHeld(claim)
			env.expectData("other")
		})
	}
}

// asTenant returns an environment whose client can only get and patch the test's claims.
func (env omissionEnv) asTenant() omissionEnv {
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
	return omissionEnv{Env: &framework.Env{T: env.T, Client: c}}
}
