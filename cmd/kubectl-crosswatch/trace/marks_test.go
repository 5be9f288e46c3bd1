// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package trace

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/xr"
)

func TestDeletionsAppearOnceBelowTheLowestReadableXR(t *testing.T) {
	now := time.Now().UTC()
	role := func(name string, state xr.DeletionState, age time.Duration) xr.Deletion {
		return xr.Deletion{
			ObjectID: xr.ObjectID{Kind: "Role", Name: name, UID: types.UID(name)}, State: state,
			StartedAt: metav1.NewMicroTime(now.Add(-age)), DueAt: metav1.NewMicroTime(now.Add(time.Minute - age)),
		}
	}
	listing := func(name string, deletions ...xr.Deletion) *node {
		status := map[string]any{}
		xr.SetRecords(status, xr.Records{Deletions: deletions})
		return &node{Object: &unstructured.Unstructured{Object: map[string]any{"metadata": map[string]any{"name": name}, "status": status}}}
	}
	pending := role("pending", xr.DeletionPending, 0)
	root := listing("root", pending, role("held", xr.DeletionHeld, 0), role("marked", xr.DeletionAwaitsPrune, 0),
		role("done", xr.DeletionDone, 0), role("old", xr.DeletionDone, 2*maxDoneAge))
	root.Children = []*node{listing("child", pending)}

	var got []string
	for _, row := range tableTree(root, resourceCells).Rows()[2:] {
		got = append(got, row[0]+" "+row[4])
	}
	if diff := cmp.Diff([]string{
		"│  └─ deletes Role/pending Pending: due at " + now.Add(time.Minute).Format(time.RFC3339),
		"├─ deletes Role/held Held: the XR's DeletionsHeld condition has the cause",
		"└─ deletes Role/done Done: undesired since " + now.Format(time.RFC3339),
	}, got); diff != "" {
		t.Errorf("rows (-want, +got):\n%s", diff)
	}
}
