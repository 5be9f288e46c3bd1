// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/claimtest"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/releasetest"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
	"github.com/crosswatch-io/crosswatch/test/framework/usagetest"
)

func TestRolloutAtAManualStepNeitherHoldsNorHaltsForRemovedAccess(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := releasetest.New(t, buckettest.CacheKind)
		config := env.CreateEnvironment("db-0: set, db-1: set")
		lines := strings.Join([]string{
			releasetest.LineIf(`environment (xr "metadata.name")`, `login: {{mr "login" ""}}`),
			releasetest.LineIf(`not (xr "spec.small")`, `replica: {{mr "replica" ""}}`),
			`status: {value: "{{xr "spec.revoked"}}"}`, releasetest.LineIf(`not (xr "status.value")`, `role: {{mr "role" ""}}`),
		}, "\n")
		env.DefineTemplate("main", releasetest.VersionLine("a"), releasetest.DataLine, lines)
		env.Start("data", "login", "replica", "role")
		env.Govern(rollouttest.CanaryThenApproval)
		target := env.Release(releasetest.VersionLine("b"), releasetest.DataLine, lines)
		env.ExpectUpdated(1, v1alpha1.ReasonApprovalRequired)

		t.Log("The canary and the waiting XR follow a change to a required object.")
		env.MergePatch(config, `{"data": null}`)
		env.ExpectLost("db-0-login", "db-1-login")

		t.Log("They follow an edit that takes one reconcile, and one that takes two.")
		for field, suffix := range map[string]string{"small": "replica", "revoked": "role"} {
			env.MergePatch(env.App("db-0"), `{"spec": {%q: "true"}}`, field)
			env.MergePatch(env.App("db-1"), `{"spec": {%q: "true"}}`, field)
			env.ExpectLost("db-0-"+suffix, "db-1-"+suffix)
		}
		env.Approve(target, 2)
		env.ExpectUpdated(2, v1alpha1.ReasonRolloutComplete)
	})
}

func TestRolloutDoesNotHaltForAStaleRequiredObject(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := releasetest.New(t, buckettest.CacheKind)
		config := env.CreateEnvironment("old: set")
		env.DefineTemplate("main", releasetest.VersionLine("a"), releasetest.LineIf(`environment "old"`, releasetest.DataLine))
		env.Start("data")
		env.Govern(rollouttest.OneCanary)

		proxy, watches := env.Cluster.Operator.Proxy, scenario.WatchesOf(config.GroupVersionKind())
		proxy.Freeze(watches)
		reconnect := func() { proxy.Cut(faults.Abruptly, watches) }
		defer reconnect()
		defer time.AfterFunc(5*time.Second, reconnect).Stop()
		env.MergePatch(config, `{"data": {"new": "set"}}`)
		env.Release(releasetest.VersionLine("b"), releasetest.LineIf(`environment "new"`, releasetest.DataLine))
		env.ExpectUpdated(2, v1alpha1.ReasonRolloutComplete)
	})
}

func TestRolloutOfABrokenRevisionDelaysNoDeletion(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := releasetest.New(t, buckettest.CacheKind)
		grant := releasetest.LineIf(`not (xr "spec.revoked")`, `grant: {{mr "grant" ""}}`)
		env.DefineTemplate("main", releasetest.DataLine, grant)
		env.Start("data", "grant")
		env.Govern(rollouttest.OneCanary)
		broken := env.Release("{{fatal}}", releasetest.DataLine, grant)
		env.ExpectUpdated(0, v1alpha1.ReasonTooManyFailures, v1alpha1.ReasonPreviewFailed)

		t.Log("Tenants remove a user during the halt, and after an abort.")
		env.MergePatch(env.App("db-0"), `{"spec": {"revoked": "true"}}`)
		env.ExpectLost("db-0-grant")
		env.Abort(broken)
		env.MergePatch(env.App("db-1"), `{"spec": {"revoked": "true"}}`)
		env.ExpectLost("db-1-grant")

		t.Log("The fix drops a resource, which needs an approval but no prune.")
		env.Release(releasetest.VersionLine("a"), grant)
		env.ExpectUpdated(0, v1alpha1.ReasonWouldDelete, `2 objects of resource "data"`, "skip a revision")
		env.ApproveDeletions("data")
		env.ExpectUpdated(2, v1alpha1.ReasonRolloutComplete)
		env.ExpectLost("db-0-data", "db-1-data")
	})
}

