// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package install

import (
	"context"
	"os"
	"testing"

	"k8s.io/client-go/kubernetes"

	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
)

const (
	configDir = "../../../config"
	namespace = "crossplane-system"
	name      = "crosswatch"

	operatorUser = "system:serviceaccount:" + namespace + ":" + name
)

// All tests share a cluster on which config/default is installed.
var (
	plane  *controlplane.ControlPlane
	client kubernetes.Interface
)

func TestMain(m *testing.M) {
	os.Exit(framework.Main(m, framework.Options{
		ControlPlane: controlplane.Config{
			ControllerManager: true,
			// Enable the ServiceAccount admission plugin, which mounts tokens into pods.
			APIServerFlags: map[string][]string{"disable-admission-plugins": nil},
		},
		Setup: install,
	}))
}

// install uses client-side apply, like docs/start/install.md, so every object must fit in the
// last-applied-configuration annotation.
func install(ctx context.Context, c *framework.Cluster) error {
	plane = c.Plane
	var err error
	client, err = kubernetes.NewForConfig(plane.AdminConfig())
	if err != nil {
		return err
	}
	if _, err := plane.Kubectl(ctx, "apply", "-k", configDir+"/default"); err != nil {
		return err
	}
	_, err = plane.Kubectl(ctx, "wait", "--for=condition=Established", "--timeout=2m", "crd", "--all")
	return err
}
