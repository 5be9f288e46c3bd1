// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build sim

package integration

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
)

func TestOmittedDatabaseAndPasswordAreHeldUntilTheRevert(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newOmissionEnv(t, framework.AppKind, "")
		x := env.start(map[string]any{"db": env.database("db"), "password": env.password().Object, "grant": env.cache("grant")}, "db", "grant")
		db, password := env.managed("db"), env.Get(env.password())

		env.omit("db", "password", "grant")
		id := env.waitHeld(x, "db Protected Destroys", "password Together Destroys", "grant Together Destroys")
		env.outlastGracePeriods(x)
		env.expectData("db", "grant")
		env.Eventually("a warning event with the ID", func() (bool, string) {
			events := env.EventsFor(x)
			return slices.ContainsFunc(events, func(e string) bool {
				return strings.HasPrefix(e, "Warning") && strings.Contains(e, id) && strings.Contains(e, db.GetName())
			}), fmt.Sprint(events)
		})

		env.omit()
		env.waitHeld(x)
		env.expectData("db")
		env.expectIntact(db, password)
		if ok, observed := env.HasField(password, password.Object["data"], "data")(); !ok {
			t.Errorf("the password changed: %s", observed)
		}
	})
}

func TestHoldDoesNotChangeHealthy(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newOmissionEnv(t, framework.AppKind, "0s")
		x := env.start(map[string]any{"db": env.database("db")}, "db")
		env.provider.Poll()
		env.Settle()
		changes := env.WatchChanges(env.kind)
		env.omit("db")
		env.waitHeld(x, "db Protected Destroys")
		env.expectData("db")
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
	for reason, kind := range map[string]schema.GroupVersionKind{"Protected": buckettest.BucketKind, "Shared": buckettest.CacheKind} {
		t.Run(kind.Kind, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := newOmissionEnv(t, framework.AppKind, "0s")
				named := func(name string) map[string]any {
					return map[string]any{name: env.provider.Manifest(kind, "", "db", map[string]any{"forProvider": map[string]any{"tier": name}})}
				}
				x := env.start(named("old"), "db")
				original := env.managed("old")
				rename := func(from, to string) string {
					env.desire(x, named(to))
					id := env.waitHeld(x, from+" "+reason+" Orphans")
					env.WaitCondition(x, commonv1.TypeDeletionsHeld, "True", commonv1.ReasonResourcesShared)
					env.waitPaused(env.managed(from))
					env.WaitCondition(env.managed(to), "Synced", "True", "ReconcileSuccess")
					// The order of a poll is fixed, so an active twin would win in one of the two directions.
					env.provider.Poll()
					if got := env.provider.Settings("db")["tier"]; got != to {
						t.Errorf("the bucket has tier %q, want %q", got, to)
					}
					env.waitHealthy(x)
					env.expectData("db")
					return id
				}
				rename("old", "new")
				env.prune(x, rename("new", "old"))
				env.waitHeld(x)
				env.expectData("db")
				env.expectIntact(original)
				if all := env.provider.List(); len(all) != 1 {
					t.Errorf("%d managed resources remain, want 1", len(all))
				}
			})
		})
	}
}

func TestDeletingAnXRRemovesItsPausedTwins(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newOmissionEnv(t, framework.AppKind, "0s")
		named := func(name string) map[string]any {
			return map[string]any{name: env.database("db"), name + "-child": env.composite("", map[string]any{name + "-inner": env.cache("inner")}).Object}
		}
		for _, policy := range []metav1.DeletionPropagation{metav1.DeletePropagationBackground, metav1.DeletePropagationForeground} {
			t.Log(policy)
			x := env.start(named("old"), "db", "inner")
			env.desire(x, named("new"))
			env.waitHeld(x, "old Protected Orphans", "old-child Together Deletes", "old-inner Shared Orphans")
			env.waitPaused(env.managed("old"))
			env.waitPaused(env.managed("old-inner"))
			env.waitHealthy(x)
			env.expectData("db", "inner")

			env.Must(env.DeleteConfirmed(x, client.PropagationPolicy(policy)))
			env.Eventually("the XR to be deleted", env.Gone(x))
			env.Eventually("its resources to be deleted", func() (bool, string) {
				left := env.provider.List()
				return len(left) == 0, fmt.Sprint(left)
			})
			env.waitDestroyed("db", "inner")
		}
	})
}

