// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runtime

import (
	"context"
	"slices"
	"strconv"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/crosswatch-io/crosswatch/test/framework/deploymenttest"
)

// fakeResponses records evictions in the same list as the closed connections.
type fakeResponses struct{ calls *fakeConnections }

func (r fakeResponses) Forget(function string) { *r.calls = append(*r.calls, "evict "+function) }

// noRevisions makes the handler identify a function by the Deployment's label. A fake client is too
// slow to create for each replay.
type noRevisions struct{ client.Reader }

func (noRevisions) Get(_ context.Context, key client.ObjectKey, _ client.Object, _ ...client.GetOption) error {
	return apierrors.NewNotFound(schema.GroupResource{Resource: "functionrevisions"}, key.Name)
}

// rolloutFixture feeds the Deployment of the function "walls" to a rolloutHandler.
type rolloutFixture struct {
	t         *testing.T
	handler   *rolloutHandler
	calls     fakeConnections
	rolledOut chan event.GenericEvent
	last      *appsv1.Deployment
}

// startRolloutHandler starts a handler whose initial list has the state.
func startRolloutHandler(t *testing.T, state deploymenttest.State) *rolloutFixture {
	t.Helper()
	f := &rolloutFixture{t: t, rolledOut: make(chan event.GenericEvent, 100), last: recordedDeployment(state)}
	f.handler = &rolloutHandler{
		client: noRevisions{}, connections: &f.calls, responses: fakeResponses{&f.calls}, rolledOut: f.rolledOut, changed: sets.New[string](),
	}
	f.handler.Create(t.Context(), event.CreateEvent{Object: f.last, IsInInitialList: true}, nil)
	return f
}

func recordedDeployment(state deploymenttest.State) *appsv1.Deployment {
	d := &appsv1.Deployment{Status: state.Status}
	d.ObjectMeta = metav1.ObjectMeta{
		Name: "walls-1", UID: "first", Generation: state.Generation,
		Labels:      map[string]string{labelFunction: "walls"},
		Annotations: map[string]string{annotationDeploymentRevision: state.Revision},
	}
	d.Spec.Replicas = &state.Replicas
	d.Spec.Template.Annotations = map[string]string{"template": strconv.Itoa(state.Template)}
	return d
}

func (f *rolloutFixture) update(d *appsv1.Deployment) {
	f.handler.Update(f.t.Context(), event.UpdateEvent{ObjectOld: f.last, ObjectNew: d}, nil)
	f.last = d
}

// replay delivers the states, and checks that only the last one has an effect on responses and XRs.
func (f *rolloutFixture) replay(states []deploymenttest.State, isRollout bool) {
	f.t.Helper()
	for _, state := range states[:len(states)-1] {
		f.update(recordedDeployment(state))
	}
	if slices.Contains(f.calls, "evict walls") || len(f.rolledOut) > 0 {
		f.t.Fatalf("a rollout was reported before the last of %+v", states)
	}
	f.calls = nil
	f.update(recordedDeployment(states[len(states)-1]))
	f.expect(isRollout)
}

// expect checks the effects of an event in which all pods are available.
func (f *rolloutFixture) expect(isRollout bool) {
	f.t.Helper()
	want := fakeConnections{"forget walls"}
	var wantEnqueued, enqueued []string
	if isRollout {
		want = append(want, "evict walls")
		wantEnqueued = []string{"walls"}
	}
	for len(f.rolledOut) > 0 {
		enqueued = append(enqueued, (<-f.rolledOut).Object.GetName())
	}
	if diff := cmp.Diff(want, f.calls) + cmp.Diff(wantEnqueued, enqueued); diff != "" {
		f.t.Fatalf("calls and enqueued functions (-want +got):\n%s", diff)
	}
	f.calls = nil
}

func TestOnlyChangedPodTemplateIsRollout(t *testing.T) {
	recordings := deploymenttest.Recordings(t)
	for name, states := range recordings {
		t.Run(name, func(t *testing.T) {
			// A relist skips states[from:to].
			for from := 1; from < len(states); from++ {
				for to := from; to < len(states); to++ {
					f := startRolloutHandler(t, states[0])
					f.replay(slices.Concat(states[1:from], states[to:]), states.ChangesTemplate())

					last := states[len(states)-1]
					unready := last
					unready.Status.AvailableReplicas--
					f.replay([]deploymenttest.State{unready, last}, false)
				}
			}
		})
	}
}

// A new process has no responses, so it must evict only if it can still call an old pod.
func TestRolloutIsRecognizedAfterRestart(t *testing.T) {
	for name, states := range deploymenttest.Recordings(t) {
		t.Run(name, func(t *testing.T) {
			for start, state := range states[:len(states)-1] {
				rest := states[start:]
				hasOldPods := slices.ContainsFunc(rest, func(s deploymenttest.State) bool { return s.Status.UpdatedReplicas < s.Status.Replicas })
				if states.ChangesTemplate() && !hasOldPods {
					continue // An eviction is neither needed nor harmful.
				}
				startRolloutHandler(t, state).replay(rest[1:], states.ChangesTemplate())
			}
		})
	}
}

func TestNewDeploymentIsRollout(t *testing.T) {
	available := deploymenttest.Recordings(t)["deleted-pod"][0]
	f := startRolloutHandler(t, available)
	f.expect(false)

	f.handler.Delete(t.Context(), event.DeleteEvent{Object: f.last}, nil)
	f.handler.Create(t.Context(), event.CreateEvent{Object: f.last}, nil)
	f.expect(true)

	replacedDuringRelist := recordedDeployment(available)
	replacedDuringRelist.UID = "second"
	f.update(replacedDuringRelist)
	f.expect(true)
}
