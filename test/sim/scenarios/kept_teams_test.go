// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/usagetest"
)

func TestTeamTakesBackItsComposedPasswordWithoutAnApproval(t *testing.T) {
	label.Mark(t, label.Real)
	inEachLayout(t, []holdtest.Source{holdtest.Composed}, func(env *holdtest.Databases) {
		env.Apply(holdtest.Orphan)
		secret := env.Secrets(string(holdtest.Composed))[0]
		for _, name := range []string{env.RootName, "renamed"} {
			env.Remove()
			env.WaitDetached(secret)
			env.RootName = name
			env.Apply(holdtest.Orphan)
			env.ExpectPasswords(secret)
			env.ExpectField(secret, env.Namespace, "metadata", "labels", v1.LabelClaimNamespace)
			if !metav1.IsControlledBy(env.Get(secret), env.Get(env.RootXR())) {
				env.T.Fatalf("the XR of %s has not taken back the Secret", name)
			}
			expectCopies(env, holdtest.Composed, 1)
		}
	})
}

func TestOtherTeamGetsNoPasswordOfADatabaseThatWasImportedTwice(t *testing.T) {
	label.Mark(t, label.Long)
	inEachLayout(t, []holdtest.Source{holdtest.Generated}, func(env *holdtest.Databases) {
		env.ImportTwice()
		env.T.Log("The same holds for the connection Secret and its copy.")
		other := framework.New(env.T).Namespace
		env.ExpectRefusal(other, holdtest.GeneratedConnection)
		for _, saved := range env.CopiesOf(holdtest.GeneratedConnection) {
			env.ExpectRefusal(other, saved.Name)
		}
	})
}

func TestFormerTeamGetsNoPasswordOfADatabaseThatWasHandedOver(t *testing.T) {
	label.Mark(t, label.Long)
	for source, nested := range map[holdtest.Source]bool{holdtest.Generated: false, holdtest.Published: false, holdtest.Composed: true} {
		t.Run(string(source), func(t *testing.T) {
			framework.ExclusiveScenario(t, func(t *testing.T) {
				holdtest.NewDatabases(framework.Parallel(t), holdtest.Layout{Claimed: true, Nested: nested}, source).HandOver()
			})
		})
	}
}

// metadataSizes returns the number of bytes in the annotations and in the managed fields of each Secret.
func metadataSizes(env *holdtest.Databases) map[string]int {
	sizes := map[string]int{}
	for _, secret := range env.ListSecrets() {
		for field, value := range map[string]any{"annotations": secret.Annotations, "managedFields": secret.ManagedFields} {
			encoded, err := json.Marshal(value)
			env.Must(err)
			sizes[fmt.Sprintf("%s of Secret %s", field, secret.Name)] = len(encoded)
		}
	}
	return sizes
}

func TestTwentyRecreationsOfAClaimGrowNoSecretAndLeaveOneCopyOfEach(t *testing.T) {
	label.Mark(t, label.Long)
	t.Parallel()
	for _, source := range importable {
		t.Run(string(source), func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := holdtest.NewDatabases(framework.Parallel(t), holdtest.Layout{Claimed: true}, source)
				// The first recreations add the marks of a Secret that has been detached and taken back.
				const recreations, warmUp = 20, 2
				limits := map[string]int{}
				measure := func(recreation int) {
					for what, size := range metadataSizes(env) {
						if recreation <= warmUp {
							limits[what] = max(limits[what], size)
						} else if size > limits[what] {
							t.Fatalf("recreation %d has grown the %s from %d to %d bytes:\n%v", recreation, what, limits[what], size, env.ListSecrets())
						}
					}
				}
				for recreation := range recreations + 1 {
					env.Apply(holdtest.Orphan)
					measure(recreation)
					env.Remove()
					measure(recreation)
				}
				for _, name := range env.SecretNames() {
					if copies := env.CopiesOf(name); len(copies) > 1 {
						t.Errorf("Secret %s has the copies %q, want at most one", name, holdtest.NamesOf(copies))
					}
				}
				env.WaitLeftovers(env.SecretNames()...)
			})
		})
	}
}

func TestSelectorListsOnlyTheSecretsThatAreLeftOver(t *testing.T) {
	label.Mark(t, label.Long)
	inEachLayout(t, commonSources, func(env *holdtest.Databases) {
		env.Create(env.PlainSecret("unrelated", map[string]string{"password": "unrelated"}))
		env.OrphanAndDelete()

		env.T.Log("A generated password is in use again, although its Secret has no owner.")
		env.Sources = importable
		env.Apply(holdtest.Orphan)
		env.ExpectField(env.Secret(string(holdtest.Generated)), nil, "metadata", "ownerReferences")
		env.WaitLeftovers(string(holdtest.Published))

		env.Remove()
		env.WaitLeftovers(append(env.SecretNames(), string(holdtest.Published))...)
	})
}

// The finalizer of the using ConfigMap stands for a slow deletion in a cloud.
func TestRecreatedXRWaitsForTheResourcesOfTheFormerXR(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.AppKind)
		base, slow := env.Object(usagetest.ConfigMapKind, "base"), env.Object(usagetest.ConfigMapKind, "slow")
		usage := env.Object(usagetest.Kind, "order")
		usage.Object["spec"] = env.ParseYAML("{replayDeletion: true, of: %s, by: %s}", usagetest.Ref(base), usagetest.Ref(slow))
		resources := map[string]any{"base": base.Object, "slow": slow.Object, "order": usage.Object}
		x := env.Start(resources)
		env.WaitCondition(usage, "Ready", "True", "Available")
		env.MergePatch(slow.DeepCopy(), `{"metadata":{"finalizers":["example.org/slow"]}}`)
		former := []*unstructured.Unstructured{env.Get(base), env.Get(slow), env.Get(usage)}
		env.Delete(x)

		changes := env.WatchChanges(env.Kind)
		defer changes.Stop()
		x = env.Root(resources)
		env.Create(x)
		env.WaitSyncError(x, "former XR")
		env.Eventually("the deletion of the using ConfigMap", env.Deleting(slow))
		env.Reconcile(x)
		env.WaitSyncError(x, "former XR")
		env.ExpectIntact(former[0])

		env.MergePatch(slow.DeepCopy(), `{"metadata":{"finalizers":null}}`)
		for _, o := range former {
			env.Eventually("a successor of "+o.GetName(), func() (bool, string) {
				got := env.Get(o)
				return got.GetUID() != o.GetUID() && metav1.IsControlledBy(got, x), fmt.Sprint(env.Condition(x, "Synced"))
			})
		}
		env.WaitReady(x)
		for change := range changes.ResultChan() {
			synced := framework.FindCondition(change.Object.(*unstructured.Unstructured), "Synced")
			if strings.Contains(fmt.Sprint(synced["message"]), v1.AnnotationApproveRestore) {
				t.Fatalf("the XR has asked for an approval: %v", synced)
			}
			if synced["status"] == "True" {
				break
			}
		}
	})
}
