// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package plugin

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/crosswatch-io/crosswatch/internal/plugin/cli"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/rehearsal"
)

const (
	// withoutVolume drops the volume of App steady, and keeps its other resources.
	withoutVolume = `
apiVersion: shop.example.org/v1
kind: App
metadata: {name: steady, namespace: shop}
spec:
  crossplane: {compositionUpdatePolicy: Manual}
  value: steady
  resources:
    settings: {apiVersion: v1, kind: ConfigMap}
    child: {apiVersion: shop.example.org/v1, kind: App, metadata: {name: nested}, spec: {resources: {settings: {apiVersion: v1, kind: ConfigMap}}}}`
	// withRename gives a named object another resource name.
	withRename = `
apiVersion: shop.example.org/v1
kind: App
metadata: {name: edited, namespace: shop}
spec:
  resources:
    changed: {apiVersion: v1, kind: ConfigMap, metadata: {name: changed}, data: {size: small, stale: "true"}}
    renamed: {apiVersion: v1, kind: ConfigMap, metadata: {name: dropped}}`
	withoutPersistence = `
apiVersion: shop.example.org/v1
kind: App
metadata: {name: chart, namespace: shop}
spec: {resources: {db: {apiVersion: helm.m.crossplane.io/v1beta1, kind: Release, spec: {forProvider: {values: {replicas: 1}}}}}}`
	withoutResourcesField = `
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata: {name: apps.shop.example.org}
spec:
  group: shop.example.org
  scope: Namespaced
  names: {kind: App, plural: apps}
  versions:
  - name: v1
    served: true
    referenceable: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec: {type: object, properties: {secretNamespace: {type: string}, value: {type: string}}}
          status: {type: object, properties: {value: {type: string}}}`
	withToken       = `{apiVersion: v1, kind: Secret, metadata: {name: token, namespace: shop}, stringData: {token: password-first}}`
	withForeignSpy  = `{apiVersion: shop.example.org/v1, kind: App, metadata: {name: spy, namespace: shop}, spec: {secretNamespace: default}}`
	withNewRevision = `{apiVersion: apiextensions.crossplane.io/v1, kind: Composition, metadata: {name: apps},
  spec: {compositeTypeRef: {apiVersion: shop.example.org/v1, kind: App}, mode: Pipeline, pipeline: [{step: renamed, functionRef: {name: render}}]}}`
)

// authorizeCrossplane grants all permissions to the Deployment that stands in for Crossplane.
func (c *rehearsalCluster) authorizeCrossplane() {
	c.t.Helper()
	c.kubectl("create", "clusterrolebinding", "stand-in", "--clusterrole=cluster-admin", "--serviceaccount", installation.Namespace+":default")
	c.eventually("get", "nodes", "--as=system:serviceaccount:"+installation.Namespace+":default")
}

