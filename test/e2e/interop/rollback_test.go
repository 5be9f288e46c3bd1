// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build external

package interop

import (
	"fmt"
	"strings"
	"testing"
)

// interrupt runs a command until it starts a step, and then kills it with its children.
func interrupt(t *testing.T, command, step string) {
	t.Helper()
	run(t, fmt.Sprintf(`set -m; : >progress.log; %s >progress.log 2>&1 &
		until grep -q '^\[.*\] %s' progress.log; do kill -0 $! || { cat progress.log; exit 1; }; sleep 0.1; done
		kill -KILL -- -$!; cat progress.log`, command, step))
	run(t, "kubectl get -n kube-system configmap/crosswatch-migration")
}

// The ConfigMap NAME-extra stands for the database of an App.
func TestRollBackDuringAHaltedRolloutWithAHeldDatabase(t *testing.T) {
	use(t, crosswatch)
	p := newPlatform(t, "h"+runID)
	t.Cleanup(func() { p.run("kubectl delete rolloutpolicy/RUN protectionpolicy/RUN --ignore-not-found --wait=false") })
	p.apply("platform.yaml")
	p.apply("app.yaml", "CHANNEL", "stable")
	p.createInstances("one")
	p.run(`kubectl patch -n RUN configmap/one-automatic-extra configmap/one-manual-extra -p '{"data":{"rows":"42"}}'`)
	apply(t, p.expand(`---
{apiVersion: crosswatch.io/v1alpha1, kind: ProtectionPolicy, metadata: {name: RUN}, spec: {protect: [{resourceName: extra}, {resourceName: instance}]}}
---
{apiVersion: crosswatch.io/v1alpha1, kind: RolloutPolicy, metadata: {name: RUN}, spec: {compositionRef: {name: RUN-app}, steps: [{count: 1}]}}`))
	p.run("kubectl wait --for=condition=RolledOut --timeout=4m rolloutpolicy/RUN")
	p.apply("app.yaml", "CHANNEL", "beta")
	p.waitFor("kubectl get rolloutpolicy/RUN", "Halted")
	p.run(`bad=$(kubectl get compositionrevisions.apiextensions.crossplane.io -l crossplane.io/composition-name=RUN-app,channel=beta -o jsonpath='{.items[0].metadata.name}')
		kubectl patch -n RUN apps.RUN.example.org/one-manual --type=merge -p "spec: {crossplane: {compositionRevisionRef: {name: $bad}}}"
		kubectl wait -n RUN --for=condition=DeletionsHeld --timeout=4m apps.RUN.example.org/one-manual`)

	protected := []string{
		"apps.RUN.example.org/one-selector", "databases.RUN.example.org/RUN-one-claim", "configmap/one-selector-extra", "namespace/RUN",
		"providers.pkg.crossplane.io/provider-nop", "crd/nopresources.nop.crossplane.io", "crd/apps.RUN.example.org",
	}
	for _, object := range protected {
		p.waitFor("! kubectl delete -n RUN --dry-run=server "+object, "crosswatch.io/allow-deletion")
	}

	p.keep("the dry run", func() {
		p.waitFor(rollbackCommand+" --dry-run", `Preparation \[Revision\] App RUN/one-automatic`)
		p.waitFor(rollbackCommand+" --dry-run", `Preparation \[Held\] App RUN/one-manual`)
	})
	want := p.snapshot()
	want["App one-automatic"]["compositionUpdatePolicy"] = "Manual"
	run(t, rollbackCommand)
	p.expect("the rollback", want)
	p.checkNoLeftovers()

	// Other tests need the Provider. The cleanup deletes the platform without a confirmation.
	p.run("kubectl delete -n RUN --dry-run=server " + strings.Join(protected, " "))
}

func TestRollBackAClusterThatBeganOnCrosswatch(t *testing.T) {
	if strings.Contains(run(t, "kubectl get crds -o name"), ".crossplane.io") {
		t.Skip("the test needs a new cluster: select only this test with RUN")
	}
	install(t, `helm install crosswatch charts/crosswatch -n crossplane-system --create-namespace --set "image.repository=$IMG,image.ignoreTag=true" --wait --timeout=10m`)
	p := newPlatform(t, "n"+runID)
	p.apply("platform.yaml")
	p.apply("app.yaml", "CHANNEL", "stable")
	p.createInstances("crosswatch")

	p.waitFor("! "+rollbackCommand, "no Helm release of Crossplane to restore")
	p.keep("the rollback", func() { run(t, rollbackCommand+` --chart "$CHART" --values <(echo 'args: [`+crossplaneArgs+`]')`) })
	p.checkNoStaleStatus()
	p.checkNoLeftovers()
	p.checkUsages("crosswatch")
	p.createInstances("crossplane")
}

// Each change to the spec creates a revision with the same CRDs.
func TestCrossplaneUpgradesAProviderThatCrosswatchUpgraded(t *testing.T) {
	use(t, crosswatch)
	p := newPlatform(t, "u"+runID)
	p.apply("platform.yaml")
	p.apply("app.yaml", "CHANNEL", "stable")
	p.createInstances("one")
	const provider = "providers.pkg.crossplane.io/provider-nop"
	upgrade := func(spec string) {
		t.Helper()
		previous := strings.TrimSpace(run(t, "kubectl get "+provider+" -o jsonpath='{.status.currentRevision}'"))
		run(t, "kubectl patch "+provider+" --type=merge -p 'spec: "+spec+"'")
		waitForOutput(t, `current=$(kubectl get `+provider+` -o jsonpath='{.status.currentRevision}')
			controllers=$(kubectl get {mrd,crd}/nopresources.nop.crossplane.io -o jsonpath='{.items[*].metadata.ownerReferences[?(@.controller==true)].name}')
			[[ $current != `+previous+` && $controllers == "$current $current" ]] && echo controlled`, "controlled")
		run(t, "kubectl wait --for=condition=Healthy --timeout=4m "+provider)
		run(t, "kubectl wait --for=condition=Established --timeout=4m mrd/nopresources.nop.crossplane.io")
	}
	resources := "kubectl get nopresources -o jsonpath='{.items[*].metadata.uid}'"
	before := run(t, resources)

	upgrade("{ignoreCrossplaneConstraints: true}")
	use(t, crossplane)
	upgrade("{ignoreCrossplaneConstraints: false}")
	if after := run(t, resources); before == "" || after != before {
		t.Errorf("the managed resources have the UIDs %q, want %q", after, before)
	}
}
