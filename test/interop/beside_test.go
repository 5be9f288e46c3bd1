// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build interop

package interop

import (
	"strings"
	"testing"

	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

const besideGuide = "migrate/beside-crossplane.md"

// The kinds come from a Configuration, and have XRs that are pinned to an earlier revision.
// Apps move while their nested Caches stay with Crossplane, and Databases move with their claims.
func TestMoveKindsOfAConfigurationBesideCrossplaneAndBack(t *testing.T) {
	use(t, crossplane)
	p := newPlatform(t, "b"+runID)
	p.installConfiguration("v1.0.0", "stable")
	p.createInstances("crossplane")
	p.installConfiguration("v2.0.0", "beta")
	p.waitFor("kubectl get -n RUN configmap/crossplane-automatic-extra --ignore-not-found", "^$")
	p.reconcile()

	kinds := []string{
		"xrd=apps.RUN.example.org crds=(apps.RUN.example.org)",
		"xrd=xdatabases.RUN.example.org crds=({xdatabases,databases}.RUN.example.org)",
	}
	p.followBeside("", "Installing")
	p.run("kubectl rollout status -n crosswatch-system deployment/crosswatch --timeout=10m")
	p.keep("the move to Crosswatch", func() {
		p.followBeside("configuration=RUN", "Pausing a Configuration")
		for _, variables := range kinds {
			p.followBeside(variables, "Moving an XR kind over")
			p.waitForCrossplane()
		}
	})
	p.waitFor("kubectl get xrds -o name | grep RUN | cut -d/ -f2 | xargs", `^caches\S+ networks\S+$`)
	p.removeSetting("a", "crossplane-automatic")

	// This revision exists only in Crosswatch's group until the kind moves back.
	p.apply("app.yaml", "CHANNEL", "alpha", "apiextensions.crossplane.io", "apiextensions.crosswatch.io")
	p.waitFor("kubectl get compositionrevisions.apiextensions.crosswatch.io -l channel=alpha -o name", "RUN-app")
	p.createInstances("crosswatch")
	p.keep("the move back", func() {
		for _, variables := range kinds {
			p.followBeside(variables, "Moving it back")
		}
		p.waitFor("kubectl get compositeresourcedefinitions.apiextensions.crosswatch.io -o name", "^$")
	})
	p.checkNoStaleStatus()
	p.removeSetting("b", "crossplane-automatic", "crosswatch-automatic")

	p.followBeside("configuration=RUN", "Resuming a Configuration")
	p.waitFor("kubectl get xrd/apps.RUN.example.org -o jsonpath='{.metadata.ownerReferences[?(@.controller==true)].kind}'", "^ConfigurationRevision$")
	p.waitFor("kubectl get validatingadmissionpolicy crosswatch-in-use --ignore-not-found", "^$")
	p.followBeside("", "Removing it")
	p.run("kubectl delete -k config/overlays/beside-crossplane --ignore-not-found") // The guide says to repeat it.
	p.reconcile()
	p.run("kubectl get -n RUN configmap/crossplane-manual-extra configmap/crossplane-selector-extra")
}

// installConfiguration installs a package with the platform, and waits for its revision of Apps.
func (p *platform) installConfiguration(version, channel string) {
	p.t.Helper()
	documents := []any{registry.Meta("Configuration", nil), p.manifest("app.yaml", "CHANNEL", channel)}
	for document := range strings.SplitSeq(p.manifest("platform.yaml"), "\n---\n") {
		if strings.Contains(document, "\nkind: EnvironmentConfig\n") {
			apply(p.t, document)
		} else {
			documents = append(documents, document)
		}
	}
	image := p.push("platform:"+version, registry.Package(documents...))
	apply(p.t, p.expand("---\n{apiVersion: pkg.crossplane.io/v1, kind: Configuration, metadata: {name: RUN}, spec: {package: '"+image+"'}}"))
	p.waitFor("kubectl get compositionrevisions.apiextensions.crossplane.io -l channel="+channel+" -o name", "RUN-app")
}

// followBeside runs the commands of a section, with variables in place of the guide's examples.
func (p *platform) followBeside(variables, heading string) {
	p.t.Helper()
	for _, block := range shellBlocks(p.t, besideGuide, heading) {
		if !strings.HasPrefix(block, "xrd=") {
			p.run(variables + "\n" + block)
		}
	}
}

func (p *platform) waitForCrossplane() {
	p.t.Helper()
	p.run("kubectl rollout status -n crossplane-system deployment/crossplane --timeout=10m")
}
