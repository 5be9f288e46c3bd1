// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package composite

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

func TestReplacedXRFindsResourcesThatTheCacheLacks(t *testing.T) {
	label.Mark(t, label.Safety)
	proxy := framework.StartFaultProxy(t)
	env, kind, _ := newEnvWithFunction(t, "from-spec", framework.FromSpecFunction, framework.NoGracePeriod, framework.ExactCounts,
		func(_ *app.Options, cfg *rest.Config) { *cfg = *proxy.Config() })

	// The specs name one ConfigMap, which exists before the XR adopts it.
	specOf := func(names ...string) map[string]any {
		spec := framework.UnnamedConfigMaps(append(names, "adopted")...)
		env.Must(unstructured.SetNestedField(spec, "adopted", "resources", "adopted", "metadata", "name"))
		return spec
	}
	xr := env.CreateXR(kind, "xr", framework.UnnamedConfigMaps("cached"))
	env.Create(env.ConfigMap("adopted", map[string]string{v1.LabelComposite: string(xr.GetUID())}, nil))
	env.WaitReady(xr)
	env.Settle()
	env.Eventually("a watch to freeze", func() (bool, string) {
		return proxy.Freeze(faults.Resource("", "configmaps")) > 0, "no open watch"
	})
	env.SetSpecFields(xr, specOf("cached", "created", "optional"))
	env.Reconcile(xr)
	passwords := func() map[string]any {
		byName := map[string]any{}
		for _, names := range env.ComposedConfigMaps() {
			for _, name := range names {
				byName[name] = env.Field(env.ConfigMap(name, nil, nil), "data", "password")
			}
		}
		return byName
	}
	want := passwords()
	optional := env.ComposedConfigMaps()["optional"][0]

	framework.Update(env.Env, xr, func(x *unstructured.Unstructured) { x.Object["spec"] = specOf("cached", "created") })
	env.Reconcile(xr)
	if diff := cmp.Diff(want, passwords()); diff != "" {
		t.Errorf("passwords by ConfigMap (-want +got):\n%s", diff)
	}

	// The XR has found the resource that it no longer desires, and deletes it once the watch is current.
	if message := env.WaitCondition(xr, "DeletionsHeld", "True", "InputsIncomplete"); !strings.Contains(message, optional) {
		t.Errorf("the condition does not name %s: %s", optional, message)
	}
	proxy.Cut(faults.Abruptly, faults.Resource("", "configmaps"))
	delete(want, optional)
	env.Eventually("the undesired resource to be deleted", func() (bool, string) {
		diff := cmp.Diff(want, passwords())
		return diff == "", diff
	})
}