func TestTwinsThatAreBothOmittedCanBeOrphaned(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newOmissionEnv(t, framework.AppKind, "0s")
		x := env.start(map[string]any{"old": env.database("db")}, "db")
		env.desire(x, map[string]any{"new": env.database("db")})
		shared := env.waitHeld(x, "old Protected Orphans")
		env.waitHealthy(x)

		env.omit("new")
		id := env.waitHeld(x, "old Protected Destroys", "new Protected Destroys")
		env.prune(x, shared)
		env.expectData("db")

		env.prune(env.managed("old"), xr.OrphanEntry(id))
		env.waitHeld(x, "old Protected Orphans", "new Protected Orphans")
		env.prune(x, id)
		env.waitHeld(x)
		env.expectData("db")
	})
}

func TestUserIsRemovedAlthoughItsFormerObjectAwaitsAPrune(t *testing.T) {
	for _, isNested := range []bool{false, true} {
		t.Run(fmt.Sprint("nested=", isNested), func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := newOmissionEnv(t, framework.AppKind, "0s")
				x := env.start(map[string]any{"old": env.cache("user")}, "user")
				successor := map[string]any{"new": env.cache("user")}
				if isNested {
					successor = map[string]any{"child": env.composite("child", successor).Object}
				}
				env.desire(x, successor)
				env.waitHeld(x, "old Shared Orphans")
				env.waitPaused(env.managed("old"))
				env.waitHealthy(x)

				env.omit("new")
				env.waitDestroyed("user")
			})
		})
	}
}

func TestUnservedDesiredKindHoldsEveryDeletion(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newOmissionEnv(t, framework.AppKind, "0s")
		x := env.start(map[string]any{"cache": env.cache("cache")}, "cache")
		env.desire(x, env.ParseYAML("queue: {apiVersion: %s.example.org/v1, kind: Queue}", env.Namespace))
		env.WaitCondition(x, commonv1.TypeDeletionsHeld, "True", commonv1.ReasonInputsIncomplete)
		env.expectData("cache")

		env.omit("queue")
		env.waitDestroyed("cache")
		env.waitHeld(x)
	})
}

func TestHoldShowsTheEffectThatTheProviderHas(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newOmissionEnv(t, framework.XTeamKind, "0s")
		resources := map[string]any{}
		for name, spec := range map[string]string{
			"overridden": "{deletionPolicy: Orphan, managementPolicies: [Observe, Create, Update, Delete, LateInitialize]}",
			"orphan":     "{deletionPolicy: Orphan}",
			"no-delete":  "{deletionPolicy: Delete, managementPolicies: [Observe, Create, Update, LateInitialize]}",
		} {
			resources[name] = env.provider.Manifest(buckettest.ClusterBucketKind, name+"-"+env.Namespace, name, env.ParseYAML("%s", spec))
		}
		claim := env.start(resources, "overridden", "orphan", "no-delete")
		env.omit("overridden", "orphan", "no-delete")
		env.prune(claim, env.waitHeld(claim, "overridden Protected Destroys", "orphan Protected Orphans", "no-delete Protected Orphans"))
		env.waitHeld(claim)
		env.waitDestroyed("overridden")
		env.expectData("orphan", "no-delete")
	})
}

func TestPipelineCannotConfirmADeletion(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newOmissionEnv(t, framework.AppKind, "0s")
		x := env.start(map[string]any{"child": env.composite("child", map[string]any{"db": env.database("db")}).Object}, "db")
		env.omit("db")
		id := env.waitHeld(x, "db Protected Destroys")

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
		framework.Update(env.Env, env.composition, func(c *v1.Composition) {
			c.Spec.Pipeline = append(c.Spec.Pipeline[:1], framework.Step(env.FunctionName("confirm"), nil))
		})
		for _, o := range []client.Object{x, env.Object(env.kind, "child")} {
			env.Eventually("the new step to run", env.HasField(o, "confirmed", "status", "value"))
			if entries := xr.PruneEntries(env.Get(o)); len(entries) > 0 {
				t.Errorf("the pipeline confirmed %q on %s", entries, o.GetName())
			}
		}
		env.expectData("db")
		env.prune(x, id) // The pipeline had the right ID.
		env.waitDestroyed("db")
	})
}

