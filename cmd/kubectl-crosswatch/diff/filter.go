// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package diff

import (
	"fmt"
	"path"
	"reflect"
	"slices"

	queryv1alpha1 "github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
)

// filter selects the XRs and fields that count as differences. The zero value selects everything.
type filter struct {
	namespace string
	// resources lists XRs as [namespace/]name.
	resources []string
	ignored   fieldPaths
}

func (f filter) apply(response queryv1alpha1.DiffResponse) queryv1alpha1.DiffResponse {
	all := response.XRs
	response.Proposed, response.XRs = f.changes(response.Proposed), nil
	selected := map[queryv1alpha1.ObjectReference]bool{}
	for _, x := range all {
		if f.selects(x.XR) || (x.Parent != nil && selected[*x.Parent]) {
			selected[x.XR] = true
			x.Changes = f.changes(x.Changes)
			response.XRs = append(response.XRs, x)
		}
	}
	if omitted := len(all) - len(response.XRs); omitted > 0 {
		response.Warnings = append(response.Warnings, fmt.Sprintf("--namespace or --resource hides %d of %d affected XRs", omitted, len(all)))
	}
	return response
}

func (f filter) selects(x queryv1alpha1.ObjectReference) bool {
	if f.namespace != "" && f.namespace != x.Namespace {
		return false
	}
	return len(f.resources) == 0 || slices.Contains(f.resources, x.Name) || slices.Contains(f.resources, path.Join(x.Namespace, x.Name))
}

// changes removes the ignored fields, and the modifications that change nothing else.
func (f filter) changes(changes []queryv1alpha1.ResourceChange) []queryv1alpha1.ResourceChange {
	if len(f.ignored) == 0 {
		return changes
	}
	var kept []queryv1alpha1.ResourceChange
	for _, c := range changes {
		c.Before, c.After = withoutPaths(c.Before, f.ignored), withoutPaths(c.After, f.ignored)
		if c.Type != queryv1alpha1.ChangeModified || !reflect.DeepEqual(c.Before, c.After) {
			kept = append(kept, c)
		}
	}
	return kept
}
