// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package pipeline

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
)

// A request that is assembled from encoded resources must equal one built from messages. Its tag is
// the key of the response cache, so it must cover the field, name, content and order.
func TestRequestWithEncodedResources(t *testing.T) {
	tags := map[string]string{}
	for name, tc := range map[string]struct {
		from   dependency.Source
		name   string
		values []string
	}{
		"Empty":     {dependency.Resources, "a", nil},
		"EmptyName": {dependency.Resources, "", nil},
		"One":       {dependency.Resources, "a", []string{"x"}},
		"Changed":   {dependency.Resources, "a", []string{"y"}},
		"Renamed":   {dependency.Resources, "b", []string{"x"}},
		"Extra":     {dependency.ExtraResources, "a", []string{"x"}},
		"Two":       {dependency.Resources, "a", []string{"x", "y"}},
		"Reordered": {dependency.Resources, "a", []string{"y", "x"}},
		"Large":     {dependency.Bootstrap, "a", []string{strings.Repeat("x", 1<<16), "y"}},
	} {
		t.Run(name, func(t *testing.T) {
			check := func(err error) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
			}
			var objects []*Resources
			resources := &fnv1.Resources{}
			for _, value := range tc.values {
				obj := map[string]any{"value": value}
				encoded, err := EncodeResource(&unstructured.Unstructured{Object: obj})
				check(err)
				s, err := structpb.NewStruct(obj)
				check(err)
				objects, resources.Items = append(objects, encoded), append(resources.Items, &fnv1.Resource{Resource: s})
			}
			it := item{requirement: dependency.Requirement{From: tc.from, Name: tc.name}, resources: JoinResources(objects)}
			req, err := (&iteration{requested: []item{it}}).request(nil)
			check(err)
			got, err := req.Decode()
			check(err)

			want := &fnv1.RunFunctionRequest{
				Meta:              &fnv1.RequestMeta{Tag: req.Tag(), Capabilities: capabilities},
				RequiredResources: map[string]*fnv1.Resources{tc.name: resources},
			}
			if tc.from == dependency.ExtraResources {
				want.ExtraResources, want.RequiredResources = want.RequiredResources, nil //nolint:staticcheck // Older functions read nothing else.
			}
			if !proto.Equal(got, want) || req.Size() != proto.Size(want) {
				t.Errorf("got %d bytes: %v\nwant %d bytes: %v", req.Size(), got, proto.Size(want), want)
			}
			if other, ok := tags[req.Tag()]; ok {
				t.Errorf("case %s has the same tag", other)
			}
			tags[req.Tag()] = name
		})
	}
}
