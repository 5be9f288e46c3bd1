// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package integration

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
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

func (env *releaseEnv) createEnvironment(data string) *unstructured.Unstructured {
	env.T.Helper()
	config := &unstructured.Unstructured{Object: env.ParseYAML(
		"{apiVersion: apiextensions.crossplane.io/v1beta1, kind: EnvironmentConfig, metadata: {name: %s}, data: {%s}}", env.Namespace, data)}
	env.Create(config)
	return config
}

func TestRolloutKeepsWhatAWithheldRevisionDesires(t *testing.T) {
	t.Parallel()
	// rename ships a release that renames a key in both the EnvironmentConfig and the template.
	rename := func(env *releaseEnv, bucket, text string) {
		config := env.createEnvironment("before: set")
		env.composition("main", versionLine("a"), text)
		env.start(bucket)
		env.Govern(canaryThenApproval)
		target := env.release(versionLine("b"), strings.ReplaceAll(text, `"before"`, `"after"`))
		env.MergePatch(config, `{"data": {"before": null, "after": "set"}}`)
		env.Settle()
		env.Resume() // Under load, the two edits can be more than the grace period apart.
		env.expectUpdated(1, v1alpha1.ReasonApprovalRequired)
		env.waitDeletions("data Kept 1")
		env.expectKept()

		env.Abort(target)
		env.waitDeletions("data Kept 2")
		env.expectKept()

		env.MergePatch(env.Policy, `{"spec": {"abort": null, "steps": null}}`)
		env.expectUpdated(2, v1alpha1.ReasonRolloutComplete)
		env.waitDeletions()
		env.data.expectData(env.buckets...)
	}
	const id = `value: "{{environment "before"}}"`
	withEachProtection(t, "direct", func(env *releaseEnv) { rename(env, "data", lineIf(`environment "before"`, dataLine)) })
	withEachProtection(t, "status", func(env *releaseEnv) { rename(env, "data", "status: {"+id+"}\n"+lineIf(`xr "status.value"`, dataLine)) })
	withEachProtection(t, "nested", func(env *releaseEnv) {
		rename(env, "nested-data", nestedLine(env.composition("inner", lineIf(`xr "spec.value"`, dataLine)), id))
	})
}

func TestRolloutAllowsDeletionsThatItDoesNotCause(t *testing.T) {
	env := newReleaseEnv(t, buckettest.CacheKind)
	config := env.createEnvironment("db-0: set, db-1: set")
	data, replica := lineIf(`environment (xr "metadata.name")`, dataLine), lineIf(`not (xr "spec.small")`, `replica: {{mr "replica" ""}}`)
	env.composition("main", versionLine("a"), data, replica)
	env.start("data", "replica")
	env.Govern(canaryThenApproval)
	target := env.release(versionLine("b"), data, replica)
	env.expectUpdated(1, v1alpha1.ReasonApprovalRequired)

	t.Log("Both revisions omit a resource of the waiting XR.")
	env.MergePatch(config, `{"data": {"db-1": null}}`)
	env.expectLost("db-1-data")

	t.Log("Tenants scale down the canary and the waiting XR.")
	env.MergePatch(env.app("db-0"), `{"spec": {"small": "true"}}`)
	env.MergePatch(env.app("db-1"), `{"spec": {"small": "true"}}`)
	env.expectLost("db-0-replica", "db-1-replica")
	env.Approve(target, 2)
	env.expectUpdated(2, v1alpha1.ReasonRolloutComplete)
}

// One reconcile can see both a user's edit and the new revision. Only what the former revision omits too
// follows the edit.
func TestRolloutSeparatesAnEditFromASimultaneousMove(t *testing.T) {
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
		for outcome, isFaulty := range map[string]string{"completes": "", "halts": "true"} {
			t.Run(name+" "+outcome, func(t *testing.T) {
				env := newReleaseEnv(t, buckettest.CacheKind)
				template := tc.template(env)
				env.composition("main", template("a", dataLine)...)
				env.start(tc.buckets+"data", tc.buckets+"replica")
				env.Govern(canaryThenApproval)
				target := env.release(template("b", faulty)...)
				env.expectUpdated(1, v1alpha1.ReasonApprovalRequired)

				resume := env.suspend(tc.busy)
				env.MergePatch(env.app("db-1"), `{"spec": {"small": "true", "faulty": %q}}`, isFaulty)
				env.Approve(target, 2)
				env.Eventually("the move", func() (bool, string) {
					s := env.Current().Status
					return slices.ContainsFunc(s.Moves, func(m v1alpha1.RolloutMove) bool {
						return m.Name == "db-1" && (m.Name == tc.busy || m.ArrivedAt != nil)
					}), fmt.Sprintf("%+v with %v", s.Moves, s.GetCondition(v1alpha1.TypeRolledOut))
				})
				resume()

				env.expectLost("db-1-" + tc.buckets + "replica")
				if isFaulty == "" {
					env.expectUpdated(2, v1alpha1.ReasonRolloutComplete)
					return
				}
				env.waitDeletions("data Halts 1")
				env.data.expectData(env.buckets...)
			})
		}
	}
}

