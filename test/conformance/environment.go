// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/scripted"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

// environment is a local control plane with an operator process and an in-process function.
type environment struct {
	plane    *controlplane.ControlPlane
	cleanups []func() error
}

// startEnvironment starts an environment. The caller must stop it even after an error.
func startEnvironment(ctx context.Context, o options) (*environment, error) {
	s := &environment{}
	dir, err := os.MkdirTemp("", "crosswatch-conformance-")
	if err != nil {
		return s, err
	}
	s.cleanups = append(s.cleanups, func() error { return os.RemoveAll(dir) })
	s.plane, err = controlplane.Start(ctx, controlplane.Config{ControllerManager: true})
	if err != nil {
		return s, err
	}
	s.cleanups = append(s.cleanups, s.plane.Stop)
	installed, err := installation.Install(ctx, s.plane, "config/default", "test/conformance/access")
	if err != nil {
		return s, err
	}
	server, err := functions.Start(scripted.Handle, functions.Options{})
	if err != nil {
		return s, err
	}
	s.cleanups = append(s.cleanups, func() error { server.Stop(); return nil })
	function := &pkgv1.Function{
		ObjectMeta: metav1.ObjectMeta{Name: o.function, Annotations: map[string]string{
			pkgv1.AnnotationRuntime: pkgv1.RuntimeDevelopment, pkgv1.AnnotationRuntimeDevelopmentTarget: server.Target(),
		}},
		Spec: pkgv1.FunctionSpec{PackageSpec: pkgv1.PackageSpec{Package: "registry.example.org/scripted:v1"}},
	}
	if err := installed.Admin.Create(ctx, function); err != nil {
		return s, err
	}
	return s, s.startOperator(ctx, installed, dir, o.operator)
}

func (env *environment) startOperator(ctx context.Context, installed *installation.Installation, dir, binary string) error {
	cfg, err := installed.OperatorConfig(ctx)
	if err != nil {
		return err
	}
	kubeconfig := filepath.Join(dir, "operator.kubeconfig")
	if err := env.plane.WriteKubeconfig(kubeconfig, cfg); err != nil {
		return err
	}
	// Usages need their webhook. Validation stays off, because cases check how controllers report
	// invalid objects.
	if _, err := env.plane.Kubectl(ctx, "delete", "validatingwebhookconfiguration", "crosswatch-validation"); err != nil {
		return err
	}
	webhooks, err := controlplane.FreeAddress(ctx)
	if err != nil {
		return err
	}
	_, port, err := net.SplitHostPort(webhooks)
	if err != nil {
		return err
	}
	log, err := os.Create(filepath.Join(dir, "operator.log"))
	if err != nil {
		return err
	}
	operator := exec.Command(binary, "--kubeconfig="+kubeconfig, "--deletion-grace-period=0", "--allow-development-functions", "--function-runtime=External", "--log-level=error",
		"--metrics-bind-address=0", "--health-probe-bind-address=0", "--webhook-bind-address="+webhooks, "--webhook-url=https://localhost:"+port)
	operator.Stdout, operator.Stderr = log, log
	if err := operator.Start(); err != nil {
		return errors.Join(fmt.Errorf("cannot start the operator, was it built? %w", err), log.Close())
	}
	env.cleanups = append(env.cleanups, func() error {
		err := operator.Process.Signal(syscall.SIGTERM)
		_ = operator.Wait() // the exit status is irrelevant
		return errors.Join(err, log.Close())
	})
	return nil
}

// stop runs the cleanups in reverse order.
func (env *environment) stop() error {
	var errs []error
	for i := len(env.cleanups) - 1; i >= 0; i-- {
		errs = append(errs, env.cleanups[i]())
	}
	return errors.Join(errs...)
}
