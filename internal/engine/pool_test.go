// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine_test

import (
	"context"
	"fmt"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/priority"
	"github.com/crosswatch-io/crosswatch/test/framework/enginetest"
)

// startHanging starts a controller with a backlog of urgent XRs, whose reconciles hang until they are
// canceled, and panic if crash is closed.
func startHanging(fx *enginetest.Fixture, id engine.ID, crash <-chan struct{}) {
	c, err := fx.Engine.Start(id, enginetest.Options(leases, func(ctx context.Context, c *engine.Controller, xr types.NamespacedName) {
		if c.Begin(xr).Priority() != priority.Urgent { // This is the retry after a panic.
			return
		}
		select {
		case <-ctx.Done():
		case <-crash:
			panic("a bug in the reconciler")
		}
	}))
	must(fx.T, err)
	for i := range 3 * enginetest.Workers {
		c.Enqueue(types.NamespacedName{Name: fmt.Sprint("xr-", i)})
	}
	synctest.Wait()
}

func TestControllerReturnsTheWorkersThatItHasBorrowed(t *testing.T) {
	t.Parallel()
	id := engine.CompositeID("borrower")
	for name, end := range map[string]func(fx *enginetest.Fixture, crash chan struct{}){
		"Stop":   func(fx *enginetest.Fixture, _ chan struct{}) { fx.Engine.Stop(id) },
		"Remove": func(fx *enginetest.Fixture, _ chan struct{}) { fx.Engine.Remove(id) },
		"Restart": func(fx *enginetest.Fixture, _ chan struct{}) {
			_, err := fx.Engine.Start(id, enginetest.Options(secrets, func(context.Context, *engine.Controller, types.NamespacedName) {}))
			must(fx.T, err)
		},
		"MoveToAnotherShard": func(fx *enginetest.Fixture, _ chan struct{}) {
			ctx, cancel := context.WithTimeout(fx.T.Context(), time.Second)
			defer cancel()
			fx.Engine.Drain(ctx, id)
		},
		"Panic": func(_ *enginetest.Fixture, crash chan struct{}) { close(crash) },
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(t *testing.T, admin *rest.Config) {
				const others, poolSize = 3, 2 * enginetest.Workers
				fx := enginetest.New(t, admin)
				expectBorrowed := func(want int) {
					t.Helper()
					borrowed := 0
					for i := range others {
						borrowed += fx.Engine.Running()[engine.CompositeID(strconv.Itoa(i))][priority.Urgent] - 1
					}
					if borrowed != want {
						t.Errorf("the other controllers have borrowed %d workers, want %d", borrowed, want)
					}
				}
				crash := make(chan struct{})
				startHanging(fx, id, crash)
				for i := range others {
					startHanging(fx, engine.CompositeID(strconv.Itoa(i)), nil)
				}
				expectBorrowed(poolSize - (enginetest.Workers - 1))

				end(fx, crash)
				<-time.After(time.Second)
				expectBorrowed(poolSize)
			})
		})
	}
}
