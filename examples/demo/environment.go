// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

const (
	namespace = "crossplane-system"
	manifests = "examples/packages/manifests"

	oldVersion = "v1.0.0"
	newVersion = "v1.1.0"
)

// demo holds the settings, the running components and the state that the scenes share.
type demo struct {
	binaries, dir, auditLog string
	timeout, pause          time.Duration
	rounds                  int
	tutorial                bool
	// installCommand installs kube-controller-manager. If it is empty, the binary must exist.
	installCommand string
	// columns is the width at which lines wrap. With zero, they do not.
	columns int

	operator                    app.Options
	queryAPI, controllerManager bool
	// enforceOwnerReferences enables an admission plugin that needs up to 30 seconds to discover a kind.
	enforceOwnerReferences bool

	// interrupted is closed on Ctrl-C.
	interrupted <-chan struct{}
	// abort ends the demo when a component fails.
	abort context.CancelCauseFunc

	registry *registry.Registry
	plane    *controlplane.ControlPlane
	node     *node
	client   dynamic.Interface
	cleanups []func()

	// uids identifies the objects that must survive each change.
	uids string
	// userFile is a file in the claim's bucket.
	userFile string
	// latencies has one sample for each round.
	latencies samples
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

func (d *demo) startRegistry(context.Context) (err error) {
	if d.registry, err = registry.Start(registry.Options{}); err != nil {
		return err
	}
	d.cleanups = append(d.cleanups, d.registry.Close)
	return nil
}

// push builds and pushes a package image, which includes the entrypoint's binary if there is one.
func (d *demo) push(name, version, manifest string, entrypoint ...string) action {
	return func(context.Context) error {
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
}

func (d *demo) startCluster(ctx context.Context) error {
	proxy, err := listen(ctx, d.dir)
	if err != nil {
		return err
	}
	d.cleanups = append(d.cleanups, proxy.stop)
	flags := map[string][]string{
		"egress-selector-config-file": {proxy.egressConfig},
		// StorageObjectInUseProtection adds a finalizer to PVCs, and its controller does not run.
		// This list replaces envtest's default, which is ServiceAccount.
		"disable-admission-plugins": {"ServiceAccount", "StorageObjectInUseProtection"},
	}
	if d.enforceOwnerReferences {
		flags["enable-admission-plugins"] = []string{"OwnerReferencesPermissionEnforcement"}
	}
	d.plane, err = controlplane.Start(ctx, controlplane.Config{
		Dir:               filepath.Join(d.dir, "controlplane"),
		ControllerManager: d.controllerManager,
		AuditLog:          d.auditLog,
		APIServerFlags:    flags,
	})
	if err != nil {
		return err
	}
	cfg := d.plane.AdminConfig()
	cfg.WarningHandler = rest.NoWarnings{}
	if d.client, err = dynamic.NewForConfig(cfg); err != nil {
		return err
	}
	admin, err := kubernetes.NewForConfig(cfg)
	if err != nil {
		return err
	}
	d.node = &node{dir: d.dir, plane: d.plane, client: admin, registry: d.registry, abort: d.abort}
	d.cleanups = append(d.cleanups, d.node.start(ctx))
	proxy.serve(d.node.dial)
	if d.queryAPI {
		return d.plane.ApplyKustomize(ctx, "config/overlays/quickstart")
	}
	return d.plane.ApplyKustomize(ctx, "config/default")
}

// startOperator runs the RBAC manager and the operator in this process, under their ServiceAccounts.
func (d *demo) startOperator(ctx context.Context) error {
	if _, err := installation.StartRBACManager(ctx, d.plane, app.NewOptions()); err != nil {
		return err
	}
	if !d.queryAPI {
		return d.runOperator(ctx)
	}
	admin, err := client.NewWithWatch(d.plane.AdminConfig(), client.Options{})
	if err != nil {
		return err
	}
	installed := &installation.Installation{Plane: d.plane, Admin: admin}
	if d.operator.QueryBindAddress, err = installed.RouteQueryAPI(ctx); err != nil {
		return err
	}
	if err := d.runOperator(ctx); err != nil {
		return err
	}
	return installed.WaitForQueryAPI(ctx)
}

func (d *demo) operatorLog() string { return filepath.Join(d.dir, "operator.log") }

func (d *demo) runOperator(ctx context.Context) error {
	cfg, err := d.plane.ServiceAccountConfig(ctx, namespace, installation.ServiceAccount)
	if err != nil {
		return err
	}
	o := d.operator
	o.HealthProbeBindAddress = "0"
	o.LeaderElect = true
	o.DialFunction = d.node.dial
	if o.Registry.CABundlePath, err = registry.WriteCA(d.dir); err != nil {
		return err
	}
	if o.WebhookBindAddress, err = controlplane.FreeAddress(ctx); err != nil {
		return err
	}
	_, port, _ := strings.Cut(o.WebhookBindAddress, ":")
	o.WebhookURL = "https://localhost:" + port
	log, err := os.Create(d.operatorLog())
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
