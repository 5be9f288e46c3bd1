// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package diff

import (
	"fmt"
	"io"

	"github.com/fatih/color"

	queryv1alpha1 "github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/cmd/kubectl-crosswatch/cli"
)

func (p *Printer) printRollout(w io.Writer, f queryv1alpha1.RolloutForecast) {
	outcome, details := describeRollout(f)
	attribute := color.FgYellow
	if v1alpha1.RolloutPhase(f.Phase).IsStalled() {
		attribute = color.FgRed
	}
	fmt.Fprintln(w, p.Colorize(attribute, cli.SingleLine(fmt.Sprintf("Rollout: RolloutPolicy %q %s", f.Policy, outcome))))
	for _, line := range details[:min(len(details), maxListed)] {
		fmt.Fprintln(w, " ", cli.SingleLine(line))
	}
	if len(details) > maxListed {
		fmt.Fprintln(w, " ", omitted(len(details)))
	}
	fmt.Fprintln(w)
}

func describeRollout(f queryv1alpha1.RolloutForecast) (outcome string, details []string) {
	for _, x := range f.First {
		details = append(details, x.String())
	}
	switch phase := v1alpha1.RolloutPhase(f.Phase); {
	case f.Ongoing:
		return fmt.Sprintf("stays in phase %s. This change creates no revision, so it moves no XR.", phase), []string{f.Message}
	case phase == v1alpha1.RolloutRollingBack && len(details) > 0:
		return "would return XRs to the stable revision, starting with:", details
	case len(details) > 0:
		return fmt.Sprintf("would change %d of %d XRs first, in step %d of %d:", len(details), f.Total, f.Step, f.Steps), details
	case phase == v1alpha1.RolloutComplete, f.Reason == v1alpha1.ReasonMoving:
		return "would move only XRs that do not change.", nil
	case f.Reason == v1alpha1.ReasonPreviewing:
		return "would move XRs in steps. The first ones are unknown, because some XRs cannot be previewed yet.", nil
	case phase.IsStalled(), phase == v1alpha1.RolloutRollingBack:
		return "would halt before it changes any XR.", []string{f.Message}
	default:
		return "would wait before it changes any XR.", []string{f.Message}
	}
}
