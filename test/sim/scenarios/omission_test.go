// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	watchv1alpha1 "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

func TestOmittedDatabaseAndPasswordAreHeldUntilTheRevert(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.AppKind, "")
		x := env.Start(map[string]any{"db": env.Database("db"), "password": env.Password().Object, "grant": env.Cache("grant")}, "db", "grant")
		db, password := env.Managed("db"), env.Get(env.Password())

		env.Omit("db", "password", "grant")
		id := env.WaitHeld(x, "db Protected Destroys", "password Together Destroys", "grant Together Destroys")
		env.OutlastGracePeriods(x)
		env.ExpectData("db", "grant")
		env.Eventually("a warning event with the ID", func() (bool, string) {
			events := env.EventsFor(x)
			return slices.ContainsFunc(events, func(e string) bool {
				return strings.HasPrefix(e, "Warning") && strings.Contains(e, id) && strings.Contains(e, db.GetName())
			}), fmt.Sprint(events)
		})

		env.Omit()
		env.WaitHeld(x)
		env.ExpectData("db")
		env.ExpectIntact(db, password)
		if ok, observed := env.HasField(password, password.Object["data"], "data")(); !ok {
			t.Errorf("the password changed: %s", observed)
		}
	})
}

func TestHoldDoesNotChangeHealthy(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.AppKind, "0s")
		x := env.Start(map[string]any{"db": env.Database("db")}, "db")
		env.Provider.Poll()
		env.Settle()
		changes := env.WatchChanges(env.Kind)
		env.Omit("db")
		env.WaitHeld(x, "db Protected Destroys")
		env.ExpectData("db")
		last := env.Get(x).GetResourceVersion()
		for change := range changes.ResultChan() {
			version := change.Object.(*unstructured.Unstructured)
			if c := framework.FindCondition(version, "Healthy"); c["status"] != "True" {
				t.Errorf("Healthy = %v", c)
			}
			if version.GetResourceVersion() == last {
				break
			}
		}
	})
}

func TestRenamedResourceIsHeldAsSharedAndPaused(t *testing.T) {
	label.Mark(t, label.Long)
	for held, kind := range map[string]schema.GroupVersionKind{"Protected Orphans": buckettest.BucketKind, "Shared Destroys": buckettest.CacheKind} {
		t.Run(kind.Kind, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := holdtest.New(t, framework.AppKind, "0s")
				named := func(name string) map[string]any {
					return map[string]any{name: env.Provider.Manifest(kind, "", "db", map[string]any{"forProvider": map[string]any{"tier": name}})}
				}
				x := env.Start(named("old"), "db")
				original := env.Managed("old")
				rename := func(from, to string) string {
					env.Desire(x, named(to))
					id := env.WaitHeld(x, from+" "+held)
					env.WaitCondition(x, commonv1.TypeDeletionsHeld, "True", commonv1.ReasonResourcesShared)
					env.WaitPaused(env.Managed(from))
					env.WaitCondition(env.Managed(to), "Synced", "True", "ReconcileSuccess")
					// The order of a poll is fixed, so an active sharer would win in one of the two directions.
					env.Provider.Poll()
					if got := env.Provider.Settings("db")["tier"]; got != to {
						t.Errorf("the bucket has tier %q, want %q", got, to)
					}
					env.WaitHealthy(x)
					env.ExpectData("db")
					return id
				}
				rename("old", "new")
				id := rename("new", "old")
				if kind == buckettest.CacheKind {
					env.Prune(env.Managed("new"), xr.OrphanEntry(id))
					env.WaitHeld(x, "new Shared Orphans")
				}
				env.Prune(x, id)
				env.WaitHeld(x)
				env.ExpectData("db")
				env.ExpectIntact(original)
				if all := env.Provider.List(); len(all) != 1 {
					t.Errorf("%d managed resources remain, want 1", len(all))
				}
			})
		})
	}
}

func TestPlainPruneDestroysAnUnprotectedSharedResource(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.AppKind, "0s")
		x := env.Start(map[string]any{"old": env.Database("db"), "old-policy": env.Cache("read")}, "db", "read")
		env.Desire(x, map[string]any{"new": env.Database("db"), "new-policy": env.Cache("read")})
		id := env.WaitHeld(x, "old Protected Orphans", "old-policy Shared Destroys")
		env.WaitPaused(env.Managed("old-policy"))

		env.Prune(x, id)
		env.WaitHeld(x)
		env.ExpectData("db")
		if got := env.Provider.Destroyed(); !slices.Equal(got, []string{"read"}) {
			t.Errorf("the provider destroyed %q, want only the policy", got)
		}
	})
}