// One reconcile can see both a user's edit and the new revision. A trial counts the deletions of both.
func TestRolloutHaltsForAnEditThatCoincidesWithAMove(t *testing.T) {
	label.Mark(t, label.Long)
	t.Parallel()
	replica := releasetest.LineIf(`not (xr "spec.small")`, `replica: {{mr "replica" ""}}`)
	// The omission of the data is one that no preview before the move shows.
	faulty := releasetest.LineIf(`not (and (xr "spec.faulty") resumed)`, releasetest.DataLine)
	for name, tc := range map[string]struct {
		busy, buckets string // the XR that misses the edit, and the prefix of its buckets
		template      func(env *releasetest.Env) func(version, data string) []string
	}{
		"root": {"db-1", "", func(*releasetest.Env) func(string, string) []string {
			return func(version, data string) []string { return []string{releasetest.VersionLine(version), data, replica} }
		}},
		"nested": {"db-1-nested", "nested-", func(env *releasetest.Env) func(string, string) []string {
			inner := env.DefineTemplate("inner", replica, releasetest.LineIf(`eq (xr "spec.value") "a"`, releasetest.DataLine+"{{else}}"+faulty))
			return func(version, _ string) []string {
				return []string{releasetest.NestedLine(inner, `value: `+version+`, small: "{{xr "spec.small"}}", faulty: "{{xr "spec.faulty"}}"`)}
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := releasetest.New(t, buckettest.BucketKind)
				template := tc.template(env)
				env.DefineTemplate("main", template("a", releasetest.DataLine)...)
				env.Start(tc.buckets+"data", tc.buckets+"replica")
				env.Govern(rollouttest.CanaryThenApproval)
				target := env.Release(template("b", faulty)...)
				env.ExpectUpdated(1, v1alpha1.ReasonApprovalRequired)
				env.SetSettlingTime("1h")

				resume := env.Suspend(tc.busy)
				env.MergePatch(env.App("db-1"), `{"spec": {"small": "true", "faulty": "true"}}`)
				env.Approve(target, 2)
				env.WaitMove("db-1", "the move", func(m v1alpha1.RolloutMove) bool { return m.Name == tc.busy || m.ArrivedAt != nil })
				resume()
				env.WaitDeletions("data Halts 1", "replica Halts 1")

				t.Log("Approvals end the halt, and release no protected resource.")
				env.ApproveDeletions("replica")
				env.WaitDeletions("data Halts 1", "replica AwaitsPrune 1")
				env.ApproveDeletions("data")
				env.SetSettlingTime("1s")
				env.ExpectUpdated(2, v1alpha1.ReasonRolloutComplete, "prune")
				env.Data.ExpectData(env.Buckets...)
			})
		})
	}
}

func TestRolloutHaltsForTheOmissionsOfABusyConsumer(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := releasetest.New(t, buckettest.BucketKind)
		network := env.DefineTemplate("network", outputLine)
		env.CreateXRs(framework.AppKind, "network-db", 2, func(int) map[string]any { return framework.ComposedBy(network.Name) })
		env.DefineTemplate("reader", releasetest.LineIf(`app (print "network-" (xr "metadata.name")) "status.value"`, releasetest.DataLine),
			releasetest.LineIf(`not (xr "spec.small")`, `replica: {{mr "replica" ""}}`))
		env.Start("data", "replica")
		env.Composition = network
		env.Govern(rollouttest.OneCanary)

		resume := env.Suspend("db-0")
		env.MergePatch(env.App("db-0"), `{"spec": {"small": "true"}}`)
		env.Release(misspelledOutputLine)
		env.Eventually("the canary to lose its output", env.HasField(env.App("network-db-0"), "", "status", "value"))
		resume()

		env.WaitDeletions("data Halts 1", "replica Halts 1")
		env.ExpectUpdated(1, v1alpha1.ReasonWouldDelete)
		env.Data.ExpectData(env.Buckets...)
	})
}

