// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package why implements the command that shows an XR's recent reconciles.
package why

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/cmd/kubectl-crosswatch/cli"
	queryclient "github.com/crosswatch-io/crosswatch/internal/query/client"
)

type options struct {
	*cli.Options
	output string
	limit  int
}

// NewCommand returns the why command.
func NewCommand(shared *cli.Options) *cobra.Command {
	o := &options{Options: shared}
	cmd := &cobra.Command{
		Use:   "why TYPE/NAME",
		Short: "Show why a composite resource was reconciled, and what happened",
		Long: `Show the recent reconciles of a composite resource (XR), or of a claim's XR, newest first: the
trigger, the time per step, cache hits, writes and errors.

This command requires the query API. The history is in memory, so a restart or failover clears it.`,
		Example: `  # Show the recent reconciles of an XR
  kubectl crosswatch why app/shop -n team

  # Print the last reconcile as JSON
  kubectl crosswatch why app/shop -n team --limit 1 -o json`,
		ValidArgsFunction: o.CompleteTarget,
		RunE:              func(cmd *cobra.Command, args []string) error { return o.run(cmd.Context(), args) },
	}
	o.AddClusterFlags(cmd)
	cli.EnumFlag(cmd, &o.output, "output", "o", "Output format.", "default", "json", "yaml")
	cmd.Flags().IntVar(&o.limit, "limit", 0, "Maximum number of reconciles to show. By default, all are shown.")
	return cmd
}

func (o *options) run(ctx context.Context, args []string) error {
	target, err := o.ResolveObject(args...)
	if err != nil {
		return err
	}
	client, err := o.QueryClient()
	if err != nil {
		return err
	}
	spec := v1alpha1.HistorySpec{Object: target.Reference(), Limit: o.limit}
	history, err := queryclient.Do[v1alpha1.HistoryStatus](ctx, client, v1alpha1.HistoryQueries, spec)
	if err != nil {
		return fmt.Errorf("cannot get the reconciles of %s: %w", target, err)
	}
	return o.print(history, time.Now())
}
