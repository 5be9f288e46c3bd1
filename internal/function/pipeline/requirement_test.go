// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package pipeline

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework/sample"
)

func TestRequirementsAreLimited(t *testing.T) {
	count := func(n int) *fnv1.Requirements {
		selectors := map[string]*fnv1.ResourceSelector{}
		for i := range n {
			selectors[strconv.Itoa(i)] = sample.ByName("ns", strconv.Itoa(i))
		}
		return sample.Resources(selectors)
	}
	one := func(name string, selector *fnv1.ResourceSelector) *fnv1.Requirements {
		return sample.Resources(map[string]*fnv1.ResourceSelector{name: selector})
	}
	oversized := strings.Repeat("x", maxName+1)
	tooLong := fmt.Sprintf(`requirement "it" in resources: a name exceeds %d bytes`, maxName)
	cases := map[string]struct {
		requested *fnv1.Requirements
		taken     int
		want      string // empty if all is fine
	}{
		"AsManyAsAllowed": {requested: count(maxRequirements), taken: maxRequirements},
		"TooMany": {
			requested: count(maxRequirements + 1),
			want:      "the response has more than 10000 requirements: select similar resources by label or kind",
		},
		"TooLarge": {
			requested: one("it", sample.ByLabels(map[string]string{"a": strings.Repeat("x", maxRequirementsSize)})),
			want:      "the requirements exceed 4194304 bytes: use fewer and shorter selectors",
		},
		"LongName":      {requested: one("it", sample.ByName("ns", oversized)), want: tooLong},
		"LongNamespace": {requested: one("it", sample.ByName(oversized, "a")), want: tooLong},
		"LongKind":      {requested: one("it", &fnv1.ResourceSelector{ApiVersion: "v1", Kind: oversized}), want: tooLong},
		"LongSchemaKind": {
			requested: &fnv1.Requirements{Schemas: map[string]*fnv1.SchemaSelector{"it": {ApiVersion: "v1", Kind: oversized}}},
			want:      strings.Replace(tooLong, "resources", "schemas", 1),
		},
		"LongRequirementName": {
			requested: one(oversized, sample.ByName("ns", "a")),
			taken:     1,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got, err := decodeRequirements("step", tc.requested)
			if len(got) != tc.taken {
				t.Errorf("%d requirements are taken, want %d", len(got), tc.taken)
			}
			if text := fmt.Sprint(err); (tc.want == "") != (err == nil) || err != nil && text != tc.want {
				t.Errorf("got  %s\nwant %s", text, tc.want)
			}
		})
	}
}