// The canary loses its output only after the gate has passed it.
func TestRolloutLosesNoProtectedDataToAnOmissionAfterTheTrial(t *testing.T) {
	label.Mark(t, label.Long)
	t.Parallel()
	for _, suffix := range []string{"", "-nested"} {
		t.Run("db-0"+suffix, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := releasetest.New(t, buckettest.BucketKind)
				network := env.DefineTemplate("network", outputLine)
				env.CreateXRs(framework.AppKind, "network-db", 2, func(int) map[string]any { return framework.ComposedBy(network.Name) })
				reader := env.DefineTemplate("reader", releasetest.LineIf(`app (print "network-" (slice (xr "metadata.name") 0 4)) "status.value"`, releasetest.DataLine),
					releasetest.LineIf(`not (xr "spec.small")`, `replica: {{mr "replica" ""}}`))
				prefix := ""
				if suffix != "" {
					env.DefineTemplate("parent", releasetest.NestedLine(reader, `small: "{{xr "spec.small"}}"`))
					prefix = "nested-"
				}
				env.Start(prefix+"data", prefix+"replica")
				env.Composition = network
				env.Govern(rollouttest.CanaryThenApproval)
				env.Release(releasetest.VersionLine("b"), releasetest.LineIf(`not (xr "spec.faulty")`, outputLine+"{{else}}"+misspelledOutputLine))
				env.ExpectUpdated(1, v1alpha1.ReasonApprovalRequired)

				resume := env.Suspend("db-0" + suffix)
				env.MergePatch(env.App("db-0"), `{"spec": {"small": "true"}}`)
				env.Eventually("the edit to arrive", env.HasField(env.App("db-0"+suffix), "true", "spec", "small"))
				env.MergePatch(env.App("network-db-0"), `{"spec": {"faulty": "true"}}`)
				env.Eventually("the canary to lose its output", env.HasField(env.App("network-db-0"), "", "status", "value"))
				resume()

				env.Data.WaitHeld(env.App("db-0"), "data Protected Destroys", "replica Protected Destroys")
				env.ExpectKept()
				env.ExpectUpdated(1, v1alpha1.ReasonApprovalRequired)
			})
		})
	}
}

func TestRolloutLetsTheClaimOfAMovedXRScaleDown(t *testing.T) {
	label.Mark(t, label.Long)
	t.Parallel()
	for name, edited := range map[string]schema.GroupVersionKind{"claim": framework.TeamKind, "composed claim": framework.AppKind} {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := releasetest.New(t, buckettest.CacheKind)
				root := env.DefineTemplate("parent", fmt.Sprintf(`claim: {apiVersion: %s, kind: %s, metadata: {name: {{xr "metadata.name"}}},
  spec: {compositionRef: {name: %s}, small: "{{xr "spec.small"}}"}}`, framework.TeamKind.GroupVersion(), framework.TeamKind.Kind, env.Namespace))
				replica := func(version string) string {
					return releasetest.LineIf(`not (xr "spec.small")`, fmt.Sprintf(
						`replica: {apiVersion: v1, kind: ConfigMap, metadata: {namespace: %s, name: {{xr "spec.claimRef.name"}}}, data: {version: %s}}`, env.Namespace, version))
				}
				env.Composition = installation.Composition(framework.XTeamKind, env.TemplateStep(replica("a")))
				env.Composition.Name = env.Namespace
				rollouttest.ShortenGracePeriod(env.Composition)
				env.Create(env.Composition)
				spec := framework.ComposedBy(root.Name)
				if edited == framework.TeamKind {
					spec = map[string]any{"compositionRef": claimtest.Named(env.Composition.Name)}
				}
				for _, name := range []string{"db-0", "db-1"} {
					env.WaitCondition(env.CreateXR(edited, name, spec), "Healthy", "True", "ResourcesHealthy")
				}
				env.Govern(rollouttest.CanaryThenApproval)
				env.Release(replica("b"))
				env.ExpectUpdated(1, v1alpha1.ReasonApprovalRequired)

				for _, name := range []string{"db-0", "db-1"} {
					env.MergePatch(env.Object(edited, name), `{"spec": {"small": "true"}}`)
					usagetest.Fixture{Env: env.Env.Env}.WaitDeleted(env.Object(usagetest.ConfigMapKind, name))
				}
				env.ExpectUpdated(1, v1alpha1.ReasonApprovalRequired)
			})
		})
	}
}

