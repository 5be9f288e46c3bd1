// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	protectionv1beta1 "github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

func TestDroppedUsageStillOrdersDeletions(t *testing.T) {
	label.Mark(t, label.Safety)
	t.Parallel()
	// parent is the kind of the composed resource above the release, and xr that of the XR that composes the release.
	for name, tc := range map[string]struct{ parent, xr schema.GroupVersionKind }{
		"Sibling":     {},
		"NestedXR":    {parent: framework.AppKind, xr: framework.AppKind},
		"NestedClaim": {parent: framework.TeamKind, xr: framework.XTeamKind},
	} {
		t.Run(name, func(t *testing.T) {
			env := framework.Parallel(t)
			target := func(name string) map[string]any {
				return map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "resourceRef": map[string]any{"name": name}}
			}
			usageKind := protectionv1beta1.GroupVersion.WithKind("Usage")
			usage := scenario.NewResource(usageKind, "usage")
			usage.Spec = map[string]any{"of": target("cluster"), "by": target("release")}
			all := scenario.Resources{"cluster": scenario.NewResource(scenario.ConfigMapKind, "cluster"), "release": scenario.NewResource(scenario.ConfigMapKind, "release"), "usage": usage}
			nested := !tc.parent.Empty()
			if nested {
				inner := scenario.ComposeScript(env, tc.xr, "child", scenario.Script{Resources: scenario.Resources{"release": all["release"]}})
				child := scenario.NewResource(tc.parent, "child")
				child.Spec = framework.ComposedBy(inner.Name)
				if tc.parent == framework.TeamKind {
					child.Spec = map[string]any{"compositionRef": map[string]any{"name": inner.Name}}
				}
				all["release"] = child
			}
			composition := scenario.ComposeScript(env, framework.AppKind, "stack", scenario.Script{Resources: all})
			xr := env.CreateXR(framework.AppKind, "xr", framework.ComposedBy(composition.Name))
			cluster, release := env.Object(scenario.ConfigMapKind, "cluster"), env.Object(scenario.ConfigMapKind, "release")
			env.WaitCondition(env.Object(usageKind, "usage"), "Ready", "True", "Available")
			uid := env.WaitUID(cluster)
			env.MergePatch(release, `{"metadata":{"finalizers":["example.org/uninstall"]}}`)

			scenario.EditScript(env, composition, scenario.Script{})
			env.Eventually("the release to be terminating", env.Deleting(release))
			env.WaitCondition(env.Object(usageKind, "usage"), "Ready", "False", "Deleting")
			if nested {
				// The garbage collector does not always keep the parent until the release is gone.
				child := env.Object(tc.parent, "child")
				env.Must(client.IgnoreNotFound(env.Client.Patch(t.Context(), child, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`)))))
				env.Eventually("the parent to be gone", env.Gone(child))
				env.Settle()
			}
			env.Reconcile(xr)
			env.Settle()
			env.Consistently("the Usage waits", 0, env.HasField(env.Object(usageKind, "usage"), "xr", "metadata", "labels", v1.LabelComposite))
			env.Consistently("the cluster outlives the release", 0, env.Intact(cluster, uid))

			env.MergePatch(release, `{"metadata":{"finalizers":null}}`)
			env.Eventually("the cluster to be deleted", env.Gone(cluster))
		})
	}
}
