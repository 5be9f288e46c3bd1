// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build soak

package operator

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/soak"
)

// xrSchema is the OpenAPI schema of both XR kinds.
const xrSchema = `{"type":"object","properties":{
	"spec":{"type":"object","properties":{"plan":{"type":"string"},"value":{"type":"string"}}},
	"status":{"type":"object","properties":{"digest":{"type":"string"}}}}}`

// cluster is a control plane with the test kinds installed and the operator running.
type cluster struct {
	*installation.Installation

	dir        string
	kinds      *kinds
	proxy      *faults.Proxy
	function   *digestFunction
	server     *functions.Server
	replicas   []*replica
	disruption disruption
	extra      map[string][]soak.Selector // requirements from the Composition, by XR kind
	closers    []func() error             // run in reverse order by stop
}

// newCluster starts a cluster. The caller must call stop, even after an error.
func newCluster(ctx context.Context, seed uint64) (c *cluster, err error) {
	c = &cluster{function: &digestFunction{}, extra: map[string][]soak.Selector{}}
	c.dir, err = os.MkdirTemp("", "crosswatch-soak-")
	if err != nil {
		return c, err
	}
	c.addCleanup(func() error { return os.RemoveAll(c.dir) })
	plane, err := controlplane.Start(ctx, controlplane.Config{ControllerManager: true})
	if err != nil {
		return c, err
	}
	c.addCleanup(plane.Stop)
	c.Installation, err = installation.Install(ctx, plane, "../../../config/default")
	if err != nil {
		return c, err
	}
	for _, step := range []func(context.Context) error{c.createKinds, c.serve, c.createXRKinds} {
		if err := step(ctx); err != nil {
			return c, err
		}
	}
	return c, c.startOperator(ctx, seed)
}

func (c *cluster) addCleanup(do func() error) { c.closers = append(c.closers, do) }

func (c *cluster) stop() error {
	var errs []error
	for i := range c.closers {
		errs = append(errs, c.closers[len(c.closers)-1-i]())
	}
	return errors.Join(errs...)
}

func (c *cluster) createKinds(ctx context.Context) error {
	admin, err := dynamic.NewForConfig(unlimited(c.Plane.AdminConfig()))
	if err != nil {
		return err
	}
	account, err := c.OperatorConfig(ctx)
	if err != nil {
		return err
	}
	operator, err := dynamic.NewForConfig(unlimited(account))
	if err != nil {
		return err
	}
	c.kinds = &kinds{admin: c.Admin, objects: admin, operator: operator, uninstalled: map[string]bool{}, forbidden: map[string]bool{}}
	for _, namespace := range soak.Namespaces {
		if err := c.Admin.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace}}); err != nil {
			return err
		}
	}
	kinds := slices.Concat(soak.CommonKinds, soak.RareKinds, []string{soak.ComposedKind, anchorKind})
	return errors.Join(c.kinds.permit(ctx, kinds...), c.kinds.install(ctx, kinds...))
}

func unlimited(cfg *rest.Config) *rest.Config {
	cfg.QPS = -1
	cfg.WarningHandler = rest.NoWarnings{} // schema changes cause warnings about unknown fields
	return cfg
}

// serve registers one Function per XR kind. The response cache is off for SilentKind, whose digest
// is recorded only when the function is called.
func (c *cluster) serve(ctx context.Context) error {
	var err error
	c.server, err = c.Serve(ctx, c.function.handle)
	if err != nil {
		return err
	}
	c.addCleanup(func() error { c.server.Stop(); return nil })
	for _, kind := range soak.XRKinds {
		created, err := c.RegisterFunction(ctx, strings.ToLower(kind), c.server.Target())
		if err != nil {
			return err
		}
		function, ok := created[0].(*pkgv1.Function)
		if ok && kind == soak.SilentKind {
			function.Annotations = map[string]string{pkgv1.AnnotationFunctionCache: "off"}
			if err := c.Admin.Update(ctx, function); err != nil {
				return err
			}
		}
	}
	return nil
}