func TestProtectionPolicyAddsAndExemptsAndItsDeletionReleasesNothing(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newOmissionEnv(t, framework.AppKind, "0s")
		rules := func(resourceName string) []watchv1alpha1.ProtectionRule {
			return []watchv1alpha1.ProtectionRule{{Composition: env.composition.Name, ResourceName: resourceName}}
		}
		create := func(name string, spec watchv1alpha1.ProtectionPolicySpec) client.Object {
			policy := &watchv1alpha1.ProtectionPolicy{ObjectMeta: metav1.ObjectMeta{Name: name + "-" + env.Namespace}, Spec: spec}
			env.Create(policy)
			return policy
		}
		names := []string{"cache", "scratch", "marker"}
		x := env.start(map[string]any{"cache": env.cache("cache"), "scratch": env.database("scratch"), "marker": env.database("marker")}, names...)
		adding := create("add", watchv1alpha1.ProtectionPolicySpec{Protect: rules("cache")})
		env.omit(names...)
		env.waitHeld(x, "cache Protected Destroys", "scratch Protected Destroys", "marker Protected Destroys")

		// The exemption also matches the cache, but adding wins.
		exempting := create("exempt", watchv1alpha1.ProtectionPolicySpec{Exempt: rules("*ch*")})
		env.waitDestroyed("scratch")
		env.expectData("cache", "marker")

		env.Delete(exempting)
		env.Delete(adding)
		create("marker", watchv1alpha1.ProtectionPolicySpec{Exempt: rules("marker")})
		env.waitDestroyed("marker") // The operator has seen both deletions.
		env.expectData("cache")
		env.prune(x, env.waitHeld(x, "cache Protected Destroys"))
		env.waitDestroyed("cache")
	})
}

func TestSecretIsHeldWithTheDatabaseOfANestedXR(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newOmissionEnv(t, framework.AppKind, "")
		child := func(resources map[string]any) map[string]any {
			resources["other"] = env.cache("other")
			return env.composite("child", resources).Object
		}
		all := map[string]any{"password": env.password().Object, "child": child(map[string]any{"db": env.database("db")})}
		x := env.start(all, "db")
		password := env.Get(env.password())
		omit := func() string {
			env.desire(x, map[string]any{"child": child(map[string]any{})})
			ids := env.waitHeld(x, "password Together Destroys", "db Protected Destroys")
			env.outlastGracePeriods(x)
			env.expectData("db")
			env.expectIntact(password)
			return ids
		}
		omit()
		env.desire(x, all)
		env.waitHeld(x)

		env.prune(x, omit())
		env.waitDestroyed("db")
		env.Eventually("the Secret to be deleted", env.Gone(password))
		env.waitHeld(x)
	})
}

func TestPausedNestedXRDelaysNoDeletionOfItsParent(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newOmissionEnv(t, framework.AppKind, "1s")
		x := env.start(map[string]any{"grant": env.cache("grant"), "child": env.composite("child", map[string]any{"db": env.database("db")}).Object}, "db", "grant")
		nested := env.Object(env.kind, "child")
		env.MergePatch(nested, `{"metadata":{"annotations":{%q:"true"}}}`, v1.AnnotationPaused)
		env.waitPaused(nested)
		env.desire(x, map[string]any{"child": env.composite("child", map[string]any{"other": env.cache("other")}).Object})
		env.waitDestroyed("grant")

		env.MergePatch(nested, `{"metadata":{"annotations":{%q:null}}}`, v1.AnnotationPaused)
		env.waitHeld(x, "db Protected Destroys")
		env.expectData("db")
	})
}

func TestSecretCanMoveIntoANestedXR(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newOmissionEnv(t, framework.AppKind, "1s")
		password := env.password()
		x := env.start(map[string]any{"outer": password.Object, "child": env.composite("child", map[string]any{"db": env.database("db")}).Object}, "db")
		env.desire(x, map[string]any{"child": env.composite("child", map[string]any{"db": env.database("db"), "inner": password.Object}).Object})
		env.Eventually("the nested XR's Secret", env.HasField(password, "inner", "metadata", "annotations", v1.AnnotationCompositionResourceName))
		env.expectData("db")
	})
}
