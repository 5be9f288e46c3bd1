// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

// commonSources have a generated Secret, a connection Secret and a composed Secret.
var commonSources = []holdtest.Source{holdtest.Generated, holdtest.Published, holdtest.Composed}

// inEachLayout runs a scenario for each layout. Only that of a namespaced XR runs in make test.
func inEachLayout(t *testing.T, sources []holdtest.Source, test func(*holdtest.Databases)) {
	t.Helper()
	t.Parallel()
	for _, layout := range holdtest.Layouts {
		t.Run(layout.String(), func(t *testing.T) {
			if layout != (holdtest.Layout{}) {
				label.Mark(t, label.Long)
			}
			framework.Scenario(t, func(t *testing.T) { test(holdtest.NewDatabases(framework.Parallel(t), layout, sources...)) })
		})
	}
}

func TestCreatorThatNowOnlyObservesKeepsItsPasswords(t *testing.T) {
	label.Mark(t, label.Real)
	t.Parallel()
	for name, move := range map[string]func(*holdtest.Databases){
		"deleted": (*holdtest.Databases).ObserveAndDelete,
		"omitted": (*holdtest.Databases).ObserveAndOmit,
	} {
		t.Run(name, func(t *testing.T) {
			inEachLayout(t, commonSources, func(env *holdtest.Databases) {
				move(env)
				env.WaitLeftovers(env.SecretNames()...)
			})
		})
	}
}

// importable are the sources whose databases have fixed external names.
var importable = []holdtest.Source{holdtest.Generated, holdtest.Composed}

func createDatabases(env *holdtest.Databases) {
	for _, source := range env.Sources {
		env.Provider.Create(string(source), nil)
	}
}

func TestImporterThatOrphanedKeepsItsPasswordsAsAnObserver(t *testing.T) {
	label.Mark(t, label.Long)
	inEachLayout(t, importable, func(env *holdtest.Databases) {
		createDatabases(env)
		env.Apply(holdtest.Orphan)
		env.Change(holdtest.Observe)
		env.Remove()
	})
}

func TestResourceThatHasOnlyObservedLeavesNoSecret(t *testing.T) {
	label.Mark(t, label.Long)
	label.Mark(t, label.Real)
	inEachLayout(t, importable, func(env *holdtest.Databases) {
		createDatabases(env)
		env.Apply(holdtest.Observe)
		expectNoMarks(env)
		env.Must(env.DeleteConfirmed(env.Current()))
		env.WaitManaged(0)
		env.WaitNoSecrets()
		env.ExpectData(string(holdtest.Generated), string(holdtest.Composed))
	})
}

func TestSecretStaysHoweverAnOrphaningResourceNamesIt(t *testing.T) {
	label.Mark(t, label.Real)
	t.Parallel()
	for _, source := range []holdtest.Source{holdtest.ChartValue, holdtest.KeyRef} {
		t.Run(string(source), func(t *testing.T) {
			inEachLayout(t, []holdtest.Source{source}, func(env *holdtest.Databases) {
				env.Apply(holdtest.Orphan)
				secret := env.Secrets(string(source))[0]

				env.T.Log("An omission of the Secret is held.")
				resources := env.Field(env.Current(), "spec", "resources").(map[string]any)
				delete(resources, string(source)+"-password")
				env.Desire(env.Current(), resources)
				env.WaitHold(env.RootXR())
				env.Change(holdtest.Orphan)
				env.WaitHeld(env.RootXR())

				env.Remove()
				env.WaitDetached(secret)
			})
		})
	}
}

func TestSecretStaysIfAClusterScopedResourceNamesItWithoutANamespace(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewDatabases(framework.Parallel(t), holdtest.Layout{Claimed: true}, holdtest.ChartValue)
		env.Edit = func(db map[string]any) { unstructured.RemoveNestedField(db, "spec", "forProvider", "namespace") }
		env.Apply(holdtest.Orphan)
		env.Remove()
	})
}

// withEachSource runs the moves in each layout. The layouts take turns with the sources, because every
// combination would take three times as long.
func withEachSource(t *testing.T, moves map[string]func(*holdtest.Databases)) {
	t.Helper()
	t.Parallel()
	for name, move := range moves {
		for i, layout := range holdtest.Layouts {
			source := []holdtest.Source{holdtest.Generated, holdtest.Composed, holdtest.Published, holdtest.Generated}[i]
			t.Run(fmt.Sprintf("%s,%s,%s", name, layout, source), func(t *testing.T) {
				framework.Scenario(t, func(t *testing.T) { move(holdtest.NewDatabases(framework.Parallel(t), layout, source)) })
			})
		}
	}
}

