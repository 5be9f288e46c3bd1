// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package burst

import (
	"testing"
	"testing/synctest"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/dynamic/fake"
	clienttesting "k8s.io/client-go/testing"
)

func TestClosedWatchResumesAfterTheLastEvent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client := fake.NewSimpleDynamicClientWithCustomListKinds(runtime.NewScheme(), map[schema.GroupVersionResource]string{replicas: "ModelReplicaList"})
		client.PrependReactor("list", replicas.Resource, func(clienttesting.Action) (bool, runtime.Object, error) {
			list := &unstructured.UnstructuredList{}
			list.SetResourceVersion("1")
			return true, list, nil
		})
		// Each watch delivers the event that follows its resource version, and is then closed.
		next := map[string]*unstructured.Unstructured{"1": object("ModelReplica", 0, nil), "2": object("ModelReplica", 1, nil)}
		next["1"].SetResourceVersion("2")
		next["2"].SetResourceVersion("3")
		client.PrependWatchReactor(replicas.Resource, func(action clienttesting.Action) (bool, watch.Interface, error) {
			events := watch.NewRaceFreeFake()
			if replica := next[action.(clienttesting.WatchAction).GetWatchRestrictions().ResourceVersion]; replica != nil {
				events.Add(replica)
				events.Stop()
			}
			return true, events, nil
		})

		b, err := Start(t.Context(), client, "team")
		if err != nil {
			t.Fatal(err)
		}
		if err := b.WaitCreated(t.Context(), len(next)); err != nil {
			t.Error(err)
		}
	})
}
