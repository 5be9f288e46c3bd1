// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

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
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

func TestLoginsThatAreOmittedWithTheirDatabaseWorkUntilAndAfterTheRevert(t *testing.T) {
	label.Mark(t, label.Long)
	t.Parallel()
	for name, platform := range map[string]func(holdtest.Access) map[string]any{
		"one XR": func(env holdtest.Access) map[string]any { return env.Resources("db", "owner", "reader") },
		"logins in the parent": func(env holdtest.Access) map[string]any {
			return env.Nest(env.Resources("owner", "reader"), "storage", env.Resources("db"))
		},
		"logins in a sibling": func(env holdtest.Access) map[string]any {
			return env.Nest(env.Nest(env.Resources(), "access", env.Resources("owner", "reader")), "storage", env.Resources("db"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := holdtest.NewAccess(t, framework.AppKind)
				x := env.StartWithLogins(platform(env), "owner", "reader")
				objects := env.Provider.List()

				env.Omit("db", "owner", "reader")
				env.WaitHeld(x, "db Protected Destroys", "owner Together Destroys", "reader Together Destroys")
				env.WaitOverdue(x)
				env.ExpectAccess("owner", "reader")

				env.Omit()
				env.WaitHeld(x)
				env.ExpectAccess("owner", "reader")
				env.ExpectIntact(objects...)
				env.WaitReady(x)
				env.WaitHealthy(x)
			})
		})
	}
}

func TestLoginIsDeletedOnceItIsOmittedWithoutADatabase(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.AppKind)
		x := env.StartWithLogins(env.Resources("db", "owner", "reader", "guest"), "owner", "reader", "guest")
		held := []string{"db Protected Destroys", "owner Together Destroys", "reader Together Destroys"}
		env.Omit("db", "owner", "reader")
		id := env.WaitHeld(x, held...)
		env.WaitOverdue(x)

		t.Log("A later removal takes effect during the hold")
		env.Desire(x, env.Resources("db", "owner", "reader"))
		env.WaitRevoked("guest")
		if now := env.WaitHeld(x, held...); now != id {
			t.Errorf("the hold's ID changed from %s to %s", id, now)
		}
		env.ExpectAccess("owner", "reader")

		t.Log("A member that the revert leaves out gets a new grace period")
		reverted := time.Now()
		env.Omit("reader")
		env.WaitRevoked("reader")
		if waited := time.Since(reverted); waited < framework.GracePeriod {
			t.Errorf("the login was deleted %s after the revert, before a grace period had passed", waited)
		}
		env.WaitHeld(x)
		env.ExpectAccess("owner")
	})
}

func TestRemovalFromANumberedListDeletesOnlyThatUser(t *testing.T) {
	label.Mark(t, label.Long)
	t.Parallel()
	for removed, remaining := range map[string][]string{"ann": {"bob", "eve"}, "bob": {"ann", "eve"}} {
		t.Run("without "+removed, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := holdtest.NewAccess(t, framework.AppKind)
				platform := func(users ...string) map[string]any {
					resources := env.Resources("db")
					for i, user := range users {
						login := &unstructured.Unstructured{Object: env.Login(buckettest.LoginKind, user)}
						login.SetName(user)
						resources[fmt.Sprint("user-", i)], resources[fmt.Sprint("token-", i)] = login.Object, env.Secret(user+"-token").Object
					}
					return resources
				}
				x := env.StartWithLogins(platform("ann", "bob", "eve"), "ann", "bob", "eve")
				var others []*unstructured.Unstructured
				for _, user := range remaining {
					others = append(others, env.Get(env.Object(buckettest.LoginKind, user)), env.Get(env.Secret(user+"-token")))
				}

				env.Desire(x, platform(remaining...))
				env.WaitRevoked(removed)
				env.Eventually("the deletion of the token", env.Gone(env.Secret(removed+"-token")))
				env.WaitHeld(x)
				env.ExpectAccess(remaining...)
				env.ExpectIntact(others...)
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
		env := holdtest.New(t, framework.AppKind, "")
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
		x := env.Composite("root", map[string]any{"migrate-1": job("migrate").Object})
		env.Create(x)
		uid := env.WaitUID(job("migrate"))

		env.Desire(x, map[string]any{"migrate-2": job("migrate").Object})
		want := regexp.MustCompile(`RenameIgnored: resource "migrate-2".*Job.*keeps that object.*change its resource name and its metadata.name together`)
		env.Eventually("the event", func() (bool, string) {
			events := env.EventsFor(x)
			return slices.ContainsFunc(events, want.MatchString), fmt.Sprint(events)
		})
		env.Eventually("the new resource name", env.HasField(job("migrate"), "migrate-2", "metadata", "annotations", v1.AnnotationCompositionResourceName))
		env.Eventually("the same Job", env.Intact(job("migrate"), uid))

		t.Log("The remedy replaces the Job")
		env.Desire(x, map[string]any{"migrate-3": job("migrate-3").Object})
		env.WaitUID(job("migrate-3"))
		env.Eventually("the deletion of the first Job", env.Gone(job("migrate")))
	})
}