func TestSuccessorThatDestroysLeavesThePasswordsOfItsPredecessor(t *testing.T) {
	label.Mark(t, label.Long)
	withEachSource(t, map[string]func(*holdtest.Databases){
		"applied again at once": (*holdtest.Databases).ReapplyWithoutPolicy,
		"another kind":          (*holdtest.Databases).DestroyNamesakes,
	})
}

func TestSecretIsLabeledBeforeASlowPipelineEnds(t *testing.T) {
	label.Mark(t, label.Long)
	withEachSource(t, map[string]func(*holdtest.Databases){
		"resource deleted": (*holdtest.Databases).DeleteResourceInHaste,
		"root deleted":     (*holdtest.Databases).DeleteRootInHaste,
	})
}

// The test writes the owner as a provider does whose reconcile has started before the prune paused it.
func TestPrunedDatabaseKeepsASecretWhoseOwnerItsProviderRestores(t *testing.T) {
	t.Parallel()
	for name, prepare := range map[string]func(*holdtest.Databases){"created": func(*holdtest.Databases) {}, "imported": createDatabases} {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := holdtest.NewDatabases(framework.Parallel(t), holdtest.Layout{}, holdtest.Generated)
				prepare(env)
				env.Apply(holdtest.Destroy)
				x, db, secrets := env.Current(), env.Managed(string(holdtest.Generated)), env.Secrets(env.SecretNames()...)
				env.MergePatch(db.DeepCopy(), `{"metadata":{"finalizers":[%q,"example.org/reconciling"]}}`, db.GetFinalizers()[0])

				env.Desire(x, map[string]any{})
				id := env.WaitHeld(x, "generated Protected Destroys")
				env.Prune(db.DeepCopy(), xr.OrphanEntry(id))
				env.WaitHeld(x, "generated Protected Orphans")
				env.Prune(x, id)
				env.Eventually("the Bucket's deletion", env.Deleting(db))
				env.WaitDetached(secrets...)
				env.Settle()

				framework.Update(env.Env, env.Secret(holdtest.GeneratedConnection), func(secret *unstructured.Unstructured) {
					secret.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(db, db.GroupVersionKind())})
				})
				env.MergePatch(db.DeepCopy(), `{"metadata":{"finalizers":null}}`)
				env.WaitManaged(0)
				env.ExpectKept()
				env.WaitDetached(secrets...)
			})
		})
	}
}

// expectNoMarks waits until no Secret has a finalizer or a label of a kept Secret.
func expectNoMarks(env *holdtest.Databases) {
	env.T.Helper()
	env.Eventually("Secrets without marks", func() (bool, string) {
		for _, secret := range env.ListSecrets() {
			if secret.Labels[xr.LabelKeptFor] != "" || secret.Labels[holdtest.LabelLeftover] != "" || len(secret.Finalizers) > 0 {
				return false, fmt.Sprint(secret.Name, secret.Labels, secret.Finalizers)
			}
		}
		return true, ""
	})
}

func TestXRThatKeepsNoDatabaseLeavesNoSecretLabelOrFinalizer(t *testing.T) {
	t.Parallel()
	for name, start := range map[string]func(*holdtest.Databases){
		"never orphans": func(env *holdtest.Databases) { env.Apply(holdtest.Destroy) },
		"stops orphaning": func(env *holdtest.Databases) {
			env.Apply(holdtest.Orphan)
			env.Change(holdtest.Destroy)
		},
		"exempt": func(env *holdtest.Databases) {
			env.Exempt()
			env.Apply(holdtest.Orphan)
		},
	} {
		t.Run(name, func(t *testing.T) {
			if name != "never orphans" {
				label.Mark(t, label.Long)
			}
			inEachLayout(t, commonSources, func(env *holdtest.Databases) {
				marks := func() string {
					namespace := env.Get(env.NamespaceObject())
					return fmt.Sprint(namespace.GetLabels(), namespace.GetAnnotations(), namespace.GetFinalizers())
				}
				before := marks()
				start(env)
				expectNoMarks(env)

				env.Must(env.DeleteConfirmed(env.Current()))
				env.Eventually("the root's deletion", env.Gone(env.Current()))
				env.WaitManaged(0)
				env.WaitNoSecrets()
				env.Eventually("the namespace's former metadata "+before, func() (bool, string) { return marks() == before, marks() })
				env.Eventually("admission to allow the namespace's deletion", framework.Succeeds(func() error {
					return env.Client.Delete(env.T.Context(), env.NamespaceObject(), client.DryRunAll)
				}))
			})
		})
	}
}
