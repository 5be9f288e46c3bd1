// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package usage

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/autoready"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/templates"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

// All tests share one operator. A test that stops it must not call t.Parallel.
var (
	operator       *framework.Operator
	webhookAddress string
)

func TestMain(m *testing.M) {
	var servers []*functions.Server
	o := framework.DefaultOptions()
	o.Kustomizations = append(o.Kustomizations, "manifests")
	setStoreMode := o.Setup
	o.Setup = func(ctx context.Context, c *framework.Cluster) (err error) {
		if webhookAddress, err = controlplane.FreeAddress(ctx); err != nil {
			return err
		}
		for name, handler := range map[string]functions.Handler{
			"echo": echo, "function-go-templating": templates.Handle, "function-auto-ready": autoready.Handle,
		} {
			server, err := c.Serve(ctx, handler)
			if err != nil {
				return err
			}
			servers = append(servers, server)
			if _, err := c.RegisterFunction(ctx, name, server.Target()); err != nil {
				return err
			}
		}
		return errors.Join(setStoreMode(ctx, c), startOperator(ctx), installPlatform(ctx, c))
	}
	o.Teardown = func() error {
		operator.Stop()
		for _, server := range servers {
			server.Stop()
		}
		return nil
	}
	os.Exit(framework.Main(m, o))
}

func installPlatform(ctx context.Context, c *framework.Cluster) error {
	teams := framework.XRD("XTeam", v1.ScopeLegacyCluster, framework.OpenSchema)
	teams.Spec.ClaimNames = &extv1.CustomResourceDefinitionNames{Kind: "Team", Plural: "teams"}
	err := errors.Join(
		c.Admin.Create(ctx, teams),
		c.Admin.Create(ctx, installation.Composition(stackKind.GroupVersion().WithKind("XTeam"), framework.Step("echo", nil))),
		c.Admin.Create(ctx, framework.XRD(stackKind.Kind, v1.ScopeNamespaced, framework.OpenSchema)),
		c.Admin.Create(ctx, installation.Composition(stackKind, framework.Step("echo", nil))),
		c.Plane.ApplyKustomize(ctx, framework.Path("examples/platform")),
	)
	if err != nil {
		return err
	}
	for _, condition := range [][]string{
		{"--for=condition=Established", "xrd", "--all"},
		{"--for=condition=Offered", "xrd", teams.Name, "xshops.platform.example.org"},
		{"--for=jsonpath={.webhooks[0].failurePolicy}=Fail", "validatingwebhookconfiguration/crossplane-no-usages"},
	} {
		if _, err := c.Plane.Kubectl(ctx, append([]string{"wait", "--timeout=2m"}, condition...)...); err != nil {
			return err
		}
	}
	return c.Plane.RestartControllerManager(ctx)
}

// startOperator starts the shared operator. It retries only after hours, so every change that a
// test observes was caused by a watch event.
func startOperator(ctx context.Context, options ...framework.OperatorOption) error {
	cfg, err := framework.SharedCluster().OperatorConfig(ctx)
	if err != nil {
		return err
	}
	o := framework.OperatorOptions()
	o.FunctionRuntime = app.FunctionRuntimeExternal
	o.DefaultResponseTTL, o.RetryBaseDelay, o.RetryMaxDelay = 4*time.Hour, 4*time.Hour, 4*time.Hour
	o.WebhookBindAddress, o.WebhookURL = webhookAddress, "https://localhost"+webhookAddress[strings.LastIndex(webhookAddress, ":"):]
	for _, apply := range options {
		apply(&o, cfg)
	}
	operator = framework.RunOperator(cfg, o, func(format string, args ...any) { panic(fmt.Sprintf(format, args...)) })
	return nil
}

// echo composes the objects in the XR's spec.resources, named after their keys.
func echo(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp := respond.To(req)
	resources, _, _ := unstructured.NestedMap(respond.Observed(req), "spec", "resources")
	namespace, _, _ := unstructured.NestedString(respond.Observed(req), "spec", "claimRef", "namespace")
	for name, resource := range resources {
		obj := unstructured.Unstructured{Object: resource.(map[string]any)}
		obj.SetName(name)
		obj.SetNamespace(namespace)
		respond.Desire(rsp, name, obj.Object, fnv1.Ready_READY_TRUE)
	}
	value, _, _ := unstructured.NestedString(respond.Observed(req), "spec", "value")
	respond.Status(rsp, map[string]any{"value": value})
	return rsp, nil
}