func (c *cluster) createXRKinds(ctx context.Context) error {
	for _, kind := range soak.XRKinds {
		name := strings.ToLower(kind)
		xrd := installation.Definition(soak.GVK(kind).Group, kind, v1.ScopeNamespaced, xrSchema)
		step := v1.PipelineStep{Step: name, FunctionRef: v1.FunctionReference{Name: name}}
		if err := errors.Join(c.Admin.Create(ctx, xrd), c.Admin.Create(ctx, installation.Composition(soak.GVK(kind), step))); err != nil {
			return err
		}
	}
	return nil
}

// startOperator starts two replicas and waits until the XR kinds are served.
func (c *cluster) startOperator(ctx context.Context, seed uint64) error {
	account, err := c.OperatorConfig(ctx)
	if err != nil {
		return err
	}
	c.proxy, err = faults.Start(account, seed)
	if err != nil {
		return err
	}
	c.addCleanup(c.proxy.Stop)
	kubeconfig := filepath.Join(c.dir, "kubeconfig")
	if err := c.Plane.WriteKubeconfig(kubeconfig, c.proxy.Config()); err != nil {
		return err
	}
	for i := range 2 {
		r := startReplica(kubeconfig, filepath.Join(c.dir, fmt.Sprintf("operator-%d.log", i)), shutdownTimeout, &c.disruption)
		c.replicas = append(c.replicas, r)
		c.addCleanup(r.stop)
	}
	for _, kind := range soak.XRKinds {
		if err := c.kinds.served(ctx, kind); err != nil {
			return err
		}
	}
	return nil
}

// updateComposition sets an extra requirement for all XRs of a kind.
func (c *cluster) updateComposition(ctx context.Context, kind string, extra soak.Selector) error {
	raw, err := json.Marshal(input{APIVersion: soak.GVK(kind).GroupVersion().String(), Kind: "Input", Also: &extra})
	if err != nil {
		return err
	}
	composition := installation.Composition(soak.GVK(kind))
	if err := c.Admin.Get(ctx, client.ObjectKeyFromObject(composition), composition); err != nil {
		return err
	}
	composition.Spec.Pipeline[0].Input = &runtime.RawExtension{Raw: raw}
	c.extra[kind] = []soak.Selector{extra}
	return c.Admin.Update(ctx, composition)
}

// updateXRD changes the description in an XRD's schema, which reconciles all its XRs.
func (c *cluster) updateXRD(ctx context.Context, kind, description string) error {
	schema := map[string]any{}
	if err := json.Unmarshal([]byte(xrSchema), &schema); err != nil {
		return err
	}
	schema["description"] = description
	raw, err := json.Marshal(schema)
	if err != nil {
		return err
	}
	xrd := installation.Definition(soak.GVK(kind).Group, kind, v1.ScopeNamespaced, xrSchema)
	return eventually("XRD "+xrd.Name+" to be changed", func() (bool, error) {
		if err := c.Admin.Get(ctx, client.ObjectKeyFromObject(xrd), xrd); err != nil {
			return false, err
		}
		xrd.Spec.Versions[0].Schema.OpenAPIV3Schema.Raw = raw
		err := c.Admin.Update(ctx, xrd)
		if apierrors.IsConflict(err) {
			return false, nil
		}
		return err == nil, err
	})
}

// shutdownTimeout limits a graceful shutdown.
const shutdownTimeout = 30 * time.Second

// waitTimeout exceeds the lease duration and the longest retry backoff.
const waitTimeout = 2 * time.Minute

// eventually polls until ok returns true or an error.
func eventually(what string, ok func() (bool, error)) error {
	const interval = 50 * time.Millisecond
	err := wait.PollUntilContextTimeout(context.Background(), interval, waitTimeout, true, func(context.Context) (bool, error) {
		return ok()
	})
	if wait.Interrupted(err) {
		return fmt.Errorf("timed out waiting for %s: %w", what, err)
	}
	return err
}
