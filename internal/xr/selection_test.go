// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xr

import (
	"testing"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
)

func TestCompositionChoice(t *testing.T) {
	entry := func(manager, operation string) any {
		return map[string]any{"manager": manager, "operation": operation, "fieldsV1": map[string]any{
			"f:spec": map[string]any{"f:compositionRef": map[string]any{"f:name": map[string]any{}}},
		}}
	}
	updated, fromClaim := entry(v1.ClientSideManager, "Update"), entry(v1.ClaimFieldManager, "Apply")
	for name, tc := range map[string]struct {
		entries []any
		want    bool
	}{
		"ByEitherEngine":          {[]any{updated}, true},
		"ByAnEarlierRelease":      {[]any{entry(v1.CompositeFieldManager, "Apply")}, true},
		"CopiedToAClaim":          {[]any{entry(v1.ClaimFieldManager, "Update")}, true},
		"AppliedAgainByTheClaim":  {[]any{updated, fromClaim}, true},
		"OnlyFromAClaim":          {[]any{fromClaim}, false},
		"ByAUser":                 {[]any{entry("kubectl-create", "Update")}, false},
		"AppliedAgainByAUser":     {[]any{updated, entry("kubectl", "Apply")}, false},
		"AppliedAgainByItsParent": {[]any{updated, entry(v1.ComposedFieldManagerPrefix+"1f", "Apply")}, false},
		"WithoutEvidence":         {nil, false},
	} {
		u := withSpec(t, "compositionRef: {name: a}")
		u.Object["metadata"] = map[string]any{"managedFields": tc.entries}
		if got := New(u, true).CompositionChoice().IsOperators(); got != tc.want {
			t.Errorf("%s: got %t, want %t", name, got, tc.want)
		}
	}
}
