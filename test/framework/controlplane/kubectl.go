// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package controlplane

import (
	"bytes"
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

const (
	crdPrefix = "customresourcedefinition.apiextensions.k8s.io/"
	// kubectlGrace is how long a kubectl that was killed may hold its output open.
	kubectlGrace = 5 * time.Second
)

// KubectlPath is the absolute path of the kubectl that Kubectl runs.
func (c *ControlPlane) KubectlPath() string {
	return c.binaries.kubectl
}

// Kubectl runs kubectl as cluster admin and returns its stdout. Errors include stderr.
func (c *ControlPlane) Kubectl(ctx context.Context, args ...string) (string, error) {
	cmd := c.kubectl(ctx, args)
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Run(); err != nil {
		return stdout.String(), fmt.Errorf("kubectl %s: %w: %s", strings.Join(args, " "), err, strings.TrimSpace(stderr.String()))
	}
	return stdout.String(), nil
}

// KubectlCombinedOutput runs kubectl as cluster admin and returns its stdout and stderr.
func (c *ControlPlane) KubectlCombinedOutput(ctx context.Context, args ...string) (string, error) {
	output, err := c.kubectl(ctx, args).CombinedOutput()
	return string(output), err
}

func (c *ControlPlane) kubectl(ctx context.Context, args []string) *exec.Cmd {
	access := []string{"--kubeconfig=" + c.Kubeconfig(), "--cache-dir=" + filepath.Join(c.dir, "kubectl")}
	cmd := exec.CommandContext(ctx, c.binaries.kubectl, append(access, args...)...)
	cmd.Env = append(cmd.Environ(), c.env...)
	cmd.WaitDelay = kubectlGrace
	return cmd
}

// ApplyKustomize force-applies the kustomization in dir with server-side apply and waits until its
// CRDs are established. It must not contain instances of those CRDs.
func (c *ControlPlane) ApplyKustomize(ctx context.Context, dir string) error {
	applied, err := c.Kubectl(ctx, "apply", "--server-side", "--force-conflicts", "-o", "name", "-k", dir)
	if err != nil {
		return err
	}
	wait := []string{"wait", "--for=condition=Established", "--timeout=" + processTimeout.String()}
	crds := 0
	for _, object := range strings.Fields(applied) {
		if strings.HasPrefix(object, crdPrefix) {
			wait = append(wait, object)
			crds++
		}
	}
	if crds == 0 {
		return nil
	}
	_, err = c.Kubectl(ctx, wait...)
	return err
}
