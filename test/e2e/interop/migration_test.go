// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build external

package interop

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

// The test uses the helm program in PATH.
func TestTakeOverRollBackAndTakeOverAgain(t *testing.T) {
	use(t, crossplane)
	p := newPlatform(t, "m"+runID)
	p.apply("platform.yaml")
	p.apply("app.yaml", "CHANNEL", "stable")
	p.createInstances("crossplane")
	p.restorePublicationTime("RUN-crossplane-legacy")
	release := describeRelease(t)

	p.takeOver(func() {
		interrupt(t, takeoverCommand, "Start Crosswatch")
		run(t, takeoverCommand)
	})
	p.workUnderCrosswatch()

	// The Operation has failed, so Crossplane never writes its status.
	apply(t, p.expand("---\n{apiVersion: ops.crossplane.io/v1alpha1, kind: Operation, metadata: {name: RUN}, "+
		"spec: {mode: Pipeline, retryLimit: 1, pipeline: [{step: one, functionRef: {name: absent}}]}}"))
	p.run("kubectl wait --for=condition=Stalled --timeout=4m operations.ops.crossplane.io/RUN")
	defer checkNoInvalidWrites(t, auditFromNow(t))
	p.keep("the rollback", func() {
		interrupt(t, rollbackCommand, "Remove Crosswatch")
		run(t, rollbackCommand)
	})
	p.checkNoStaleStatus()
	p.waitFor("kubectl get xdatabases.RUN.example.org/RUN-crossplane-legacy -o jsonpath={.status.connectionDetails}", "lastPublishedTime")
	p.run("kubectl delete operations.ops.crossplane.io/RUN")
	p.checkUsages("crossplane", "crosswatch")
	p.checkRolledBack(release)
	p.removeSetting("b", "crossplane-automatic", "crosswatch-automatic")
	p.apply("app.yaml", "CHANNEL", "alpha")
	p.createInstances("rollback")

	p.takeOver(func() { runBriefly(t, takeoverCommand) })
	p.checkUsages("crossplane", "crosswatch", "rollback")
	p.removeSetting("c", "crossplane-automatic", "crosswatch-automatic", "rollback-automatic")
}

// createInstances creates claims and XRs whose names start with prefix.
func (p *platform) createInstances(prefix string) {
	p.t.Helper()
	p.apply("instances.yaml", "ENGINE", prefix)
	p.reconcile()
	// The platform writes Secrets to crossplane-system.
	p.run("kubectl get -n crossplane-system secret/RUN-" + prefix + "-network")
	p.waitFor("kubectl get -n RUN secret/"+prefix+"-claim -o go-template='{{.data.password | base64decode}}'", "^example$")
	p.run("kubectl wait -n RUN --for=condition=Ready --timeout=4m usages.protection.crossplane.io --all")
}

// restorePublicationTime gives an XR's status.connectionDetails to a manager that a takeover does not
// recognize, as a restore from a backup does.
func (p *platform) restorePublicationTime(name string) {
	p.t.Helper()
	for _, details := range []string{"null", `{lastPublishedTime: "2026-01-01T00:00:00Z"}`} {
		p.run("kubectl patch xdatabases.RUN.example.org/" + name + " --subresource=status --field-manager=restore --type=merge " +
			"-p 'status: {connectionDetails: " + details + "}'")
	}
}

// takeOver runs a takeover, and checks that no pod restarts and that resourceRefs keeps its order.
func (p *platform) takeOver(action func()) {
	p.t.Helper()
	const pods = `kubectl get -n crossplane-system pods -l pkg.crossplane.io/revision -o custom-columns=:.metadata.name,:..restartCount`
	const refs = "kubectl get networks.RUN.example.org -o jsonpath='{..resourceRefs[*].kind}'"
	before := p.run(pods)
	order := p.run(refs)
	p.keep("the takeover", action)
	p.waitFor(refs, "^"+order+"$")
	p.waitFor("helm list -n crossplane-system --short", "^crosswatch$")
	if after := p.run(pods); after != before {
		p.t.Errorf("the takeover restarted package pods: before\n%s\nafter\n%s", before, after)
	}
}

func (p *platform) workUnderCrosswatch() {
	p.t.Helper()
	p.checkUsages("crossplane")
	image := withScriptedFunction(p.t, registry.Package(registry.Meta("Function", nil)))
	p.apply("function.yaml", "IMAGE", p.push("function-scripted:v1.0.0", image))
	p.createInstances("crosswatch")
	p.removeSetting("a", "crossplane-automatic", "crosswatch-automatic")

	// A later revision drops a resource, which the pinned XRs must keep from now on.
	apply(p.t, p.expand("---\n{apiVersion: crosswatch.io/v1alpha1, kind: ProtectionPolicy, metadata: {name: RUN}, spec: {protect: [{resourceName: extra}]}}"))
	p.apply("app.yaml", "CHANNEL", "beta")
	// The rollback's dry run must reveal the deletions that Crossplane would carry out.
	p.waitFor(rollbackCommand+" --dry-run", finding("Held", "App RUN/crosswatch-automatic"))
	p.run("kubectl delete protectionpolicy/RUN && kubectl crosswatch prune -n RUN --yes")
	p.waitFor("kubectl get -n RUN configmaps -o name | grep -e -extra | cut -d/ -f2 | xargs",
		"^crossplane-manual-extra crossplane-selector-extra crosswatch-manual-extra crosswatch-selector-extra$")
	p.waitFor(rollbackCommand+" --dry-run >plan.log && ! grep Preparation plan.log", "^$")
}

