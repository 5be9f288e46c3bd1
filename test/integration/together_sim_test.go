// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build sim

package integration

import (
	"fmt"
	"regexp"
	"slices"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
)

func TestLoginsThatAreOmittedWithTheirDatabaseWorkUntilAndAfterTheRevert(t *testing.T) {
	t.Parallel()
	for name, platform := range map[string]func(accessEnv) map[string]any{
		"one XR": func(env accessEnv) map[string]any { return env.resources("db", "owner", "reader") },
		"logins in the parent": func(env accessEnv) map[string]any {
			return env.nest(env.resources("owner", "reader"), "storage", env.resources("db"))
		},
		"logins in a sibling": func(env accessEnv) map[string]any {
			return env.nest(env.nest(env.resources(), "access", env.resources("owner", "reader")), "storage", env.resources("db"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := newAccessEnv(t, framework.AppKind)
				x := env.startWithLogins(platform(env), "owner", "reader")
				objects := env.provider.List()

				env.omit("db", "owner", "reader")
				env.waitHeld(x, "db Protected Destroys", "owner Together Destroys", "reader Together Destroys")
				env.waitOverdue(x)
				env.expectAccess("owner", "reader")

				env.omit()
				env.waitHeld(x)
				env.expectAccess("owner", "reader")
				env.expectIntact(objects...)
				env.WaitReady(x)
				env.waitHealthy(x)
			})
		})
	}
}

func TestLoginIsDeletedOnceItIsOmittedWithoutADatabase(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newAccessEnv(t, framework.AppKind)
		x := env.startWithLogins(env.resources("db", "owner", "reader", "guest"), "owner", "reader", "guest")
		held := []string{"db Protected Destroys", "owner Together Destroys", "reader Together Destroys"}
		env.omit("db", "owner", "reader")
		id := env.waitHeld(x, held...)
		env.waitOverdue(x)

		t.Log("A later removal takes effect during the hold")
		env.desire(x, env.resources("db", "owner", "reader"))
		env.waitRevoked("guest")
		if now := env.waitHeld(x, held...); now != id {
			t.Errorf("the hold's ID changed from %s to %s", id, now)
		}
		env.expectAccess("owner", "reader")

		t.Log("A member that the revert leaves out gets a new grace period")
		reverted := time.Now()
		env.omit("reader")
		env.waitRevoked("reader")
		if waited := time.Since(reverted); waited < framework.GracePeriod {
			t.Errorf("the login was deleted %s after the revert, before a grace period had passed", waited)
		}
		env.waitHeld(x)
		env.expectAccess("owner")
	})
}

func TestRemovalFromANumberedListDeletesOnlyThatUser(t *testing.T) {
	t.Parallel()
	for removed, remaining := range map[string][]string{"ann": {"bob", "eve"}, "bob": {"ann", "eve"}} {
		t.Run("without "+removed, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := newAccessEnv(t, framework.AppKind)
				platform := func(users ...string) map[string]any {
					resources := env.resources("db")
					for i, user := range users {
						login := &unstructured.Unstructured{Object: env.login(buckettest.LoginKind, user)}
						login.SetName(user)
						resources[fmt.Sprint("user-", i)], resources[fmt.Sprint("token-", i)] = login.Object, env.secret(user+"-token").Object
					}
					return resources
				}
				x := env.startWithLogins(platform("ann", "bob", "eve"), "ann", "bob", "eve")
				var others []*unstructured.Unstructured
				for _, user := range remaining {
					others = append(others, env.Get(env.Object(buckettest.LoginKind, user)), env.Get(env.secret(user+"-token")))
				}

				env.desire(x, platform(remaining...))
				env.waitRevoked(removed)
				env.Eventually("the deletion of the token", env.Gone(env.secret(removed+"-token")))
				env.waitHeld(x)
				env.expectAccess(remaining...)
				env.expectIntact(others...)
				for _, o := range others {
					if now := env.Field(o, "data"); fmt.Sprint(now) != fmt.Sprint(o.Object["data"]) {
						t.Errorf("the data of %s changed from %v to %v", o.GetName(), o.Object["data"], now)
					}
				}
			})
		})
	}
}

func TestJobWithANewResourceNameIsKeptAndReported(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newOmissionEnv(t, framework.AppKind, "")
		// The role outlives the test, because the operator's watch does.
		role := framework.ClusterRole(env.Namespace + "-jobs")
		role.Labels = map[string]string{"crosswatch.io/aggregate-to-crosswatch": "true"}
		role.Rules = []rbacv1.PolicyRule{{APIGroups: []string{batchv1.GroupName}, Resources: []string{"jobs"}, Verbs: []string{"*"}}}
		env.Must(env.Client.Create(t.Context(), role))
		env.WaitAllowed("watch", batchv1.GroupName, "jobs")
		job := func(name string) *unstructured.Unstructured {
			j := env.Object(batchv1.SchemeGroupVersion.WithKind("Job"), name)
			j.Object["spec"] = env.ParseYAML("{suspend: true, template: {spec: {restartPolicy: Never, containers: [{name: migrate, image: migrate}]}}}")
			return j
		}
		x := env.composite("root", map[string]any{"migrate-1": job("migrate").Object})
		env.Create(x)
		uid := env.WaitUID(job("migrate"))

		env.desire(x, map[string]any{"migrate-2": job("migrate").Object})
		want := regexp.MustCompile(`RenameIgnored: resource "migrate-2".*Job.*keeps that object.*change its resource name and its metadata.name together`)
		env.Eventually("the event", func() (bool, string) {
			events := env.EventsFor(x)
			return slices.ContainsFunc(events, want.MatchString), fmt.Sprint(events)
		})
		env.Eventually("the new resource name", env.HasField(job("migrate"), "migrate-2", "metadata", "annotations", v1.AnnotationCompositionResourceName))
		env.Eventually("the same Job", env.Intact(job("migrate"), uid))

		t.Log("The remedy replaces the Job")
		env.desire(x, map[string]any{"migrate-3": job("migrate-3").Object})
		env.WaitUID(job("migrate-3"))
		env.Eventually("the deletion of the first Job", env.Gone(job("migrate")))
	})
}