// The API server would reject the nested XR's former spec.
func TestRolloutLetsAnIrreversibleEditScaleDown(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := releasetest.New(t, buckettest.CacheKind)
		env.Create(framework.XRD("Ratchet", v1.ScopeNamespaced, `{"type":"object","properties":{"spec":{"type":"object","properties":{
		"small":{"type":"boolean","x-kubernetes-validations":[{"rule":"self || !oldSelf"}]}}}}}`))
		kind := env.WaitEstablished("Ratchet")
		inner := installation.Composition(kind, env.TemplateStep(releasetest.DataLine, releasetest.LineIf(`not (xr "metadata.labels.small")`, `replica: {{mr "replica" ""}}`)))
		inner.Name = env.Namespace + "-inner"
		rollouttest.ShortenGracePeriod(inner)
		env.Create(inner)
		nested := fmt.Sprintf(`nested: {apiVersion: %s, kind: Ratchet, metadata: {name: {{xr "metadata.name"}}-nested, labels: {small: "{{xr "spec.small"}}"}},
  spec: {small: {{eq (xr "spec.small") "true"}}}}`, kind.GroupVersion())
		env.DefineTemplate("main", releasetest.VersionLine("a"), nested)
		env.Start("nested-data", "nested-replica")
		env.Govern(rollouttest.CanaryThenApproval)
		env.Release(releasetest.VersionLine("b"), nested)
		env.ExpectUpdated(1, v1alpha1.ReasonApprovalRequired)

		env.MergePatch(env.App("db-0"), `{"spec": {"small": "true"}}`)
		env.ExpectLost("db-0-nested-replica")
		env.ExpectUpdated(1, v1alpha1.ReasonApprovalRequired)
	})
}

func TestRolloutKeepsProtectedAndSharedDataThatASkippedRevisionOrphans(t *testing.T) {
	label.Mark(t, label.Long)
	t.Parallel()
	soakOrphaning := func(env *releasetest.Env, onDeletion string) {
		env.DefineTemplate("main", releasetest.DataLine)
		env.Start("data")
		env.Govern(rollouttest.CanaryThenApproval + ", onDeletion: " + onDeletion)
		env.Release(`data: {{mr "data" "managementPolicies: [Observe, Create, Update, LateInitialize]"}}`)
		env.ExpectUpdated(1, v1alpha1.ReasonApprovalRequired)
	}
	withEachProtection(t, "renamed", func(env *releasetest.Env) {
		soakOrphaning(env, "Halt")
		env.Approve(env.Release(`renamed: {{mr "data" ""}}`), 2)
		env.Wait(v1alpha1.ReasonWouldDelete, `resource "data"`, "get no Orphan policy from it: 1")
		env.ApproveDeletions("data")
		env.ExpectUpdated(2, v1alpha1.ReasonRolloutComplete, "prune")
		if env.Kind == buckettest.CacheKind { // Only --orphan keeps an unprotected resource.
			id := env.Data.WaitHeld(env.App("db-1"), "data Shared Destroys")
			env.Data.Prune(env.Object(env.Kind, env.WaitHold(env.App("db-1")).Resources[0].Name), xr.OrphanEntry(id))
			env.Data.WaitHeld(env.App("db-1"), "data Shared Orphans")
		}
		env.Prune("db-1")
		env.Data.WaitHeld(env.App("db-1"))
		env.ExpectKept()
	})
	t.Run("removed", func(t *testing.T) {
		framework.Scenario(t, func(t *testing.T) {
			env := releasetest.New(t, buckettest.BucketKind)
			soakOrphaning(env, v1alpha1.OnDeletionProceed)
			env.Approve(env.Release(releasetest.VersionLine("a")), 2)
			env.ExpectUpdated(2, v1alpha1.ReasonRolloutComplete, "prune")
			env.ExpectKept()
			env.Data.WaitHeld(env.App("db-1"), "data Protected Destroys")
		})
	})
}

