// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build external

package gitops

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

// quietPeriod is several times the grace period and the settling time.
const quietPeriod = 8 * time.Second

// The steps share a cluster and a repository, and each ends with a check of all data.
func TestExample(t *testing.T) {
	shared := newEnv(t)
	step := func(name string, run func(*gitopsEnv)) {
		if !t.Run(name, func(t *testing.T) {
			env := *shared
			env.Env = &framework.Env{T: t, Client: shared.Client}
			run(&env)
			env.Consistently("the data is intact", 0, env.dataIsIntact)
		}) {
			t.FailNow()
		}
	}
	if os.Getenv("CHART") == "" {
		step("FirstSync", firstSync)
	} else {
		step("SwapFromCrossplane", swapFromCrossplane)
	}
	step("RevertDuringASoakAndAHalt", revertDuringASoakAndAHalt)
	step("DeletePlatformDuringAHalt", deletePlatformDuringAHalt)
	step("ApproveAndPruneInGit", approveAndPruneInGit)
	step("MisspelledCompositionIsDegraded", misspelledCompositionIsDegraded)
	step("PluginRespectsGit", pluginRespectsGit)
	step("RemoveAClaimAndRevert", removeAClaimAndRevert)
	step("RemoveAProviderAndRevert", removeAProviderAndRevert)
	step("RetireATenantInTwoCommits", retireATenantInTwoCommits)
	step("RemoveATenantAndKeepItsData", removeATenantAndKeepItsData)
	step("DeleteApplicationsAndRecover", deleteApplicationsAndRecover)
	step("DeleteTenantsWithAUsage", deleteTenantsWithAUsage)
	if os.Getenv("CHART") != "" {
		step("RevertTheSwapAndRecover", revertTheSwapAndRecover)
		step("LeaveForCrossplane", leaveForCrossplane)
	}
}

func policy() *unstructured.Unstructured {
	return object("crosswatch.io/v1alpha1", "RolloutPolicy", "", "stores")
}

func claim(namespace string) *unstructured.Unstructured {
	return object("platform.example.org/v1", "Store", namespace, "invoices")
}

func (env *gitopsEnv) waitPhase(phase v1alpha1.RolloutPhase) {
	env.T.Helper()
	env.Eventually("the rollout to be "+string(phase), func() (bool, string) {
		p := env.Get(policy())
		return text(p, "status", "phase") == string(phase), fmt.Sprint(p.Object["status"])
	})
}

func (env *gitopsEnv) releaseTier(tier string) {
	env.T.Helper()
	env.edit(compositionFile, `kind: Bucket`, "${0}, spec: {forProvider: {tier: "+tier+"}}")
	env.push("platform")
}

// unchanged returns a check that the spec of a Bucket has not changed since the call, even briefly.
func (env *gitopsEnv) unchanged(key string) framework.Check {
	mr := env.managed()[key]
	return env.HasField(mr, mr.GetGeneration(), "metadata", "generation")
}

func firstSync(env *gitopsEnv) {
	env.commit()
	env.run("kubectl apply -f " + example + "argocd")
	for _, name := range applications {
		env.waitSynced(name, "Healthy")
	}
	env.writeData()
	env.waitPhase(v1alpha1.RolloutComplete)
}

func revertDuringASoakAndAHalt(env *gitopsEnv) {
	production, stable := env.unchanged("prod/data"), env.Field(policy(), "status", "stableRevision")
	revert := func() {
		env.revert("platform")
		env.waitPhase(v1alpha1.RolloutComplete)
		env.waitSynced("tenants", "Healthy")
		canary := object("platform.example.org/v1", "XStore", "", text(env.Get(claim("dev")), "spec", "resourceRef", "name"))
		env.Eventually("the canary to return", env.HasField(canary, stable, "spec", "compositionRevisionRef", "name"))
		env.Consistently("production is unchanged", 0, production)
	}
	env.releaseTier("cold")
	env.Eventually("the soak", func() (bool, string) {
		p := env.Get(policy())
		return text(p, "status", "soakStartedAt") != "", fmt.Sprint(p.Object["status"])
	})
	revert()

	env.releaseTier(rejectedTier)
	env.waitPhase(v1alpha1.RolloutHalted)
	env.waitSynced("tenants", "Progressing")
	revert()
}

