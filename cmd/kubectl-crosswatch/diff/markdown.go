// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package diff

import (
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/crosswatch-io/crosswatch/cmd/kubectl-crosswatch/cli"
	"github.com/crosswatch-io/crosswatch/internal/preview"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// Limits in bytes. GitHub rejects a comment of more than 65,536 characters. The blocks that are not
// folded always fit.
const (
	maxComment   = 60000
	maxDeletions = 24000
	maxBlock     = 6000
	maxLine      = 600
)

var notInKind = regexp.MustCompile(`[^A-Za-z0-9-]`)

// printMarkdown prints a comment for a pull request. Tenants and functions control names, fields and
// messages, so these appear only in code blocks, where markup, links and mentions have no effect.
func (p *Printer) printMarkdown(r *report) error {
	p.NoColor, p.compact = true, true
	var doc strings.Builder
	fmt.Fprintf(&doc, "### Crosswatch: %s\n\n", headline(r))
	printSummary(&doc, r)
	p.printOverview(&doc, r)

	groups := groupChanges(slices.DeleteFunc(r.changes(), change.isRemoval))
	for i, group := range groups {
		folded, err := p.fold(group)
		if err != nil {
			return fmt.Errorf("cannot format the change to %s: %w", group[0].ObjectReference, err)
		}
		if doc.Len()+len(folded) > maxComment {
			fmt.Fprintf(&doc, "\n**%d more groups of changes do not fit.** `-o yaml` lists all.\n", len(groups)-i)
			break
		}
		doc.WriteString(folded)
	}
	_, err := io.WriteString(p.Out, doc.String())
	return err
}

func (c change) isRemoval() bool { return c.Type == preview.ChangeRemoved }

func headline(r *report) string {
	switch {
	case r.denials() > 0 && r.Summary.Destroyed > 0:
		return "this change destroys resources, and a deletion would be denied"
	case r.denials() > 0:
		return "a deletion would be denied"
	case r.Summary.Destroyed > 0:
		return "this change destroys resources"
	case r.Summary.LosingKeys > 0:
		return "this change removes values or variables, which may destroy data"
	case slices.ContainsFunc(r.Errors, func(e reportError) bool { return !e.CannotPreview }):
		return "the preview failed"
	case len(r.Errors) > 0:
		return "this change cannot be previewed"
	case r.Summary.Removed > 0:
		return "this change removes resources"
	case r.Summary == summary{}:
		return "no changes"
	}
	return "this change adds or modifies resources"
}

// printOverview prints the sections that are not folded.
func (p *Printer) printOverview(w io.Writer, r *report) {
	var text strings.Builder
	section := func(title, language string, limit int) {
		if text.Len() > 0 {
			fmt.Fprintf(w, "\n#### %s\n\n%s", title, codeBlock(language, text.String(), limit))
		}
		text.Reset()
	}
	for _, destructive := range []bool{true, false} {
		for _, c := range r.changes() {
			if c.isRemoval() && destructive == (c.Effect == xr.EffectDestroys && len(c.Holds) == 0) {
				p.printHeading(&text, []change{c})
			}
		}
	}
	section("Deletions", "diff", maxDeletions)
	for _, c := range r.changes() {
		if len(c.LostKeys) > 0 {
			p.printHeading(&text, []change{c})
		}
	}
	section("Lost keys", "text", maxBlock)
	if r.err != nil {
		fmt.Fprintf(&text, "%s\n\n", r.err)
	}
	p.printNotes(&text, &report{Errors: r.Errors})
	section("Errors", "text", maxBlock)
	p.printNotes(&text, &report{Warnings: r.Warnings, XRs: r.XRs})
	section("Warnings", "text", maxBlock)
}

// fold returns a collapsed section for a group of identical changes.
func (p *Printer) fold(group []change) (string, error) {
	var text strings.Builder
	p.printHeading(&text, group)
	if p.showsContent(group[0]) {
		if err := p.printContent(&text, group); err != nil {
			return "", err
		}
	}
	return fmt.Sprintf("\n<details><summary><code>%s</code>: %d %s</summary>\n\n%s\n</details>\n",
		notInKind.ReplaceAllString(group[0].Kind, ""), len(group), group[0].Type, codeBlock("diff", text.String(), maxBlock)), nil
}

// codeBlock returns the first limit bytes of text, in a fence that the text cannot close.
func codeBlock(language, text string, limit int) string {
	var body strings.Builder
	fence, lines := "```", strings.Split(strings.TrimRight(text, "\n"), "\n")
	for i, line := range lines {
		if line = cli.SingleLine(line); len(line) > maxLine {
			line = strings.ToValidUTF8(line[:maxLine], "") + "..."
		}
		if body.Len()+len(line) > limit {
			fmt.Fprintf(&body, "and %d more lines (-o yaml lists all)\n", len(lines)-i)
			break
		}
		for strings.Contains(line, fence) {
			fence += "`"
		}
		fmt.Fprintln(&body, line)
	}
	return fence + language + "\n" + body.String() + fence + "\n"
}
