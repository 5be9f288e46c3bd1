// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package controlplane

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

// processTimeout limits the startup and shutdown of a process. It allows for an overloaded machine.
const processTimeout = 90 * time.Second

// Config configures a control plane. The zero value runs etcd and an API server.
type Config struct {
	// Dir holds etcd data, certificates, the admin kubeconfig and logs. It is created if needed,
	// must not be shared, and remains after Stop. If empty, a temporary directory is used.
	Dir string

	// ControllerManager runs kube-controller-manager with the controllers for
	// garbage collection, namespaces, aggregated cluster roles and service
	// accounts.
	ControllerManager bool

	// AuditLog, if set, is the path of a Metadata-level audit log without the RequestReceived
	// stage.
	AuditLog string

	// APIServerFlags are set on kube-apiserver, in place of the defaults of
	// the same name. Names carry no leading dashes.
	APIServerFlags map[string][]string
}

// ControlPlane is a running control plane. Its methods are safe for concurrent use, except those
// that start or stop a process.
type ControlPlane struct {
	dir      string
	binaries binaries // server paths point to the guard's launcher scripts
	guard    *guard
	servers  *envtest.ControlPlane
	admin    *rest.Config
	client   kubernetes.Interface
	manager  *process // nil without a controller manager
	stop     func() error
	onStop   []func() error
}

// Start starts a control plane and waits until it is ready. ctx applies only to startup. The
// processes run until Stop is called, and are also stopped if Start fails or the calling process
// dies.
func Start(ctx context.Context, cfg Config) (*ControlPlane, error) {
	found, err := findBinaries(cfg.ControllerManager)
	if err != nil {
		return nil, fmt.Errorf("cannot start the control plane: %w", err)
	}
	dir, err := makeDir(cfg.Dir)
	if err != nil {
		return nil, fmt.Errorf("cannot start the control plane: %w", err)
	}
	c := &ControlPlane{dir: dir, binaries: found}
	c.stop = sync.OnceValue(func() error { return c.shutDown(cfg.Dir == "") })
	if err := c.start(ctx, cfg); err != nil {
		return nil, errors.Join(fmt.Errorf("cannot start the control plane: %w", err), c.Stop())
	}
	return c, nil
}

func (c *ControlPlane) start(ctx context.Context, cfg Config) error {
	if err := c.startGuard(cfg); err != nil {
		return err
	}
	if err := c.startServers(ctx, cfg); err != nil {
		return err
	}
	if err := c.WriteKubeconfig(c.Kubeconfig(), c.admin); err != nil {
		return err
	}
	if !cfg.ControllerManager {
		return nil
	}
	return c.runControllerManager(ctx)
}

// startGuard starts the guard and wraps each server binary in a launcher.
func (c *ControlPlane) startGuard(cfg Config) error {
	var tempDir string
	if cfg.Dir == "" {
		tempDir = c.dir
	}
	var err error
	c.guard, err = startGuard(filepath.Join(c.dir, "run"), tempDir)
	if err != nil {
		return err
	}
	for _, path := range []*string{&c.binaries.etcd, &c.binaries.apiServer, &c.binaries.controllerManager} {
		if *path == "" {
			continue
		}
		var env string
		if path == &c.binaries.apiServer && testing.Testing() {
			// Tests are CPU-bound, so they trade memory for fewer garbage collections. Demos and
			// benchmarks report latencies, and keep Go's default.
			env = "GOGC=${GOGC:-400}"
		}
		*path, err = c.guard.launcher(*path, env)
		if err != nil {
			return err
		}
	}
	return nil
}

// Stop stops all processes and removes the temporary directory. Later calls return the first call's
// result.
func (c *ControlPlane) Stop() error {
	return c.stop()
}

// OnStop registers a function that Stop calls before it stops the servers. It is not safe for
// concurrent use.
func (c *ControlPlane) OnStop(stop func() error) { c.onStop = append(c.onStop, stop) }

// HasControllerManager reports whether kube-controller-manager runs.
func (c *ControlPlane) HasControllerManager() bool { return c.manager != nil }

func (c *ControlPlane) shutDown(removeDir bool) error {
	errs := make([]error, 0, len(c.onStop))
	for _, stop := range c.onStop {
		errs = append(errs, stop())
	}
	if c.manager != nil {
		errs = append(errs, c.manager.stop())
	}
	if c.servers != nil {
		errs = append(errs, c.servers.Stop())
	}
	if c.guard != nil {
		errs = append(errs, c.guard.stop())
	}
	if removeDir {
		errs = append(errs, os.RemoveAll(c.dir))
	}
	if err := errors.Join(errs...); err != nil {
		return fmt.Errorf("cannot stop the control plane: %w", err)
	}
	return nil
}

func makeDir(dir string) (string, error) {
	if dir == "" {
		temporary, err := os.MkdirTemp("", "crosswatch-controlplane-")
		if err != nil {
			return "", fmt.Errorf("cannot create a temporary directory: %w", err)
		}
		return temporary, nil
	}
	dir, err := filepath.Abs(dir)
	if err != nil {
		return "", fmt.Errorf("cannot resolve the directory %q: %w", dir, err)
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", fmt.Errorf("cannot create the directory %q: %w", dir, err)
	}
	return dir, nil
}
