// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/test/bench/comparison"
	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

// localPlatform runs the operator, the functions and the example provider as child processes.
type localPlatform struct {
	*platformRun

	local    *environment
	children []*process
}

// measureLocalPlatform measures a build on a new control plane.
func measureLocalPlatform(ctx context.Context, o platformOptions, name string, b build) (_ *comparison.Result, err error) {
	version, versionErr := exec.CommandContext(ctx, b.path, "--version").Output()
	_, providerErr := exec.LookPath(o.provider)
	if err := errors.Join(versionErr, providerErr); err != nil {
		return nil, fmt.Errorf("cannot run the operator and the provider: %w", err)
	}
	env, err := newEnvironment(ctx, auditedPlane)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, env.close()) }()
	o.auditLog = env.audit.Path
	r, err := newPlatformRun(o, env.Plane.AdminConfig())
	if err != nil {
		return nil, err
	}
	r.result.Engine, r.result.Version = name, strings.TrimSpace(string(version))
	l := &localPlatform{platformRun: r, local: env}
	defer func() { err = l.stopChildren(err) }()
	if err := env.WriteFunctionCertificates(env.dir); err != nil {
		return nil, err
	}
	for _, function := range platformFunctions {
		if err := l.startFunction(ctx, function); err != nil {
			return nil, fmt.Errorf("cannot start %s: %w", function, err)
		}
	}
	if err := l.startProvider(ctx); err != nil {
		return nil, fmt.Errorf("cannot start the provider: %w", err)
	}
	if err := l.startEngine(ctx, b); err != nil {
		return nil, fmt.Errorf("cannot start the operator: %w", err)
	}
	return r.result, r.measure(ctx, "example")
}

func (l *localPlatform) startChild(name, program string, args ...string) (*process, error) {
	p, err := startProcess(filepath.Join(l.local.dir, name+".log"), program, args...)
	if err == nil {
		l.children = append(l.children, p)
	}
	return p, err
}

// stopChildren returns the failure, if any, with the logs of the children.
func (l *localPlatform) stopChildren(failure error) error {
	for _, p := range slices.Backward(l.children) {
		if tail := p.logTail(); failure != nil && tail != "" {
			failure = fmt.Errorf("%w\n%s ends with:\n%s", failure, filepath.Base(p.log.Name()), tail)
		}
		_ = p.stop() // does not affect the results
	}
	return failure
}

func (l *localPlatform) startFunction(ctx context.Context, name string) error {
	self, selfErr := os.Executable()
	address, addressErr := controlplane.FreeAddress(ctx)
	metricsAddress, metricsErr := controlplane.FreeAddress(ctx)
	if err := errors.Join(selfErr, addressErr, metricsErr); err != nil {
		return err
	}
	if _, err := l.startChild(name, self, stepCommand, name, l.local.dir, address, metricsAddress); err != nil {
		return err
	}
	l.functions = append(l.functions, func(ctx context.Context) (metrics, error) {
		return httpGet(ctx, http.DefaultClient, "http://"+metricsAddress+"/metrics")
	})
	_, err := l.local.RegisterFunction(ctx, name, address)
	return err
}

func (l *localPlatform) startProvider(ctx context.Context) error {
	contents, contentsErr := readManifests("examples/packages/manifests/provider.yaml")
	address, addressErr := controlplane.FreeAddress(ctx)
	if err := errors.Join(contentsErr, addressErr); err != nil {
		return err
	}
	crds := slices.DeleteFunc(contents, func(obj *unstructured.Unstructured) bool { return obj.GetKind() != "CustomResourceDefinition" })
	if err := l.createObjects(ctx, crds...); err != nil {
		return err
	}
	if err := l.createFile(ctx, "test/bench/testdata/provider-example.yaml", "ROOT", filepath.Join(l.local.dir, "buckets")); err != nil {
		return err
	}
	_, err := l.startChild("provider", "env", "PROVIDER_NAME=provider", "POD_NAMESPACE="+installation.Namespace,
		"LISTEN_ADDRESS="+address, "WEBHOOK_TLS_CERT_DIR="+l.local.dir,
		l.provider, "--kubeconfig="+l.local.Plane.Kubeconfig(), "--creation-time=1s")
	return err
}

// startEngine starts the operator. Unlike the other benchmarks, it does not extend response TTLs.
func (l *localPlatform) startEngine(ctx context.Context, b build) error {
	cfg, err := l.local.OperatorConfig(ctx)
	if err != nil {
		return err
	}
	kubeconfig := filepath.Join(l.local.dir, "operator.kubeconfig")
	metricsAddress, metricsErr := controlplane.FreeAddress(ctx)
	pprofAddress, pprofErr := controlplane.FreeAddress(ctx)
	client, clientErr := rest.HTTPClientFor(&rest.Config{
		BearerToken: cfg.BearerToken, Timeout: waitTimeout, DisableCompression: true,
		TLSClientConfig: rest.TLSClientConfig{Insecure: true}, // the certificate is self-signed
	})
	if err := errors.Join(metricsErr, pprofErr, clientErr, l.local.Plane.WriteKubeconfig(kubeconfig, cfg)); err != nil {
		return err
	}
	p, err := l.startChild("operator", b.path, "--kubeconfig="+kubeconfig, "--namespace="+installation.Namespace,
		"--leader-elect", "--package-manager=External", "--health-probe-bind-address=0",
		"--metrics-bind-address="+metricsAddress, "--pprof-bind-address="+pprofAddress)
	if err != nil {
		return err
	}
	l.serviceAccount = installation.ServiceAccount
	l.engine = &monitoredOperator{
		process: p, build: b, client: client, profiles: l.profiles,
		metricsURL: "https://" + metricsAddress + "/metrics", pprofURL: "http://" + pprofAddress + "/debug/pprof/",
	}
	return l.engine.waitIdle(ctx)
}
