// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package diff implements "kubectl crosswatch diff", which sends proposed changes to the operator
// and prints their predicted effects.
package diff

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/cli-runtime/pkg/printers"

	queryv1alpha1 "github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/cmd/kubectl-crosswatch/cli"
	queryclient "github.com/crosswatch-io/crosswatch/internal/query/client"
)

const description = `Run the pipelines that a change would affect, and show the resources that they would delete, create
and modify. Nothing is stored. This command needs permission to create diffs.query.crosswatch.io.

Exit codes: 0 no differences, 1 failure, 2 an object is invalid, 3 differences.`

// pageFunc requests one page of a preview.
type pageFunc func(context.Context, queryv1alpha1.DiffRequest) (*queryv1alpha1.DiffResponse, error)

type command struct {
	*cli.Options

	files, deletions    []string
	request             queryv1alpha1.DiffRequest
	filter              filter
	timeout             time.Duration
	output              string
	recursive           bool
	compact             bool
	minimizeComposition bool
}

// NewCommand returns the diff command, with the subcommands xr and comp of crossplane-diff.
func NewCommand(o *cli.Options) *cobra.Command {
	cmd := newCommand(o, "diff (-f FILE | --delete TYPE/NAME)...", "Preview the effects of applying or deleting objects")
	cmd.Example = `  kubectl crosswatch diff -f settings.yaml --compact
  kubectl crosswatch diff --delete inferencecluster/west
  kustomize build platform | kubectl crosswatch diff -f - -o json`
	cmd.Args = func(cmd *cobra.Command, args []string) error {
		if len(args) > 0 {
			return cli.UsageError(cmd, fmt.Errorf("unexpected argument %q: use -f FILE or --delete TYPE/NAME", args[0]))
		}
		return nil
	}
	cmd.AddCommand(
		newCommand(o, "xr FILE...", "Preview changed XRs and claims"),
		newCommand(o, "comp FILE...", "Preview changed Compositions; -n limits the output to one namespace"),
	)
	return cmd
}

func newCommand(o *cli.Options, use, short string) *cobra.Command {
	c := &command{Options: o}
	cmd := &cobra.Command{
		Use:   use,
		Short: short,
		Long:  description,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := c.complete(cmd, args); err != nil {
				return err
			}
			client, err := o.QueryClient()
			if err != nil {
				return err
			}
			return c.run(cmd.Context(), func(ctx context.Context, request queryv1alpha1.DiffRequest) (*queryv1alpha1.DiffResponse, error) {
				return queryclient.Do[queryv1alpha1.DiffResponse](ctx, client, queryv1alpha1.Diffs, request)
			})
		},
	}
	o.AddClusterFlags(cmd)
	c.addFlags(cmd)
	return cmd
}

func (c *command) addFlags(cmd *cobra.Command) {
	cli.EnumFlag(cmd, &c.output, "output", "o", "Output format.", "diff", "json", "yaml")
	flags := cmd.Flags()
	flags.StringSliceVarP(&c.files, "filename", "f", nil, "File or directory with objects to apply, or - for standard input. Repeatable.")
	flags.BoolVarP(&c.recursive, "recursive", "R", false, "Read the subdirectories of directories too.")
	flags.StringSliceVar(&c.deletions, "delete", nil, "Object to delete, as TYPE/NAME. Repeatable.")
	flags.BoolVar(&c.compact, "compact", false, "Show only the lines around each change, and only the names of deleted objects.")
	flags.BoolVar(&c.minimizeComposition, "minimize-composition", false, "Show only the name of a changed Composition.")
	flags.Var(&c.filter.ignored, "ignore-paths", "Fields to ignore, such as metadata.labels[example.org/team]. Repeatable.")
	flags.StringSliceVar(&c.filter.resources, "resource", nil, "Show only this XR, as [NAMESPACE/]NAME, and its nested XRs. Repeatable.")
	flags.BoolVar(&c.request.IncludeManual, "include-manual", false, "Preview a Composition for XRs with the Manual update policy too.")
	flags.IntVar(&c.request.MaxNestedDepth, "max-nested-depth", queryv1alpha1.DefaultMaxNestedDepth, "Maximum number of levels of nested XRs to follow.")
	flags.DurationVar(&c.timeout, "timeout", time.Minute, "Time limit for the whole preview. 0 means no limit.")
	utilruntime.Must(cmd.MarkFlagFilename("filename", "yaml", "yml", "json"))
	utilruntime.Must(cmd.RegisterFlagCompletionFunc("delete", func(cmd *cobra.Command, _ []string, prefix string) ([]string, cobra.ShellCompDirective) {
		return c.CompleteTarget(cmd, nil, prefix)
	}))
}

