// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build sim

package integration

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/claimtest"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
	"github.com/crosswatch-io/crosswatch/test/framework/usagetest"
)

func TestRolloutAtAManualStepNeitherHoldsNorHaltsForRemovedAccess(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newReleaseEnv(t, buckettest.CacheKind)
		config := env.createEnvironment("db-0: set, db-1: set")
		lines := strings.Join([]string{
			lineIf(`environment (xr "metadata.name")`, `login: {{mr "login" ""}}`),
			lineIf(`not (xr "spec.small")`, `replica: {{mr "replica" ""}}`),
			`status: {value: "{{xr "spec.revoked"}}"}`, lineIf(`not (xr "status.value")`, `role: {{mr "role" ""}}`),
		}, "\n")
		env.composition("main", versionLine("a"), dataLine, lines)
		env.start("data", "login", "replica", "role")
		env.Govern(canaryThenApproval)
		target := env.release(versionLine("b"), dataLine, lines)
		env.expectUpdated(1, v1alpha1.ReasonApprovalRequired)

		t.Log("The canary and the waiting XR follow a change to a required object.")
		env.MergePatch(config, `{"data": null}`)
		env.expectLost("db-0-login", "db-1-login")

		t.Log("They follow an edit that takes one reconcile, and one that takes two.")
		for field, suffix := range map[string]string{"small": "replica", "revoked": "role"} {
			env.MergePatch(env.app("db-0"), `{"spec": {%q: "true"}}`, field)
			env.MergePatch(env.app("db-1"), `{"spec": {%q: "true"}}`, field)
			env.expectLost("db-0-"+suffix, "db-1-"+suffix)
		}
		env.Approve(target, 2)
		env.expectUpdated(2, v1alpha1.ReasonRolloutComplete)
	})
}

func TestRolloutOfABrokenRevisionDelaysNoDeletion(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newReleaseEnv(t, buckettest.CacheKind)
		grant := lineIf(`not (xr "spec.revoked")`, `grant: {{mr "grant" ""}}`)
		env.composition("main", dataLine, grant)
		env.start("data", "grant")
		env.Govern(oneCanary)
		broken := env.release("{{fatal}}", dataLine, grant)
		env.expectUpdated(0, v1alpha1.ReasonTooManyFailures, v1alpha1.ReasonPreviewFailed)

		t.Log("Tenants remove a user during the halt, and after an abort.")
		env.MergePatch(env.app("db-0"), `{"spec": {"revoked": "true"}}`)
		env.expectLost("db-0-grant")
		env.Abort(broken)
		env.MergePatch(env.app("db-1"), `{"spec": {"revoked": "true"}}`)
		env.expectLost("db-1-grant")

		t.Log("The fix drops a resource, which needs an approval but no prune.")
		env.release(versionLine("a"), grant)
		env.expectUpdated(0, v1alpha1.ReasonWouldDelete, `2 objects of resource "data"`, "skip a revision")
		env.ApproveDeletions("data")
		env.expectUpdated(2, v1alpha1.ReasonRolloutComplete)
		env.expectLost("db-0-data", "db-1-data")
	})
}

// One reconcile can see both a user's edit and the new revision. A trial counts the deletions of both.
func TestRolloutHaltsForAnEditThatCoincidesWithAMove(t *testing.T) {
	t.Parallel()
	replica := lineIf(`not (xr "spec.small")`, `replica: {{mr "replica" ""}}`)
	// The omission of the data is one that no preview before the move shows.
	faulty := lineIf(`not (and (xr "spec.faulty") resumed)`, dataLine)
	for name, tc := range map[string]struct {
		busy, buckets string // the XR that misses the edit, and the prefix of its buckets
		template      func(env *releaseEnv) func(version, data string) []string
	}{
		"root": {"db-1", "", func(*releaseEnv) func(string, string) []string {
			return func(version, data string) []string { return []string{versionLine(version), data, replica} }
		}},
		"nested": {"db-1-nested", "nested-", func(env *releaseEnv) func(string, string) []string {
			inner := env.composition("inner", replica, lineIf(`eq (xr "spec.value") "a"`, dataLine+"{{else}}"+faulty))
			return func(version, _ string) []string {
				return []string{nestedLine(inner, `value: `+version+`, small: "{{xr "spec.small"}}", faulty: "{{xr "spec.faulty"}}"`)}
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := newReleaseEnv(t, buckettest.BucketKind)
				template := tc.template(env)
				env.composition("main", template("a", dataLine)...)
				env.start(tc.buckets+"data", tc.buckets+"replica")
				env.Govern(canaryThenApproval)
				target := env.release(template("b", faulty)...)
				env.expectUpdated(1, v1alpha1.ReasonApprovalRequired)
				env.setSettlingTime("1h")

				resume := env.suspend(tc.busy)
				env.MergePatch(env.app("db-1"), `{"spec": {"small": "true", "faulty": "true"}}`)
				env.Approve(target, 2)
				env.waitMove("db-1", "the move", func(m v1alpha1.RolloutMove) bool { return m.Name == tc.busy || m.ArrivedAt != nil })
				resume()
				env.waitDeletions("data Halts 1", "replica Halts 1")

				t.Log("Approvals end the halt, and release no protected resource.")
				env.ApproveDeletions("replica")
				env.waitDeletions("data Halts 1", "replica AwaitsPrune 1")
				env.ApproveDeletions("data")
				env.setSettlingTime("1s")
				env.expectUpdated(2, v1alpha1.ReasonRolloutComplete, "prune")
				env.data.expectData(env.buckets...)
			})
		})
	}
}