const (
	outputLine           = `status: {value: "{{xr "metadata.uid"}}"}`
	misspelledOutputLine = `status: {value: "{{xr "metadata.iud"}}"}`
)

func TestRolloutHaltsForADeletionThatNoPreviewShows(t *testing.T) {
	label.Mark(t, label.Long)
	t.Parallel()
	data := releasetest.LineIf(`xr "status.value"`, releasetest.DataLine)
	halt := func(env *releasetest.Env, lines ...string) string {
		env.SetSettlingTime("1h")
		target := env.Release(lines...)
		env.ExpectUpdated(1, v1alpha1.ReasonWouldDelete, "During a trial", `1 object of resource "data"`, "db-0")
		return target
	}
	withEachProtection(t, "below the canary", func(env *releasetest.Env) {
		inner := env.DefineTemplate("inner", `status: {value: "{{xr "spec.value"}}"}`, data)
		env.DefineTemplate("main", releasetest.NestedLine(inner, "value: set"))
		env.Start("nested-data")
		env.Govern(rollouttest.OneCanary)
		halt(env, releasetest.NestedLine(inner, "valeu: set"))
		env.ExpectOmitted("db-0-nested-data")
		env.ExpectUpdated(1, v1alpha1.ReasonWouldDelete)
	})
	withEachProtection(t, "in the canary", func(env *releasetest.Env) {
		env.DefineTemplate("main", outputLine, data)
		env.Start("data")
		env.Govern(rollouttest.OneCanary)
		halt(env, releasetest.VersionLine("a"), misspelledOutputLine, data)
		env.ExpectOmitted("db-0-data")
		env.ExpectUpdated(1, v1alpha1.ReasonWouldDelete)

		env.T.Log("A fix ends the halt.")
		env.SetSettlingTime("1s")
		env.Release(releasetest.VersionLine("b"), outputLine, data)
		env.ExpectUpdated(2, v1alpha1.ReasonRolloutComplete)
		if env.Kind != buckettest.BucketKind {
			return
		}

		env.T.Log("An abort ends the hold.")
		env.Abort(halt(env, releasetest.VersionLine("c"), misspelledOutputLine, data))
		env.Data.WaitHeld(env.App("db-0"))
		env.Data.ExpectData(env.Buckets...)

		env.T.Log("A prune deletes the canary's resource, and approves no other.")
		halt(env, releasetest.VersionLine("d"), misspelledOutputLine, data)
		env.Prune("db-0")
		env.ExpectLost("db-0-data")
		env.SetSettlingTime("1s")
		env.ExpectKept()
		env.ExpectUpdated(1, v1alpha1.ReasonWouldDelete)
	})
}

