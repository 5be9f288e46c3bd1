// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package install

import (
	"path/filepath"
	"strings"
	"testing"

	ctrlclient "sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

// An uninstall can stop the RBAC manager before it has deleted the roles of the last XRD.
func TestUninstallLeavesNoRoleOfADeletedXRD(t *testing.T) {
	c := newTestCluster(t, "")
	installed, err := installation.Install(t.Context(), c.plane, filepath.Join(configDir, "default"))
	framework.Must(t, err)
	scheme, err := app.NewScheme()
	framework.Must(t, err)
	admin, err := ctrlclient.New(c.plane.AdminConfig(), ctrlclient.Options{Scheme: scheme})
	framework.Must(t, err)
	c.kubectl("delete", "validatingwebhookconfigurations", "--all") // the operator does not run

	// A blocking dependent keeps the XRD in foreground deletion.
	xrd := framework.XRD("Leftover", v1.ScopeNamespaced, framework.OpenSchema)
	framework.Must(t, admin.Create(t.Context(), xrd))
	c.kubectl("create", "configmap", "dependent")
	c.kubectl("patch", "configmap/dependent", "-p", `{"metadata": {"finalizers": ["example.org/hold"], "ownerReferences": [{
		"apiVersion": "apiextensions.crossplane.io/v1", "kind": "CompositeResourceDefinition",
		"name": "`+xrd.Name+`", "uid": "`+string(xrd.UID)+`", "blockOwnerDeletion": true}]}}`)
	roles := []string{
		"get", "clusterroles", "-l", "app.kubernetes.io/managed-by=crosswatch-rbac-manager",
		"-o", "jsonpath={range .items[*]}{.metadata.name}={.metadata.ownerReferences[*].name}{end}",
	}
	ownedByXRD := func(out string) bool { return strings.HasSuffix(out, "="+xrd.Name) }
	c.eventually(ownedByXRD, roles...)
	c.kubectl("delete", "xrd", xrd.Name, "--cascade=foreground", "--wait=false")
	c.eventually(func(out string) bool { return out != "" && !ownedByXRD(out) }, roles...)

	framework.Must(t, installed.StopRBACManager())
	c.kubectl("patch", "configmap/dependent", "-p", `{"metadata": {"finalizers": null}}`)
	c.eventually(equals(""), "get", "xrd", "-o", "name")
	c.kubectl("delete", "crd", "compositeresourcedefinitions.apiextensions.crossplane.io")
	c.eventually(equals(""), roles...)
}
