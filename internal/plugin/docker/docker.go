// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package docker

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"os/exec"
	"slices"
	"strings"
	"time"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
)

// Annotations that configure the Docker runtime.
const (
	annotationCleanup        = pkgv1.AnnotationRuntime + "-docker-cleanup"
	annotationPullPolicy     = pkgv1.AnnotationRuntime + "-docker-pull-policy"
	annotationImage          = pkgv1.AnnotationRuntime + "-docker-image"
	annotationName           = pkgv1.AnnotationRuntime + "-docker-name"
	annotationEnv            = pkgv1.AnnotationRuntime + "-docker-env"
	annotationNetwork        = pkgv1.AnnotationRuntime + "-docker-network"
	annotationPublishAddress = pkgv1.AnnotationRuntime + "-docker-publish-address"
	annotationTarget         = pkgv1.AnnotationRuntime + "-docker-target"
)

const loopback = "127.0.0.1"

// These map annotation values to docker arguments.
var (
	pullPolicies    = map[string]string{"IfNotPresent": "missing", "Always": "always", "Never": "never"}
	cleanupCommands = map[string][]string{"Remove": {"rm", "--force"}, "Stop": {"stop"}, "Orphan": nil}
)

func (r *Runtime) startContainer(ctx context.Context, fn *pkgv1.Function) (string, error) {
	cleanup, ok := cleanupCommands[cmp.Or(fn.Annotations[annotationCleanup], "Remove")]
	if !ok {
		return "", fmt.Errorf("annotation %s is %q: use Remove, Stop or Orphan", annotationCleanup, fn.Annotations[annotationCleanup])
	}
	name := cmp.Or(fn.Annotations[annotationName], "crosswatch-render-"+strings.ToLower(rand.Text()))
	network := cmp.Or(fn.Annotations[annotationNetwork], r.Network)
	create, err := createArguments(fn, name, network)
	if err != nil {
		return "", err
	}
	if !exists(ctx, name) {
		// A concurrent render may create a named container first.
		if _, err := docker(ctx, create...); err != nil && !exists(ctx, name) {
			return "", err
		}
	}
	if cleanup != nil {
		r.cleanups = append(r.cleanups, slices.Concat(cleanup, []string{"--", name}))
	}
	if _, err := docker(ctx, "start", "--", name); err != nil {
		return "", err
	}
	host := fn.Annotations[annotationTarget]
	if network != "" && host == "" {
		// The name resolves only if this process also runs in that network, as in a CI container.
		if _, err := net.DefaultResolver.LookupHost(ctx, name); err == nil {
			return net.JoinHostPort(name, functionPort), nil
		}
	}
	return publishedTarget(ctx, name, host)
}

// createArguments never lets a value from the manifest be parsed as a docker flag.
func createArguments(fn *pkgv1.Function, name, network string) ([]string, error) {
	pull, ok := pullPolicies[cmp.Or(fn.Annotations[annotationPullPolicy], "IfNotPresent")]
	if !ok {
		return nil, fmt.Errorf("annotation %s is %q: use IfNotPresent, Always or Never", annotationPullPolicy, fn.Annotations[annotationPullPolicy])
	}
	image := cmp.Or(fn.Annotations[annotationImage], fn.Spec.Package)
	if image == "" {
		return nil, fmt.Errorf("it has no image: set spec.package or the annotation %s", annotationImage)
	}
	anyPort := net.JoinHostPort(cmp.Or(fn.Annotations[annotationPublishAddress], loopback), "")
	args := []string{"create", "--name=" + name, "--pull=" + pull, "--publish=" + anyPort + ":" + functionPort}
	if network != "" {
		args = append(args, "--network="+network)
	}
	for _, variable := range strings.FieldsFunc(fn.Annotations[annotationEnv], func(r rune) bool { return r == ',' }) {
		// Without a value, docker would pass the user's own variable to the function.
		if !strings.Contains(variable, "=") {
			return nil, fmt.Errorf("annotation %s must have the form A=1,B=2", annotationEnv)
		}
		args = append(args, "--env="+variable)
	}
	return append(args, "--", image, "--insecure"), nil
}

func exists(ctx context.Context, name string) bool {
	_, err := docker(ctx, "inspect", "--", name)
	return err == nil
}

// publishedTarget returns the address of the container's published port. host overrides its host.
func publishedTarget(ctx context.Context, name, host string) (string, error) {
	addresses, err := docker(ctx, "port", "--", name, functionPort+"/tcp")
	if err != nil {
		return "", fmt.Errorf("%w; if the function exited, set the annotation %s to Stop and read the container's logs", err, annotationCleanup)
	}
	first, _, _ := strings.Cut(addresses, "\n")
	published, port, err := net.SplitHostPort(strings.TrimSpace(first))
	if err != nil {
		return "", fmt.Errorf("container %q does not publish port %s: %w", name, functionPort, err)
	}
	if net.ParseIP(published).IsUnspecified() {
		published = loopback
	}
	return net.JoinHostPort(cmp.Or(host, published), port), nil
}

// docker runs a "docker container" subcommand and returns its output. The CLI is used rather than
// the engine's API, because it handles DOCKER_HOST, contexts and registry credential helpers.
func docker(ctx context.Context, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, "docker", append([]string{"container"}, args...)...)
	var stderr strings.Builder
	cmd.Stderr, cmd.WaitDelay = &stderr, 5*time.Second
	out, err := cmd.Output()
	switch {
	case errors.Is(err, exec.ErrNotFound):
		return "", fmt.Errorf("docker is not in PATH: install it, or start the function with --insecure and set the annotation %s=%s",
			pkgv1.AnnotationRuntime, pkgv1.RuntimeDevelopment)
	case err != nil:
		return "", fmt.Errorf("docker container %s: %w: %s", args[0], cmp.Or(ctx.Err(), err), strings.TrimSpace(stderr.String()))
	}
	return string(out), nil
}