// complete builds the request from the flags and arguments.
func (c *command) complete(cmd *cobra.Command, args []string) (err error) {
	files := slices.Concat(c.files, args)
	if len(files)+len(c.deletions) == 0 {
		return cli.UsageError(cmd, errors.New("specify a change with -f FILE or --delete TYPE/NAME"))
	}
	if c.request.MaxNestedDepth < 1 {
		return cli.UsageError(cmd, errors.New("--max-nested-depth must be at least 1"))
	}
	for _, path := range files {
		if err := c.addPath(path); err != nil {
			return err
		}
	}
	if len(files) > 0 && len(c.request.Apply) == 0 {
		return fmt.Errorf("no objects found in %s", strings.Join(files, ", "))
	}
	for _, deletion := range c.deletions {
		target, err := c.ResolveObject(deletion)
		if err != nil {
			return err
		}
		c.request.Delete = append(c.request.Delete, target.Reference())
	}
	if cmd.Name() == "comp" {
		c.filter.namespace = *c.Config.Namespace
	}
	c.request.DefaultNamespace, err = c.Namespace()
	return err
}

// run prints the results that it receives, even if a later page fails.
func (c *command) run(ctx context.Context, nextPage pageFunc) error {
	if c.timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, c.timeout)
		defer cancel()
	}
	response, err := c.fetch(ctx, nextPage)
	if err != nil {
		err = c.explain(ctx, err)
	} else if response.Partial {
		err = errors.New(cli.PartialMessage(response.Page))
	}
	r := newReport(c.filter.apply(response), err)
	if c.output == "diff" {
		err = c.printText(r)
	} else {
		err = cli.PrintStructured(c.Out, c.output, r)
	}
	if err != nil {
		return err
	}
	return r.exitError()
}

// fetch merges all pages. After an error, it also returns the earlier pages.
func (c *command) fetch(ctx context.Context, nextPage pageFunc) (queryv1alpha1.DiffResponse, error) {
	progress := "Previewed %d of %d XRs\n"
	if printers.IsTerminal(c.ErrOut) {
		progress = "\rPreviewed %d of %d XRs"
		fmt.Fprint(c.ErrOut, "Previewing...")
		defer fmt.Fprintln(c.ErrOut)
	}
	var all queryv1alpha1.DiffResponse
	request := c.request
	for {
		page, err := nextPage(ctx, request)
		if err != nil {
			return all, err
		}
		fmt.Fprintf(c.ErrOut, progress, page.Done, page.Total)
		all.Proposed = append(all.Proposed, page.Proposed...)
		all.XRs = append(all.XRs, page.XRs...)
		all.Warnings = append(all.Warnings, page.Warnings...)
		all.MergeIncomplete(page.Page)
		if request.Continue = page.Continue; request.Continue == "" {
			return all, nil
		}
	}
}

// explain adds the remedy to the error of a request.
func (c *command) explain(ctx context.Context, err error) error {
	switch {
	case errors.Is(ctx.Err(), context.DeadlineExceeded):
		return fmt.Errorf("the preview did not finish within %s: raise --timeout", c.timeout)
	case ctx.Err() != nil:
		return errors.New("the preview was canceled")
	case apierrors.IsForbidden(err) && strings.Contains(err.Error(), queryv1alpha1.Group):
		return fmt.Errorf("%w; diff has its own permission, which ClusterRole crosswatch-diff grants", err)
	default:
		return fmt.Errorf("cannot preview the change: %w", err)
	}
}
