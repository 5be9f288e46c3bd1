// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"google.golang.org/grpc/resolver"
	"k8s.io/client-go/kubernetes"

	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

const (
	namespace = "crossplane-system"
	manifests = "examples/packages/manifests"
)

// demo holds the running components and the state that the steps share.
type demo struct {
	operator, plugin, binaries, dir string
	timeout, pause                  time.Duration
	// config is the kustomization that installs the operator.
	config string
	// quiet suppresses the output of show.
	quiet bool
	// enforceOwnerReferences enables an admission plugin that needs up to 30 seconds to discover a kind.
	enforceOwnerReferences bool
	// abort ends the demo when a component fails.
	abort context.CancelCauseFunc

	registry *registry.Registry
	plane    *controlplane.ControlPlane
	node     *node
	cleanups []func()

	// uids identifies the objects that must survive each change.
	uids string
	// userFile is a file in the claim's bucket.
	userFile string
}

func (d *demo) tearDown() error {
	for _, cleanup := range slices.Backward(d.cleanups) {
		cleanup()
	}
	if d.plane == nil {
		return nil
	}
	return d.plane.Stop()
}

func (d *demo) bucketRoot() string { return filepath.Join(d.dir, "buckets") }

// manifest reads a manifest and expands its variables.
func (d *demo) manifest(name, version string) (string, error) {
	content, err := os.ReadFile(filepath.Join(manifests, name))
	variables := strings.NewReplacer("${REGISTRY}", d.registry.Host, "${VERSION}", version, "${ROOT}", d.bucketRoot())
	return variables.Replace(string(content)), err
}

func (d *demo) startRegistry() (err error) {
	if d.registry, err = registry.Start(registry.Options{}); err != nil {
		return err
	}
	d.cleanups = append(d.cleanups, d.registry.Close)
	return nil
}

func (d *demo) publish(context.Context) error {
	if err := d.startRegistry(); err != nil {
		return err
	}
	return errors.Join(
		d.push("function-patch", oldVersion, "function.yaml", "/function", "patch"),
		d.push("function-ready", oldVersion, "function.yaml", "/function", "ready"),
		d.push("provider-storage", oldVersion, "provider.yaml", "/provider", "--package-version="+oldVersion),
		d.push("provider-storage", newVersion, "provider.yaml", "/provider", "--package-version="+newVersion),
		d.push("platform", oldVersion, "configuration.yaml"),
		d.push("platform", newVersion, "configuration.yaml"),
	)
}

// push builds and pushes a package image, which includes the entrypoint's binary if there is one.
func (d *demo) push(name, version, manifest string, entrypoint ...string) error {
	content, err := d.manifest(manifest, version)
	if err != nil {
		return err
	}
	image := registry.Package(content)
	if len(entrypoint) > 0 {
		binary, err := os.ReadFile(filepath.Join(d.binaries, entrypoint[0]))
		if err != nil {
			return err
		}
		image = registry.WithEntrypoint(image, binary, entrypoint...)
	}
	_, err = d.registry.Push("acme/"+name+":"+version, image)
	return err
}

func (d *demo) startCluster(ctx context.Context) error {
	proxy, err := listen(ctx, d.dir)
	if err != nil {
		return err
	}
	d.cleanups = append(d.cleanups, proxy.stop)
	flags := map[string][]string{"egress-selector-config-file": {proxy.egressConfig}}
	if d.enforceOwnerReferences {
		flags["enable-admission-plugins"] = []string{"OwnerReferencesPermissionEnforcement"}
	}
	d.plane, err = controlplane.Start(ctx, controlplane.Config{
		Dir:               filepath.Join(d.dir, "controlplane"),
		ControllerManager: true,
		APIServerFlags:    flags,
	})
	if err != nil {
		return err
	}
	admin, err := kubernetes.NewForConfig(d.plane.AdminConfig())
	if err != nil {
		return err
	}
	d.node = &node{dir: d.dir, plane: d.plane, client: admin, registry: d.registry, abort: d.abort}
	d.cleanups = append(d.cleanups, d.node.start(ctx))
	proxy.serve(d.node.resolve)
	resolver.Register(serviceDNS{node: d.node})
	return d.plane.ApplyKustomize(ctx, d.config)
}

func (d *demo) startRBACManager(ctx context.Context) error {
	command := []string{d.operator, app.RBACManagerCommand, "--leader-elect", "--health-probe-bind-address=0"}
	stop, err := d.node.exec(ctx, "crosswatch-rbac-manager", command, nil)
	if err == nil {
		d.cleanups = append(d.cleanups, stop)
	}
	return err
}

// startOperator runs the operator in this process, where serviceDNS applies.
func (d *demo) startOperator(ctx context.Context, o app.Options) error {
	cfg, err := d.plane.ServiceAccountConfig(ctx, namespace, "crosswatch")
	if err != nil {
		return err
	}
	o.HealthProbeBindAddress = "0"
	o.Packages.DependencyUpgrades, o.Packages.DependencyDowngrades = true, true
	if o.Registry.CABundlePath, err = registry.WriteCA(d.dir); err != nil {
		return err
	}
	if o.WebhookBindAddress, err = controlplane.FreeAddress(ctx); err != nil {
		return err
	}
	_, port, _ := strings.Cut(o.WebhookBindAddress, ":")
	o.WebhookURL = "https://localhost:" + port
	log, err := os.Create(filepath.Join(d.dir, "operator.log"))
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(logr.NewContext(ctx, logr.FromSlogHandler(slog.NewTextHandler(log, nil))))
	var running sync.WaitGroup
	running.Go(func() {
		defer log.Close()
		d.abort(app.Run(ctx, cfg, o))
	})
	d.cleanups = append(d.cleanups, func() {
		cancel()
		running.Wait()
	})
	return nil
}
