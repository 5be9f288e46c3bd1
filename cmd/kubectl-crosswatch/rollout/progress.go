// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/fatih/color"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/cli-runtime/pkg/printers"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/cmd/kubectl-crosswatch/cli"
)

const (
	barWidth = 20
	// logMarks is how often the count of updated XRs alone adds a line to output that is not a terminal.
	logMarks = 4
)

// progress prints a line for each stage of a rollout. On a terminal, it updates the last line in place.
type progress struct {
	*command

	format     string
	isTerminal bool
	// id and stage identify the last line. isOpen is true if that line has no newline yet.
	id, stage string
	isOpen    bool
}

func newProgress(c *command, format string) *progress {
	return &progress{command: c, format: format, isTerminal: printers.AllowsColorOutput(c.Out)}
}

func (r *progress) update(p *v1alpha1.RolloutPolicy) {
	s := &p.Status
	if r.format != "default" || !isActive(p) {
		return
	}
	if s.ID != r.id {
		r.endLine()
		r.id, r.stage = s.ID, ""
		r.printf("%s", heading(p))
	}
	stage := fmt.Sprintln(s.Step, rolledOut(p).Reason, s.Failed)
	if r.isTerminal {
		if stage != r.stage {
			r.endLine()
		}
		fmt.Fprint(r.Out, "\r\x1b[K", r.line(p))
		r.isOpen = true
	} else if stage += strconv.Itoa(share(s, logMarks)); stage != r.stage {
		fmt.Fprintln(r.Out, r.line(p))
	}
	r.stage = stage
}

func (r *progress) endLine() {
	if r.isOpen {
		fmt.Fprintln(r.Out)
		r.isOpen = false
	}
}

func heading(p *v1alpha1.RolloutPolicy) string {
	switch s := &p.Status; {
	case isCatchingUp(p):
		return fmt.Sprintf("Rollout %s of %s, an earlier revision that some XRs select", s.ID, s.TargetRevision)
	case s.IsTargetStable():
		return fmt.Sprintf("Rollout %s of %s", s.ID, s.TargetRevision)
	default:
		return fmt.Sprintf("Rollout %s of %s (stable: %s)", s.ID, s.TargetRevision, s.StableRevision)
	}
}

// share scales the updated XRs to a number from 0 to full. It is 0 only for none, and full only for all.
func share(s *v1alpha1.RolloutPolicyStatus, full int) int {
	if s.Updated <= 0 {
		return 0
	}
	return max(1, full*s.Updated/max(s.Updated, s.Total))
}

func (r *progress) line(p *v1alpha1.RolloutPolicy) string {
	s := &p.Status
	step, filled := s.Step, share(s, barWidth)
	if s.Phase == v1alpha1.RolloutComplete {
		step = finalStep(p) // A rollout that changes no XR skips the steps.
	}
	bar := r.Colorize(phaseColor(s.Phase), strings.Repeat("█", filled)) + strings.Repeat("░", barWidth-filled)
	text := fmt.Sprintf("  step %d/%d  %s  %*d/%d XRs  %s",
		step, finalStep(p), bar, len(strconv.Itoa(s.Total)), s.Updated, s.Total, cli.SingleLine(activity(p)))
	if s.Failed > 0 {
		text += fmt.Sprintf(", %d failed", s.Failed)
	}
	if s.Consumers > 0 {
		text += fmt.Sprintf(", consumers: %d", s.Consumers)
	}
	return text
}

// activities describes phases, and the reasons of the phase Progressing.
var activities = map[string]string{
	v1alpha1.ReasonWaitingForRevision:        "waiting for the revision",
	v1alpha1.ReasonWaitingForHealth:          "waiting for XRs to pass",
	string(v1alpha1.RolloutAwaitingApproval): "awaiting approval",
	string(v1alpha1.RolloutRollingBack):      "rolling back",
	string(v1alpha1.RolloutRolledBack):       "rolled back",
}

func activity(p *v1alpha1.RolloutPolicy) string {
	state := string(p.Status.Phase)
	if p.Status.Phase == v1alpha1.RolloutProgressing {
		state = rolledOut(p).Reason
	}
	switch i := p.Status.Step - 1; {
	case state == v1alpha1.ReasonMoving && i == len(p.Spec.Steps):
		return "moving the remaining XRs"
	case i < 0 || i >= len(p.Spec.Steps):
	case state == v1alpha1.ReasonMoving:
		return "moving " + describeStep(p.Spec.Steps[i])
	case state == v1alpha1.ReasonSoaking:
		return "soaking for " + p.Spec.Steps[i].Soak.Duration.String()
	}
	return cmp.Or(activities[state], strings.ToLower(state))
}