func TestRolloutHoldsWhatAnEditedConsumerOmitsBecauseOfAMove(t *testing.T) {
	env := newReleaseEnv(t, buckettest.CacheKind)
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

	env.expectLost("db-0-replica")
	env.waitDeletions("data Halts 1")
	env.data.expectData(env.buckets...)
}

// The canary loses its output only after the gate has passed it.
func TestRolloutHoldsALateOmissionThatCoincidesWithAnEdit(t *testing.T) {
	t.Parallel()
	for _, suffix := range []string{"", "-nested"} {
		t.Run("db-0"+suffix, func(t *testing.T) {
			env := newReleaseEnv(t, buckettest.CacheKind)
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

			env.expectLost("db-0-" + prefix + "replica")
			env.waitDeletions("data Halts 1")
			env.data.expectData(env.buckets...)
		})
	}
}

func TestRolloutLetsTheClaimOfAMovedXRScaleDown(t *testing.T) {
	t.Parallel()
	for name, edited := range map[string]schema.GroupVersionKind{"claim": framework.TeamKind, "composed claim": framework.AppKind} {
		t.Run(name, func(t *testing.T) {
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
	}
}

// The API server would reject the nested XR's former spec.
func TestRolloutLetsAnIrreversibleEditScaleDown(t *testing.T) {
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
}

func TestRolloutKeepsWhatASkippedRevisionOrphans(t *testing.T) {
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
		env.Wait(v1alpha1.ReasonWouldDelete, `resource "data"`)
		env.ApproveDeletions("data")
		env.expectUpdated(2, v1alpha1.ReasonRolloutComplete, "prune")
		env.prune("db-1")
		env.data.waitHeld(env.app("db-1"))
		env.expectKept()
	})
	withEachProtection(t, "removed", func(env *releaseEnv) {
		soakOrphaning(env, v1alpha1.OnDeletionProceed)
		env.Approve(env.release(versionLine("a")), 2)
		env.expectUpdated(2, v1alpha1.ReasonRolloutComplete, "prune")
		env.expectKept()
		env.data.waitHeld(env.app("db-1"), "data Protected Destroys")
	})
}

// The reconciler previews at most 20 skipped revisions, and any of the others may orphan the resource.
func TestRolloutProtectsResourcesAfterTooManySkippedRevisions(t *testing.T) {
	env := newReleaseEnv(t, buckettest.CacheKind)
	env.composition("main", dataLine)
	env.start("data")
	env.Govern(canaryThenApproval + ", onDeletion: Proceed")
	for i := range 21 {
		env.release(dataLine, versionLine("v"+strconv.Itoa(i)))
	}
	env.Approve(env.release(versionLine("a")), 2)
	env.expectUpdated(2, v1alpha1.ReasonRolloutComplete, "prune")
	env.data.waitHeld(env.app("db-1"), "data Protected Destroys")
	env.data.expectData("db-1-data")
}

const (
	outputLine           = `status: {value: "{{xr "metadata.uid"}}"}`
	misspelledOutputLine = `status: {value: "{{xr "metadata.iud"}}"}`
)

func TestRolloutHoldsADeletionThatNoPreviewShows(t *testing.T) {
	t.Parallel()
	withEachProtection(t, "status", func(env *releaseEnv) {
		data := lineIf(`xr "status.value"`, dataLine)
		env.composition("main", outputLine, data)
		env.start("data")
		env.Govern(oneCanary)
		halt := func(version string) string {
			target := env.release(versionLine(version), misspelledOutputLine, data)
			env.expectUpdated(1, v1alpha1.ReasonWouldDelete, `1 object of resource "data"`, "db-0")
			return target
		}
		halt("a")
		env.expectKept()

		env.T.Log("A fix and an abort each end the hold.")
		env.release(versionLine("b"), outputLine, data)
		env.expectUpdated(2, v1alpha1.ReasonRolloutComplete)
		env.Abort(halt("c"))
		env.data.waitHeld(env.app("db-0"))
		env.data.expectData(env.buckets...)

		env.T.Log("A prune deletes the canary's resource, and approves no other.")
		halt("d")
		env.prune("db-0")
		env.expectLost("db-0-data")
		env.expectKept()
		env.expectUpdated(1, v1alpha1.ReasonWouldDelete)
	})
}