func (p *platform) checkUsages(prefixes ...string) {
	p.t.Helper()
	for _, prefix := range prefixes {
		p.waitFor("! kubectl delete -n RUN --dry-run=server apps.RUN.example.org/"+prefix+"-manual", "denied.*must keep this protection")
	}
}

// checkNoStaleStatus checks that no object has a status field that only Crosswatch maintains.
func (p *platform) checkNoStaleStatus() {
	p.t.Helper()
	p.waitFor(`kubectl get claim,composite,xrds,pkg,pkgrev,operations.ops.crossplane.io -A -o \
		jsonpath='{range .items[*]}{.apiVersion} {.metadata.name} observed={.status.observedGeneration} records={.status.crosswatch} {.status.conditions[*].type}{"\n"}{end}' 2>get.log |
		awk '/observed=[-0-9]|records=[^ ]| Reconciling| Stalled/ || / Healthy/ && !/^pkg.crossplane.io/'`, "^$")
}

// describeRelease returns the Helm release's values, and the objects that a takeover changes.
func describeRelease(t *testing.T) string {
	t.Helper()
	out, err := shell(t, `helm get values -n crossplane-system crossplane
		kubectl get -n crossplane-system deployment/crossplane deployment/crossplane-rbac-manager -o jsonpath='{.items[*].spec}'
		kubectl get clusterroles,clusterrolebindings -l app.kubernetes.io/name=crossplane -o go-template='{{range .items}}
			{{.metadata.name}} {{.metadata.labels}} {{.subjects}} {{or .aggregationRule .rules}}{{end}}'`)
	must(t, err)
	return out
}

// checkRolledBack checks that Crossplane's release is as before, and that Crosswatch has left no
// permission behind.
func (p *platform) checkRolledBack(release string) {
	p.t.Helper()
	if diff := cmp.Diff(release, describeRelease(p.t)); diff != "" {
		p.t.Errorf("the release changed (-before +after):\n%s", diff)
	}
	p.checkNoLeftovers()

	// A call to an endpoint that does not answer lasts until Crossplane's reconcile times out.
	if events := p.run("kubectl get events -n RUN --field-selector=type=Warning"); strings.Contains(events, "DeadlineExceeded") {
		p.t.Error("a function call hung after the rollback")
	}
	// The rollback relies on Crossplane to restart the pod whose certificate it replaced.
	p.waitFor(`created() { kubectl get -n crossplane-system "$@" -o jsonpath='{..metadata.creationTimestamp}{"\n"}' | tr ' ' '\n'; }
		{ created secret/RUN-function-tls-server; created pods -l pkg.crossplane.io/function=RUN-function; } | sort -c`, "^$")
}

func (p *platform) checkNoLeftovers() {
	p.t.Helper()
	const permissions = "kubectl auth can-i --list -n crossplane-system --as=system:serviceaccount:crossplane-system:"
	for _, account := range []string{"crosswatch", "crosswatch-rbac-manager"} {
		p.run("diff <(" + permissions + "nobody | sort) <(" + permissions + account + " | sort)")
	}
	// The label managed-by stays on objects that Crossplane continues to use, and so does the label
	// of a CA that Crosswatch issued.
	p.waitFor(`kubectl get -n crossplane-system --no-headers -o custom-columns=:.kind,:.metadata.name,:.metadata.labels \
		clusterroles,clusterrolebindings,roles,rolebindings,serviceaccounts,services,secrets,configmaps,leases,pods,deployments,networkpolicies,priorityclasses,flowschemas,validatingwebhookconfigurations,validatingadmissionpolicies |
		sed 's/managed-by:crosswatch//; /crossplane-root-ca/s/crosswatch.io.issued//' | grep crosswatch | grep -v RUN || true`, "^$")
	p.waitFor("kubectl get -n crossplane-system services -o name | grep -E -e '-[0-9a-f]{12}$' || true", "^$")
	p.waitFor(`kubectl get claim,composite,managed,configmaps,xrds,pkg,pkgrev,rolloutpolicies -A -o jsonpath='{..metadata.finalizers}' >finalizers.log &&
		! grep -o '[^"]*crosswatch[^"]*' finalizers.log`, "")
}
