// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/rollout"
)

const revisionUsage = "Fail unless this CompositionRevision is the target."

func newPauseCommand(c *command) *cobra.Command {
	return c.subcommand(c.pause, &cobra.Command{
		Use:     "pause NAME",
		Short:   "Keep all XRs on their current revisions",
		Long:    "Keep all XRs on their current revisions, also if the Composition changes. XRs are still reconciled.",
		Example: "  kubectl crosswatch rollout pause databases",
	})
}

// pause has no preconditions, because it is safe for every target.
func (c *command) pause(ctx context.Context) error {
	if err := c.client.patch(ctx, c.name, set("/spec/paused", true)); err != nil {
		return err
	}
	c.printf("Paused RolloutPolicy %q.", c.name)
	return nil
}

func newResumeCommand(c *command) *cobra.Command {
	return c.subcommand(c.resume, &cobra.Command{
		Use:   "resume NAME",
		Short: "Continue a paused rollout, or retry a failed one",
		Long: `Continue a paused rollout, or retry one that has halted or was rolled back automatically. A retry
disregards failed XRs that have since been deleted, paused or pinned. If a rollout is both paused and
halted, the first resume only unpauses it.`,
		Example: "  kubectl crosswatch rollout resume databases",
	})
}

func (c *command) resume(ctx context.Context) error {
	p, err := c.read(ctx, "")
	if err != nil {
		return err
	}
	hasFailed := p.Status.Phase == v1alpha1.RolloutHalted || p.Status.Phase == v1alpha1.RolloutRolledBack
	switch {
	case p.Spec.Paused:
		if err := c.client.update(ctx, p, operation{Op: "remove", Path: "/spec/paused"}); err != nil {
			return err
		}
		c.printf("Unpaused RolloutPolicy %q.", c.name)
		if hasFailed && !p.IsAborted() {
			c.printf("The rollout is still %s. To retry revision %q, run resume again.", activity(p), p.Status.TargetRevision)
		}
	case p.IsAborted():
		return abortedError(p)
	case hasFailed:
		if err := c.client.update(ctx, p, requestRetry(p)...); err != nil {
			return err
		}
		c.printf("Retrying the rollout of revision %q.", p.Status.TargetRevision)
	default:
		c.printf("RolloutPolicy %q is neither paused nor halted. %s.", c.name, describe(p))
	}
	return nil
}

func requestRetry(p *v1alpha1.RolloutPolicy) []operation {
	const path = "/metadata/annotations"
	request := set(path+"/"+strings.ReplaceAll(v1.AnnotationReconcileRequestedAt, "/", "~1"), time.Now().UTC().Format(time.RFC3339Nano))
	if len(p.Annotations) > 0 {
		return []operation{request}
	}
	// The test protects annotations that were added since the read.
	return []operation{{Op: "test", Path: path}, set(path, struct{}{}), request}
}

func abortedError(p *v1alpha1.RolloutPolicy) error {
	return fmt.Errorf(`revision %q was aborted; to roll it out again, run: kubectl patch rolloutpolicy %s --type=merge -p '{"spec":{"abort":null}}'`,
		p.Status.TargetRevision, p.Name)
}

func newPromoteCommand(c *command) *cobra.Command {
	var request v1alpha1.RolloutApproval
	cmd := c.subcommand(func(ctx context.Context) error { return c.promote(ctx, request) }, &cobra.Command{
		Use:   "promote NAME",
		Short: "Approve the step or the deletions that a rollout waits for",
		Long: `Approve the step that a rollout waits for. An approval applies only to the current target revision,
and skips no soak or health check.`,
		Example: `  kubectl crosswatch rollout promote databases --revision databases-4f1c2ab
  kubectl crosswatch rollout promote databases --allow-deletions`,
	})
	cmd.Flags().StringVar(&request.Revision, "revision", "", revisionUsage)
	cmd.Flags().IntVar(&request.Step, "step", 0, "Approve all steps up to this one, even if they are not reached yet or have no canary.")
	cmd.Flags().BoolVar(&request.AllowDeletions, "allow-deletions", false, "Let the revision delete resources of any XR. Fails for a revert. Without --step, no step is approved.")
	return cmd
}