func TestRolloutHaltsForTheOmissionsOfABusyConsumer(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newReleaseEnv(t, buckettest.BucketKind)
		network := env.composition("network", outputLine)
		env.CreateXRs(framework.AppKind, "network-db", 2, func(int) map[string]any { return framework.ComposedBy(network.Name) })
		env.composition("reader", lineIf(`app (print "network-" (xr "metadata.name")) "status.value"`, dataLine),
			lineIf(`not (xr "spec.small")`, `replica: {{mr "replica" ""}}`))
		env.start("data", "replica")
		env.Composition = network
		env.Govern(oneCanary)

		resume := env.suspend("db-0")
		env.MergePatch(env.app("db-0"), `{"spec": {"small": "true"}}`)
		env.release(misspelledOutputLine)
		env.Eventually("the canary to lose its output", env.HasField(env.app("network-db-0"), "", "status", "value"))
		resume()

		env.waitDeletions("data Halts 1", "replica Halts 1")
		env.expectUpdated(1, v1alpha1.ReasonWouldDelete)
		env.data.expectData(env.buckets...)
	})
}

// The canary loses its output only after the gate has passed it.
func TestRolloutLosesNoProtectedDataToAnOmissionAfterTheTrial(t *testing.T) {
	t.Parallel()
	for _, suffix := range []string{"", "-nested"} {
		t.Run("db-0"+suffix, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := newReleaseEnv(t, buckettest.BucketKind)
				network := env.composition("network", outputLine)
				env.CreateXRs(framework.AppKind, "network-db", 2, func(int) map[string]any { return framework.ComposedBy(network.Name) })
				reader := env.composition("reader", lineIf(`app (print "network-" (slice (xr "metadata.name") 0 4)) "status.value"`, dataLine),
					lineIf(`not (xr "spec.small")`, `replica: {{mr "replica" ""}}`))
				prefix := ""
				if suffix != "" {
					env.composition("parent", nestedLine(reader, `small: "{{xr "spec.small"}}"`))
					prefix = "nested-"
				}
				env.start(prefix+"data", prefix+"replica")
				env.Composition = network
				env.Govern(canaryThenApproval)
				env.release(versionLine("b"), lineIf(`not (xr "spec.faulty")`, outputLine+"{{else}}"+misspelledOutputLine))
				env.expectUpdated(1, v1alpha1.ReasonApprovalRequired)

				resume := env.suspend("db-0" + suffix)
				env.MergePatch(env.app("db-0"), `{"spec": {"small": "true"}}`)
				env.Eventually("the edit to arrive", env.HasField(env.app("db-0"+suffix), "true", "spec", "small"))
				env.MergePatch(env.app("network-db-0"), `{"spec": {"faulty": "true"}}`)
				env.Eventually("the canary to lose its output", env.HasField(env.app("network-db-0"), "", "status", "value"))
				resume()

				env.data.waitHeld(env.app("db-0"), "data Protected Destroys", "replica Protected Destroys")
				env.expectKept()
				env.expectUpdated(1, v1alpha1.ReasonApprovalRequired)
			})
		})
	}
}

