// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine_test

import (
	"context"
	"errors"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
	"github.com/crosswatch-io/crosswatch/internal/priority"
	"github.com/crosswatch-io/crosswatch/test/framework/enginetest"
)

func TestWritesOfBulkWorkCauseBulkWork(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		fx := enginetest.New(t, admin)
		ns := fx.Namespace()
		isBulk := make(chan bool, 10)
		fx.StartWith("children", configMaps, func(c *engine.Controller, xr types.NamespacedName) {
			isBulk <- c.Begin(xr).CallPriority() == priority.Bulk
		})
		fx.WaitForState(configMaps, watch.Active)
		expect := func(write string, err error, want bool) {
			t.Helper()
			must(t, err)
			<-time.After(time.Second) // lets the event arrive, and any reconciles end
			fx.Expect(types.NamespacedName{Namespace: ns, Name: "child"})
			for len(isBulk) > 0 {
				if got := <-isBulk; got != want {
					t.Errorf("%s: IsBulk is %t, want %t", write, got, want)
				}
			}
		}

		fx.Create(leases, ns, "parent", nil) // The initial list is bulk work.
		running := make(chan context.Context)
		_, err := fx.Engine.Start(engine.CompositeID("parents"), enginetest.Options(leases, func(ctx context.Context, _ *engine.Controller, _ types.NamespacedName) {
			running <- ctx
			<-ctx.Done()
		}))
		must(t, err)
		ctx := <-running

		client := engine.AttributeWrites(dynamic.NewForConfigOrDie(admin))
		children := client.Resource(configMaps.GroupVersion().WithResource("configmaps")).Namespace(ns)
		child := object(configMaps, ns, "child")
		_, err = children.Create(ctx, child, metav1.CreateOptions{})
		expect("create", err, true)
		child.SetLabels(map[string]string{"updated": "true"})
		_, err = children.Update(ctx, child, metav1.UpdateOptions{})
		expect("update", err, true)
		child.SetLabels(map[string]string{"applied": "true"})
		_, err = children.Apply(ctx, "child", child, metav1.ApplyOptions{FieldManager: "parent"})
		expect("apply", err, true)
		_, err = children.Patch(ctx, "child", types.MergePatchType, []byte(`{"metadata":{"labels":null}}`), metav1.PatchOptions{})
		expect("patch", err, true)
		expect("delete", children.Delete(ctx, "child", metav1.DeleteOptions{}), true)
		_, err = children.Create(t.Context(), child, metav1.CreateOptions{})
		expect("create outside a reconcile", err, false)
	})
}

func TestRetryAfterAnErrorIsBulkWork(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		fx := enginetest.New(t, admin)
		ns := fx.Namespace()
		isBulk := make(chan bool)
		options := enginetest.Options(configMaps, nil)
		options.Reconciler = func(c *engine.Controller) reconcile.Reconciler {
			return reconcile.Func(func(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
				select {
				case isBulk <- c.Begin(req.NamespacedName).CallPriority() == priority.Bulk:
				case <-ctx.Done():
				}
				return reconcile.Result{}, errors.New("the function failed")
			})
		}
		_, err := fx.Engine.Start(engine.CompositeID("xrs"), options)
		must(t, err)
		fx.WaitForState(configMaps, watch.Active)
		<-time.After(time.Second) // lets the initial list end

		fx.Create(configMaps, ns, "failing", nil)
		if <-isBulk {
			t.Fatal("the reconcile of a new XR is bulk work")
		}
		if !<-isBulk {
			t.Error("its retry is urgent")
		}
	})
}
