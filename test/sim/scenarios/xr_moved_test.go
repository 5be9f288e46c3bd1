// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/templates"
	"github.com/crosswatch-io/crosswatch/test/framework/movetest"
)

func newMoveEnv(t *testing.T) *movetest.Env {
	t.Helper()
	env := movetest.New(framework.Parallel(t), framework.AppKind)
	env.Start(movetest.Database("db"))
	env.WaitReady(env.XR)
	return env
}

func TestMovedResourceSurvivesRenamesAndReverts(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newMoveEnv(t)
		check := env.ForbidCreates()
		for _, r := range movetest.Renames {
			env.Release(movetest.Database(r.Name), r.Moved)
			env.ExpectKept(r.Name)
		}
		check()
	})
}

func TestMovedResourceWithAFixedNameNeedsNoEntry(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		database := func(name string) string {
			return movetest.Bucket(name, "") + strings.Replace(movetest.Password(name+"-password"), "metadata: {", "metadata: {name: password, ", 1)
		}
		env := movetest.New(framework.Parallel(t), framework.AppKind)
		env.Start(database("db"))
		env.Release(database("data"), `{"db": "data"}`)
		env.ExpectKept("data")
		env.Release(database("db"), "")
		env.ExpectKept("db")
	})
}

func TestMovedResourceOfAPinnedXRFollowsTheChain(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newMoveEnv(t)
		check := env.ForbidCreates()
		revisions := map[string]string{"db": env.Revision()}
		pin := func(name string) {
			env.MergePatch(env.XR, `{"spec":{"crossplane":{"compositionUpdatePolicy":"Manual","compositionRevisionRef":{"name":%q}}}}`, revisions[name])
			env.Eventually("the pinned revision", env.Uses(revisions[name]))
			env.ExpectKept(name)
		}
		pin("db")
		for _, chain := range [][]string{{"db", "data"}, {"db", "data", "store"}} {
			name, revision := chain[len(chain)-1], &v1.CompositionRevision{}
			revision.Name = env.Edit(movetest.Database(name), movetest.Moved(chain...))
			revisions[name] = revision.Name
			env.WaitUID(revision)
		}
		env.Reconcile(env.XR)
		for _, name := range []string{"db", "store", "data", "db"} {
			pin(name)
		}
		check()
	})
}

func TestMovedNestedXRKeepsItsResources(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := movetest.New(framework.Parallel(t), framework.AppKind)
		nested := env.Nested(movetest.Database("db"))
		env.Start(nested("old"))
		check := env.ForbidCreates()
		owner := env.Bucket.GetOwnerReferences()[0]
		child := env.Object(framework.AppKind, owner.Name)

		env.Release(nested("new"), `{"old": "new"}`)
		env.Eventually("the move", env.HasField(child, "new", "metadata", "annotations", v1.AnnotationCompositionResourceName))
		env.Reconcile(child)
		env.Eventually("the same nested XR", env.Intact(child, owner.UID))
		env.ExpectKept("db")
		check()
	})
}

func TestMovedResourceFreesItsFormerName(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newMoveEnv(t)
		env.Release(movetest.Database("data"), movetest.Moved("db", "data"))
		env.Release(movetest.Database("data")+movetest.Resource("db", buckettest.BucketKind, "", "spec: {forProvider: {}}"), "")
		env.WaitReady(env.WaitBuckets(2)...)
		env.Reconcile(env.XR)
		env.WaitBuckets(2)
		env.ExpectKept("data")
	})
}

func TestMovedResourceIsHeldIfBothNamesHaveAnObject(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newMoveEnv(t)
		// Caches are not protected, so only the failed move keeps one.
		cache := func(name string) string {
			return movetest.Resource(name, buckettest.CacheKind, v1.AnnotationExternalName+": "+name, "spec: {forProvider: {}}")
		}
		env.Release(movetest.Database("db")+cache("old")+cache("new"), "")
		var before []*unstructured.Unstructured
		env.Eventually("3 managed resources", func() (bool, string) {
			before = env.Provider.List()
			return len(before) == 3, fmt.Sprint(before)
		})

		env.Release(movetest.Database("db")+cache("new"), `{"old": "new"}`)
		if held := env.WaitHold(env.XR).Resources; len(held) != 1 || held[0].ResourceName != "old" {
			t.Errorf("the XR holds %+v, want only the resource old", held)
		}
		if message := env.WaitCondition(env.XR, "DeletionsHeld", "True", "ResourcesProtected"); !strings.Contains(message, `cannot move to "new"`) {
			t.Errorf("the condition does not report the move: %s", message)
		}
		const key = v1.AnnotationCompositionResourceName
		for _, obj := range before {
			env.Eventually("the same object", env.Intact(obj, obj.GetUID()))
			env.Eventually("the same resource name", env.HasField(obj, obj.GetAnnotations()[key], "metadata", "annotations", key))
		}
	})
}

func TestMovedResourceWaitsForAPipelineThatNeedsItsStoredName(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newMoveEnv(t)
		const needsDB = `{{ if not .observed.resources.db }}{{ fail "db is not observed" }}{{ end }}`
		env.Release(needsDB+movetest.Database("db"), movetest.Moved("db", "data"))
		env.ExpectKept("db")
	})
}

func TestMovedResourceFollowsTheInputsOfARejectedRun(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newMoveEnv(t)
		env.Function.Handle(func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
			rsp, err := templates.Handle(req)
			respond.TTL(rsp, time.Hour)
			if _, moved := respond.ObservedComposed(req, "data"); moved {
				respond.Require(rsp, "switch", framework.ConfigMapSelector(env.Namespace, "switch"))
				if found, _ := respond.Required(req, "switch"); len(found) > 0 {
					resources := rsp.GetDesired().GetResources()
					resources["data"] = resources["db"]
					delete(resources, "db")
				}
			}
			return rsp, err
		})
		env.Release(movetest.Database("db"), `{"db": "data"}`)
		env.Settle()
		env.ExpectKept("db")
		env.Create(env.ConfigMap("switch", nil, nil))
		env.ExpectKept("data")
	})
}

func TestChangedExternalNameOfAnExemptResourceRecordsAWarning(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newMoveEnv(t)
		exempt(env.Env, "*")
		env.Release(movetest.Bucket("db", "other")+movetest.Password("db-password"), "")
		env.Eventually("the warning", func() (bool, string) {
			events := strings.Join(env.EventsFor(env.XR), "\n")
			names := env.Bucket.GetName() + `" changes from "` + env.ExternalName + `" to "other"` // The connection details repeat the name.
			return strings.Contains(events, `Warning ExternalNameChanged: resource "db"`) && strings.Contains(events, names), events
		})
	})
}
