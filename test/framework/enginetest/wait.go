// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package enginetest

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
)

// Expect waits until the XRs are reconciled, in any order. It ignores other XRs.
func (fx *Fixture) Expect(names ...types.NamespacedName) {
	fx.T.Helper()
	missing := sets.New(names...)
	deadline := time.After(waitTimeout)
	for missing.Len() > 0 {
		select {
		case got := <-fx.Reconciled:
			missing.Delete(got)
		case <-deadline:
			fx.T.Fatalf("timed out waiting for reconciles of %v", missing.UnsortedList())
		}
	}
}

// Flush enqueues a marker twice and returns the XRs reconciled in the meantime. The second marker
// catches low-priority requests that the first one overtook.
func (fx *Fixture) Flush(c *engine.Controller, marker types.NamespacedName) []types.NamespacedName {
	fx.T.Helper()
	return append(fx.flushOnce(c, marker), fx.flushOnce(c, marker)...)
}

// WaitIdle waits until no more XRs are reconciled.
func (fx *Fixture) WaitIdle(c *engine.Controller) {
	fx.T.Helper()
	fx.Eventually(func() bool { return len(fx.Flush(c, Marker)) == 0 }, func() string { return "XRs are still being reconciled" })
}

func (fx *Fixture) flushOnce(c *engine.Controller, marker types.NamespacedName) []types.NamespacedName {
	fx.T.Helper()
	<-time.After(time.Nanosecond) // In a bubble, this waits until all workers are blocked.
	c.Enqueue(marker)
	var reconciled []types.NamespacedName
	deadline := time.After(waitTimeout)
	for {
		select {
		case got := <-fx.Reconciled:
			if got == marker {
				return reconciled
			}
			reconciled = append(reconciled, got)
		case <-deadline:
			fx.T.Fatalf("the marker %s was not reconciled", marker)
		}
	}
}

// WaitForState waits for the state of the kind's watch. An empty state means no watch.
func (fx *Fixture) WaitForState(gvk schema.GroupVersionKind, want watch.State) {
	fx.T.Helper()
	var got watch.State
	fx.Eventually(func() bool {
		got = ""
		for _, info := range fx.Engine.Watches() {
			if info.GVK == gvk {
				got = info.State
			}
		}
		return got == want
	}, func() string { return fmt.Sprintf("the watch of %s is %q, want %q", gvk, got, want) })
}

// Eventually polls until ok returns true. After a timeout, it stops the test with the message.
func (fx *Fixture) Eventually(ok func() bool, what func() string) {
	fx.T.Helper()
	eventually(fx.T, ok, what)
}

func eventually(t *testing.T, ok func() bool, what func() string) {
	t.Helper()
	ctx := context.WithoutCancel(t.Context()) // also used in cleanup functions
	err := wait.PollUntilContextTimeout(ctx, 5*time.Millisecond, waitTimeout, true, func(context.Context) (bool, error) {
		return ok(), nil
	})
	if err != nil {
		t.Fatal(what())
	}
}

// AssertForbidden checks that err is Forbidden and contains each substring.
func AssertForbidden(t *testing.T, err error, wantText ...string) {
	t.Helper()
	if !apierrors.IsForbidden(err) {
		t.Errorf("got error %v, want Forbidden", err)
		return
	}
	for _, substr := range wantText {
		if !strings.Contains(err.Error(), substr) {
			t.Errorf("the error lacks %q: %v", substr, err)
		}
	}
}

// ExpectOnly waits for a reconcile of want, and fails if unwanted is also reconciled.
func (fx *Fixture) ExpectOnly(c *engine.Controller, want, unwanted types.NamespacedName) {
	fx.T.Helper()
	var reconciled []types.NamespacedName
	fx.Eventually(func() bool {
		reconciled = append(reconciled, fx.Flush(c, Marker)...)
		return slices.Contains(reconciled, want)
	}, func() string { return want.String() + " was not reconciled" })
	if slices.Contains(reconciled, unwanted) {
		fx.T.Errorf("unexpected reconcile of %s", unwanted)
	}
}