func (c *command) promote(ctx context.Context, request v1alpha1.RolloutApproval) error {
	p, err := c.read(ctx, request.Revision)
	if err != nil {
		return err
	}
	approval, err := approve(p, request)
	if err != nil {
		return err
	}
	if err := c.client.update(ctx, p, set("/spec/approval", approval)); err != nil {
		return err
	}
	if approval.Step > 0 {
		c.printf("Revision %q is approved up to step %d of %d.", approval.Revision, approval.Step, finalStep(p))
	}
	if approval.AllowDeletions && !rollout.IsRevert(p) {
		c.printf("Revision %q may delete resources.", approval.Revision)
	}
	return nil
}

// approve adds the request to the target's approval. An empty request means the step that is waiting.
func approve(p *v1alpha1.RolloutPolicy, request v1alpha1.RolloutApproval) (v1alpha1.RolloutApproval, error) {
	s, approval := &p.Status, p.CurrentApproval()
	switch {
	case request.Step < 0 || request.Step > finalStep(p):
		return approval, fmt.Errorf("--step must be between 1 and %d for RolloutPolicy %q", finalStep(p), p.Name)
	case p.IsAborted():
		return approval, abortedError(p)
	case !canApprove(s, request):
		return approval, fmt.Errorf("no step of RolloutPolicy %q awaits approval. %s", p.Name, describe(p))
	case request.AllowDeletions && rollout.IsRevert(p):
		return approval, fmt.Errorf("--allow-deletions has no effect on the revert to revision %q: "+
			"set spec.onDeletion of RolloutPolicy %q to Proceed until the XRs have moved", s.TargetRevision, p.Name)
	case request.Step == 0 && !request.AllowDeletions:
		request.Step = s.Step
	}
	return v1alpha1.RolloutApproval{
		Revision: s.TargetRevision, Step: max(approval.Step, request.Step), AllowDeletions: approval.AllowDeletions || request.AllowDeletions,
	}, nil
}

func canApprove(s *v1alpha1.RolloutPolicyStatus, request v1alpha1.RolloutApproval) bool {
	if s.Phase == v1alpha1.RolloutComplete {
		return request.AllowDeletions && slices.ContainsFunc(s.Failures, func(f v1alpha1.RolloutFailure) bool { return f.Reason == v1alpha1.ReasonWouldDelete })
	}
	return s.TargetRevision != "" && (request.Step > 0 || request.AllowDeletions || s.Phase == v1alpha1.RolloutAwaitingApproval)
}

func newAbortCommand(c *command) *cobra.Command {
	var revision string
	cmd := c.subcommand(func(ctx context.Context) error { return c.abort(ctx, revision) }, &cobra.Command{
		Use:   "abort NAME",
		Short: "Return the XRs of an unfinished rollout to the stable revision",
		Long: `Return the XRs of an unfinished rollout to the stable revision. This DELETES the resources that only
the aborted revision composes. The Composition is not changed. To stop without deleting, use pause.`,
		Example: "  kubectl crosswatch rollout abort databases --revision databases-4f1c2ab",
	})
	cmd.Flags().StringVar(&revision, "revision", "", revisionUsage)
	return cmd
}

func (c *command) abort(ctx context.Context, revision string) error {
	p, err := c.read(ctx, revision)
	switch {
	case err != nil:
		return err
	case p.Status.TargetRevision == "":
		return fmt.Errorf("cannot abort, because RolloutPolicy %q has no target revision. %s", c.name, describe(p))
	case p.Status.IsTargetStable():
		return fmt.Errorf("cannot abort revision %q, because it is already stable: revert Composition %q instead",
			p.Status.TargetRevision, p.Spec.CompositionRef.Name)
	}
	if err := c.client.update(ctx, p, set("/spec/abort", v1alpha1.RolloutAbort{Revision: p.Status.TargetRevision})); err != nil {
		return err
	}
	c.printf("Aborted revision %q. Its XRs return to revision %q.", p.Status.TargetRevision, p.Status.StableRevision)
	c.printf("This deletes the resources that only the aborted revision composes.")
	if p.Status.Phase == v1alpha1.RolloutInvalid {
		c.Warnf("no XR moves until the policy is valid: %s", ready(p).Message)
	}
	return nil
}
