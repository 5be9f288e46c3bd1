// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package diff implements "kubectl crosswatch diff", which prints the predicted effects of proposed changes.
package diff

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"

	"github.com/crosswatch-io/crosswatch/cmd/kubectl-crosswatch/cli"
	"github.com/crosswatch-io/crosswatch/cmd/kubectl-crosswatch/standalone"
	"github.com/crosswatch-io/crosswatch/internal/preview"
)

const description = `Run the pipelines that a change would affect, and show the resources that they would delete, create
and modify. Nothing is stored, but your functions are called.

The command sends reads and dry runs with your permissions, and reaches the functions through port
forwarding. On a Crossplane cluster, it shows what Crossplane would do, and needs nothing installed.

Exit codes: 0 no differences, 1 failure, 2 an object is invalid or a deletion would be denied,
3 differences, 4 the change cannot be previewed until its new Functions or kinds are installed.`

type command struct {
	Printer

	files, deletions []string
	request          preview.Request
	recursive        bool
	engineNamespace  string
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
	c := &command{Printer: Printer{Options: o}}
	cmd := &cobra.Command{
		Use:   use,
		Short: short,
		Long:  description,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := c.complete(cmd, args); err != nil {
				return err
			}
			return c.Run(cmd.Context(), c.diff)
		},
	}
	o.AddClusterFlags(cmd)
	c.addFlags(cmd)
	return cmd
}

func (c *command) addFlags(cmd *cobra.Command) {
	c.AddFlags(cmd, 5*time.Minute)
	flags := cmd.Flags()
	flags.StringSliceVarP(&c.files, "filename", "f", nil, "File or directory with objects to apply, or - for standard input. Repeatable.")
	flags.BoolVarP(&c.recursive, "recursive", "R", false, "Read the subdirectories of directories too.")
	flags.StringSliceVar(&c.deletions, "delete", nil, "Object to delete, as TYPE/NAME. Repeatable.")
	flags.BoolVar(&c.minimizeComposition, "minimize-composition", false, "Show only the name of a changed Composition.")
	flags.StringSliceVar(&c.filter.resources, "resource", nil, "Show only this XR, as [NAMESPACE/]NAME, and its nested XRs. Repeatable.")
	flags.BoolVar(&c.request.IncludeManual, "include-manual", false, "Preview a Composition for XRs with the Manual update policy too.")
	flags.IntVar(&c.request.MaxNestedDepth, "max-nested-depth", preview.DefaultMaxNestedDepth, "Maximum number of levels of nested XRs to follow.")
	flags.StringVar(&c.engineNamespace, "crossplane-namespace", "", "Namespace of Crossplane's or Crosswatch's Deployment. By default, all namespaces are searched.")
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

func (c *command) diff(ctx context.Context, progress preview.Progress) (preview.Result, error) {
	cfg, err := c.Config.ToRESTConfig()
	if err != nil {
		return preview.Result{}, fmt.Errorf("cannot load the kubeconfig: %w", err)
	}
	result, err := standalone.Diff(ctx, cfg, c.engineNamespace, &c.request, progress)
	if err != nil {
		return result, fmt.Errorf("cannot preview the change: %w", err)
	}
	return result, nil
}
