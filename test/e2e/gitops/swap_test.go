// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build external

package gitops

import (
	"fmt"
	"strings"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
)

// inventory prints what a change of engine must keep. It omits private keys.
const inventory = `
	kubectl get -n crossplane-system secret crossplane-root-ca crossplane-tls-client -o 'custom-columns=:.metadata.uid,:.data.tls\.crt'
	kubectl get -A stores,xstores,xrds,compositionrevisions,providerrevisions,functionrevisions -o custom-columns=:.metadata.name,:.metadata.uid
	kubectl get -n crossplane-system pods -l pkg.crossplane.io/revision -o name`

// swapValues are those of the guide, with a short grace period.
const swapValues = `{args: [--enable-operations=false, --crossplane-namespace=$(POD_NAMESPACE), --deletion-grace-period=2s],
      rbacManager: {aggregateToDefaultRoles: false, args: [--crossplane-namespace=$(POD_NAMESPACE)]}}`

func swapFromCrossplane(env *gitopsEnv) {
	env.run(`tar -xzf "$CHART" -C charts`)
	env.commit()
	env.edit(engineFile, `path: charts/crosswatch\n.*`, "path: charts/crossplane")
	env.edit(engineFile, `ServerSideApply=true, `, "")
	env.run("rm " + policyFile)
	env.commit()
	env.run("kubectl apply -f " + example + "argocd")
	for _, name := range applications {
		env.waitSynced(name, "Healthy")
	}
	// The health script does not wait for a claim to which Crossplane has not written a status.
	env.run("kubectl wait -A stores --all --for=condition=Ready --timeout=5m && kubectl wait pkg --all --for=condition=Healthy --timeout=5m")
	env.writeData()
	before, production := env.run(inventory), env.unchanged("prod/data")

	env.T.Log("Crosswatch must not start while Crossplane's pod is slow to terminate.")
	pods := &corev1.PodList{}
	env.Must(env.Client.List(env.T.Context(), pods, client.MatchingLabels{"app": "crossplane"}))
	env.MergePatch(&pods.Items[0], `{"metadata": {"finalizers": ["example.org/slow"]}}`)
	env.run("git revert --no-commit HEAD")
	env.edit(engineFile, `helm: \{`, "${0}valuesObject: "+swapValues+", ")
	env.run("kubectl apply -f " + engineFile)
	env.expectRefusal("crosswatch", "crosswatch-leader-election")
	env.expectRefusal("crosswatch-rbac-manager", "crosswatch-rbac-manager")
	env.MergePatch(&pods.Items[0], `{"metadata": {"finalizers": null}}`)
	env.waitSynced("crosswatch", "Healthy")
	env.run("kubectl wait --for=create --timeout=5m dependencywatchstatus/cluster && kubectl wait --for=condition=Converged --timeout=5m dependencywatchstatus/cluster")

	env.push("platform") // Adds the RolloutPolicy.
	env.waitPhase(v1alpha1.RolloutComplete)
	env.waitSynced("tenants", "Healthy")
	env.Consistently("production is unchanged", 0, production)
	if diff := cmp.Diff(before, env.run(inventory)); diff != "" {
		env.T.Errorf("the swap changed objects (-before +after):\n%s", diff)
	}
}

// leaveForCrossplane starts while production holds a bucket, and Argo CD keeps trying to delete its claim.
func leaveForCrossplane(env *gitopsEnv) {
	const rollBack = "kubectl crosswatch migrate rollback --yes --ignore=GracePeriod" // The swap deletes the Deployment with that flag.
	const swapBack = `kubectl patch -n argocd application/crosswatch --type=merge -p '{"spec": {"source": {"path": "charts/crossplane", "helm": null}}}'`

	env.T.Log("A revert of the swap alone does not start Crossplane.")
	env.run(swapBack)
	env.run(`kubectl wait -n crossplane-system deployment/crossplane --for=create --timeout=5m
		kubectl wait -n crossplane-system deployment/crossplane --for=condition=ReplicaFailure --timeout=5m
		kubectl wait -n crossplane-system deployment/crosswatch --for=delete --timeout=5m`)
	if out, err := env.shell(rollBack); err == nil || !strings.Contains(out, "undo the change") {
		env.T.Fatalf("the rollback returned %v, want a refusal with its remedy:\n%s", err, out)
	}
	if out, err := env.shell("kubectl delete -n prod store/invoices --dry-run=server"); err == nil || !strings.Contains(out, "nousages") {
		env.T.Fatalf("a deletion returned %v, want the Usage webhook to fail closed:\n%s", err, out)
	}
	env.Consistently("the held bucket keeps its data", quietPeriod, env.dataIsIntact)

	env.T.Log("With the operator, the rollback detaches the bucket. After the swap, it starts Crossplane.")
	env.run("kubectl apply -f " + engineFile)
	env.waitSynced("crosswatch", "Healthy")
	env.T.Log(env.run(rollBack))
	env.run(swapBack + `
		kubectl wait -n crossplane-system deployment/crossplane --for=create --timeout=5m
		kubectl wait -n crossplane-system pods -l app.kubernetes.io/name=crosswatch --for=delete --timeout=5m`)
	env.T.Log(env.run(rollBack))
	// The XR observes the claim's edit only if both of Crossplane's controllers have reconciled.
	env.run(`kubectl patch -n prod store/invoices --type=merge -p '{"spec": {"compositionUpdatePolicy": "Manual"}}'
		kubectl wait xstores --all --for=jsonpath={.spec.compositionUpdatePolicy}=Manual --timeout=5m
		kubectl wait xstores --all --for=condition=Synced --timeout=5m`)
	env.Consistently("production keeps its data", quietPeriod, env.dataIsIntact)
}

// expectRefusal waits until a Deployment's pod has exited because of Crossplane, without leading.
func (env *gitopsEnv) expectRefusal(deployment, lease string) {
	env.T.Helper()
	env.Eventually(deployment+" to exit", func() (bool, string) {
		pods := &corev1.PodList{}
		env.Must(env.Client.List(env.T.Context(), pods, client.MatchingLabels{"app.kubernetes.io/name": deployment}))
		if len(pods.Items) == 0 {
			return false, describe(env.Get(application("crosswatch")))
		}
		out, err := env.shell("kubectl logs -n crossplane-system " + pods.Items[0].Name)
		return strings.Contains(out, "cannot start while"), fmt.Sprint(out, err)
	})
	env.Consistently(deployment+" has never led", 0, env.Gone(object("coordination.k8s.io/v1", "Lease", "crossplane-system", lease)))
}