func TestDeletingAnXRRemovesItsPausedSharers(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.AppKind, "0s")
		named := func(name string) map[string]any {
			return map[string]any{name: env.Database("db"), name + "-child": env.Composite("", map[string]any{name + "-inner": env.Cache("inner")}).Object}
		}
		for _, policy := range []metav1.DeletionPropagation{metav1.DeletePropagationBackground, metav1.DeletePropagationForeground} {
			t.Log(policy)
			x := env.Start(named("old"), "db", "inner")
			env.Desire(x, named("new"))
			env.WaitHeld(x, "old Protected Orphans", "old-child Together Deletes", "old-inner Shared Destroys")
			env.WaitPaused(env.Managed("old"))
			env.WaitPaused(env.Managed("old-inner"))
			env.WaitHealthy(x)
			env.ExpectData("db", "inner")

			env.Must(env.DeleteConfirmed(x, client.PropagationPolicy(policy)))
			env.Eventually("the XR to be deleted", env.Gone(x))
			env.Eventually("its resources to be deleted", func() (bool, string) {
				left := env.Provider.List()
				return len(left) == 0, fmt.Sprint(left)
			})
			env.WaitDestroyed("db", "inner")
		}
	})
}

func TestSharersThatAreBothOmittedCanBeOrphaned(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.AppKind, "0s")
		x := env.Start(map[string]any{"old": env.Database("db")}, "db")
		env.Desire(x, map[string]any{"new": env.Database("db")})
		shared := env.WaitHeld(x, "old Protected Orphans")
		env.WaitHealthy(x)

		env.Omit("new")
		id := env.WaitHeld(x, "old Protected Destroys", "new Protected Destroys")
		env.Prune(x, shared)
		env.ExpectData("db")

		env.Prune(env.Managed("old"), xr.OrphanEntry(id))
		env.WaitHeld(x, "old Protected Orphans", "new Protected Orphans")
		env.Prune(x, id)
		env.WaitHeld(x)
		env.ExpectData("db")
	})
}

func TestUserIsRemovedAlthoughItsFormerObjectAwaitsAPrune(t *testing.T) {
	label.Mark(t, label.Long)
	for _, isNested := range []bool{false, true} {
		t.Run(fmt.Sprint("nested=", isNested), func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := holdtest.New(t, framework.AppKind, "0s")
				x := env.Start(map[string]any{"old": env.Cache("user")}, "user")
				successor := map[string]any{"new": env.Cache("user")}
				if isNested {
					successor = map[string]any{"child": env.Composite("child", successor).Object}
				}
				env.Desire(x, successor)
				env.WaitHeld(x, "old Shared Destroys")
				env.WaitPaused(env.Managed("old"))
				env.WaitHealthy(x)

				env.Omit("new")
				env.WaitDestroyed("user")
			})
		})
	}
}

func TestUnservedDesiredKindHoldsEveryDeletion(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.AppKind, "0s")
		x := env.Start(map[string]any{"cache": env.Cache("cache")}, "cache")
		env.Desire(x, env.ParseYAML("queue: {apiVersion: %s.example.org/v1, kind: Queue}", env.Namespace))
		env.WaitCondition(x, commonv1.TypeDeletionsHeld, "True", commonv1.ReasonInputsIncomplete)
		env.ExpectData("cache")

		env.Omit("queue")
		env.WaitDestroyed("cache")
		env.WaitHeld(x)
	})
}

func TestHoldShowsTheEffectThatTheProviderHas(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.XTeamKind, "0s")
		resources := map[string]any{}
		for name, spec := range map[string]string{
			"overridden": "{deletionPolicy: Orphan, managementPolicies: [Observe, Create, Update, Delete, LateInitialize]}",
			"orphan":     "{deletionPolicy: Orphan}",
			"no-delete":  "{deletionPolicy: Delete, managementPolicies: [Observe, Create, Update, LateInitialize]}",
		} {
			resources[name] = env.Provider.Manifest(buckettest.ClusterBucketKind, name+"-"+env.Namespace, name, env.ParseYAML("%s", spec))
		}
		claim := env.Start(resources, "overridden", "orphan", "no-delete")
		env.Omit("overridden", "orphan", "no-delete")
		env.Prune(claim, env.WaitHeld(claim, "overridden Protected Destroys", "orphan Protected Orphans", "no-delete Protected Orphans"))
		env.WaitHeld(claim)
		env.WaitDestroyed("overridden")
		env.ExpectData("orphan", "no-delete")
	})
}

func TestPipelineCannotConfirmADeletion(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.AppKind, "0s")
		x := env.Start(map[string]any{"child": env.Composite("child", map[string]any{"db": env.Database("db")}).Object}, "db")
		env.Omit("db")
		id := env.WaitHeld(x, "db Protected Destroys")

		env.ServeFunction("confirm", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
			rsp := respond.To(req)
			respond.Composite(rsp, map[string]any{"metadata": map[string]any{"annotations": map[string]any{v1.AnnotationPrune: id}}})
			respond.Status(rsp, map[string]any{"value": "confirmed", xr.FieldDeletionHolds: []any{}})
			if desired := rsp.GetDesired().GetResources()["child"]; desired != nil {
				child := &unstructured.Unstructured{Object: desired.GetResource().AsMap()}
				child.SetAnnotations(map[string]string{v1.AnnotationPrune: id})
				respond.Desire(rsp, "child", child.Object, fnv1.Ready_READY_TRUE)
			}
			return rsp, nil
		})
		framework.Update(env.Env, env.Composition, func(c *v1.Composition) {
			c.Spec.Pipeline = append(c.Spec.Pipeline[:1], framework.Step(env.FunctionName("confirm"), nil))
		})
		for _, o := range []client.Object{x, env.Object(env.Kind, "child")} {
			env.Eventually("the new step to run", env.HasField(o, "confirmed", "status", "value"))
			if entries := xr.PruneEntries(env.Get(o)); len(entries) > 0 {
				t.Errorf("the pipeline confirmed %q on %s", entries, o.GetName())
			}
		}
		env.ExpectData("db")
		env.Prune(x, id) // The pipeline had the right ID.
		env.WaitDestroyed("db")
	})
}

