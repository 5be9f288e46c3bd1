// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package openapi

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/openapi"
	clocktesting "k8s.io/utils/clock/testing"
)

// countedAPI is an API server's OpenAPI of which each use is counted.
type countedAPI struct {
	core    countedDocument // at the path api/v1
	indexed int
	fetched int
}

type countedDocument struct {
	api           *countedAPI
	hash, content string
}

func (c *countedAPI) Paths() (map[string]openapi.GroupVersion, error) {
	c.indexed++
	document := c.core
	document.api = c
	return map[string]openapi.GroupVersion{"api/v1": document}, nil
}

func (d countedDocument) Schema(string) ([]byte, error) {
	d.api.fetched++
	return []byte(d.content), nil
}

func (d countedDocument) ServerRelativeURL() string { return "/openapi/v3/x?hash=" + d.hash }

func TestPublishedSchemasAreCachedByHash(t *testing.T) {
	document := func(hash, description, kind string) countedDocument {
		return countedDocument{hash: hash, content: fmt.Sprintf(
			`{"components":{"schemas":{"x":{"description":%q,"x-kubernetes-group-version-kind":[{"group":"","version":"v1","kind":%q}]}}}}`,
			description, kind,
		)}
	}
	pod := schema.GroupVersionKind{Version: "v1", Kind: "Pod"}
	started := time.Now()
	clock := clocktesting.NewFakePassiveClock(started)
	api := &countedAPI{core: document("1", "first", "Pod")}
	p := newPublished(api, clock)

	type counts struct{ Indexed, Fetched int }
	steps := []struct {
		name   string
		after  time.Duration
		change func()
		kind   schema.GroupVersionKind
		want   string // description; unknown if empty
		counts counts // in all
	}{
		{name: "first", kind: pod, want: "first", counts: counts{1, 1}},
		{name: "again", after: time.Minute, kind: pod, want: "first", counts: counts{1, 1}},
		{name: "index is old, hash is not", after: 11 * time.Minute, kind: pod, want: "first", counts: counts{2, 1}},
		{
			name: "other hash", after: 22 * time.Minute, kind: pod, want: "second", counts: counts{3, 2},
			change: func() { api.core = document("2", "second", "Pod") },
		},
		{name: "unknown kind", after: 22 * time.Minute, kind: schema.GroupVersionKind{Version: "v1", Kind: "Node"}, counts: counts{3, 3}},
		{name: "unknown group", after: 22 * time.Minute, kind: schema.GroupVersionKind{Group: "x", Version: "v1", Kind: "X"}, counts: counts{3, 3}},
		{
			name: "no longer unknown", after: 24 * time.Minute, kind: schema.GroupVersionKind{Version: "v1", Kind: "Node"}, want: "third", counts: counts{4, 4},
			change: func() { api.core = document("3", "third", "Node") },
		},
	}
	for _, s := range steps {
		clock.SetTime(started.Add(s.after))
		if s.change != nil {
			s.change()
		}
		got, err := p.schema(t.Context(), s.kind)
		if err != nil {
			t.Fatalf("%s: %v", s.name, err)
		}
		if description := got.GetOpenapiV3().GetFields()["description"].GetStringValue(); description != s.want {
			t.Errorf("%s: got description %q, want %q", s.name, description, s.want)
		}
		if diff := cmp.Diff(s.counts, counts{api.indexed, api.fetched}); diff != "" {
			t.Errorf("%s: -want +got:\n%s", s.name, diff)
		}
	}
}
