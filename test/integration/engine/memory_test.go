// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package engine_test

import (
	"context"
	"fmt"
	"runtime"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/rand"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
)

const megabyte = 1 << 20

// createSecrets creates Secrets of size bytes in a new namespace, and returns the namespace.
func (fx *fixture) createSecrets(count, size int) string {
	fx.t.Helper()
	ns := fx.namespace()
	var all errgroup.Group
	all.SetLimit(8)
	body := []byte(rand.String(size)) // incompressible
	for i := range count {
		all.Go(func() error {
			return fx.client.Create(fx.t.Context(), &corev1.Secret{
				ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: fmt.Sprintf("secret-%d", i)}, Data: map[string][]byte{"body": body},
			})
		})
	}
	must(fx.t, all.Wait())
	fx.t.Cleanup(func() { // other tests cache Secrets in full
		must(fx.t, fx.client.DeleteAllOf(context.Background(), &corev1.Secret{}, client.InNamespace(ns)))
	})
	return ns
}

// memory returns the live heap size and the cumulative allocations, in bytes.
func memory() (used, allocated int) {
	var m runtime.MemStats
	runtime.GC()
	runtime.GC() // the second cycle empties sync.Pools
	runtime.ReadMemStats(&m)
	return int(m.HeapAlloc), int(m.TotalAlloc) //nolint:gosec // cannot overflow
}

// measureRequire requires one Secret, and returns the bytes retained, the bytes allocated and the
// duration.
func (fx *fixture) measureRequire(c *engine.Controller, ns string) (used, allocated int, took time.Duration) {
	fx.t.Helper()
	ref := named(secrets, ns, "secret-7")
	usedBefore, allocatedBefore := memory()
	began := time.Now()
	informer := fx.require(c, types.NamespacedName{Namespace: ns, Name: "xr"}, requires(ref))
	if read(fx.t, informer, ref, "body") == "" {
		fx.t.Error("the Secret has no data")
	}
	took = time.Since(began)
	used, allocated = memory()
	runtime.KeepAlive(informer)
	return used - usedBefore, allocated - allocatedBefore, took
}

func TestUnreferencedSecretDataIsNotCached(t *testing.T) {
	const count, size = 300, 100 << 10
	fx := newFixture(t, admin)
	ns := fx.createSecrets(count, size)
	c := fx.start("frugal", configMaps)
	fx.waitForState(configMaps, watch.Active)
	before, _ := memory()
	used, allocated, _ := fx.measureRequire(c, ns)
	if used > 3*megabyte {
		t.Errorf("requiring one of %d Secrets (%d MB in total) retains %d MB", count, count*size/megabyte, used/megabyte)
	}
	if allocated > count*size/2 {
		t.Errorf("allocated %d MB: more than one Secret was fetched", allocated/megabyte)
	}

	c.Begin(types.NamespacedName{Namespace: ns, Name: "xr"}).Forget()
	fx.engine.Sweep()
	fx.waitForState(secrets, "")
	if after, _ := memory(); after-before > megabyte/2 {
		t.Errorf("%d KB are retained after the watch stopped", (after-before)>>10)
	}
}
