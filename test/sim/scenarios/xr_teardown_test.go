// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"testing"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
	"github.com/crosswatch-io/crosswatch/test/framework/teardowntest"
	"github.com/crosswatch-io/crosswatch/test/framework/usagetest"
)

func TestPipelineTeardownReportsANameThatIsTaken(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		f := teardowntest.New(t, v1.DeletionPipeline, "0s")
		app, data := f.AddApp(teardowntest.DataResource)
		taken := f.Add(usagetest.ConfigMapKind, "backup", "data: {}")
		f.Must(f.Client.Delete(t.Context(), app))
		f.WaitCondition(app, "Ready", "False", "Deleting")
		f.Patch(app, "spec: {resources: {backup: {apiVersion: v1, kind: ConfigMap}}}")
		f.WaitSyncError(app, "a deleting XR adopts nothing")
		f.Patch(app, "spec: {resources: null}")
		f.WaitDeleted(app, data)
		f.WaitOwners(taken)
		f.AssertIntact(taken)
	})
}

func TestManagedResourceKeepsItsDependentsUntilItIsGone(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		policy                   v1.DeletionPolicy
		nested, deleted, omitted bool
	}{
		"Foreground": {policy: v1.DeletionForeground, deleted: true},
		"Nested":     {policy: v1.DeletionForeground, deleted: true, nested: true},
		"Pipeline":   {policy: v1.DeletionPipeline, deleted: true, omitted: true},
		"Omitted":    {omitted: true},
	} {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				f := teardowntest.New(t, tc.policy, "0s")
				kind := scenario.PrivateKind(f.Env, "provider", "Grant", extv1.NamespaceScoped)
				resources := "resources: {managed: {apiVersion: " + kind.GroupVersion().String() + ", kind: Grant, spec: {forProvider: {size: s}}}}"
				if tc.nested {
					resources = "resources: {nested: {apiVersion: e2e.crosswatch.io/v1, kind: App, " + usagetest.XRSpec(f.Composition.Name, resources) + "}}"
				}
				app, managed := f.Add(framework.AppKind, "xr", "%s", usagetest.XRSpec(f.Composition.Name, resources)), f.Object(kind, "managed")
				f.WaitUID(managed)
				f.Patch(managed, usagetest.Hold)
				usage := f.Object(usagetest.ConfigMapKind, "provider-config-usage")
				usage.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(managed, kind)})
				f.Create(usage)

				if tc.deleted {
					f.Must(f.Client.Delete(t.Context(), app))
				}
				if tc.omitted {
					f.Patch(app, "spec: {resources: null}")
				}
				f.WaitTerminating(managed)
				// The garbage collector removes this finalizer only after it has deleted the dependents.
				if xr.New(f.Get(managed), false).HasFinalizer(metav1.FinalizerDeleteDependents) {
					t.Error("the managed resource was deleted with foreground propagation")
				}
				f.AssertIntact(usage)
				f.Patch(managed, usagetest.Release)
				f.WaitDeleted(managed)
			})
		})
	}
}
