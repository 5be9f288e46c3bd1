// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package graph

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/dominikbraun/graph"
	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	pkgv1beta1 "github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
)

// installed returns a package. Each dependency has the form "source constraint".
func installed(image string, dependencies ...string) Package {
	var p Package
	p.Source, p.Version = SplitImage(image)
	for _, d := range dependencies {
		source, constraint, _ := strings.Cut(d, " ")
		p.Dependencies = append(p.Dependencies, pkgv1beta1.Dependency{Package: source, Constraints: constraint})
	}
	return p
}

func TestCheck(t *testing.T) {
	g := New([]Package{
		installed("app:v1.0.0", "network >=v1"),
		installed("network:v1.2.0", "base <v2", "dns *"),
		installed("storage:v1.0.0", "base >=v2"),
		installed("base:v2.5.0@sha256:a"),
		installed("x:v1.0.0", "y *"),
		installed("y:v1.0.0", "x *"),
	})
	for source, want := range map[string]struct {
		counts   Counts
		problems []string
	}{
		"storage": {counts: Counts{Found: 1, Installed: 1}},
		"app":     {Counts{Found: 3, Installed: 2}, []string{"missing dependency: app:v1.0.0 -> network (>=v1) -> dns (*)"}},
		"network": {Counts{Found: 2, Installed: 1, Invalid: 1}, []string{
			"incompatible dependency: base:v2.5.0@sha256:a is installed, but must satisfy " +
				"app:v1.0.0 -> network (>=v1) -> base (<v2) and storage:v1.0.0 -> base (>=v2)",
			"missing dependency: network:v1.2.0 -> dns (*)",
		}},
		"y": {Counts{Found: 1, Installed: 1}, []string{"dependency cycle: x:v1.0.0 -> y (*) -> x (*)"}},
	} {
		if counts, problems := g.Check(source); counts != want.counts || !slices.Equal(problems, want.problems) {
			t.Errorf("Check(%s) = %+v, %q; want %+v, %q", source, counts, problems, want.counts, want.problems)
		}
	}
	if got := g.Unsatisfied(); !slices.Equal(got, []string{"base", "dns"}) {
		t.Errorf("Unsatisfied() = %v, want base and dns", got)
	}
}

var sources = strings.Fields("a b c d e f g")

// drawPackages returns a graph that may have cycles, missing packages and repeated dependencies.
func drawPackages(t *rapid.T) []Package {
	var packages []Package
	for _, source := range rapid.SliceOfDistinct(rapid.SampledFrom(sources), rapid.ID).Draw(t, "installed") {
		version := rapid.IntRange(1, 3).Draw(t, "version")
		dependencies := rapid.SliceOfN(rapid.StringMatching(`[a-g] [<>]=v[1-3]`), 0, 3).Draw(t, "dependencies")
		packages = append(packages, installed(fmt.Sprintf("%s:v%d.0.0", source, version), dependencies...))
	}
	return packages
}

func TestCheckAgreesWithAGraphLibrary(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		packages := drawPackages(t)
		g := New(packages)
		build := func(include func(string) bool) graph.Graph[string, string] {
			model := graph.New(graph.StringHash, graph.Directed())
			for _, source := range sources {
				_ = model.AddVertex(source)
			}
			for _, p := range packages {
				for _, d := range p.Dependencies {
					if include(p.Source) {
						_ = model.AddEdge(p.Source, d.Package) // a repeated edge is an error
					}
				}
			}
			return model
		}
		whole := build(func(string) bool { return true })
		if _, err := graph.TopologicalSort(whole); (err != nil) != (len(g.Cycles()) > 0) {
			t.Fatalf("Cycles() = %q, but sorting returned %v", g.Cycles(), err)
		}
		for _, p := range packages {
			reachable := map[string]bool{}
			if err := graph.BFS(whole, p.Source, func(s string) bool { reachable[s] = true; return false }); err != nil {
				t.Fatal(err)
			}
			related := slices.DeleteFunc(slices.Clone(packages), func(p Package) bool { return !reachable[p.Source] })
			counts, problems := g.Check(p.Source)
			if counts.Found != int64(len(reachable)-1) || counts.Installed != int64(len(related)-1) {
				t.Fatalf("%s has %+v, but reaches %v, of which %d are installed", p.Source, counts, reachable, len(related))
			}
			// Only reachable packages can block a package.
			_, cycle := graph.TopologicalSort(build(func(s string) bool { return reachable[s] }))
			if blocked := cycle != nil || counts.Installed < counts.Found || counts.Invalid > 0; blocked != (len(problems) > 0) {
				t.Fatalf("%s has problems %q, want blocked=%t", p.Source, problems, blocked)
			}
		}
	})
}

func TestResultsDoNotDependOnOrder(t *testing.T) {
	report := func(g *Graph) []any {
		all := []any{g.Cycles(), g.Unsatisfied()}
		for _, source := range sources {
			counts, problems := g.Check(source)
			all = append(all, counts, problems, g.Requirements(source).String())
		}
		return all
	}
	rapid.Check(t, func(t *rapid.T) {
		packages := drawPackages(t)
		shuffled := rapid.Permutation(packages).Draw(t, "order")
		for i, p := range shuffled {
			shuffled[i].Dependencies = rapid.Permutation(p.Dependencies).Draw(t, "order")
		}
		if diff := cmp.Diff(report(New(packages)), report(New(shuffled))); diff != "" {
			t.Fatal(diff)
		}
	})
}
