// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build soak && brokenordering

package engine

import (
	"context"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-logr/logr/funcr"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/clock"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/test/soak"
)

// These tests violate the engine's ordering guarantees, to prove that the soak test detects missed
// changes.

// recordLast reads from the cache before it records the dependency.
type recordLast struct{ recordFirst }

// activeOrdering is the ordering that the current test uses.
var activeOrdering ordering = recordFirst{}

func newOrdering() ordering { return activeOrdering }

func (l recordLast) require(ctx context.Context, c *engine.Controller, x *scope, ref dependency.Reference) ([]*unstructured.Unstructured, error) {
	informer := c.Peek(ref.GVK)
	if informer == nil {
		return l.recordFirst.require(ctx, c, x, ref)
	}
	found := read(informer, ref)
	pause(time.Millisecond) // simulates a function call
	_, err := l.recordFirst.require(ctx, c, x, ref)
	return found, err
}

func TestReadBeforeRecordIsDetected(t *testing.T) {
	activeOrdering = recordLast{}
	defer func() { activeOrdering = recordFirst{} }()
	expectMissedChange(t, nil, func(*fixture) { pause(time.Millisecond) })
}

func TestRacySweepIsDetected(t *testing.T) {
	expectMissedChange(t, soak.References, func(s *fixture) { s.operator.engine.SweepInTwoSteps(func() { pause(5 * time.Millisecond) }) })
}

// pause widens a race window.
func pause(d time.Duration) { clock.RealClock{}.Sleep(d) }

// expectMissedChange soaks for up to a minute while calling background in a loop, and fails unless
// a missed change is detected. A non-nil mix replaces the default mix of changes.
func expectMissedChange(t *testing.T, mix []soak.Weighted, background func(*fixture)) {
	var logged atomic.Int64
	s := newFixture(t, soak.Seed(t), funcr.New(func(_, text string) {
		if strings.Contains(text, soak.MissedChangeMarker) {
			logged.Add(1)
		}
	}, funcr.Options{}))
	defer s.stop()
	s.waitTimeout = 20 * time.Second
	if mix != nil {
		s.Mix = mix
	}
	ctx, cancel := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	wg.Go(func() {
		for ctx.Err() == nil {
			background(s)
		}
	})
	defer wg.Wait()
	defer cancel()
	s.Run(time.Minute, []soak.Weighted{{Weight: 1, Do: func(*soak.Script) { s.ChangeN(1 + s.Rand.IntN(100)) }}}, s.checkpoint)
	if s.Missed == 0 {
		t.Error("no missed change was detected within a minute")
	}
	if s.verifierMisses() == 0 {
		t.Error("the verifier did not count the missed change")
	}
	if logged.Load() == 0 {
		t.Error("the verifier did not log soak.MissedChangeMarker")
	}
}