func TestRolloutLetsTheClaimOfAMovedXRScaleDown(t *testing.T) {
	t.Parallel()
	for name, edited := range map[string]schema.GroupVersionKind{"claim": framework.TeamKind, "composed claim": framework.AppKind} {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := newReleaseEnv(t, buckettest.CacheKind)
				root := env.composition("parent", fmt.Sprintf(`claim: {apiVersion: %s, kind: %s, metadata: {name: {{xr "metadata.name"}}},
  spec: {compositionRef: {name: %s}, small: "{{xr "spec.small"}}"}}`, framework.TeamKind.GroupVersion(), framework.TeamKind.Kind, env.Namespace))
				replica := func(version string) string {
					return lineIf(`not (xr "spec.small")`, fmt.Sprintf(
						`replica: {apiVersion: v1, kind: ConfigMap, metadata: {namespace: %s, name: {{xr "spec.claimRef.name"}}}, data: {version: %s}}`, env.Namespace, version))
				}
				env.Composition = installation.Composition(framework.XTeamKind, env.templateStep(replica("a")))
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
				env.Govern(canaryThenApproval)
				env.release(replica("b"))
				env.expectUpdated(1, v1alpha1.ReasonApprovalRequired)

				for _, name := range []string{"db-0", "db-1"} {
					env.MergePatch(env.Object(edited, name), `{"spec": {"small": "true"}}`)
					usagetest.Fixture{Env: env.Env.Env}.WaitDeleted(env.Object(usagetest.ConfigMapKind, name))
				}
				env.expectUpdated(1, v1alpha1.ReasonApprovalRequired)
			})
		})
	}
}

// The API server would reject the nested XR's former spec.
func TestRolloutLetsAnIrreversibleEditScaleDown(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newReleaseEnv(t, buckettest.CacheKind)
		env.Create(framework.XRD("Ratchet", v1.ScopeNamespaced, `{"type":"object","properties":{"spec":{"type":"object","properties":{
		"small":{"type":"boolean","x-kubernetes-validations":[{"rule":"self || !oldSelf"}]}}}}}`))
		kind := env.WaitEstablished("Ratchet")
		inner := installation.Composition(kind, env.templateStep(dataLine, lineIf(`not (xr "metadata.labels.small")`, `replica: {{mr "replica" ""}}`)))
		inner.Name = env.Namespace + "-inner"
		rollouttest.ShortenGracePeriod(inner)
		env.Create(inner)
		nested := fmt.Sprintf(`nested: {apiVersion: %s, kind: Ratchet, metadata: {name: {{xr "metadata.name"}}-nested, labels: {small: "{{xr "spec.small"}}"}},
  spec: {small: {{eq (xr "spec.small") "true"}}}}`, kind.GroupVersion())
		env.composition("main", versionLine("a"), nested)
		env.start("nested-data", "nested-replica")
		env.Govern(canaryThenApproval)
		env.release(versionLine("b"), nested)
		env.expectUpdated(1, v1alpha1.ReasonApprovalRequired)

		env.MergePatch(env.app("db-0"), `{"spec": {"small": "true"}}`)
		env.expectLost("db-0-nested-replica")
		env.expectUpdated(1, v1alpha1.ReasonApprovalRequired)
	})
}

func TestRolloutKeepsProtectedAndSharedDataThatASkippedRevisionOrphans(t *testing.T) {
	t.Parallel()
	soakOrphaning := func(env *releaseEnv, onDeletion string) {
		env.composition("main", dataLine)
		env.start("data")
		env.Govern(canaryThenApproval + ", onDeletion: " + onDeletion)
		env.release(`data: {{mr "data" "managementPolicies: [Observe, Create, Update, LateInitialize]"}}`)
		env.expectUpdated(1, v1alpha1.ReasonApprovalRequired)
	}
	withEachProtection(t, "renamed", func(env *releaseEnv) {
		soakOrphaning(env, "Halt")
		env.Approve(env.release(`renamed: {{mr "data" ""}}`), 2)
		env.Wait(v1alpha1.ReasonWouldDelete, `resource "data"`, "get no Orphan policy from it: 1")
		env.ApproveDeletions("data")
		env.expectUpdated(2, v1alpha1.ReasonRolloutComplete, "prune")
		env.prune("db-1")
		env.data.waitHeld(env.app("db-1"))
		env.expectKept()
	})
	t.Run("removed", func(t *testing.T) {
		framework.Scenario(t, func(t *testing.T) {
			env := newReleaseEnv(t, buckettest.BucketKind)
			soakOrphaning(env, v1alpha1.OnDeletionProceed)
			env.Approve(env.release(versionLine("a")), 2)
			env.expectUpdated(2, v1alpha1.ReasonRolloutComplete, "prune")
			env.expectKept()
			env.data.waitHeld(env.app("db-1"), "data Protected Destroys")
		})
	})
}

