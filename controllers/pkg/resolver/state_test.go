// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package resolver

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	pkgv1beta1 "github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
	pkggraph "github.com/crosswatch-io/crosswatch/internal/xpkg/graph"
)

var (
	lockedApp = pkggraph.Package{
		Source: "app", Version: pkggraph.Version{Tag: "v1"},
		Dependencies: []pkgv1beta1.Dependency{{Package: "base", Constraints: ">=v2"}},
	}
	lockedBase = pkggraph.Package{Source: "base", Version: pkggraph.Version{Tag: "v1"}}
)

func TestBlocker(t *testing.T) {
	missing, outdated := pkggraph.New([]pkggraph.Package{lockedApp}), pkggraph.New([]pkggraph.Package{lockedApp, lockedBase})
	for name, tc := range map[string]struct {
		graph   *pkggraph.Graph
		images  string
		paused  string
		blocked bool
	}{
		"missing":           {graph: missing, images: "app:v1"},
		"between revisions": {graph: missing, images: "app:v1 base:v2", blocked: true},
		"dependent deleted": {graph: missing, blocked: true},
		"outdated":          {graph: outdated, images: "app:v1 base:v1"},
		"already changed":   {graph: outdated, images: "app:v1 base:v3", blocked: true},
		"dependent changed": {graph: outdated, images: "app:v2 base:v1", blocked: true},
		"deleted":           {graph: outdated, images: "app:v1", blocked: true},
		"duplicate":         {graph: outdated, images: "app:v1 base:v1 base:v1", blocked: true}, //nolint:dupword // Two packages have one image.
		"paused":            {graph: outdated, images: "app:v1 base:v1", paused: "true", blocked: true},
	} {
		s := &state{Graph: tc.graph, packages: map[string][]pkgv1.Package{}}
		for image := range strings.FieldsSeq(tc.images) {
			p := &pkgv1.Provider{}
			p.Spec.Package, p.Annotations = image, map[string]string{"crossplane.io/paused": tc.paused}
			source, _ := pkggraph.SplitImage(image)
			s.packages[source] = append(s.packages[source], p)
		}
		if got := s.blocker("base", true); (got != "") != tc.blocked {
			t.Errorf("%s: blocker() = %q, want blocked=%t", name, got, tc.blocked)
		}
	}
}

func TestRestartKeepsReportedProblems(t *testing.T) {
	graph := pkggraph.New([]pkggraph.Package{lockedApp})
	lock := &pkgv1beta1.Lock{Packages: []pkgv1beta1.LockPackage{{Source: "app"}}}
	setResolved(lock, graph, map[string]string{"base": "the registry\nis down"})
	before := lock.DeepCopy()
	setResolved(lock, graph, nil)
	if diff := cmp.Diff(before, lock); diff != "" {
		t.Errorf("the Lock changed before the source was reconciled:\n%s", diff)
	}
}
