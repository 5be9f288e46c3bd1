// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package diff

import (
	"fmt"
	"path"
	"reflect"
	"slices"

	queryv1alpha1 "github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/preview"
)

// filter selects the XRs and fields that count as differences. The zero value selects everything.
type filter struct {
	namespace string
	// resources lists XRs as [namespace/]name.
	resources []string
	ignored   fieldPaths
}

func (f filter) apply(result preview.Result) preview.Result {
	all := result.XRs
	result.Proposed, result.XRs = f.changes(result.Proposed), nil
	selected := map[queryv1alpha1.ObjectReference]bool{}
	for _, x := range all {
		if f.selects(x.XR) || (x.Parent != nil && selected[*x.Parent]) {
			selected[x.XR] = true
			x.Changes = f.changes(x.Changes)
			result.XRs = append(result.XRs, x)
		}
	}
	if omitted := len(all) - len(result.XRs); omitted > 0 {
		result.Warnings = append(result.Warnings, fmt.Sprintf("--namespace or --resource hides %d of %d affected XRs", omitted, len(all)))
	}
	return result
}

func (f filter) selects(x queryv1alpha1.ObjectReference) bool {
	if f.namespace != "" && f.namespace != x.Namespace {
		return false
	}
	return len(f.resources) == 0 || slices.Contains(f.resources, x.Name) || slices.Contains(f.resources, path.Join(x.Namespace, x.Name))
}

// changes removes the ignored fields, and the modifications that change nothing else and lose no key.
func (f filter) changes(changes []preview.ResourceChange) []preview.ResourceChange {
	if len(f.ignored) == 0 {
		return changes
	}
	var kept []preview.ResourceChange
	for _, c := range changes {
		c.Before, c.After = withoutPaths(c.Before, f.ignored), withoutPaths(c.After, f.ignored)
		if c.Type != preview.ChangeModified || len(c.LostKeys) > 0 || !reflect.DeepEqual(c.Before, c.After) {
			kept = append(kept, c)
		}
	}
	return kept
}
