// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package trace

import (
	"strings"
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
			Kind: "Role", Name: name, UID: types.UID(name), State: state,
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

func TestTraceReportsADeletionThatNeedsAConfirmation(t *testing.T) {
	const data = `"status":{"crosswatch":{"protectedData":{"count":2,"resources":["Bucket/files"]}}}`
	for patch, denied := range map[string]bool{
		`{}`:             false,
		`{` + data + `}`: true,
		`{` + strings.Replace(data, `"count"`, `"orphans":true,"count"`, 1) + `}`:           true,
		`{` + data + `,"metadata":{"annotations":{"crosswatch.io/allow-deletion":"true"}}}`: false,
	} {
		for _, format := range []string{"default", "json"} {
			c, client, out := newTestCommand(t, "Database/orders -o "+format)
			_, err := client.Resource(c.targets[0].Resource).Namespace("shop").Patch(t.Context(), "orders", types.MergePatchType, []byte(patch), metav1.PatchOptions{})
			must(t, err)
			must(t, c.run(t.Context()))
			got := out.take()
			if strings.Contains(got, "would orphan") != strings.Contains(patch, "orphans") {
				t.Errorf("after the patch %s, got the wrong effect in:\n%s", patch, got)
			}
			if strings.Contains(got, "Bucket/files and 1 more") != denied || strings.Contains(got, "allow-deletion=true") != denied {
				t.Errorf("after the patch %s, want denied=%t in:\n%s", patch, denied, got)
			}
		}
	}
}
