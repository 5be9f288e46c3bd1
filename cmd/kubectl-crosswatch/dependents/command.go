// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package dependents implements "kubectl crosswatch dependents", which lists the XRs and claims
// that depend on an object.
package dependents

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	queryv1alpha1 "github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/cmd/kubectl-crosswatch/cli"
)

// querier returns one page of dependents.
type querier interface {
	Dependents(ctx context.Context, spec queryv1alpha1.DependentsSpec) (*queryv1alpha1.DependentsStatus, error)
}

type command struct {
	*cli.Options

	output string
	limit  int
	spec   queryv1alpha1.DependentsSpec
}

// result is the JSON and YAML output.
type result struct {
	Object             queryv1alpha1.ObjectReference `json:"object"`
	Items              []queryv1alpha1.Dependent     `json:"items"`
	queryv1alpha1.Page `json:",inline"`
	Truncated          bool `json:"truncated,omitempty"`
}

// NewCommand returns the dependents command.
func NewCommand(o *cli.Options) *cobra.Command {
	c := &command{Options: o}
	cmd := &cobra.Command{
		Use:   "dependents TYPE/NAME",
		Short: "List the XRs that compose or require an object",
		Long: `List the XRs that compose or require an object, and the XRs and claims that depend on those.

The object does not have to exist. The output includes only objects that you may list.`,
		Example: `  kubectl crosswatch dependents configmap/settings -n team-a

  # Which XRs would select a new object with these labels?
  kubectl crosswatch dependents inferencecluster/north --labels ready=true`,
		ValidArgsFunction: o.CompleteTarget,
		RunE: func(cmd *cobra.Command, args []string) error {
			target, err := o.ResolveObject(args...)
			if err != nil {
				return err
			}
			client, err := o.QueryClient()
			if err != nil {
				return err
			}
			c.spec.Object = target.Reference()
			return c.run(cmd.Context(), client)
		},
	}
	o.AddClusterFlags(cmd)
	cli.EnumFlag(cmd, &c.output, "output", "o", "Output format.", "default", "json", "yaml", "dot", "mermaid")
	cmd.Flags().BoolVar(&c.spec.Transitive, "transitive", true, "Include the dependents of dependents.")
	cmd.Flags().StringToStringVar(&c.spec.Labels, "labels", nil, "Match selectors against these labels instead of the object's.")
	cmd.Flags().StringSliceVar(&c.spec.Namespaces, "in-namespaces", nil, "Search only these namespaces and cluster-scoped XRs.")
	cmd.Flags().IntVar(&c.limit, "limit", 0, "Maximum number of dependents to show. 0 shows all.")
	return cmd
}

func (c *command) run(ctx context.Context, client querier) error {
	r, err := c.fetch(ctx, client)
	if err != nil {
		return fmt.Errorf("cannot list the dependents of %s: %w", c.spec.Object, err)
	}
	if err := c.print(r); err != nil {
		return err
	}
	if isPipelineConfiguration(r.Object) {
		c.Warnf("XRs that use this %s for their pipeline are not listed; 'diff --delete composition/NAME' shows the XRs of a Composition", r.Object.Kind)
	}
	if r.Truncated {
		c.Warnf("there are more dependents; raise --limit to see them")
	}
	if r.Partial {
		c.Warnf("%s", cli.PartialMessage(r.Page))
	}
	return nil
}

// isPipelineConfiguration reports whether XRs can use the object without composing or requiring it.
func isPipelineConfiguration(ref queryv1alpha1.ObjectReference) bool {
	_, domain, _ := strings.Cut(ref.GroupVersionKind().Group, ".")
	return (domain == "crossplane.io" || domain == "crosswatch.io") &&
		slices.Contains([]string{"CompositeResourceDefinition", "Composition", "CompositionRevision", "Function"}, ref.Kind)
}

func (c *command) fetch(ctx context.Context, client querier) (*result, error) {
	spec := c.spec
	spec.Limit = queryv1alpha1.MaxLimit
	r := &result{Object: spec.Object, Items: []queryv1alpha1.Dependent{}}
	for {
		if c.limit > 0 {
			spec.Limit = c.limit - len(r.Items)
		}
		if spec.Limit <= 0 {
			r.Truncated = true
			return r, nil
		}
		page, err := client.Dependents(ctx, spec)
		if err != nil {
			return nil, err
		}
		r.Items = append(r.Items, page.Items...)
		r.MergeIncomplete(page.Page)
		if spec.Continue = page.Continue; spec.Continue == "" {
			return r, nil
		}
	}
}
