// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package pipeline

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/types/known/structpb"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
)

func TestLargestPart(t *testing.T) {
	big := func(n int) *structpb.Struct {
		return &structpb.Struct{Fields: map[string]*structpb.Value{"x": structpb.NewStringValue(strings.Repeat("x", n))}}
	}
	found := func(from dependency.Source, name string, n int) item {
		return item{requirement: dependency.Requirement{From: from, Name: name}, resources: &Resources{encoded: make([]byte, n)}}
	}
	const required, extra = dependency.Resources, dependency.ExtraResources
	cases := map[string]struct {
		req   *fnv1.RunFunctionRequest
		items []item
		want  string
	}{
		"Observed": {req: &fnv1.RunFunctionRequest{Observed: &fnv1.State{Composite: &fnv1.Resource{Resource: big(9)}}}, want: "the observed state"},
		"Desired":  {req: &fnv1.RunFunctionRequest{Desired: &fnv1.State{Composite: &fnv1.Resource{Resource: big(9)}}}, want: "the desired state of previous steps"},
		"Context":  {req: &fnv1.RunFunctionRequest{Context: big(9), Input: big(8)}, want: "the context of previous steps"},
		"Input":    {req: &fnv1.RunFunctionRequest{Input: big(9)}, want: "the step's input"},
		"Extra":    {items: []item{found(required, "a", 9), found(extra, "b", 100)}, want: `requirement "b" in extra_resources`},
		"Schema":   {req: &fnv1.RunFunctionRequest{RequiredSchemas: map[string]*fnv1.Schema{"s": {OpenapiV3: big(9)}}}, want: `requirement "s" in schemas`},
		"NearTie":  {items: []item{found(required, "c", 1000), found(required, "a", 900), found(required, "b", 100)}, want: `requirement "a" in resources`},
		"Tie":      {items: []item{found(required, "c", 9), found(required, "a", 9), found(required, "b", 9)}, want: `requirement "a" in resources`},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := largest(tc.req, tc.items); got != tc.want {
				t.Errorf("got %q, want %q", got, tc.want)
			}
		})
	}
}