func TestRolloutHaltsWhenAConsumerIsHarmed(t *testing.T) {
	label.Mark(t, label.Long)
	t.Parallel()
	misspell := func(env *releasetest.Env, inner *v1.Composition) {
		env.Start("data")
		env.Composition = inner
		env.Govern(rollouttest.OneCanary + ", settlingTime: 1h")
		env.Release(misspelledOutputLine)
	}
	fix := func(env *releasetest.Env, canary string) {
		env.SetSettlingTime("1h")
		target := env.Release(outputLine, releasetest.VersionLine("a"))
		env.WaitMove(canary, "the consumers to recover", func(m v1alpha1.RolloutMove) bool {
			return m.Revision == target && m.HealthySince != nil && m.FailingSince == nil
		})
		env.SetSettlingTime("1s")
		env.ExpectUpdated(2, v1alpha1.ReasonRolloutComplete)
		env.Data.WaitHeld(env.App("db-0"))
		env.Data.ExpectData(env.Buckets...)
	}
	expectDeletion := func(env *releasetest.Env, inner *v1.Composition, canary string) {
		misspell(env, inner)
		env.Wait(v1alpha1.ReasonWouldDelete, `1 object of resource "data"`)
		env.SetSettlingTime("1s")
		env.ExpectOmitted("db-0-data")
		env.ExpectUpdated(1, v1alpha1.ReasonWouldDelete)
		fix(env, canary)
	}
	expectFailure := func(env *releasetest.Env, inner *v1.Composition, canary string) {
		env.Data.Provider.Reject("size", "none")
		misspell(env, inner)
		env.WaitMove(canary, "a consumer to fail", func(m v1alpha1.RolloutMove) bool { return m.FailingSince != nil })
		env.SetSettlingTime("1s")
		env.Wait(v1alpha1.ReasonTooManyFailures, "its consumer App "+env.Namespace+"/db-0 ")
		env.ExpectKept()
		env.ExpectUpdated(1, v1alpha1.ReasonTooManyFailures)
		fix(env, canary)
	}
	failUnless := func(value string) string {
		return releasetest.LineIf(value, releasetest.SizedLine("s")+`{{else if observed "data" "kind"}}`+releasetest.SizedLine("none"))
	}
	// fleet creates one XR "<name>-db-<i>" for each XR "db-<i>".
	fleet := func(env *releasetest.Env, name, line string) *v1.Composition {
		c := env.DefineTemplate(name, line)
		env.CreateXRs(framework.AppKind, name+"-db", 2, func(int) map[string]any { return framework.ComposedBy(c.Name) })
		return c
	}
	withEachProtection(t, "parent deletes", func(env *releasetest.Env) {
		inner := env.DefineTemplate("inner", outputLine)
		env.DefineTemplate("parent", releasetest.NestedLine(inner, ""), releasetest.LineIf(`observed "nested" "status.value"`, releasetest.DataLine))
		expectDeletion(env, inner, "db-0-nested")
	})
	withEachProtection(t, "reader deletes", func(env *releasetest.Env) {
		network := fleet(env, "network", outputLine)
		env.DefineTemplate("reader", releasetest.LineIf(`app (print "network-" (xr "metadata.name")) "status.value"`, releasetest.DataLine))
		expectDeletion(env, network, "network-db-0")
	})
	t.Run("parent breaks", func(t *testing.T) {
		framework.Scenario(t, func(t *testing.T) {
			env := releasetest.New(t, buckettest.BucketKind)
			inner := env.DefineTemplate("inner", outputLine)
			env.DefineTemplate("parent", releasetest.NestedLine(inner, ""), failUnless(`observed "nested" "status.value"`))
			expectFailure(env, inner, "db-0-nested")
		})
	})
	t.Run("reader of a reader breaks", func(t *testing.T) {
		framework.Scenario(t, func(t *testing.T) {
			env := releasetest.New(t, buckettest.BucketKind)
			network := fleet(env, "network", outputLine)
			fleet(env, "cluster", `status: {value: "{{app (print "network-" (slice (xr "metadata.name") 8)) "status.value"}}"}`)
			env.DefineTemplate("app", failUnless(`app (print "cluster-" (xr "metadata.name")) "status.value"`))
			expectFailure(env, network, "network-db-0")
		})
	})
}

