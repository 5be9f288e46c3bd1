// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

func TestPausedXRIsNotFinalized(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env, _ := scenario.NewApp(t, "from-spec", framework.FromSpecFunction)
		xr := env.CreateXR(framework.AppKind, "xr", nil)
		env.WaitReady(xr)
		// The operator first sees the XR when it is both paused and deleted, so the condition proves
		// that it has reconciled the deletion.
		env.Cluster.Operator.RestartAfter(func() {
			env.MergePatch(xr, `{"metadata":{"annotations":{%q:"true"}}}`, v1.AnnotationPaused)
			env.Must(env.Client.Delete(t.Context(), xr))
		})
		env.WaitCondition(xr, "Synced", "False", "ReconcilePaused")

		env.MergePatch(xr, `{"metadata":{"annotations":{%q:"false"}}}`, v1.AnnotationPaused)
		env.Eventually("the XR to be deleted", env.HasField(xr, nil, "metadata", "uid"))
	})
}

// waitComposedConfigMaps waits for exactly these ConfigMaps.
func waitComposedConfigMaps(env *framework.Env, want map[string][]string) {
	env.T.Helper()
	env.Eventually("the composed resources (-want +got)", func() (bool, string) {
		diff := cmp.Diff(want, env.ComposedConfigMaps())
		return diff == "", diff
	})
}

func TestReplacedXRFindsItsResources(t *testing.T) {
	label.Mark(t, label.Long)
	for name, restart := range map[string]bool{"WhileRunning": false, "WhileStopped": true} {
		t.Run(name, func(t *testing.T) {
			framework.ExclusiveScenario(t, func(t *testing.T) {
				env := framework.New(t)
				env.ServeFunction("from-spec", framework.FromSpecFunction)
				// The XR loses its Composition reference, so its kind must have only one Composition.
				kind := env.DefineKind("Replaced" + name)
				env.CreateComposition(kind, framework.Step("from-spec", nil))
				xr := env.CreateXR(kind, "xr", framework.UnnamedConfigMaps("login", "optional"))
				env.WaitReady(xr)
				login := env.ConfigMap(env.ComposedConfigMaps()["login"][0], nil, nil)
				password := env.Field(login, "data", "password")

				replace := func() {
					framework.Update(env, xr, func(x *unstructured.Unstructured) {
						x.SetLabels(nil)
						x.SetAnnotations(nil)
						x.SetFinalizers(nil)
						x.Object["spec"] = framework.UnnamedConfigMaps("login")
					})
				}
				if restart {
					env.Cluster.Operator.RestartAfter(replace)
				} else {
					replace()
				}
				env.Reconcile(xr)
				waitComposedConfigMaps(env, map[string][]string{"login": {login.Name}})
				if got := env.Field(login, "data", "password"); got != password {
					t.Errorf("the password changed from %v to %v", password, got)
				}
			})
		})
	}
}

func TestReplacedClusterScopedXRFindsItsResources(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := framework.New(t)
		env.ServeFunction("echoing", framework.EchoingFunction)
		env.Create(framework.XRD("ClusterReplaced", v1.ScopeCluster, framework.OpenSchema))
		kind := env.WaitEstablished("ClusterReplaced")
		env.CreateComposition(kind, framework.Step("echoing", nil))
		xr := env.CreateXR(kind, "xr", env.ConfigMapsInNamespace("login", "first", "second"))
		env.WaitReady(xr)
		want := env.ComposedConfigMaps()
		login := env.ConfigMap(want["login"][0], nil, nil)
		password := env.Field(login, "data", "password")
		replace := func(names ...string) {
			framework.Update(env, xr, func(x *unstructured.Unstructured) { x.Object["spec"] = env.ConfigMapsInNamespace(names...) })
		}
		check := func(removed string) {
			env.Reconcile(xr)
			delete(want, removed)
			waitComposedConfigMaps(env, want)
			if got := env.Field(login, "data", "password"); got != password {
				t.Errorf("the password changed from %v to %v", password, got)
			}
		}

		replace("login", "second")
		check("first")

		env.Cluster.Operator.RestartAfter(func() { replace("login") })
		check("second")
	})
}