func TestProtectionPolicyAddsAndExemptsAndItsDeletionReleasesNothing(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.AppKind, "0s")
		rules := func(resourceName string) []watchv1alpha1.ProtectionRule {
			return []watchv1alpha1.ProtectionRule{{Namespaces: []string{env.Namespace}, ResourceName: resourceName}}
		}
		create := func(name string, spec watchv1alpha1.ProtectionPolicySpec) client.Object {
			policy := &watchv1alpha1.ProtectionPolicy{Name: name + "-" + env.Namespace, Spec: spec}
			env.Create(policy)
			return policy
		}
		names := []string{"cache", "scratch", "marker"}
		x := env.Start(map[string]any{"cache": env.Cache("cache"), "scratch": env.Database("scratch"), "marker": env.Database("marker")}, names...)
		adding := create("add", watchv1alpha1.ProtectionPolicySpec{Protect: rules("cache")})
		env.Omit(names...)
		env.WaitHeld(x, "cache Protected Destroys", "scratch Protected Destroys", "marker Protected Destroys")

		// The exemption also matches the cache, but adding wins.
		exempting := create("exempt", watchv1alpha1.ProtectionPolicySpec{Exempt: rules("*ch*")})
		env.WaitDestroyed("scratch")
		env.ExpectData("cache", "marker")

		env.Delete(exempting)
		env.Delete(adding)
		create("marker", watchv1alpha1.ProtectionPolicySpec{Exempt: rules("marker")})
		env.WaitDestroyed("marker") // The operator has seen both deletions.
		env.ExpectData("cache")
		env.Prune(x, env.WaitHeld(x, "cache Protected Destroys"))
		env.WaitDestroyed("cache")
	})
}

func TestSecretIsHeldWithTheDatabaseOfANestedXR(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.AppKind, "")
		child := func(resources map[string]any) map[string]any {
			resources["other"] = env.Cache("other")
			return env.Composite("child", resources).Object
		}
		all := map[string]any{"password": env.Password().Object, "child": child(map[string]any{"db": env.Database("db")})}
		x := env.Start(all, "db")
		password := env.Get(env.Password())
		omit := func() string {
			env.Desire(x, map[string]any{"child": child(map[string]any{})})
			ids := env.WaitHeld(x, "password Together Destroys", "db Protected Destroys")
			env.OutlastGracePeriods(x)
			env.ExpectData("db")
			env.ExpectIntact(password)
			return ids
		}
		omit()
		env.Desire(x, all)
		env.WaitHeld(x)

		env.Prune(x, omit())
		env.WaitDestroyed("db")
		env.Eventually("the Secret to be deleted", env.Gone(password))
		env.WaitHeld(x)
	})
}

func TestPausedNestedXRDelaysNoDeletionOfItsParent(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.AppKind, "1s")
		x := env.Start(map[string]any{"grant": env.Cache("grant"), "child": env.Composite("child", map[string]any{"db": env.Database("db")}).Object}, "db", "grant")
		nested := env.Object(env.Kind, "child")
		env.MergePatch(nested, `{"metadata":{"annotations":{%q:"true"}}}`, v1.AnnotationPaused)
		env.WaitPaused(nested)
		env.Desire(x, map[string]any{"child": env.Composite("child", map[string]any{"other": env.Cache("other")}).Object})
		env.WaitDestroyed("grant")

		env.MergePatch(nested, `{"metadata":{"annotations":{%q:null}}}`, v1.AnnotationPaused)
		env.WaitHeld(x, "db Protected Destroys")
		env.ExpectData("db")
	})
}

func TestSecretCanMoveIntoANestedXR(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.AppKind, "1s")
		password := env.Password()
		x := env.Start(map[string]any{"outer": password.Object, "child": env.Composite("child", map[string]any{"db": env.Database("db")}).Object}, "db")
		env.Desire(x, map[string]any{"child": env.Composite("child", map[string]any{"db": env.Database("db"), "inner": password.Object}).Object})
		env.Eventually("the nested XR's Secret", env.HasField(password, "inner", "metadata", "annotations", v1.AnnotationCompositionResourceName))
		env.ExpectData("db")
	})
}
