// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package integration

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/usagetest"
)

// waitOrderingWarning waits until a dry run of the deletion succeeds, and warns about Usages with the
// remedy. If that is empty, it must not warn.
func waitOrderingWarning(f usagetest.Fixture, remedy, resource, name string, flags ...string) {
	f.T.Helper()
	f.Eventually("the remedy "+remedy, func() (bool, string) {
		output, err := f.Cluster.Plane.KubectlCombinedOutput(f.T.Context(),
			append([]string{"delete", resource + "." + framework.Group, name, "-n", f.Namespace, "--dry-run=server"}, flags...)...)
		return err == nil && strings.Contains(output, remedy) && strings.Contains(output, "ignores 1 composed Usage") == (remedy != ""), output
	})
}

func TestBackgroundDeletionWarnsOfIgnoredUsages(t *testing.T) {
	f := newUsageFixture(t)
	composition := f.Compose(framework.AppKind, "echo", usagetest.Echo)
	const remedy = "set spec.deletionPolicy: Foreground in the Composition"
	// The nested XR's Usage, which is between two ConfigMaps, holds and must not be counted.
	s := f.AddStack(framework.AppKind, composition, `resources: {
  nested: {apiVersion: e2e.crosswatch.io/v1, kind: App, `+usagetest.XRSpec(composition, usagetest.StackResources(usagetest.Sibling("b")))+`},
  data: {apiVersion: v1, kind: ConfigMap},
  outer: {apiVersion: protection.crossplane.io/v1beta1, kind: Usage, spec: {replayDeletion: true,
    of: {apiVersion: v1, kind: ConfigMap, resourceRef: {name: data}}, by: {apiVersion: e2e.crosswatch.io/v1, kind: App, resourceRef: {name: nested}}}}}`)
	f.WaitAvailable(f.Object(usagetest.Kind, "outer"))
	waitOrderingWarning(f, remedy, "apps", "xr")
	waitOrderingWarning(f, "", "apps", "xr", "--cascade=foreground")
	waitOrderingWarning(f, "", "apps", "xr", "--cascade=orphan")
	waitOrderingWarning(f, "", "apps", "nested")

	for _, step := range []struct{ policy, remedy string }{{"Foreground", ""}, {"Pipeline", ""}, {"Background", remedy}} {
		f.MergePatch(&v1.Composition{ObjectMeta: metav1.ObjectMeta{Name: composition}}, `{"spec":{"deletionPolicy":%q}}`, step.policy)
		f.Eventually("the record", f.HasField(s.XR, step.policy, "status", "crossplane", "deletionPolicy"))
		waitOrderingWarning(f, step.remedy, "apps", "xr")
	}

	// The warning is true: the used object goes while a resource of its user remains.
	f.Patch(s.B, usagetest.Hold)
	f.Must(f.Client.Delete(t.Context(), s.XR))
	f.WaitDeleted(f.Object(usagetest.ConfigMapKind, "data"))
	f.Patch(s.B, usagetest.Release)
}

func TestIgnoredUsagesOfLegacyXRsHaveTheirOwnRemedies(t *testing.T) {
	f := newUsageFixture(t)
	claim := f.Add(framework.TeamKind, "team", "spec: {compositionRef: {name: %s}, %s}",
		f.Compose(framework.XTeamKind, "echo", usagetest.Echo), usagetest.StackResources(usagetest.Ref(f.Object(framework.TeamKind, "team"))))
	usage := f.Object(usagetest.Kind, "usage")
	f.WaitAvailable(usage, claim)
	waitOrderingWarning(f, "compositeDeletePolicy: Foreground", "teams", "team", "--cascade=foreground")
	f.Patch(claim, "spec: {compositeDeletePolicy: Foreground}")
	waitOrderingWarning(f, "", "teams", "team")

	xr := metav1.GetControllerOf(f.Get(usage)).Name
	f.Patch(claim, "spec: {resources: {usage: {spec: {by: {kind: XTeam, resourceRef: {name: %s}}}}}}", xr)
	waitOrderingWarning(f, "delete with --cascade=foreground\n", "xteams", xr)
	f.Delete(claim)
}