// TestDiffPredictsEitherEngine previews the same changes for both engines. TestDiffPredictsCrossplane, in test/e2e/interop,
// compares the predictions for Crossplane with the real one.
func TestDiffPredictsEitherEngine(t *testing.T) { //nolint:tparallel // The engine changes between the subtests.
	label.Mark(t, label.Safety)
	t.Parallel()
	c := startRehearsalCluster(t)
	operator := c.startOperator()
	c.eventually("apply", "-f", "testdata/rehearsal.yaml", "-f", "testdata/helm.yaml", "-f", "testdata/sample/provider.yaml")
	c.eventually("apply", "-k", "testdata/sample/main/platform")
	c.eventually("wait", "--for=condition=Ready", "--timeout=20s", "-n", "shop", "apps,databases", "--all")
	c.eventually("wait", "--for=condition=Ready", "--timeout=20s", "-n", "shop", "app/nested")
	c.eventually("create", "-f", "testdata/rollout-policy.yaml")
	c.eventually("wait", "--for=jsonpath={.status.phase}=Complete", "--timeout=20s", "rolloutpolicy/apps")
	r := newPluginRunner(t, c.plane, "shop")
	diff := func(manifest string, code int, want ...string) string {
		t.Helper()
		r.stdin = "---\n" + manifest
		return r.expect("diff -f -", code, want...)
	}

	r.expect("diff -f testdata/rehearsal.yaml", cli.ExitOK, "0 removed, 0 added, 0 modified")
	diff(withoutVolume, cli.ExitDestructive, "would be held (Protected)")
	diff(withoutPersistence, cli.ExitDestructive, "by App/chart (shop); loses the keys persistence;", "1 would lose values")
	diff(withRename, cli.ExitOK, "Summary: 0 removed, 0 added, 2 modified")
	diff(withoutResourcesField, cli.ExitFailure, "the operator keeps the present CRD")
	diff(withForeignSpy, cli.ExitFailure, "requirableFrom: Cluster")
	diff(withNewRevision, cli.ExitOK, "Skipped: pinned")
	r.expect("diff --delete app/steady", cli.ExitDestructive, "would be denied")

	t.Run("the shipped role previews Crosswatch", c.checkShippedRole)

	operator.Stop()
	c.kubectl("delete", "validatingadmissionpolicybindings,validatingwebhookconfigurations", "--all")
	c.eventually("create", "deployment", "-n", "default", "tenant", "--image=tenant", "--", "core", "start")
	c.eventually("create", "deployment", "-n", installation.Namespace, "crossplane", "--image=crossplane", "--", "core", "start")
	c.serveKubelet()
	c.setEndpoint("dns:///render.crossplane-system:9443")
	// The XRs have yet to repair the ConfigMaps, and to create a new one. Those writes do not belong to any change.
	c.patch("configmap/changed", `{"data":{"size":"drifted"}}`)
	c.patch("app/spy", `{"spec":{"resources":{"new":{"apiVersion":"v1","kind":"ConfigMap","data":{"size":"small"}}}}}`)
	before := c.snapshot()

	diff(withoutVolume, cli.ExitFailure, "Verdict: fails, destructive\n", "Crossplane is forbidden to", "rbac.crossplane.io/aggregate-to-crossplane=true")
	c.authorizeCrossplane()
	r.checkDiffSamples()
	diff(withoutVolume, cli.ExitDestructive, "by App/steady (shop); destroys it; resource \"data\"\n", "Crossplane would destroy: 1 PersistentVolumeClaim.")
	diff(withoutPersistence, cli.ExitDestructive, "by App/chart (shop); loses the keys persistence;", "1 would lose values")
	diff(withRename, cli.ExitDestructive, "--- ConfigMap/dropped (shop)", "+++ ConfigMap/dropped (shop)", "Summary: 1 removed, 1 added, 1 modified")
	diff(withoutResourcesField, cli.ExitDestructive, "the new schema erases spec.resources", "1 PersistentVolumeClaim", "~~~ App/edited (shop), proposed")
	diff(withForeignSpy, cli.ExitOK, "0 failed")
	diff(withNewRevision, cli.ExitOK, "Summary: 0 removed, 0 added, 1 modified")
	out := diff(withToken, cli.ExitOK, "Found the dependencies of 15 of 15 XRs", "Summary: 0 removed, 1 added, 0 modified. XRs: 0 changed, 1 unchanged")
	if strings.Contains(out, "password-first") {
		t.Errorf("the output contains a Secret's value:\n%s", out)
	}
	r.expect("diff --delete app/steady -o markdown", cli.ExitDestructive, "Verdict: destructive", "Crossplane would destroy: 2 ConfigMap, 1 PersistentVolumeClaim.")
	report := &rehearsal.Report{}
	framework.Must(t, json.Unmarshal([]byte(r.expect("diff --delete xrd/xdatabases.shop.example.org -o json", cli.ExitDestructive, `"crossplane": true`)), report))
	if removed := slices.Collect(maps.Keys(report.Changes())); !slices.Contains(removed, "Database/orders (shop)") || !slices.Contains(removed, "XDatabase/orders-xr") {
		t.Errorf("got the changes %q, want the XRD's claims and XRs", removed)
	}

	t.Run("the shipped role previews Crossplane", c.checkShippedRole)
	t.Run("the guide's first step finds a broken setup", c.checkSetupStep)
	t.Run("the guide's issuer can request a token", c.checkIssuer)
	t.Run("missing permissions are named together", c.checkMissingPermissions)

	framework.Must(t, rehearsal.VerifyAudit(c.audit))
	if diff := cmp.Diff(before, c.snapshot()); diff != "" {
		t.Errorf("the previews changed the cluster (-before +after):\n%s", diff)
	}

	t.Log("Crossplane abandons a resource whose kind or address changes, and deletes one that has no controller.")
	withOtherKind := strings.Replace(withRename, "renamed: {apiVersion: v1, kind: ConfigMap", "dropped: {apiVersion: v1, kind: Secret", 1)
	diff(withOtherKind, cli.ExitDestructive, "ConfigMap/dropped (shop) stays until the XR is deleted", "Summary: 0 removed")
	c.kubectl("annotate", "-n", "shop", "releases", "--all", "crossplane.io/external-name=orders")
	withOtherName := strings.NewReplacer(
		"kind: Release,", "kind: Release, metadata: {annotations: {crossplane.io/external-name: sales}},",
		"replicas: 1", "replicas: 1, persistence: {size: 1Gi}",
	).Replace(withoutPersistence)
	diff(withOtherName, cli.ExitDestructive, `the external name changes from "orders" to "sales"`)
	c.patch("configmap/dropped", `{"metadata":{"ownerReferences":null}}`)
	diff(withRename, cli.ExitDestructive, "--- ConfigMap/dropped (shop)")
}