const (
	outputLine           = `status: {value: "{{xr "metadata.uid"}}"}`
	misspelledOutputLine = `status: {value: "{{xr "metadata.iud"}}"}`
)

func TestRolloutHaltsForADeletionThatNoPreviewShows(t *testing.T) {
	t.Parallel()
	data := lineIf(`xr "status.value"`, dataLine)
	halt := func(env *releaseEnv, lines ...string) string {
		env.setSettlingTime("1h")
		target := env.release(lines...)
		env.expectUpdated(1, v1alpha1.ReasonWouldDelete, "During a trial", `1 object of resource "data"`, "db-0")
		return target
	}
	withEachProtection(t, "below the canary", func(env *releaseEnv) {
		inner := env.composition("inner", `status: {value: "{{xr "spec.value"}}"}`, data)
		env.composition("main", nestedLine(inner, "value: set"))
		env.start("nested-data")
		env.Govern(oneCanary)
		halt(env, nestedLine(inner, "valeu: set"))
		env.expectOmitted("db-0-nested-data")
		env.expectUpdated(1, v1alpha1.ReasonWouldDelete)
	})
	withEachProtection(t, "in the canary", func(env *releaseEnv) {
		env.composition("main", outputLine, data)
		env.start("data")
		env.Govern(oneCanary)
		halt(env, versionLine("a"), misspelledOutputLine, data)
		env.expectOmitted("db-0-data")
		env.expectUpdated(1, v1alpha1.ReasonWouldDelete)

		env.T.Log("A fix ends the halt.")
		env.setSettlingTime("1s")
		env.release(versionLine("b"), outputLine, data)
		env.expectUpdated(2, v1alpha1.ReasonRolloutComplete)
		if env.kind != buckettest.BucketKind {
			return
		}

		env.T.Log("An abort ends the hold.")
		env.Abort(halt(env, versionLine("c"), misspelledOutputLine, data))
		env.data.waitHeld(env.app("db-0"))
		env.data.expectData(env.buckets...)

		env.T.Log("A prune deletes the canary's resource, and approves no other.")
		halt(env, versionLine("d"), misspelledOutputLine, data)
		env.prune("db-0")
		env.expectLost("db-0-data")
		env.setSettlingTime("1s")
		env.expectKept()
		env.expectUpdated(1, v1alpha1.ReasonWouldDelete)
	})
}

