// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/cmd/kubectl-crosswatch/cli"
)

type promoteCommand struct {
	*command

	request  v1alpha1.RolloutApproval
	revision string
	yes      bool
}

func newPromoteCommand(shared *command) *cobra.Command {
	c := &promoteCommand{command: shared}
	cmd := c.subcommand(c.run, &cobra.Command{
		Use:   "promote NAME",
		Short: "Show what a rollout waits for, and approve it",
		Long: `Show the step, the deletions or the unhealthy XRs that a rollout waits for, and approve them. With
--step, --deletions, --waive-previews or --allow-unhealthy, approve only what those flags name. An
approval applies only to the current rollout, and shortens no soak.`,
		Example: `  kubectl crosswatch rollout promote databases
  kubectl crosswatch rollout promote databases --deletions cache
  kubectl crosswatch rollout promote databases --revision databases-4f1c2ab --step 3 --yes`,
		// An unset variable in a script must not approve whatever the rollout waits for.
		PreRunE: func(cmd *cobra.Command, _ []string) error {
			if isEmpty(c.request) && slices.ContainsFunc([]string{"step", "deletions", "waive-previews", "allow-unhealthy"}, cmd.Flags().Changed) {
				return cli.UsageError(cmd, errors.New("the flags name nothing to approve"))
			}
			return nil
		},
	})
	flags := cmd.Flags()
	flags.StringVar(&c.revision, "revision", "", revisionUsage)
	flags.IntVar(&c.request.Step, "step", 0, "Approve all steps up to this one, even if they are not reached yet or have no canary.")
	flags.StringSliceVar(&c.request.Deletions, "deletions", nil, "Approve the deletion of the resources with these resource names.")
	flags.BoolVar(&c.request.WaivePreviews, "waive-previews", false, "Move the XRs whose previews fail.")
	flags.BoolVar(&c.request.AllowUnhealthy, "allow-unhealthy", false, "Move the XRs that were unhealthy beforehand, even if they do not recover.")
	flags.BoolVarP(&c.yes, "yes", "y", false, "Approve without asking.")
	return cmd
}

func (c *promoteCommand) run(ctx context.Context) error {
	p, err := c.read(ctx, c.revision)
	if err != nil {
		return err
	}
	request := c.request
	if isEmpty(request) {
		request = awaited(p)
	}
	if err := checkRequest(p, request); err != nil {
		return err
	}
	if err := c.printRequest(p, request); err != nil {
		return err
	}
	approve := set("/spec/approval", extendApproval(p, request))
	if err := checkEdits(p, approve); err != nil {
		return err // before the prompt
	}
	if !c.yes {
		if err := c.Confirm(ctx, "approve this"); err != nil {
			return err
		}
	}
	if err := c.client.update(ctx, p, approve); err != nil {
		return err
	}
	c.printf("Approved for rollout %s.", p.Status.ID)
	return nil
}

func isEmpty(a v1alpha1.RolloutApproval) bool {
	return a.Step == 0 && len(a.Deletions) == 0 && !a.WaivePreviews && !a.AllowUnhealthy
}

// awaited returns the approval that the rollout waits for, which can be empty. It never waives previews.
func awaited(p *v1alpha1.RolloutPolicy) (request v1alpha1.RolloutApproval) {
	switch s, reason := &p.Status, rolledOut(p).Reason; {
	case reason == v1alpha1.ReasonUnhealthyXRs:
		request.AllowUnhealthy = true
	case s.Phase == v1alpha1.RolloutAwaitingApproval:
		request.Step = s.Step
	case reason == v1alpha1.ReasonWouldDelete:
		request.Deletions = resourceNames(s.Deletions, v1alpha1.DeletionHalts)
	case s.Phase == v1alpha1.RolloutComplete, s.Phase == v1alpha1.RolloutRolledBack:
		request.Deletions = resourceNames(s.Deletions, v1alpha1.DeletionUnapproved)
	}
	return request
}

func resourceNames(rows []v1alpha1.RolloutDeletion, state string) (names []string) {
	for _, row := range rows {
		if row.State == state {
			names = append(names, row.ResourceName)
		}
	}
	return names
}

func checkRequest(p *v1alpha1.RolloutPolicy, request v1alpha1.RolloutApproval) error {
	s := &p.Status
	switch {
	case request.Step < 0 || request.Step > finalStep(p):
		return fmt.Errorf("--step must be between 1 and %d for RolloutPolicy %q", finalStep(p), p.Name)
	case p.IsAborted() && len(request.Deletions) == 0:
		return abortedError(p)
	case s.ID == "", isEmpty(request), request.Step > 0 && s.Phase == v1alpha1.RolloutComplete:
		return fmt.Errorf("no step or deletion of RolloutPolicy %q awaits approval. %s", p.Name, describe(p))
	}
	for _, name := range request.Deletions {
		if !slices.ContainsFunc(s.Deletions, func(row v1alpha1.RolloutDeletion) bool { return row.ResourceName == name }) {
			return fmt.Errorf("rollout %s lists no deletion with the resource name %q: see 'kubectl crosswatch rollout status %s'", s.ID, name, p.Name)
		}
	}
	return nil
}

// extendApproval adds the request to the approval of the current rollout, and drops that of any other.
func extendApproval(p *v1alpha1.RolloutPolicy, request v1alpha1.RolloutApproval) v1alpha1.RolloutApproval {
	a := p.CurrentApproval()
	return v1alpha1.RolloutApproval{
		Rollout:        p.Status.ID,
		Step:           max(a.Step, request.Step),
		Deletions:      sets.List(sets.New(a.Deletions...).Insert(request.Deletions...)),
		WaivePreviews:  a.WaivePreviews || request.WaivePreviews,
		AllowUnhealthy: a.AllowUnhealthy || request.AllowUnhealthy,
	}
}

func (c *command) printRequest(p *v1alpha1.RolloutPolicy, request v1alpha1.RolloutApproval) error {
	s := &p.Status
	c.printf("%s", heading(p))
	if request.Step > 0 {
		c.printf("To approve: up to step %d of %d. XRs left to move: %d of %d.", request.Step, finalStep(p), s.Total-s.Updated, s.Total)
		if rolledOut(p).Reason == v1alpha1.ReasonNoCanary {
			c.printf("Step %d has no canary, so it has not shown that the revision works.", s.Step)
		}
	}
	if request.WaivePreviews {
		c.printf("To approve: moving all XRs whose previews fail. Failed XRs: %d of %d.", s.Failed, s.Total)
		c.printFailures(slices.Concat(s.Failures, s.Skipped), v1alpha1.ReasonPreviewFailed)
	}
	if request.AllowUnhealthy {
		c.printf("To approve: proceeding with all XRs that were unhealthy beforehand. Unhealthy XRs: %d of %d.", s.Unhealthy, s.Total)
		c.printFailures(s.Skipped, v1alpha1.ReasonNotRecovered, v1alpha1.ReasonPreviewFailed)
	}
	// A resource name covers its entries in every state, and not only those that halt the rollout.
	return c.printDeletions("To approve: deleting the resources with these names, in all XRs that this rollout reaches.",
		slices.DeleteFunc(slices.Clone(s.Deletions), func(row v1alpha1.RolloutDeletion) bool { return !slices.Contains(request.Deletions, row.ResourceName) }))
}

// printFailures prints the failures that have one of the reasons.
func (c *command) printFailures(failures []v1alpha1.RolloutFailure, reasons ...string) {
	for _, f := range failures {
		if slices.Contains(reasons, f.Reason) {
			c.printFailure(f)
		}
	}
}