func TestRolloutFinishesWhileTenantsChangeConsumersAfterTheFirstTrial(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := releasetest.New(t, buckettest.CacheKind)
		shared := env.DefineTemplate("shared", outputLine, releasetest.VersionLine("a"))
		env.Start()
		route := func(name string) string {
			return releasetest.LineIf(`app "`+name+`" "status.value"`, name+`: {{mr "`+name+`" ""}}`)
		}
		router := env.CreateXR(framework.AppKind, "router", framework.ComposedBy(env.DefineTemplate("router", route("db-0"), route("db-1")).Name))
		consumer := env.CreateXR(framework.AppKind, "shop", framework.ComposedBy(env.DefineTemplate("shop", releasetest.VersionLine(`"{{xr "spec.value"}}"`),
			releasetest.LineIf(`and (app "db-1" "status.value") (not (xr "spec.small"))`, `replica: {{mr "replica" ""}}`), releasetest.LineIf(`xr "spec.value"`, "{{unready}}")).Name))
		for _, bucket := range []string{"router-db-0", "router-db-1", "shop-replica"} {
			env.Data.Provider.Write(bucket, "rows of "+bucket)
			env.Buckets = append(env.Buckets, bucket)
		}
		env.Data.WaitHealthy(router)
		env.Data.WaitHealthy(consumer)
		env.MergePatch(env.App("db-1"), `{"spec": {"slow": "true"}}`)
		env.Settle()
		env.Composition = shared
		env.Govern("maxInFlight: 1")
		env.Release(outputLine, releasetest.VersionLine("b"), releasetest.LineIf(`xr "spec.slow"`, "{{unready}}"))
		env.WaitMove("db-1", "the second trial", func(m v1alpha1.RolloutMove) bool { return m.ArrivedAt != nil })

		env.MergePatch(consumer, `{"spec": {"small": "true", "value": "0"}}`)
		env.Delete(env.App("db-0"))
		env.ExpectLost("shop-replica", "router-db-0")
		env.MergePatch(env.App("db-1"), `{"spec": {"slow": null}}`)
		edits := 0
		env.Eventually("the rollout to finish between edits", func() (bool, string) {
			edits++
			env.MergePatch(consumer, `{"spec": {"value": "%d"}}`, edits)
			s := env.Current().Status
			return s.Phase == v1alpha1.RolloutComplete, fmt.Sprint(s.GetCondition(v1alpha1.TypeRolledOut))
		})
	})
}

func TestRolloutApprovalCoversOnlyTheNamedDeletions(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := releasetest.New(t, buckettest.CacheKind)
		const record = `record: {{mr "record" ""}}`
		env.DefineTemplate("main", releasetest.DataLine, record)
		env.Start("data", "record")
		env.Govern(rollouttest.OneCanary)
		env.Release(releasetest.LineIf(`eq (xr "metadata.name") "db-0"`, record))
		env.WaitDeletions("data Halts 2", "record Halts 1")
		env.ApproveDeletions("data")
		env.WaitDeletions("record Halts 1", "data Approved 2")
		env.ExpectKept()
		env.ApproveDeletions("record")
		env.Wait(v1alpha1.ReasonRolloutComplete)
		env.ExpectLost("db-0-data", "db-1-data", "db-1-record")
	})
}