func deletePlatformDuringAHalt(env *gitopsEnv) {
	production := env.unchanged("prod/data")
	env.edit(compositionFile, `- name: data`, "- name: dtaa")
	env.edit(compositionFile, `-data"`, `-dtaa"`)
	env.releaseTier("archive")
	env.waitPhase(v1alpha1.RolloutHalted)
	env.deleteApplication("platform")
	deleting := func() (bool, string) { return env.Get(policy()).GetDeletionTimestamp() != nil, "no deleting policy" }
	env.Eventually("Argo CD to delete the policy", deleting)
	env.Consistently("no bucket is created or deleted", quietPeriod, env.dataIsIntact)
	env.Consistently("the policy stays", 0, deleting)

	// Argo CD does not sync an Application that is being deleted.
	env.run("git revert --no-edit HEAD && kubectl apply --server-side --force-conflicts -f " + compositionFile)
	env.Eventually("the deletion to finish", env.Gone(application("platform")))
	env.run("kubectl apply -f " + example + "argocd/platform.yaml")
	env.waitSynced("platform", "Healthy")
	env.waitPhase(v1alpha1.RolloutComplete)
	env.Consistently("production is unchanged", 0, production)
}

func approveAndPruneInGit(env *gitopsEnv) {
	env.edit(policyFile, `soak: 10m`, "soak: 1s")
	env.push("platform")
	env.edit(compositionFile, `(?s) *- name: exports.*`, "")
	env.push("platform")
	env.waitPhase(v1alpha1.RolloutHalted)
	env.edit(policyFile, `\z`, fmt.Sprintf("  approval: {rollout: %q, deletions: [exports]}\n", env.Field(policy(), "status", "id")))
	env.push("platform")
	env.waitPhase(v1alpha1.RolloutAwaitingApproval)
	env.edit(policyFile, `deletions:`, "step: 2, ${0}")
	env.push("platform")
	env.waitPhase(v1alpha1.RolloutComplete)
	env.WaitHold(claim("prod"))
	env.waitSynced("tenants", "Healthy")
	env.Consistently("an approval destroys no data", quietPeriod, env.dataIsIntact)

	env.edit(devFile, `  name: invoices\n`, fmt.Sprintf("${0}  annotations: {crosswatch.io/prune: %q}\n", env.WaitHold(claim("dev")).ID))
	env.push("tenants")
	env.waitDestroyed("dev/exports")
}

func misspelledCompositionIsDegraded(env *gitopsEnv) {
	env.edit(devFile, `\z`, "  compositionRef: {name: stores}\n")
	env.push("tenants")
	env.edit(devFile, `name: stores`, "name: sotres")
	env.commit()
	env.waitSynced("tenants", "Degraded")
	env.revert("tenants")
}

func pluginRespectsGit(env *gitopsEnv) {
	if out := env.run("kubectl crosswatch diff -f " + example + "platform/apis -f " + example + "tenants"); !strings.Contains(out, "Verdict: no changes") {
		env.T.Errorf("the synced repository differs from the cluster:\n%s", out)
	}

	env.edit(policyFile, `settlingTime: 2s`, "settlingTime: 3s\n  paused: false")
	env.push("platform")
	if out, err := env.shell("kubectl crosswatch rollout pause stores"); err == nil || !strings.Contains(out, "argocd-controller") {
		env.T.Errorf("pause returned %v, want a refusal that names Argo CD:\n%s", err, out)
	}
	env.MergePatch(policy(), `{"spec": {"paused": true}}`)
	env.Eventually("self-heal to undo a pause", env.HasField(policy(), false, "spec", "paused"))
}
