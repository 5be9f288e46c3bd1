// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package query

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
)

func TestHistoryHidesActivityInOtherNamespaces(t *testing.T) {
	own := v1alpha1.Trigger{Reason: v1alpha1.TriggerCreated, Object: queried}
	foreign := own
	foreign.Object.Namespace = "other"
	update := []v1alpha1.Write{{Action: v1alpha1.WriteUpdate, Object: queried}}
	noOp := []v1alpha1.Write{{Action: v1alpha1.WriteNoOp, Object: queried}}

	want := []v1alpha1.Reconcile{{Trigger: hiddenTrigger, Writes: update}, {Trigger: own}}
	for name, recorded := range map[string][]v1alpha1.Reconcile{
		"idle neighbor": {{Number: 2, Trigger: foreign, Writes: update}, {Number: 1, Trigger: own}},
		"busy neighbor": {
			{Number: 4, Trigger: foreign},
			{Number: 3, Trigger: foreign, Writes: update},
			{Number: 2, Trigger: foreign, Writes: noOp},
			{Number: 1, Trigger: own},
		},
	} {
		got, err := visibleReconciles(t.Context(), tenantCaller(), queried, recorded)
		if diff := cmp.Diff(want, got); err != nil || diff != "" {
			t.Errorf("%s: error %v, -want +got:\n%s", name, err, diff)
		}
	}
}
