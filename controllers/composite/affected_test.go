// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/types"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework/sample"
)

func named(name string) object { return object{"name": name} }

// A synced XR is enqueued only if it would select a different revision.
func TestAffectedByRevisions(t *testing.T) {
	synced := func(x xr.XR) xr.XR {
		x.SetConditions(commonv1.True(commonv1.TypeSynced, commonv1.ReasonReconcileSuccess))
		return x
	}
	using := func(composition, revision string) object {
		return object{"compositionRef": named(composition), "compositionRevisionRef": named(revision)}
	}
	manual := using("c", "c-1")
	manual["compositionUpdatePolicy"] = "Manual"
	xrs := []xr.XR{
		synced(sample.App("behind", using("c", "c-1"))),
		synced(sample.App("current", using("c", "c-2"))),
		sample.App("unsynced", using("c", "c-2")),
		synced(sample.App("elsewhere", using("d", "d-1"))),
		sample.App("undecided", object{}),
		synced(sample.App("manual", manual)),
	}
	got := affectedByRevisions(xrs, &v1.CompositeResourceDefinition{}, "c", []v1.CompositionRevision{sample.Revision("c", 1), sample.Revision("c", 2)})
	want := []types.NamespacedName{{Name: "behind"}, {Name: "unsynced"}, {Name: "undecided"}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("enqueued (-want +got):\n%s", diff)
	}
	if got := affectedByRevisions(xrs, &v1.CompositeResourceDefinition{}, "d", nil); !slices.Contains(got, types.NamespacedName{Name: "elsewhere"}) {
		t.Errorf("only %v are enqueued after the Composition was deleted", got)
	}
}

func TestUsingRevisions(t *testing.T) {
	synced := sample.App("synced", object{"compositionRevisionRef": named("c-1")})
	synced.SetConditions(commonv1.True(commonv1.TypeSynced, commonv1.ReasonReconcileSuccess))
	xrs := []xr.XR{synced, sample.App("unsynced", object{"compositionRevisionRef": named("c-1")}), sample.App("other", object{"compositionRevisionRef": named("d-1")})}
	using := map[string]bool{"c-1": true}
	if diff := cmp.Diff([]types.NamespacedName{{Name: "unsynced"}}, usingRevisions(xrs, using, true)); diff != "" {
		t.Errorf("enqueued after a health change (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff([]types.NamespacedName{{Name: "synced"}, {Name: "unsynced"}}, usingRevisions(xrs, using, false)); diff != "" {
		t.Errorf("enqueued after an endpoint change (-want +got):\n%s", diff)
	}
}
