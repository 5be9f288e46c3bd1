// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"testing"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
	"github.com/crosswatch-io/crosswatch/test/framework/nameserver"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

// The XR and claim kinds of a shared operator. They have OpenSchema, and exist before the garbage
// collector starts, which takes up to 30 seconds to discover a later kind.
var (
	AppKind        = schema.GroupVersionKind{Group: Group, Version: "v1", Kind: "App"}        // namespaced
	ClusterAppKind = schema.GroupVersionKind{Group: Group, Version: "v1", Kind: "ClusterApp"} // cluster-scoped
	XTeamKind      = schema.GroupVersionKind{Group: Group, Version: "v1", Kind: "XTeam"}      // LegacyCluster
	TeamKind       = schema.GroupVersionKind{Group: Group, Version: "v1", Kind: "Team"}       // the claim of XTeam
	// RestorableKind is like AppKind, for tests that call Env.ApproveRestore. An approval reconciles
	// all XRs of its kind, which could hide a missed event in another test.
	RestorableKind = schema.GroupVersionKind{Group: Group, Version: "v1", Kind: "Restorable"}
)

// GracePeriod is the shipped deletion grace period.
var GracePeriod = app.NewOptions().DeletionGracePeriod

// SharedOperator is one operator for all tests of a package. It has the shipped defaults, RBAC and
// admission webhooks, and installs each test's Functions from a registry.
type SharedOperator struct {
	// Proxy forwards all of the operator's requests. A parallel test may disturb only the requests
	// for its own objects and kinds.
	Proxy *faults.Proxy

	options   app.Options
	running   *Operator
	dir       string
	functions *registry.Registry
	names     *nameserver.Server
}

// SharedOperatorOptions is DefaultOptions with a SharedOperator. setup, if not nil, runs after the
// operator has started and before the garbage collector discovers the kinds.
func SharedOperatorOptions(setup func(context.Context, *Cluster) error) Options {
	o := DefaultOptions()
	setStore, s := o.Setup, &SharedOperator{}
	o.Setup = func(ctx context.Context, c *Cluster) error {
		c.Operator = s
		for _, step := range []func(context.Context, *Cluster) error{setStore, s.start, defineSharedKinds, setup} {
			if step == nil {
				continue
			}
			if err := step(ctx, c); err != nil {
				return err
			}
		}
		return c.Plane.RestartControllerManager(ctx)
	}
	o.Teardown = s.stop
	return o
}

// Parallel marks the test as parallel and creates its namespace.
func Parallel(t *testing.T) *Env {
	t.Helper()
	t.Parallel()
	return New(t)
}

// start starts the operator. Its options differ from the defaults only in addresses, the trusted
// registry CA and the log level.
func (s *SharedOperator) start(ctx context.Context, c *Cluster) (err error) {
	// The operator issues its own certificates.
	if err := c.RemoveClientSecret(ctx); err != nil {
		return err
	}
	o := app.NewOptions()
	o.HealthProbeBindAddress, o.LogLevel = "0", app.LogLevelError
	if o.WebhookBindAddress, err = controlplane.FreeAddress(ctx); err != nil {
		return err
	}
	_, port, err := net.SplitHostPort(o.WebhookBindAddress)
	if err != nil {
		return err
	}
	o.WebhookURL = "https://localhost:" + port
	if s.dir, err = os.MkdirTemp("", "crosswatch-registry-"); err != nil {
		return err
	}
	if o.Registry.CABundlePath, err = registry.WriteCA(s.dir); err != nil {
		return err
	}
	if s.functions, err = registry.Start(registry.Options{}); err != nil {
		return err
	}
	if s.names, err = nameserver.Listen(); err != nil {
		return err
	}
	cfg, err := c.OperatorConfig(ctx)
	if err != nil {
		return err
	}
	if s.Proxy, err = faults.Start(cfg, 1); err != nil {
		return err
	}
	s.options = o
	s.Restart()
	return nil
}

// Restart stops the operator and starts a new one. No parallel test may be running.
func (s *SharedOperator) Restart() { s.RestartAfter(func() {}) }

// RestartAfter is like Restart, and calls during while no operator runs.
func (s *SharedOperator) RestartAfter(during func()) {
	if s.running != nil {
		s.running.Stop()
	}
	// Later tests need the operator, even if during stops this one.
	defer s.run()
	during()
}

func (s *SharedOperator) run() {
	s.running = RunOperator(s.Proxy.Config(), s.options, func(format string, args ...any) { panic(fmt.Sprintf(format, args...)) })
}

func (s *SharedOperator) stop() error {
	s.running.Stop()
	s.names.Close()
	s.functions.Close()
	return errors.Join(s.Proxy.Stop(), os.RemoveAll(s.dir))
}

func defineSharedKinds(ctx context.Context, c *Cluster) error {
	teams := XRD(XTeamKind.Kind, v1.ScopeLegacyCluster, OpenSchema)
	teams.Spec.ClaimNames = &extv1.CustomResourceDefinitionNames{Kind: TeamKind.Kind, Plural: "teams"}
	err := errors.Join(
		c.Admin.Create(ctx, teams),
		c.Admin.Create(ctx, XRD(AppKind.Kind, v1.ScopeNamespaced, OpenSchema)),
		c.Admin.Create(ctx, XRD(RestorableKind.Kind, v1.ScopeNamespaced, OpenSchema)),
		c.Admin.Create(ctx, XRD(ClusterAppKind.Kind, v1.ScopeCluster, OpenSchema)),
	)
	if err != nil {
		return err
	}
	for _, condition := range [][]string{
		{"--for=condition=Established", "xrd", "--all"},
		{"--for=condition=Offered", "xrd", teams.Name},
		{"--for=jsonpath={.webhooks[0].failurePolicy}=Fail", "validatingwebhookconfiguration/crossplane-no-usages"},
	} {
		if _, err := c.Plane.Kubectl(ctx, append([]string{"wait", "--timeout=2m"}, condition...)...); err != nil {
			return err
		}
	}
	return nil
}