func TestRolloutPolicyStaysInForceWhenDeleted(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := releasetest.New(t, buckettest.CacheKind)
		env.DefineTemplate("main", releasetest.DataLine)
		env.Start("data")
		env.Govern(rollouttest.OneCanary)
		env.Release(releasetest.VersionLine("a"))
		id := env.Wait(v1alpha1.ReasonWouldDelete).ID
		env.Must(env.Client.Delete(t.Context(), env.Policy))
		env.ExpectKept()
		env.ExpectUpdated(0, v1alpha1.ReasonWouldDelete)

		t.Log("A successor continues the rollout.")
		deleted := env.Policy
		env.Policy = rollouttest.Policy(env.Env.Env, env.Namespace+"-successor", env.Composition.Name, rollouttest.OneCanary)
		env.Create(env.Policy)
		env.Eventually("the handover", env.Gone(deleted))
		env.ExpectKept()
		if s := env.Wait(v1alpha1.ReasonWouldDelete); s.ID != id || s.Updated != 0 {
			t.Errorf("the successor has rollout %s with %d updated XRs, want %s with none", s.ID, s.Updated, id)
		}

		env.ForceDelete(env.Policy)
		env.ExpectLost("db-0-data", "db-1-data")
	})
}

func TestRolloutWaitsForAnApprovedDeletion(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := releasetest.New(t, buckettest.CacheKind)
		const grace = `{"metadata": {"annotations": {%q: %q}}}`
		env.MergePatch(env.DefineTemplate("main", releasetest.DataLine), grace, v1.AnnotationDeletionGracePeriod, "1h")
		env.Start("data")
		env.Govern(rollouttest.OneCanary + ", onDeletion: Proceed")
		env.Release(releasetest.VersionLine("a"))
		env.Wait(v1alpha1.ReasonWaitingForHealth, `the deletion of resource "data"`)
		env.ExpectKept()
		env.ExpectUpdated(1, v1alpha1.ReasonWaitingForHealth)

		env.MergePatch(env.Composition, grace, v1.AnnotationDeletionGracePeriod, "1s")
		env.Wait(v1alpha1.ReasonRolloutComplete)
		env.ExpectLost("db-0-data", "db-1-data")
	})
}

func TestRolloutDoesNotWaitForAPrune(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := releasetest.New(t, buckettest.BucketKind)
		env.DefineTemplate("main", releasetest.DataLine)
		env.Start("data")
		env.Govern(rollouttest.OneCanary + ", onDeletion: Proceed")
		env.Release(releasetest.VersionLine("a"))
		env.ExpectUpdated(2, v1alpha1.ReasonRolloutComplete)
		env.WaitDeletions("data AwaitsPrune 2")
		env.ExpectKept()
		env.Prune("db-1")
		env.ExpectLost("db-1-data")
		env.WaitDeletions("data AwaitsPrune 1")
	})
}

func TestRolloutHaltMakesNoRequestWhenResponsesExpire(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := releasetest.New(t, buckettest.BucketKind)
		config := env.CreateEnvironment("before: set")
		data, other := releasetest.LineIf(`xr "status.value"`, releasetest.DataLine), `other: {{mr "other" ""}}`
		env.DefineTemplate("main", "{{shortTTL}}", outputLine, data, releasetest.LineIf(`environment "before"`, other))
		env.Start("data", "other")
		env.Govern(rollouttest.OneCanary + ", settlingTime: 1h")
		env.Release("{{shortTTL}}", misspelledOutputLine, data, other)
		env.Wait(v1alpha1.ReasonWouldDelete)
		env.MergePatch(config, `{"data": {"before": null}}`)
		env.WaitDeletions("data Halts 1", "other AwaitsMove 1")
		env.Eventually("several pipeline runs without a request", func() (bool, string) {
			requests := env.RecordObjectRequests()
			calls := env.Server.TotalCalls()
			env.Eventually("the responses to expire", func() (bool, string) { return env.Server.TotalCalls() >= calls+8, "too few calls" })
			made := requests()
			return len(made) == 0, fmt.Sprint(made)
		})
		env.Data.ExpectData(env.Buckets...)
	})
}

// withEachProtection runs the test with a protected and an unprotected kind.
func withEachProtection(t *testing.T, name string, test func(*releasetest.Env)) {
	t.Helper()
	for _, kind := range []schema.GroupVersionKind{buckettest.BucketKind, buckettest.CacheKind} {
		t.Run(name+" "+kind.Kind, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				test(releasetest.New(t, kind))
			})
		})
	}
}
