// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package graph evaluates the dependency graph that the entries of the package Lock describe. It
// performs no I/O, and its results do not depend on the order of entries, dependencies or tags.
package graph

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	pkgv1beta1 "github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
)

// Package is an installed package.
type Package struct {
	// Source is the image repository, which identifies the package.
	Source       string
	Version      Version
	Dependencies []pkgv1beta1.Dependency
}

// Graph is an immutable dependency graph. It may have cycles and missing packages, which affect only
// the packages that depend on them.
type Graph struct {
	packages map[string]Package
	// dependents maps a source, installed or not, to the sorted sources that depend on it.
	dependents map[string][]string
}

// New returns the graph of the packages. If several have the same source, the first is used.
func New(packages []Package) *Graph {
	g := &Graph{packages: map[string]Package{}, dependents: map[string][]string{}}
	for _, p := range slices.Backward(packages) {
		p.Dependencies = slices.SortedFunc(slices.Values(p.Dependencies), func(a, b pkgv1beta1.Dependency) int {
			return cmp.Or(cmp.Compare(a.Package, b.Package), cmp.Compare(a.Constraints, b.Constraints))
		})
		g.packages[p.Source] = p
	}
	for _, source := range slices.Sorted(maps.Keys(g.packages)) {
		for _, d := range g.packages[source].Dependencies {
			g.dependents[d.Package] = slices.Compact(append(g.dependents[d.Package], source))
		}
	}
	return g
}

// Version returns the version of the source and whether it is installed.
func (g *Graph) Version(source string) (Version, bool) {
	p, ok := g.packages[source]
	return p.Version, ok
}

// Requirement is one package's constraint on a dependency.
type Requirement struct {
	pkgv1beta1.Dependency
	// Dependent is the source of the package that declares the dependency.
	Dependent string
	// chain describes the dependencies that lead from a top-level package to this one.
	chain string
}

// Requirements are the constraints on one source.
type Requirements []Requirement

// SatisfiedBy reports whether the version satisfies every requirement.
func (rs Requirements) SatisfiedBy(v Version) bool {
	return !slices.ContainsFunc(rs, func(r Requirement) bool { return !v.Satisfies(r.Constraints) })
}

// String describes one chain of packages for each distinct constraint. All members of a provider
// family usually have the same constraint, and listing each would hide the one that differs.
func (rs Requirements) String() string {
	var chains []string
	seen := map[string]bool{}
	for _, r := range rs {
		if !seen[r.Constraints] {
			seen[r.Constraints] = true
			chains = append(chains, r.chain)
		}
	}
	return strings.Join(chains, " and ")
}

// Requirements returns the constraints that installed packages put on the source.
func (g *Graph) Requirements(source string) Requirements {
	var rs Requirements
	for _, dependent := range g.dependents[source] {
		prefix := g.describe(g.pathFromRoot(dependent))
		for _, d := range g.packages[dependent].Dependencies {
			if d.Package == source {
				rs = append(rs, Requirement{Dependency: d, Dependent: dependent, chain: prefix + describeEdge(d)})
			}
		}
	}
	return rs
}

// Unsatisfied returns the sorted sources that are required but missing or at a wrong version.
func (g *Graph) Unsatisfied() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(g.dependents)), func(source string) bool {
		version, installed := g.Version(source)
		return installed && g.Requirements(source).SatisfiedBy(version)
	})
}

// Cycles describes the shortest cycle through each package that is part of one.
func (g *Graph) Cycles() []string { return g.cyclesThrough(slices.Collect(maps.Keys(g.packages))) }

func (g *Graph) cyclesThrough(sources []string) []string {
	var cycles []string
	for _, source := range sources {
		if path := g.pathsFrom(source)[source]; path != nil {
			// Start at the lowest source, so that all members describe the cycle identically.
			i := slices.Index(path, slices.Min(path))
			cycles = append(cycles, "dependency cycle: "+g.describe(slices.Concat(path[i:], path[1:i+1])))
		}
	}
	slices.Sort(cycles)
	return slices.Compact(cycles)
}

// Counts summarizes a package's dependencies for its revision's status.
type Counts struct {
	// Found counts direct and indirect dependencies, and Installed those that are in the graph.
	Found, Installed int64
	// Invalid counts direct dependencies that are installed at a wrong version.
	Invalid int64
}

// Check counts the dependencies of the source and describes what prevents its installation: a direct
// dependency at a wrong version, and any dependency that is missing or part of a cycle.
func (g *Graph) Check(source string) (counts Counts, problems []string) {
	paths := g.pathsFrom(source)
	delete(paths, source)
	dependencies := slices.Sorted(maps.Keys(paths))
	problems = g.cyclesThrough(append(slices.Clone(dependencies), source))
	counts.Found = int64(len(dependencies))
	for _, dependency := range dependencies {
		version, installed := g.Version(dependency)
		if !installed {
			problems = append(problems, "missing dependency: "+g.describe(paths[dependency]))
			continue
		}
		counts.Installed++
		if slices.ContainsFunc(g.packages[source].Dependencies, func(d pkgv1beta1.Dependency) bool {
			return d.Package == dependency && !version.Satisfies(d.Constraints)
		}) {
			counts.Invalid++
			problems = append(problems, fmt.Sprintf("incompatible dependency: %s is installed, but must satisfy %s",
				version.Image(dependency), g.Requirements(dependency)))
		}
	}
	return counts, problems
}

// pathsFrom returns a shortest path to each direct or indirect dependency, including both ends. The
// source itself has a path only if it is part of a cycle. Ties are broken by name, which keeps
// condition messages stable.
func (g *Graph) pathsFrom(source string) map[string][]string {
	paths := map[string][]string{}
	for queue := [][]string{{source}}; len(queue) > 0; queue = queue[1:] {
		path := queue[0]
		for _, d := range g.packages[path[len(path)-1]].Dependencies {
			if paths[d.Package] == nil {
				paths[d.Package] = append(slices.Clone(path), d.Package)
				queue = append(queue, paths[d.Package])
			}
		}
	}
	return paths
}

// pathFromRoot returns a path to the source that starts at a top-level package or in a cycle.
func (g *Graph) pathFromRoot(source string) []string {
	path := []string{source}
	for {
		dependents := g.dependents[path[0]]
		if len(dependents) == 0 || slices.Contains(path, dependents[0]) {
			return path
		}
		path = slices.Insert(path, 0, dependents[0])
	}
}

// describe formats a path as "a:v1.0.0 -> b (>=v1.0.0) -> c (<v2.0.0)".
func (g *Graph) describe(path []string) string {
	var text strings.Builder
	text.WriteString(g.packages[path[0]].Version.Image(path[0]))
	for i, next := range path[1:] {
		edges := g.packages[path[i]].Dependencies
		edge := slices.IndexFunc(edges, func(d pkgv1beta1.Dependency) bool { return d.Package == next })
		text.WriteString(describeEdge(edges[edge]))
	}
	return text.String()
}

func describeEdge(d pkgv1beta1.Dependency) string {
	return fmt.Sprintf(" -> %s (%s)", d.Package, d.Constraints)
}
