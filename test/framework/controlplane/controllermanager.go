// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package controlplane

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

// StartControllerManager adds kube-controller-manager to a control plane that started without
// Config.ControllerManager. The binary does not have to exist before this call.
func (c *ControlPlane) StartControllerManager(ctx context.Context) error {
	found, err := findBinaries(true)
	if err != nil {
		return fmt.Errorf("cannot start kube-controller-manager: %w", err)
	}
	c.binaries.controllerManager, err = c.guard.launcher(found.controllerManager, "")
	if err != nil {
		return err
	}
	return c.runControllerManager(ctx)
}

// runControllerManager starts the controllers that tests need and waits until they are ready.
func (c *ControlPlane) runControllerManager(ctx context.Context) error {
	// Admission recognizes the garbage collector by this user name.
	user, err := c.servers.AddUser(envtest.User{Name: "system:kube-controller-manager", Groups: []string{"system:masters"}}, nil)
	if err != nil {
		return fmt.Errorf("cannot create kube-controller-manager's certificate: %w", err)
	}
	kubeconfig := filepath.Join(c.dir, "controller-manager.kubeconfig")
	if err := c.WriteKubeconfig(kubeconfig, user.Config()); err != nil {
		return err
	}
	manager, err := startProcess(c.dir, c.binaries.controllerManager,
		"--controllers=garbage-collector-controller,namespace-controller,"+
			"clusterrole-aggregation-controller,serviceaccount-controller",
		"--kubeconfig="+kubeconfig,
		"--leader-elect=false",
		"--secure-port=0",
		"--kube-api-qps=1000",
		"--kube-api-burst=2000",
	)
	if err != nil {
		return err
	}
	c.manager = manager
	return c.waitForControllerManager(ctx)
}

func (c *ControlPlane) waitForControllerManager(ctx context.Context) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	try := func(ctx context.Context) error {
		if err := c.manager.checkRunning(); err != nil {
			cancel(err)
		}
		return c.checkControllers(ctx)
	}
	if err := poll(ctx, "kube-controller-manager's controllers", try); err != nil {
		return errors.Join(err, context.Cause(ctx))
	}
	return nil
}

// checkControllers returns an error until the default ServiceAccount exists and the "view"
// ClusterRole is aggregated.
func (c *ControlPlane) checkControllers(ctx context.Context) error {
	if _, err := c.client.CoreV1().ServiceAccounts(metav1.NamespaceDefault).Get(ctx, "default", metav1.GetOptions{}); err != nil {
		return err
	}
	role, err := c.client.RbacV1().ClusterRoles().Get(ctx, "view", metav1.GetOptions{})
	if err != nil {
		return err
	}
	if len(role.Rules) == 0 {
		return errors.New("cluster role \"view\" has no rules yet")
	}
	return nil
}

// RestartControllerManager makes the garbage collector discover new kinds immediately. Otherwise,
// cascading and foreground deletion of a new kind can stall for up to 30 seconds.
func (c *ControlPlane) RestartControllerManager(ctx context.Context) error {
	if c.manager == nil {
		return errors.New("cannot restart kube-controller-manager: it was not started: set Config.ControllerManager")
	}
	if err := c.manager.stop(); err != nil {
		return fmt.Errorf("cannot restart kube-controller-manager: %w", err)
	}
	return c.runControllerManager(ctx)
}

// StopControllerManager stops the garbage collector and role aggregation until
// RestartControllerManager is called. Config.ControllerManager must be set.
func (c *ControlPlane) StopControllerManager() error { return c.manager.stop() }
