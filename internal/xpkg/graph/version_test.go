// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package graph

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func require(constraints ...string) Requirements {
	rs := make(Requirements, len(constraints))
	for i, c := range constraints {
		rs[i].Constraints = c
	}
	return rs
}

func TestSatisfies(t *testing.T) {
	const repository = "127.0.0.1:5000/acme/base"
	for _, tc := range []struct {
		suffix, constraint string
		want               bool
	}{
		{":v2.5.0@sha256:a", ">=v2.0.0", true},
		{":v2.5.0@sha256:a", "sha256:a", true},
		{":v2.5.0@sha256:a", "sha256:b", false},
		{"@sha256:a", "*", false},
		{":v2.5.0", "sha256:a", false},
		{":v2", ">=v2.0.0", true},
		{":latest", "*", false},
		{":v2.1.0-rc.1", ">=v2.0.0", false},
		{":v2.1.0-rc.1", ">=v2.0.0-0", true},
		{":v2.1.0", "newest", false},
	} {
		source, v := SplitImage(repository + tc.suffix)
		if source != repository || v.Image(source) != repository+tc.suffix {
			t.Errorf("%s was split into %s and %+v", tc.suffix, source, v)
		}
		if got := v.Satisfies(tc.constraint); got != tc.want {
			t.Errorf("%s satisfies %s = %t, want %t", tc.suffix, tc.constraint, got, tc.want)
		}
	}
}

func TestDigest(t *testing.T) {
	for constraints, want := range map[string]string{
		">=v1 <v2":          "",
		"sha256:a sha256:a": "sha256:a", //nolint:dupword // Two dependents have one constraint.
		"sha256:a sha256:b": "error",
		">=v1 sha256:a":     "error",
		"newest":            "error",
	} {
		got, err := require(strings.Fields(constraints)...).Digest()
		if err != nil {
			got = "error"
		}
		if got != want {
			t.Errorf("Digest(%s) = %q (%v), want %q", constraints, got, err, want)
		}
	}
}

func TestSelectionAgreesWithIntegerRanges(t *testing.T) {
	tag := func(minor int) string { return fmt.Sprintf("v1.%d.0", minor) }
	rapid.Check(t, func(t *rapid.T) {
		minor := rapid.IntRange(0, 15)
		low, high, current := minor.Draw(t, "low"), minor.Draw(t, "high"), minor.Draw(t, "current")
		downgrade := rapid.Bool().Draw(t, "downgrade")
		tags := []string{"latest", "v1", "v1.7", "v1.8.0-rc.1", "sha256-a.sig"}
		var fitting, upgrades []int
		for _, m := range rapid.SliceOf(minor).Draw(t, "published") {
			tags = append(tags, tag(m))
			if low <= m && m <= high {
				fitting = append(fitting, m)
				if m >= current {
					upgrades = append(upgrades, m)
				}
			}
		}
		var highest, nearest string
		if len(fitting) > 0 {
			highest = tag(slices.Max(fitting))
		}
		if len(upgrades) > 0 {
			nearest = tag(slices.Min(upgrades))
		} else if downgrade {
			nearest = highest
		}
		rs := require(">="+tag(low), "<="+tag(high))
		if got, err := rs.Highest(tags); got.Tag != highest || (err != nil) != (highest == "") {
			t.Fatalf("Highest() = %v, %v; want %q", got, err, highest)
		}
		if got, err := rs.Nearest(tags, Version{Tag: tag(current)}, downgrade); got.Tag != nearest || (err != nil) != (nearest == "") {
			t.Fatalf("Nearest() = %v, %v; want %q", got, err, nearest)
		}
	})
}

func TestNearestKeepsAnImageWithoutAVersion(t *testing.T) {
	if got, err := require("*").Nearest([]string{"v1.0.0"}, Version{Digest: "sha256:a"}, true); err == nil {
		t.Errorf("Nearest() = %v, want an error", got)
	}
}
