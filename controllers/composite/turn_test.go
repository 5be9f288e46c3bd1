// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine/queue"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/kube/apply"
	"github.com/crosswatch-io/crosswatch/test/framework/simapi"
)

func TestOneTurnDoesNotStandInForAnother(t *testing.T) {
	for held, other := range map[string]string{"": "team", "team": ""} {
		turns := &turnTaker{held: &queue.Turn{Namespace: held}}
		if !turns.Request(held) {
			t.Errorf("the holder of turn %q must yield for it", held)
		}
		if turns.Request(other) || turns.wanted.Namespace != other {
			t.Errorf("the holder of turn %q does not yield for turn %q", held, other)
		}
	}
}

// A turn reads from the API server, and the watch may never deliver that state.
func TestXRIsRecheckedIfItsTurnReadAheadOfTheCache(t *testing.T) {
	for _, ahead := range []bool{false, true} {
		f := newFixture(t)
		f.mustReconcile(t)
		cached := []*unstructured.Unstructured{f.app().Unstructured}
		if ahead {
			f.annotate("touched", "true")
		}
		f.turns = newTurnTaker(f.Client, &queue.Turn{}, func() []dependency.Requirement { return nil })
		if _, err := f.turns.read(t.Context(), store.Kind{Resource: apps}, dependency.Reference{}, cached); err != nil {
			t.Fatal(err)
		}
		delay := f.mustReconcile(t).RequeueAfter
		if rechecked := delay == apply.StaleCacheTimeout; rechecked != ahead {
			t.Errorf("the XR is requeued after %s, and its turn read ahead: %t", delay, ahead)
		}
	}
}

func TestStaleStatusDoesNotOverwriteAnAllocationOfUnknownOutcome(t *testing.T) {
	f := newFixture(t)
	f.mustReconcile(t)
	f.cached = f.app().Unstructured
	f.turns.held = &queue.Turn{}
	f.respond = withStatus(object{"range": "a"})
	f.Admit = func(simapi.Write, *unstructured.Unstructured) error { return apierrors.NewTimeoutError("too slow", 0) }
	if _, err := f.reconcile(t); err == nil {
		t.Fatal("the write did not time out")
	}
	// The API server stores the write after all, and the cache lags.
	f.EditStatus(apps, emptyXR(), "late", func(o object) { o["status"].(object)["range"] = "a" })

	f.Admit = nil
	f.turns.held = nil
	f.respond = withStatus(object{"range": "b"})
	f.mustReconcile(t)
	if got, _, _ := unstructured.NestedString(f.app().Object, "status", "range"); got != "a" {
		t.Errorf("got range %q, want the stored allocation", got)
	}
}