func TestRolloutHaltsWhenAConsumerIsHarmed(t *testing.T) {
	t.Parallel()
	misspell := func(env *releaseEnv, inner *v1.Composition) {
		env.start("data")
		env.Composition = inner
		env.Govern(oneCanary + ", settlingTime: 1h")
		env.release(misspelledOutputLine)
	}
	fix := func(env *releaseEnv, canary string) {
		env.setSettlingTime("1h")
		target := env.release(outputLine, versionLine("a"))
		env.waitMove(canary, "the consumers to recover", func(m v1alpha1.RolloutMove) bool {
			return m.Revision == target && m.HealthySince != nil && m.FailingSince == nil
		})
		env.setSettlingTime("1s")
		env.expectUpdated(2, v1alpha1.ReasonRolloutComplete)
		env.data.waitHeld(env.app("db-0"))
		env.data.expectData(env.buckets...)
	}
	expectDeletion := func(env *releaseEnv, inner *v1.Composition, canary string) {
		misspell(env, inner)
		env.Wait(v1alpha1.ReasonWouldDelete, `1 object of resource "data"`)
		env.setSettlingTime("1s")
		env.expectOmitted("db-0-data")
		env.expectUpdated(1, v1alpha1.ReasonWouldDelete)
		fix(env, canary)
	}
	expectFailure := func(env *releaseEnv, inner *v1.Composition, canary string) {
		env.data.provider.Reject("size", "none")
		misspell(env, inner)
		env.waitMove(canary, "a consumer to fail", func(m v1alpha1.RolloutMove) bool { return m.FailingSince != nil })
		env.setSettlingTime("1s")
		env.Wait(v1alpha1.ReasonTooManyFailures, "its consumer App "+env.Namespace+"/db-0 ")
		env.expectKept()
		env.expectUpdated(1, v1alpha1.ReasonTooManyFailures)
		fix(env, canary)
	}
	failUnless := func(value string) string {
		return lineIf(value, sizedLine("s")+`{{else if observed "data" "kind"}}`+sizedLine("none"))
	}
	// fleet creates one XR "<name>-db-<i>" for each XR "db-<i>".
	fleet := func(env *releaseEnv, name, line string) *v1.Composition {
		c := env.composition(name, line)
		env.CreateXRs(framework.AppKind, name+"-db", 2, func(int) map[string]any { return framework.ComposedBy(c.Name) })
		return c
	}
	withEachProtection(t, "parent deletes", func(env *releaseEnv) {
		inner := env.composition("inner", outputLine)
		env.composition("parent", nestedLine(inner, ""), lineIf(`observed "nested" "status.value"`, dataLine))
		expectDeletion(env, inner, "db-0-nested")
	})
	withEachProtection(t, "reader deletes", func(env *releaseEnv) {
		network := fleet(env, "network", outputLine)
		env.composition("reader", lineIf(`app (print "network-" (xr "metadata.name")) "status.value"`, dataLine))
		expectDeletion(env, network, "network-db-0")
	})
	t.Run("parent breaks", func(t *testing.T) {
		framework.Scenario(t, func(t *testing.T) {
			env := newReleaseEnv(t, buckettest.BucketKind)
			inner := env.composition("inner", outputLine)
			env.composition("parent", nestedLine(inner, ""), failUnless(`observed "nested" "status.value"`))
			expectFailure(env, inner, "db-0-nested")
		})
	})
	t.Run("reader of a reader breaks", func(t *testing.T) {
		framework.Scenario(t, func(t *testing.T) {
			env := newReleaseEnv(t, buckettest.BucketKind)
			network := fleet(env, "network", outputLine)
			fleet(env, "cluster", `status: {value: "{{app (print "network-" (slice (xr "metadata.name") 8)) "status.value"}}"}`)
			env.composition("app", failUnless(`app (print "cluster-" (xr "metadata.name")) "status.value"`))
			expectFailure(env, network, "network-db-0")
		})
	})
}

func TestRolloutFinishesWhileTenantsChangeConsumersAfterTheFirstTrial(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newReleaseEnv(t, buckettest.CacheKind)
		shared := env.composition("shared", outputLine, versionLine("a"))
		env.start()
		route := func(name string) string {
			return lineIf(`app "`+name+`" "status.value"`, name+`: {{mr "`+name+`" ""}}`)
		}
		router := env.CreateXR(framework.AppKind, "router", framework.ComposedBy(env.composition("router", route("db-0"), route("db-1")).Name))
		consumer := env.CreateXR(framework.AppKind, "shop", framework.ComposedBy(env.composition("shop", versionLine(`"{{xr "spec.value"}}"`),
			lineIf(`and (app "db-1" "status.value") (not (xr "spec.small"))`, `replica: {{mr "replica" ""}}`), lineIf(`xr "spec.value"`, "{{unready}}")).Name))
		for _, bucket := range []string{"router-db-0", "router-db-1", "shop-replica"} {
			env.data.provider.Write(bucket, "rows of "+bucket)
			env.buckets = append(env.buckets, bucket)
		}
		env.data.waitHealthy(router)
		env.data.waitHealthy(consumer)
		env.MergePatch(env.app("db-1"), `{"spec": {"slow": "true"}}`)
		env.Settle()
		env.Composition = shared
		env.Govern("maxInFlight: 1")
		env.release(outputLine, versionLine("b"), lineIf(`xr "spec.slow"`, "{{unready}}"))
		env.waitMove("db-1", "the second trial", func(m v1alpha1.RolloutMove) bool { return m.ArrivedAt != nil })

		env.MergePatch(consumer, `{"spec": {"small": "true", "value": "0"}}`)
		env.Delete(env.app("db-0"))
		env.expectLost("shop-replica", "router-db-0")
		env.MergePatch(env.app("db-1"), `{"spec": {"slow": null}}`)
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
	framework.Scenario(t, func(t *testing.T) {
		env := newReleaseEnv(t, buckettest.CacheKind)
		const record = `record: {{mr "record" ""}}`
		env.composition("main", dataLine, record)
		env.start("data", "record")
		env.Govern(oneCanary)
		env.release(lineIf(`eq (xr "metadata.name") "db-0"`, record))
		env.waitDeletions("data Halts 2", "record Halts 1")
		env.ApproveDeletions("data")
		env.waitDeletions("record Halts 1", "data Approved 2")
		env.expectKept()
		env.ApproveDeletions("record")
		env.Wait(v1alpha1.ReasonRolloutComplete)
		env.expectLost("db-0-data", "db-1-data", "db-1-record")
	})
}

