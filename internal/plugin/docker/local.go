// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package docker runs functions outside a cluster, as the render.crossplane.io annotations of their
// Function manifests specify.
package docker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
)

const (
	runtimeDocker = "Docker"
	functionPort  = "9443"

	// cleanupTimeout exceeds the ten seconds that Docker gives a container to stop.
	cleanupTimeout = 30 * time.Second
)

// A Runtime starts functions. The zero value is ready to use. It is not safe for concurrent use.
type Runtime struct {
	// Network is the Docker network of the functions that do not specify one.
	Network string

	cleanups [][]string // arguments of the docker commands that Stop runs
}

// Start returns the function's plain-text gRPC target, which may not be listening yet. The caller
// must call Stop, even after an error.
func (r *Runtime) Start(ctx context.Context, fn *pkgv1.Function) (string, error) {
	switch name := cmp.Or(fn.Annotations[pkgv1.AnnotationRuntime], runtimeDocker); name {
	case pkgv1.RuntimeDevelopment:
		return cmp.Or(fn.Annotations[pkgv1.AnnotationRuntimeDevelopmentTarget], "localhost:"+functionPort), nil
	case runtimeDocker:
		return r.startContainer(ctx, fn)
	default:
		return "", fmt.Errorf("annotation %s is %q: use Docker or Development", pkgv1.AnnotationRuntime, name)
	}
}

// Stop applies the cleanup policy of each container, even if ctx is canceled.
func (r *Runtime) Stop(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cleanupTimeout)
	defer cancel()
	errs := make([]error, len(r.cleanups))
	var all sync.WaitGroup
	for i, args := range r.cleanups {
		all.Go(func() { _, errs[i] = docker(ctx, args...) })
	}
	all.Wait()
	r.cleanups = nil
	return errors.Join(errs...)
}
