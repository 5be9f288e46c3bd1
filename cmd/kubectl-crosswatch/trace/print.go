// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package trace

import (
	"cmp"
	"io"
	"slices"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/cmd/kubectl-crosswatch/cli"
	pkggraph "github.com/crosswatch-io/crosswatch/internal/xpkg/graph"
)

func (c *command) print(w io.Writer, roots []*node) error {
	switch c.output {
	case "json", "yaml":
		if c.target.Name == "" {
			return cli.PrintStructured(w, c.output, map[string]any{"items": roots})
		}
		return cli.PrintStructured(w, c.output, roots[0])
	case "dot", "mermaid":
		g := &cli.Graph{}
		for _, root := range roots {
			addToGraph(g, root)
		}
		return g.Print(w, c.output)
	default:
		return c.printTable(w, roots)
	}
}

func (c *command) printTable(w io.Writer, roots []*node) error {
	if len(roots) == 0 {
		return nil
	}
	header, cells := []string{"NAME", "RESOURCE", "SYNCED", "READY", "STATUS"}, resourceCells
	if c.tracesPackages() {
		header, cells = []string{"NAME", "PACKAGE", "VERSION", "INSTALLED", "HEALTHY", "STATE", "STATUS"}, packageCells
	}
	wide := c.output == "wide"
	rows := append(make([][]string, 0, 1+len(roots)), header)
	for _, root := range roots {
		rows = append(rows, tableTree(root, cells, wide).Rows()...)
	}
	if !wide {
		for i := range rows {
			rows[i] = slices.Delete(rows[i], 1, 2) // RESOURCE or PACKAGE
		}
	}
	return cli.PrintTable(w, rows)
}

func tableTree(n *node, cells func(n *node, wide bool) []string, wide bool) *cli.Tree {
	tree := &cli.Tree{Cells: cells(n, wide)}
	for _, child := range n.Children {
		tree.Children = append(tree.Children, tableTree(child, cells, wide))
	}
	for _, r := range n.Requirements {
		row := tree.Add("requires "+r.selector(), r.Name, "-", "-", r.origin()+": "+r.outcome(wide))
		for _, match := range r.shown {
			row.Add(cells(match, wide)...)
		}
	}
	return tree
}

func resourceCells(n *node, wide bool) []string {
	return []string{
		n.reference().String(),
		n.field("metadata", "annotations", v1.AnnotationCompositionResourceName),
		conditionCell(n.condition(commonv1.TypeSynced)),
		conditionCell(n.condition(commonv1.TypeReady)),
		n.status(wide),
	}
}

func packageCells(n *node, wide bool) []string {
	source, version := pkggraph.SplitImage(cmp.Or(n.field("spec", "package"), n.field("spec", "image")))
	installed, healthy := n.health()
	return []string{
		n.reference().String(),
		source,
		cmp.Or(version.Tag, version.Digest, "-"),
		conditionCell(installed),
		conditionCell(healthy),
		cmp.Or(n.field("spec", "desiredState"), "-"),
		n.status(wide),
	}
}

func conditionCell(c commonv1.Condition) string { return cmp.Or(string(c.Status), "-") }

// addToGraph adds the tree of n and returns the ID of n. Requirements have dashed edges.
func addToGraph(g *cli.Graph, n *node) int {
	lines := []string{n.reference().String()}
	first, second := n.health()
	for _, c := range []commonv1.Condition{first, second} {
		if c.Type != "" {
			lines = append(lines, c.Type+": "+string(c.Status))
		}
	}
	if n.Error != "" || n.Object.GetDeletionTimestamp() != nil {
		lines = append(lines, n.status(false))
	}
	id := g.AddNode(n.key(), lines...)
	for _, child := range n.Children {
		g.AddEdge(cli.Edge{From: id, To: addToGraph(g, child)})
	}
	for _, r := range n.Requirements {
		selector := g.AddNode([...]string{r.Selector.APIVersion, r.selector(), r.Error}, "requires "+r.selector(), r.outcome(false))
		g.AddEdge(cli.Edge{From: id, To: selector, Label: r.origin(), Dashed: true})
		for _, match := range r.shown {
			g.AddEdge(cli.Edge{From: selector, To: addToGraph(g, match), Dashed: true})
		}
	}
	return id
}
