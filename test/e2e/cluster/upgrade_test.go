// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build external

package cluster

import (
	"strings"
	"testing"
)

const (
	composed = "configmaps -n default -l crossplane.io/composite=world"
	getCard  = "kubectl get " + composed + " -o jsonpath='{.items[*].data.card}'"
)

// TestUpgrade runs the sample and previews a change to it. It then follows the documentation to
// restart the operator onto a new image and to uninstall it.
func TestUpgrade(t *testing.T) {
	requireUnusedCluster(t)
	before := listObjects(t)
	step(t, "run the sample", installSample)
	uids := listUIDs(t)
	t.Run("diff reaches the function through port forwarding", checkDiff)

	step(t, "upgrade", func(t *testing.T) {
		upgrade := readSection(t, "docs/start/install.md", "Upgrade")
		// The page's first command needs the image in a kustomization, which the test must not edit.
		upgrade.blocks[0] = "make image deploy PUSH=true"
		upgrade.run(t)
		waitForOutput(t, "kubectl get pods -n crossplane-system -l app.kubernetes.io/name=crosswatch -o jsonpath='{.items[*].spec.containers[*].image}'", `^(\S+:`+tag+` ?)+$`)
		waitForOutput(t, "kubectl get function/function-go-templating", "True +True")
	})
	step(t, "a change propagates and nothing is recreated", func(t *testing.T) {
		apply(t, manifest(t, testdata+"environmentconfig.yaml"))
		waitForOutput(t, getCard, "^Howdy, world!$")
		if after := listUIDs(t); after != uids {
			t.Errorf("objects were recreated; before:\n%s\nafter:\n%s", uids, after)
		}
	})
	step(t, "uninstall", func(t *testing.T) {
		blocks := readSection(t, "docs/start/install.md", "Uninstall").blocks
		// Without a provider, the category does not exist.
		run(t, strings.Replace(blocks[0], "kubectl get managed", "! kubectl get managed", 1))
		run(t, blocks[1])
		waitForOutput(t, "kubectl delete namespace crossplane-system --ignore-not-found", "deleted")
	})
	step(t, "only the user's ClusterRole is left", func(t *testing.T) {
		waitForLeftovers(t, before, "ClusterRole /crosswatch-sample-greetings")
		run(t, "kubectl delete clusterrole/crosswatch-sample-greetings")
	})
}

// installSample runs the sample on an operator whose image has another tag than IMG.
func installSample(t *testing.T) {
	run(t, `make image deploy PUSH=true IMG="$IMG-initial"`)
	run(t, "kubectl rollout status --timeout=5m -n crossplane-system deployment/crosswatch")

	function := push(t, "test-template-function:"+tag, runnablePackage(t, "function", "template"))
	waitForOutput(t, `kubectl kustomize config/samples | sed 's|package: .*|package: `+function+`|' | kubectl apply -f -`, "/function-go-templating")
	waitForOutput(t, "kubectl apply -f config/samples/greeting.yaml", "/world")
	waitForOutput(t, getCard, "^Hello, world!$")
}

// listUIDs identifies the composed resource, the XR and its CRD.
func listUIDs(t *testing.T) string {
	t.Helper()
	const format = ` -o custom-columns=:metadata.name,:metadata.uid,:metadata.deletionTimestamp --no-headers`
	return run(t, "kubectl get "+composed+format+`
		kubectl get -n default greeting/world crd/greetings.samples.crosswatch.io`+format)
}