func describeStep(step v1alpha1.RolloutStep) string {
	text := "XRs"
	switch {
	case step.Count == 1:
		text = "1 XR"
	case step.Count > 1:
		text = fmt.Sprintf("%d XRs", step.Count)
	case step.Percent > 0:
		text = fmt.Sprintf("%d%% of XRs", step.Percent)
	}
	if step.Selector.Size() > 0 {
		text += " with " + metav1.FormatLabelSelector(step.Selector)
	}
	if step.NamespaceSelector.Size() > 0 {
		text += " in namespaces with " + metav1.FormatLabelSelector(step.NamespaceSelector)
	}
	return text
}

func phaseColor(phase v1alpha1.RolloutPhase) color.Attribute {
	switch {
	case phase.IsStalled():
		return color.FgRed
	case phase == v1alpha1.RolloutComplete, phase == v1alpha1.RolloutProgressing:
		return color.FgGreen
	}
	return color.FgYellow
}

// finish prints the XRs and deletions that need attention, and the outcome. p is nil if no current
// status is known.
func (r *progress) finish(ctx context.Context, p *v1alpha1.RolloutPolicy) error {
	r.endLine()
	switch {
	case p == nil:
		return nil
	case r.format != "default":
		p.ManagedFields = nil
		return cli.PrintStructured(r.Out, r.format, p)
	}
	ctx, cancel := context.WithTimeout(ctx, causeTimeout)
	defer cancel()
	message, failures := rolledOut(p).Message, p.Status.Failures
	for _, f := range failures {
		r.explainFailure(ctx, p, f)
		// The condition repeats the cause of one failure.
		message = strings.NewReplacer(f.Key()+": "+f.Reason+": "+f.Message, f.Key(), f.Key()+": "+f.Message, f.Key()).Replace(message)
	}
	if more := p.Status.Failed - len(failures); more > 0 {
		r.printf("  and %d more", more)
	}
	if s := &p.Status; len(s.Skipped) > 0 {
		r.printf("XRs that stay behind or unhealthy (behind: %d, unhealthy: %d):", s.Behind, s.Unhealthy)
		for _, f := range s.Skipped {
			r.explainFailure(ctx, p, f)
		}
	}
	if err := r.printDeletions("Deletions:", p.Status.Deletions); err != nil {
		return err
	}
	phase := r.Colorize(phaseColor(p.Status.Phase), cli.SingleLine(string(p.Status.Phase))+":")
	_, err := fmt.Fprintln(r.Out, phase, strings.ReplaceAll(cli.SingleLine(message), ". ", ".\n")+".")
	return err
}

func (r *progress) explainFailure(ctx context.Context, p *v1alpha1.RolloutPolicy, f v1alpha1.RolloutFailure) {
	r.printFailure(f)
	for _, message := range r.client.providerMessages(ctx, p, f) {
		r.printf("    %s", message)
	}
}

func (c *command) printFailure(f v1alpha1.RolloutFailure) {
	fmt.Fprintf(c.Out, "  %s  %s\n", c.Colorize(color.FgRed, cli.SingleLine("✗ "+f.Key())), cli.SingleLine(f.Reason+": "+f.Message))
}

// printDeletions prints nothing if there are no deletions.
func (c *command) printDeletions(title string, deletions []v1alpha1.RolloutDeletion) error {
	if len(deletions) == 0 {
		return nil
	}
	c.printf("%s", title)
	rows := append(make([][]string, 0, 1+len(deletions)), []string{"RESOURCE NAME", "KIND", "EFFECT", "TOTAL", "STARTED", "STATE", "NEEDS PRUNE", "EXAMPLE XR"})
	for _, d := range deletions {
		prune := "no"
		if d.NeedsPrune {
			prune = "yes"
		}
		rows = append(rows, []string{d.ResourceName, d.Kind, d.Effect, strconv.Itoa(d.Total), strconv.Itoa(d.Started), d.State, prune, d.Example.Key()})
	}
	return cli.PrintTable(c.Out, rows)
}

// describe returns the phase and its explanation on one line.
func describe(p *v1alpha1.RolloutPolicy) string {
	if p.Status.Phase == "" {
		return "It has no status yet"
	}
	return cli.SingleLine(fmt.Sprintf("%s: %s", p.Status.Phase, rolledOut(p).Message))
}
