// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package diff

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/cli-runtime/pkg/printers"

	"github.com/crosswatch-io/crosswatch/cmd/kubectl-crosswatch/cli"
	"github.com/crosswatch-io/crosswatch/internal/preview"
)

// A Source runs a preview. With an error, it can return an incomplete result.
type Source func(context.Context, preview.Progress) (preview.Result, error)

// A Printer prints the progress and the results of a preview. Set Options and call AddFlags first.
type Printer struct {
	*cli.Options

	// Accepted has patterns of the form KIND/NAMESPACE/NAME or KIND/NAME, as for path.Match. The
	// results of the matching XRs and claims are printed, but do not affect the exit code.
	Accepted []string

	filter              filter
	timeout             time.Duration
	output              string
	compact             bool
	minimizeComposition bool
}

// AddFlags adds the flags that apply to every preview. timeout is the default of --timeout.
func (p *Printer) AddFlags(cmd *cobra.Command, timeout time.Duration) {
	cli.EnumFlag(cmd, &p.output, "output", "o", "Output format.", "diff", "markdown", "json", "yaml")
	flags := cmd.Flags()
	flags.BoolVar(&p.compact, "compact", false, "Show only the lines around each change, and only the names of deleted objects.")
	flags.Var(&p.filter.ignored, "ignore-paths", "Fields to ignore, such as metadata.labels[example.org/team]. Repeatable.")
	flags.DurationVar(&p.timeout, "timeout", timeout, "Time limit for the whole preview. 0 means no limit.")
}

// Run prints the result of the source, even if it is incomplete. Unless the preview finds nothing, the
// error is a *cli.ExitError.
func (p *Printer) Run(ctx context.Context, source Source) error {
	if p.timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, p.timeout)
		defer cancel()
	}
	result, err := p.runWithProgress(ctx, source)
	switch {
	case err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded):
		err = fmt.Errorf("the preview did not finish within %s: raise --timeout", p.timeout)
	case err != nil && ctx.Err() != nil:
		err = errors.New("the preview was canceled")
	}
	result = p.filter.apply(result)
	r := newReport(result, err)
	switch p.output {
	case "diff":
		err = p.printText(r)
	case "markdown":
		err = p.printMarkdown(r)
	default:
		err = cli.PrintStructured(p.Out, p.output, r)
	}
	if err != nil {
		return err
	}
	result.XRs = slices.DeleteFunc(result.XRs, p.accepts)
	return newReport(result, r.err).exitError()
}

func (p *Printer) accepts(x preview.XRDiff) bool {
	return slices.ContainsFunc(p.Accepted, func(pattern string) bool {
		matches, _ := path.Match(pattern, path.Join(x.XR.Kind, x.XR.Namespace, x.XR.Name)) // A malformed pattern accepts nothing.
		return matches
	})
}

func (p *Printer) runWithProgress(ctx context.Context, source Source) (preview.Result, error) {
	if printers.IsTerminal(p.ErrOut) {
		fmt.Fprint(p.ErrOut, "Previewing...")
		defer fmt.Fprintln(p.ErrOut)
	}
	return source(ctx, p.printProgress)
}

// printProgress overwrites the previous line on a terminal.
func (p *Printer) printProgress(action string, done, total int) {
	format := "%s %d of %d XRs\n"
	if printers.IsTerminal(p.ErrOut) {
		format = "\r\x1b[K%s %d of %d XRs"
	}
	fmt.Fprintf(p.ErrOut, format, action, done, total)
}
