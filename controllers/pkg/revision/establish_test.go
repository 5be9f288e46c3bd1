// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package revision

import (
	"sync/atomic"
	"testing"
	"testing/synctest"

	"golang.org/x/sync/errgroup"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/internal/shard"
)

func TestUpgradeKeepsShardUnlessPackageSetsOne(t *testing.T) {
	revision := &pkgv1.ConfigurationRevision{}
	revision.OwnerReferences = []metav1.OwnerReference{{UID: "package", Controller: ptr.To(true)}}
	for want, fromPackage := range map[string]map[string]string{"live": nil, "packaged": {shard.Label: "packaged"}} {
		desired, live := &unstructured.Unstructured{}, &unstructured.Unstructured{}
		desired.SetKind("CompositeResourceDefinition")
		desired.SetLabels(fromPackage)
		live.SetLabels(map[string]string{shard.Label: "live", "other": "dropped"})
		err := (&establisher{revision: revision}).prepare(t.Context(), desired, live)
		if got := desired.GetLabels(); err != nil || len(got) != 1 || got[shard.Label] != want {
			t.Errorf("got labels %v and error %v, want only shard %q", got, err, want)
		}
	}
}

func TestRevisionsShareRequestSlots(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var started atomic.Int64
		var revisions errgroup.Group
		finish := make(chan error)
		for range 20 {
			revisions.Go(func() error {
				return forEach(t.Context(), make([]int, concurrency), func(int) error {
					started.Add(1)
					return <-finish
				})
			})
		}
		synctest.Wait()
		concurrent := started.Load()
		close(finish)
		if err := revisions.Wait(); err != nil || concurrent != totalConcurrency {
			t.Errorf("got %d concurrent requests and error %v, want %d", concurrent, err, totalConcurrency)
		}
	})
}
