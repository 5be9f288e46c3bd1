// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine_test

import (
	"context"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/test/framework/enginetest"
)

// The test runs each reconcile itself.
func TestAncestorsArePendingUntilTheyHavePassedOnEarlierChanges(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		fx := enginetest.New(t, admin)
		ns := fx.Namespace()
		kind := schema.GroupVersionKind{Group: "apps", Version: "v1", Kind: "Deployment"} // It has a generation.
		var owners []metav1.OwnerReference
		for _, name := range []string{"grandparent", "parent", "child"} {
			o := object(kind, ns, name)
			o.SetOwnerReferences(owners)
			must(t, fx.Client.Create(t.Context(), o))
			owners = []metav1.OwnerReference{*metav1.NewControllerRef(o, kind)}
		}
		var c *engine.Controller
		restart := func() {
			fx.Engine.Stop(engine.CompositeID("xrs"))
			var err error
			c, err = fx.Engine.Start(engine.CompositeID("xrs"), enginetest.Options(kind, func(context.Context, *engine.Controller, types.NamespacedName) {}))
			must(t, err)
			fx.Eventually(func() bool { return c.Informer() != nil }, func() string { return "the cache has not synced" })
		}
		begin := func(name string) *engine.Reconcile {
			<-time.After(time.Second) // The cache catches up.
			r := c.Begin(types.NamespacedName{Namespace: ns, Name: name})
			r.Cause()
			return r
		}
		editParent := func(spec string) {
			must(t, fx.Client.Patch(t.Context(), object(kind, ns, "parent"), client.RawPatch(types.MergePatchType, []byte(`{"spec":`+spec+`}`))))
		}
		due := time.Now()
		expectPending := func(when string, want bool) {
			t.Helper()
			pending, err := begin("child").CatchUp(t.Context(), due)
			must(t, err)
			if pending != want {
				t.Errorf("%s, CatchUp reports a pending parent: %t, want %t", when, pending, want)
			}
		}

		restart()
		begin("parent").Finish(engine.Outcome{})
		expectPending("before the grandparent's first reconcile", true)
		begin("grandparent").Finish(engine.Outcome{Aborted: true})
		expectPending("after that was postponed", true)

		editParent(`{"replicas":2}`)
		begin("grandparent").Finish(engine.Outcome{})
		expectPending("after the grandparent has updated the parent", true)
		running := begin("parent")
		editParent(`{"replicas":3}`)
		running.Finish(engine.Outcome{})
		expectPending("when only a later edit of the parent is left", false)

		restart()
		expectPending("after a restart of the controller", true)
		begin("grandparent").Finish(engine.Outcome{})
		begin("parent").Finish(engine.Outcome{})
		expectPending("after both have been reconciled again", false)
	})
}
