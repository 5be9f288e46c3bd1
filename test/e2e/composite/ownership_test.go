// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package composite

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

func TestPausedXRIsNotFinalized(t *testing.T) {
	env, kind, _ := newEnvWithFunction(t, "from-spec", framework.FromSpecFunction)
	xr := env.CreateXR(kind, "xr", nil)
	env.WaitReady(xr)
	// The operator first sees the XR when it is both paused and deleted, so the condition proves
	// that it has reconciled the deletion.
	env.Operators[0].Stop()
	env.MergePatch(xr, `{"metadata":{"annotations":{%q:"true"}}}`, v1.AnnotationPaused)
	env.Must(env.Client.Delete(t.Context(), xr))
	env.StartOperator()
	env.WaitCondition(xr, "Synced", "False", "ReconcilePaused")

	env.MergePatch(xr, `{"metadata":{"annotations":{%q:"false"}}}`, v1.AnnotationPaused)
	env.Eventually("the XR to be deleted", env.HasField(xr, nil, "metadata", "uid"))
}

// waitComposedConfigMaps waits for exactly these ConfigMaps. Even without a grace period, the
// operator postpones a deletion if the XR changes during the reconcile or a cache is behind.
func (env *testEnv) waitComposedConfigMaps(want map[string][]string) {
	env.T.Helper()
	env.Eventually("the composed resources (-want +got)", func() (bool, string) {
		diff := cmp.Diff(want, env.ComposedConfigMaps())
		return diff == "", diff
	})
}

func TestReplacedXRFindsItsResources(t *testing.T) {
	for name, restart := range map[string]bool{"WhileRunning": false, "WhileStopped": true} {
		t.Run(name, func(t *testing.T) {
			env, kind, _ := newEnvWithFunction(t, "from-spec", framework.FromSpecFunction, framework.NoGracePeriod, framework.ExactCounts)
			xr := env.CreateXR(kind, "xr", framework.UnnamedConfigMaps("login", "optional"))
			env.WaitReady(xr)
			login := env.ConfigMap(env.ComposedConfigMaps()["login"][0], nil, nil)
			password := env.Field(login, "data", "password")

			if restart {
				env.Operators[0].Stop()
			}
			framework.Update(env.Env, xr, func(x *unstructured.Unstructured) {
				x.SetLabels(nil)
				x.SetAnnotations(nil)
				x.SetFinalizers(nil)
				x.Object["spec"] = framework.UnnamedConfigMaps("login")
			})
			if restart {
				env.StartOperator(framework.NoGracePeriod, framework.ExactCounts)
			}
			env.Reconcile(xr)
			env.waitComposedConfigMaps(map[string][]string{"login": {login.Name}})
			if got := env.Field(login, "data", "password"); got != password {
				t.Errorf("the password changed from %v to %v", password, got)
			}
		})
	}
}
