// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package differential

import (
	"regexp"
	"slices"
	"testing"
)

// stepTypes match the descriptions of steps.
var stepTypes = []string{
	`(set|remove) spec.size`, `remove spec.data`, `set spec.data`, `spec.items`, `metadata.labels`, `external-name`, `spec.unready`,
	`set the region`, `set the required ConfigMap`, `delete the EnvironmentConfig`, `revise Composition`, `revert Composition`,
	`compositionUpdatePolicy`, `compositionRevisionSelector`, `compositionRevisionRef`, `compositionRef to .*-b"`, `compositionRef to .*missing`,
	`paused to "true"`, `delete resource`, `relabel resource`, `keys of resource`, `delete the connection Secret`, `the XR of the claim`,
	`delete the App`, `delete the LegacyApp`,
	misspelledKind, misspelledNewKind, unknownField, invalidValue, templateError, missingFunction,
}

func TestDefaultSeedsIncludeEveryTypeOfStep(t *testing.T) {
	var descriptions []string
	for seed := uint64(1); seed <= 10; seed++ {
		_, steps := script(seed)
		for _, s := range steps[1:] {
			descriptions = append(descriptions, s.description)
		}
	}
	for _, pattern := range stepTypes {
		if !slices.ContainsFunc(descriptions, regexp.MustCompile(pattern).MatchString) {
			t.Errorf("seeds 1 to 10 have no step that matches %q: choose another value for stream", pattern)
		}
	}
}

func TestSeedDeterminesSteps(t *testing.T) {
	_, first := script(1)
	_, second := script(1)
	for i := range first {
		if first[i].description != second[i].description || toJSON(first[i].manifests) != toJSON(second[i].manifests) {
			t.Errorf("step %d differs between two scripts of one seed: %q and %q", i, first[i].description, second[i].description)
		}
	}
}
