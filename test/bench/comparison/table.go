// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package comparison

import (
	"fmt"
	"slices"
	"strings"
)

// A figure is one number of a Result. Lower is better.
type figure struct {
	name, scenario, title, unit string
	value                       float64
}

// figures returns the same list, with different values, for all results with equal parameters.
func (r *Result) figures() []figure {
	var all []figure
	phase := func(name, scenario, timeTitle string, p *Phase) {
		if timeTitle != "" {
			all = append(all, figure{name + "_time", scenario, timeTitle, "s", p.Seconds})
		}
		all = append(all,
			figure{name + "_requests", scenario, "API requests", "", p.Requests},
			figure{name + "_pipeline_runs", scenario, "Pipeline runs", "", p.PipelineRuns})
		if r.Parameters.Provider == "example" {
			all = append(all, figure{name + "_reconciles", scenario, "Reconciles", "", p.Reconciles})
		}
		all = append(all,
			figure{name + "_operator_cpu", scenario, "Operator CPU", "s", p.OperatorCPU},
			figure{name + "_function_cpu", scenario, "Function CPU", "s", p.FunctionCPU},
			figure{name + "_apiserver_cpu", scenario, "API server CPU", "s", p.APIServerCPU})
	}
	atRest := fmt.Sprintf("%g seconds at rest", r.Parameters.RestSeconds)
	phase("create", fmt.Sprintf("Create %d XRs", r.Parameters.XRs), "Time until all are Ready", &r.Create)
	phase("rest", atRest, "", &r.Rest)
	all = append(all, figure{"rest_memory", atRest, "Operator memory", "MiB", r.Rest.ResidentMiB})
	phase("long_ttl", atRest+", with long TTLs in Crosswatch", "", &r.LongTTL)
	phase("change", "Change the EnvironmentConfig", "Time until all show it", &r.Change)
	return append(all,
		figure{"edit_one", "One XR", "Time to apply an edit", "ms", median(r.EditOne)},
		figure{"create_one", "One XR", "Time from creation to Ready", "ms", median(r.CreateOne)},
		figure{"staged", "One XR", "Time for four dependent stages", "s", median(r.Staged)},
		figure{"peak_memory", "All phases", "Peak operator memory", "MiB", max(r.Change.PeakMiB, r.LongTTL.PeakMiB)})
}

func median(samples []float64) float64 {
	if len(samples) == 0 {
		return 0
	}
	return slices.Sorted(slices.Values(samples))[len(samples)/2]
}

// text returns the rounded value with its unit.
func (f figure) text() string {
	if f.unit == "s" {
		return fmt.Sprintf("%.1f s", f.value)
	}
	digits := fmt.Sprintf("%.0f", f.value)
	for i := len(digits) - 3; i > 0; i -= 3 {
		digits = digits[:i] + "," + digits[i:]
	}
	return strings.TrimSpace(digits + " " + f.unit)
}

// Figures returns lines of the form "figure name=value unit", with the suffix appended to each name.
func (r *Result) Figures(suffix string) []byte {
	var out []byte
	for _, f := range r.figures() {
		if f.unit != "" {
			out = fmt.Appendf(out, "figure platform_%s%s=%.2f %s\n", f.name, suffix, f.value, f.unit)
			continue
		}
		out = fmt.Appendf(out, "figure platform_%s%s=%.0f count\n", f.name, suffix, f.value)
		out = fmt.Appendf(out, "figure platform_%s_per_xr%s=%.2f count\n", f.name, suffix, f.value/float64(r.Parameters.XRs))
	}
	return out
}

// Ratios is like Figures for the ratios to an earlier result with equal parameters.
func (r *Result) Ratios(before *Result) []byte {
	var out []byte
	current := r.figures()
	for i, f := range before.figures() {
		if f.value > 0 {
			out = fmt.Appendf(out, "figure platform_%s_ratio_to_before=%.3f ratio\n", f.name, current[i].value/f.value)
		}
	}
	return out
}

// Table returns a Markdown table of one or more results with equal parameters. Its final column
// divides the last result by the first.
func Table(results []*Result) []byte {
	first, last := results[0], results[len(results)-1]
	out := []byte("| Scenario | Measure |")
	for _, r := range results {
		out = fmt.Appendf(out, " %s |", r.Engine)
	}
	out = fmt.Appendf(out, " %s / %s |\n|---|---|%s\n", last.Engine, first.Engine, strings.Repeat("--:|", len(results)+1))
	var previous string
	for i, f := range first.figures() {
		scenario, ratio := "", "n/a"
		if f.scenario != previous {
			scenario, previous = f.scenario, f.scenario
		}
		out = fmt.Appendf(out, "| %s | %s |", scenario, f.title)
		for _, r := range results {
			out = fmt.Appendf(out, " %s |", r.figures()[i].text())
		}
		if f.value > 0 {
			ratio = fmt.Sprintf("%.2f", last.figures()[i].value/f.value)
		}
		out = fmt.Appendf(out, " %s |\n", ratio)
	}
	return out
}
