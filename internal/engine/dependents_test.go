// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
	"github.com/crosswatch-io/crosswatch/test/framework/enginetest"
)

func xrsNamed(names ...string) []types.NamespacedName {
	var xrs []types.NamespacedName
	for _, name := range names {
		xrs = append(xrs, types.NamespacedName{Namespace: "default", Name: name})
	}
	return xrs
}

func namesIn(d engine.Dependents) []types.NamespacedName {
	var xrs []types.NamespacedName
	for _, entry := range d.First {
		xrs = append(xrs, entry.XR)
	}
	return xrs
}

func TestRequiredBy(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		fx := enginetest.New(t, admin)
		ns := fx.Namespace()
		c := fx.Start("xrs", secrets)
		object := dependency.Reference{GVK: configMaps, Namespace: ns, Name: "a"}
		xrs := xrsNamed("composer", "x1", "x2", "x3", "x4")
		fx.Reconcile(c, xrs[0], []dependency.Reference{object}, requires(object))
		for _, xr := range xrs[1:] {
			fx.Reconcile(c, xr, nil, requires(object))
		}
		local := types.NamespacedName{Namespace: ns, Name: "local"}
		fx.Reconcile(c, local, nil, requires(dependency.Reference{GVK: configMaps, Namespace: ns}))

		if none := fx.Engine.ContentsRequiredBy(t.Context(), ns); none.Count != 0 {
			t.Errorf("got dependents %v for an empty namespace, want none", none)
		}
		fx.Create(configMaps, ns, "a", nil)
		fx.Eventually(func() bool { return fx.Engine.ContentsRequiredBy(t.Context(), ns).Count > 0 },
			func() string { return "got no dependents for a namespace with a required object" })
		kind := configMaps.GroupKind()
		deleted := &metav1.ObjectMeta{Namespace: ns, Name: "a"}
		of := func() engine.Dependents { return fx.Engine.RequiredBy(kind, deleted) }
		dependents := of()
		if diff := cmp.Diff(xrs[1:4], namesIn(dependents)); diff != "" || dependents.Count != 5 {
			t.Errorf("requiring XRs, %d in total (-want +got):\n%s", dependents.Count, diff)
		}
		if others := fx.Engine.RequiredBy(kind, &metav1.ObjectMeta{Namespace: "default", Name: "a"}); others.Count != 0 {
			t.Errorf("got dependents %v for an unrelated object, want none", others)
		}
		if all := fx.Engine.ContentsRequiredBy(t.Context(), ns); all.Count != 4 {
			t.Errorf("got %d requiring XRs in other namespaces, want 4", all.Count)
		}

		fx.SetPolicy(&store.Policy{Name: "p", Deletion: store.Ignore, Mode: store.Full})
		for target, got := range map[string]engine.Dependents{"object": of(), "namespace": fx.Engine.ContentsRequiredBy(t.Context(), ns)} {
			if got.Count != 0 {
				t.Errorf("got dependents %v for the %s under a policy that ignores deletions, want none", got, target)
			}
		}
	})
}

func TestReferencedNotifiesOnChange(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		fx := enginetest.New(t, admin)
		ns := fx.Namespace()
		c := fx.Start("xrs", secrets)
		fx.WaitForState(secrets, watch.Active)
		referenced := func() []string {
			resources, _ := fx.Engine.Referenced()
			names := []string{}
			for _, r := range resources {
				names = append(names, r.String())
			}
			return names
		}
		if got := referenced(); len(got) != 0 {
			t.Errorf("got referenced resources %v, want none", got)
		}
		_, changed := fx.Engine.Referenced()
		fx.Reconcile(c, someXR, nil, requires(named(configMaps, ns, "a")))
		<-changed
		if got := referenced(); !slices.Equal(got, []string{"configmaps", "namespaces"}) {
			t.Errorf("got referenced resources %v, want configmaps and namespaces", got)
		}

		_, changed = fx.Engine.Referenced()
		c.Begin(someXR).Forget()
		fx.Engine.Sweep()
		<-changed
		if got := referenced(); len(got) != 0 {
			t.Errorf("got referenced resources %v after the sweep, want none", got)
		}
	})
}
