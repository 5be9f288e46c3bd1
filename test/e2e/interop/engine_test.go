// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build external

package interop

import (
	"strings"
	"testing"
)

// An engine is the program that reconciles the cluster's XRs and packages.
type engine string

const (
	crossplane engine = "Crossplane"
	crosswatch engine = "Crosswatch"
)

const (
	takeoverCommand = `kubectl crosswatch migrate takeover --yes --timeout=5m --chart charts/crosswatch --image "$IMG"`
	rollbackCommand = "kubectl crosswatch migrate rollback --yes --timeout=5m"
	// The differential test requests many reconciles, which Crossplane would throttle.
	crossplaneArgs = "--enable-operations,--circuit-breaker-burst=100000"
)

// use puts an engine in control, and returns when the packages are healthy under it.
func use(t *testing.T, want engine) {
	t.Helper()
	switch have := current(t); {
	case have == want:
	case want == crosswatch:
		// The comparisons with Crossplane must hold with the operator's default flags.
		run(t, takeoverCommand+" --values <(echo 'args: []')")
	default:
		run(t, rollbackCommand)
	}
}

// current returns the engine that is in control. On a new cluster, it installs Crossplane.
func current(t *testing.T) engine {
	t.Helper()
	if run(t, "kubectl get -n kube-system configmap/crosswatch-interop --ignore-not-found -o name") == "" {
		install(t, `helm install crossplane "$CHART" -n crossplane-system --create-namespace --set 'args={`+crossplaneArgs+`}' --wait --timeout=10m ${HELM_FLAGS-}`)
	}
	if run(t, "kubectl get -n crossplane-system deployment/crosswatch --ignore-not-found -o name") != "" {
		return crosswatch
	}
	return crossplane
}

// install installs an engine with a command, installs the packages, and marks the cluster as the suite's.
func install(t *testing.T, command string) {
	t.Helper()
	if strings.Contains(run(t, "kubectl get crds -o name"), ".crossplane.io") {
		t.Fatal("refusing to use this cluster, because it has Crossplane's CRDs and the tests replace its engine: use a disposable cluster")
	}
	run(t, command)
	apply(t, readFile(t, "test/e2e/interop/testdata/packages.yaml"))
	waitForPackages(t)
	run(t, "kubectl create -n kube-system configmap crosswatch-interop")
}

func waitForPackages(t *testing.T) {
	t.Helper()
	run(t, "kubectl wait --for=condition=Healthy --timeout=10m providers.pkg.crossplane.io,functions.pkg.crossplane.io --all")
}