func TestRolloutPolicyStaysInForceWhenDeleted(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newReleaseEnv(t, buckettest.CacheKind)
		env.composition("main", dataLine)
		env.start("data")
		env.Govern(oneCanary)
		env.release(versionLine("a"))
		id := env.Wait(v1alpha1.ReasonWouldDelete).ID
		env.Must(env.Client.Delete(t.Context(), env.Policy))
		env.expectKept()
		env.expectUpdated(0, v1alpha1.ReasonWouldDelete)

		t.Log("A successor continues the rollout.")
		deleted := env.Policy
		env.Policy = rollouttest.Policy(env.Env.Env, env.Namespace+"-successor", env.Composition.Name, oneCanary)
		env.Create(env.Policy)
		env.Eventually("the handover", env.Gone(deleted))
		env.expectKept()
		if s := env.Wait(v1alpha1.ReasonWouldDelete); s.ID != id || s.Updated != 0 {
			t.Errorf("the successor has rollout %s with %d updated XRs, want %s with none", s.ID, s.Updated, id)
		}

		env.ForceDelete(env.Policy)
		env.expectLost("db-0-data", "db-1-data")
	})
}

func TestRolloutWaitsForAnApprovedDeletion(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newReleaseEnv(t, buckettest.CacheKind)
		const grace = `{"metadata": {"annotations": {%q: %q}}}`
		env.MergePatch(env.composition("main", dataLine), grace, v1.AnnotationDeletionGracePeriod, "1h")
		env.start("data")
		env.Govern(oneCanary + ", onDeletion: Proceed")
		env.release(versionLine("a"))
		env.Wait(v1alpha1.ReasonWaitingForHealth, `the deletion of resource "data"`)
		env.expectKept()
		env.expectUpdated(1, v1alpha1.ReasonWaitingForHealth)

		env.MergePatch(env.Composition, grace, v1.AnnotationDeletionGracePeriod, "1s")
		env.Wait(v1alpha1.ReasonRolloutComplete)
		env.expectLost("db-0-data", "db-1-data")
	})
}

func TestRolloutDoesNotWaitForAPrune(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newReleaseEnv(t, buckettest.BucketKind)
		env.composition("main", dataLine)
		env.start("data")
		env.Govern(oneCanary + ", onDeletion: Proceed")
		env.release(versionLine("a"))
		env.expectUpdated(2, v1alpha1.ReasonRolloutComplete)
		env.waitDeletions("data AwaitsPrune 2")
		env.expectKept()
		env.prune("db-1")
		env.expectLost("db-1-data")
		env.waitDeletions("data AwaitsPrune 1")
	})
}

func TestRolloutHaltMakesNoRequestWhenResponsesExpire(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newReleaseEnv(t, buckettest.BucketKind)
		config := env.createEnvironment("before: set")
		data, other := lineIf(`xr "status.value"`, dataLine), `other: {{mr "other" ""}}`
		env.composition("main", "{{shortTTL}}", outputLine, data, lineIf(`environment "before"`, other))
		env.start("data", "other")
		env.Govern(oneCanary + ", settlingTime: 1h")
		env.release("{{shortTTL}}", misspelledOutputLine, data, other)
		env.Wait(v1alpha1.ReasonWouldDelete)
		env.MergePatch(config, `{"data": {"before": null}}`)
		env.waitDeletions("data Halts 1", "other AwaitsMove 1")
		env.Eventually("several pipeline runs without a request", func() (bool, string) {
			requests := env.RecordObjectRequests()
			calls := env.Server.TotalCalls()
			env.Eventually("the responses to expire", func() (bool, string) { return env.Server.TotalCalls() >= calls+8, "too few calls" })
			made := requests()
			return len(made) == 0, fmt.Sprint(made)
		})
		env.data.expectData(env.buckets...)
	})
}
