// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build external

// Package cluster tests Crosswatch as pods on a cluster with a real node. See README.md.
package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"
)

// tag is unique to the run, because nodes cache images by tag.
var tag = fmt.Sprintf("v1.0.%d", time.Now().Unix())

func TestMain(m *testing.M) {
	if err := runTests(m); err != nil {
		fmt.Fprintln(os.Stderr, "test-cluster:", err)
		os.Exit(1)
	}
}

// runTests runs the tests with a copy of the kubeconfig, so that switching the context in another
// terminal cannot redirect the uninstall commands to another cluster.
func runTests(m *testing.M) error {
	if os.Getenv("CLUSTER") == "" || os.Getenv("REGISTRY") == "" {
		return errors.New("set CLUSTER to a kubeconfig file, and REGISTRY to the host of a registry that this machine, the nodes and pods can reach")
	}
	kubeconfig, err := os.CreateTemp("", "kubeconfig")
	if err != nil {
		return err
	}
	defer func() { _ = os.Remove(kubeconfig.Name()) }()
	view := exec.CommandContext(context.Background(), "kubectl", "config", "view", "--minify", "--flatten", "--kubeconfig", os.Getenv("CLUSTER"))
	view.Stdout, view.Stderr = kubeconfig, os.Stderr
	if err := errors.Join(view.Run(), kubeconfig.Close()); err != nil {
		return fmt.Errorf("cannot copy the current context of kubeconfig CLUSTER: %w", err)
	}
	if err := setUp(kubeconfig.Name()); err != nil {
		return err
	}
	m.Run()
	return nil
}

// setUp sets the working directory and the environment that the documented commands expect.
func setUp(kubeconfig string) error {
	// With these variables, the guide's make commands could use another cluster, image or overlay.
	for _, name := range []string{"MAKEFLAGS", "MAKEOVERRIDES", "KUBECTL", "KIND_CLUSTER", "CONFIG", "VERSION"} {
		if err := os.Unsetenv(name); err != nil {
			return err
		}
	}
	return errors.Join(
		os.Chdir("../../.."),
		os.Setenv("KUBECONFIG", kubeconfig),
		os.Setenv("IMG", os.Getenv("REGISTRY")+"/crosswatch:"+tag),
	)
}

// requireUnusedCluster stops the test if uninstalling would delete another installation.
func requireUnusedCluster(t *testing.T) {
	t.Helper()
	for name := range strings.FieldsSeq(run(t, "kubectl get crds,namespaces -o jsonpath='{.items[*].metadata.name}'")) {
		if strings.HasSuffix(name, ".crossplane.io") || strings.HasSuffix(name, ".crosswatch.io") || name == "crossplane-system" {
			t.Fatalf("refusing to use this cluster, because it has %s and the test ends by uninstalling: use a disposable cluster", name)
		}
	}
}

// step runs a subtest on which the later steps depend. If it fails, step logs the cluster's state
// and stops the test.
func step(t *testing.T, name string, test func(*testing.T)) {
	t.Helper()
	if t.Run(name, test) {
		return
	}
	state, _ := shell(t, `set +e
		kubectl get pods,pkg,pkgrev,xrd -A
		kubectl get events -A --field-selector type=Warning
		kubectl logs -n crossplane-system deployment/crosswatch --tail=50`)
	t.Fatalf("state of the cluster:\n%s", state)
}