func TestRolloutHaltsWhenAConsumerIsHarmed(t *testing.T) {
	t.Parallel()
	misspell := func(env *releaseEnv, inner *v1.Composition, reason, cause string) {
		env.start("data")
		env.Composition = inner
		env.Govern(oneCanary)
		env.release(misspelledOutputLine)
		env.expectUpdated(1, reason, cause)
		env.expectKept()
		env.release(outputLine, versionLine("a"))
		env.expectUpdated(2, v1alpha1.ReasonRolloutComplete)
		env.data.waitHeld(env.app("db-0"))
		env.data.expectData(env.buckets...)
	}
	withEachProtection(t, "parent deletes", func(env *releaseEnv) {
		inner := env.composition("inner", outputLine)
		env.composition("parent", nestedLine(inner, ""), lineIf(`observed "nested" "status.value"`, dataLine))
		misspell(env, inner, v1alpha1.ReasonWouldDelete, `1 object of resource "data"`)
	})
	withEachProtection(t, "parent breaks", func(env *releaseEnv) {
		env.data.provider.Reject("size", "none")
		inner := env.composition("inner", outputLine)
		env.composition("parent", nestedLine(inner, ""), lineIf(`observed "nested" "status.value"`, sizedLine("s")+`{{else if observed "data" "kind"}}`+sizedLine("none")))
		misspell(env, inner, v1alpha1.ReasonTooManyFailures, "its consumer")
	})
	withEachProtection(t, "reader deletes", func(env *releaseEnv) {
		inner := env.composition("inner", outputLine)
		env.CreateXRs(framework.AppKind, "network-db", 2, func(int) map[string]any { return framework.ComposedBy(inner.Name) })
		env.composition("reader", lineIf(`app (print "network-" (xr "metadata.name")) "status.value"`, dataLine))
		misspell(env, inner, v1alpha1.ReasonWouldDelete, `1 object of resource "data"`)
	})
}

func TestRolloutApprovalCoversOnlyTheNamedDeletions(t *testing.T) {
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
}

func TestRolloutPolicyStaysInForceWhenDeleted(t *testing.T) {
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
}

func TestRolloutWaitsForAnApprovedDeletion(t *testing.T) {
	env := newReleaseEnv(t, buckettest.CacheKind)
	const grace = `{"metadata": {"annotations": {%q: %q}}}`
	env.MergePatch(env.composition("main", dataLine), grace, v1.AnnotationDeletionGracePeriod, "1h")
	env.start("data")
	env.Govern(oneCanary + ", onDeletion: Proceed")
	env.release(versionLine("a"))
	env.Wait(v1alpha1.ReasonWaitingForHealth, `"data" is pending`)
	env.expectKept()
	env.expectUpdated(1, v1alpha1.ReasonWaitingForHealth)

	env.MergePatch(env.Composition, grace, v1.AnnotationDeletionGracePeriod, "1s")
	env.Wait(v1alpha1.ReasonRolloutComplete)
	env.expectLost("db-0-data", "db-1-data")
}

func TestRolloutDoesNotWaitForAPrune(t *testing.T) {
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
}

func TestRolloutHoldsMakeNoRequestWhenResponsesExpire(t *testing.T) {
	env := newReleaseEnv(t, buckettest.CacheKind)
	config := env.createEnvironment("before: set")
	data, other := lineIf(`xr "status.value"`, dataLine), `other: {{mr "other" ""}}`
	env.composition("main", "{{shortTTL}}", outputLine, data, lineIf(`environment "before"`, other))
	env.start("data", "other")
	env.Govern(oneCanary)
	env.release("{{shortTTL}}", misspelledOutputLine, data, other)
	env.Wait(v1alpha1.ReasonWouldDelete)
	env.MergePatch(config, `{"data": {"before": null}}`)
	env.waitDeletions("data Halts 1", "other Kept 1")
	env.Eventually("several pipeline runs without a request", func() (bool, string) {
		requests := env.RecordObjectRequests()
		calls := env.Server.TotalCalls()
		env.Eventually("the responses to expire", func() (bool, string) { return env.Server.TotalCalls() >= calls+8, "too few calls" })
		made := requests()
		return len(made) == 0, fmt.Sprint(made)
	})
	env.data.expectData(env.buckets...)
}
