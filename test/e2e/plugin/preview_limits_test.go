// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package plugin

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/preview"
)

func TestPreviewIsBoundedAndCanBeCanceled(t *testing.T) {
	env := newPreviewEnv(t, "HungFleet")
	var hung atomic.Int32
	env.function.Handle(func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		if req.GetInput().GetFields()["color"].GetStringValue() == "hang" {
			hung.Add(1)
			<-t.Context().Done()
		}
		return fleetFunction(env.Namespace)(req)
	})
	xrs := env.CreateXRs(env.kind, "xr", preview.MaxWorkers+4, blueTeam)
	xrs.WaitReady()

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	done := make(chan error, 1)
	go func() {
		_, err := env.tryDiff(ctx, proposeApply(env.composition("hang")))
		done <- err
	}()
	env.Eventually("all preview workers to hang", func() (bool, string) { return hung.Load() >= preview.MaxWorkers, fmt.Sprint(hung.Load(), " calls") })

	// The same XRs still reconcile, with the same function.
	env.apply(env.composition("teal"))
	xrs.WaitValue(fleetDigest(blueTeam(0), "teal", nil))

	cancel()
	if err := <-done; !errors.Is(err, context.Canceled) {
		t.Fatalf("got %v, want the cancellation", err)
	}
	request := proposeApply(env.site("east", "blue", nil))
	env.expect(request, slices.Repeat([]string{"added east"}, xrs.Count)...)
	if got := hung.Load(); got != preview.MaxWorkers {
		t.Errorf("the canceled preview made %d calls, want %d", got, preview.MaxWorkers)
	}
}
