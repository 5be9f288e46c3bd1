// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"fmt"
	"testing"

	protectionv1beta1 "github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

func TestDroppedUsageStillOrdersDeletions(t *testing.T) {
	t.Parallel()
	for _, nested := range []bool{false, true} {
		t.Run(fmt.Sprint("nested=", nested), func(t *testing.T) {
			env := framework.Parallel(t)
			target := func(name string) map[string]any {
				return map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "resourceRef": map[string]any{"name": name}}
			}
			usageKind := protectionv1beta1.GroupVersion.WithKind("Usage")
			usage := scenario.NewResource(usageKind, "usage")
			usage.Spec = map[string]any{"of": target("cluster"), "by": target("release")}
			all := scenario.Resources{"cluster": scenario.NewResource(scenario.ConfigMapKind, "cluster"), "release": scenario.NewResource(scenario.ConfigMapKind, "release"), "usage": usage}
			if nested {
				child := scenario.NewResource(framework.AppKind, "child")
				child.Spec = framework.ComposedBy(scenario.ComposeScript(env, framework.AppKind, "child", scenario.Script{Resources: scenario.Resources{"release": all["release"]}}).Name)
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
			env.Reconcile(xr)
			env.Eventually("the cluster to outlive the release", env.Intact(cluster, uid))

			env.MergePatch(release, `{"metadata":{"finalizers":null}}`)
			env.Eventually("the cluster to be deleted", env.Gone(cluster))
		})
	}
}
