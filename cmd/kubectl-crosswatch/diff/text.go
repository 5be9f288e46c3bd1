// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package diff

import (
	"bufio"
	"fmt"
	"io"
	"strings"

	"github.com/aymanbagabas/go-udiff"
	"github.com/fatih/color"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/yaml"

	queryv1alpha1 "github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/cmd/kubectl-crosswatch/cli"
	"github.com/crosswatch-io/crosswatch/internal/preview"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// maxListed limits the names that are printed for one group. Deletions are always listed in full.
const maxListed = 10

var headings = map[preview.ChangeType]struct {
	marker string
	color  color.Attribute
}{
	preview.ChangeRemoved:  {"---", color.FgRed},
	preview.ChangeAdded:    {"+++", color.FgGreen},
	preview.ChangeModified: {"~~~", color.FgYellow},
}

func (p *Printer) printText(r *report) error {
	if r.Partial && len(r.XRs)+len(r.Proposed) == 0 {
		return nil // the error is the only result
	}
	w := bufio.NewWriter(p.Out)
	for _, group := range groupChanges(r.changes()) {
		p.printHeading(w, group)
		if p.showsContent(group[0]) {
			if err := p.printContent(w, group); err != nil {
				return fmt.Errorf("cannot format the change to %s: %w", group[0].ObjectReference, err)
			}
		}
		fmt.Fprintln(w)
	}
	p.printNotes(w, r)
	printSummary(w, r)
	return w.Flush()
}

func printSummary(w io.Writer, r *report) {
	count := map[string]int{}
	for _, x := range r.XRs {
		count[x.Status]++
	}
	title := "Summary"
	if r.Partial || count[statusUnknown] > 0 {
		title = "Incomplete summary"
	}
	fmt.Fprintf(w, "%s: %d removed, %d added, %d modified. XRs: %d changed, %d unchanged, %d failed.\n", title,
		r.Summary.Removed, r.Summary.Added, r.Summary.Modified, count[statusChanged], count[statusUnchanged], count[statusError])
	if s := r.Summary; s.Removed > 0 {
		fmt.Fprintf(w, "Of the removed objects: %d destroyed, %d orphaned, %d would be held, %d other.\n",
			s.Destroyed, s.Orphaned, s.Held, s.Removed-s.Destroyed-s.Orphaned-s.Held)
	}
	if r.Crossplane && r.Summary.Destroyed > 0 {
		fmt.Fprintf(w, "Crossplane would destroy: %s.\n", destroyedKinds(r))
	}
	if n := r.Summary.LosingKeys; n > 0 {
		fmt.Fprintf(w, "Of the modified objects: %d would lose values or variables, which may destroy data.\n", n)
	}
	if n := count[statusUnknown]; n > 0 {
		fmt.Fprintf(w, "Cannot preview %d of %d XRs.\n", n, len(r.XRs))
	}
}

// destroyedKinds counts the destroyed objects by kind, as in "30 Database, 2 Role".
func destroyedKinds(r *report) string {
	byKind, counted := map[string]int{}, sets.New[queryv1alpha1.ObjectReference]()
	for _, c := range r.changes() {
		if c.isRemoval() && c.Effect == xr.EffectDestroys && !counted.Has(c.ObjectReference) {
			counted.Insert(c.ObjectReference)
			byKind[notInKind.ReplaceAllString(c.Kind, "")]++
		}
	}
	parts := make([]string, 0, len(byKind))
	for _, kind := range sets.List(sets.KeySet(byKind)) {
		parts = append(parts, fmt.Sprintf("%d %s", byKind[kind], kind))
	}
	return strings.Join(parts, ", ")
}

func (p *Printer) printHeading(w io.Writer, group []change) {
	heading := headings[group[0].Type]
	for i, member := range group {
		if i == maxListed && member.Type != preview.ChangeRemoved {
			fmt.Fprintln(w, p.Colorize(heading.color, heading.marker+" "+omitted(len(group))))
			return
		}
		line := fmt.Sprintf("%s %s, %s", heading.marker, member.ObjectReference, member.cause)
		switch effect := strings.ToLower(string(member.Effect)); {
		case member.denied:
			line += "; would be denied, and a confirmed deletion " + effect + " it"
		case len(member.Holds) > 0:
			line += fmt.Sprintf("; would be held (%s), and a later deletion %s it", strings.Join(member.Holds, ", "), effect)
		case len(member.LostKeys) > 0:
			line += "; loses the keys " + strings.Join(member.LostKeys, ", ")
		case effect != "":
			line += "; " + effect + " it"
		}
		if member.Delay != "" && len(member.Holds) == 0 {
			line += "; " + member.Delay
		}
		fmt.Fprintln(w, p.Colorize(heading.color, cli.SingleLine(line)))
	}
}

func omitted(total int) string {
	return fmt.Sprintf("and %d more (-o yaml lists all)", total-maxListed)
}

func (p *Printer) showsContent(first change) bool {
	if p.minimizeComposition && first.Kind == "Composition" {
		return false
	}
	return !p.compact || first.Type != preview.ChangeRemoved
}

// printContent prints the line diff of a group's first change.
func (p *Printer) printContent(w io.Writer, group []change) error {
	hunks, err := p.hunks(group[0])
	if err != nil {
		return err
	}
	if len(group) > 1 {
		fmt.Fprintf(w, "# %d identical changes; the first is shown.\n", len(group))
	}
	for _, hunk := range hunks {
		if hunk.FromLine > 1 {
			fmt.Fprintln(w, "  ...")
		}
		for _, line := range hunk.Lines {
			text := strings.TrimSuffix(line.Content, "\n")
			switch line.Kind {
			case udiff.Delete:
				fmt.Fprintln(w, p.Colorize(color.FgRed, "- "+text))
			case udiff.Insert:
				fmt.Fprintln(w, p.Colorize(color.FgGreen, "+ "+text))
			case udiff.Equal:
				fmt.Fprintln(w, "  "+text)
			}
		}
	}
	return nil
}

func (p *Printer) hunks(first change) ([]*udiff.Hunk, error) {
	before, err := toYAML(first.before)
	if err != nil {
		return nil, err
	}
	after, err := toYAML(first.after)
	if err != nil {
		return nil, err
	}
	contextLines := strings.Count(before, "\n")
	if p.compact {
		contextLines = udiff.DefaultContextLines
	}
	unified, err := udiff.ToUnifiedDiff("", "", before, udiff.Lines(before, after), contextLines)
	return unified.Hunks, err
}

func toYAML(object map[string]any) (string, error) {
	if object == nil {
		return "", nil
	}
	data, err := yaml.Marshal(object)
	return string(data), err
}

// note is a message about an XR.
type note struct {
	xr, text string
	color    color.Attribute
}

func (r *report) notes() []note {
	var notes []note
	for _, x := range r.XRs {
		if x.Skipped != "" {
			notes = append(notes, note{x.XR.String(), "Skipped: " + x.Skipped, color.FgYellow})
		}
		for _, p := range x.Protected {
			text := fmt.Sprintf("Becomes protected: resource %q (%s) of Composition %q", p.ResourceName, p.Kind, p.Composition)
			notes = append(notes, note{x.XR.String(), text, color.FgCyan})
		}
		for _, warning := range x.Warnings {
			notes = append(notes, note{x.XR.String(), "Warning: " + warning, color.FgYellow})
		}
	}
	for _, e := range r.Errors {
		switch {
		case e.ResourceID == "":
		case e.Denied:
			notes = append(notes, note{e.ResourceID, "Denied: " + e.Message, color.FgRed})
		case e.CannotPreview:
			notes = append(notes, note{e.ResourceID, "Cannot preview: " + e.Message, color.FgYellow})
		default:
			notes = append(notes, note{e.ResourceID, "Error: " + e.Message, color.FgRed})
		}
	}
	return notes
}

// printNotes prints each distinct message once, followed by the XRs that it concerns.
func (p *Printer) printNotes(w io.Writer, r *report) {
	for _, warning := range r.Warnings {
		fmt.Fprintf(w, "%s\n\n", p.Colorize(color.FgYellow, "Warning: "+cli.SingleLine(warning)))
	}
	for _, group := range groupBy(r.notes(), func(n note) string { return n.text }) {
		fmt.Fprintln(w, p.Colorize(group[0].color, cli.SingleLine(group[0].text)))
		for _, n := range group[:min(len(group), maxListed)] {
			fmt.Fprintln(w, " ", cli.SingleLine(n.xr))
		}
		if len(group) > maxListed {
			fmt.Fprintln(w, " ", omitted(len(group)))
		}
		fmt.Fprintln(w)
	}
}
