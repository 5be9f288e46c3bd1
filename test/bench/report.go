// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"io"
	"text/tabwriter"
	"time"
)

type result struct {
	name, description string
	value             float64
}

type results []result

func (t *trial) add(name, description string, latency time.Duration) {
	value := milliseconds(latency)
	fmt.Printf("%8s: %s: %.4g ms\n", t.subject.name, description, value)
	t.results = append(t.results, result{name, description, value})
}

// report prints a comparison table, followed by one machine-readable line per result.
func report(out io.Writer, operator, baseline results) {
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', tabwriter.AlignRight)
	_, _ = fmt.Fprintln(table, "\noperator\tbaseline\tratio\t\t")
	for i, f := range operator {
		_, _ = fmt.Fprintf(table, "%.4g\t%.4g\t%s\tms\t  %s\n", f.value, baseline[i].value, ratio(f, baseline[i]), f.description)
	}
	_ = table.Flush() // output is best effort
	_, _ = fmt.Fprintln(out)
	for i, f := range operator {
		_, _ = fmt.Fprintf(out, "figure %s=%.4g ms\n", f.name, f.value)
		if r := ratio(f, baseline[i]); r != "" {
			_, _ = fmt.Fprintf(out, "figure %s_ratio_to_baseline=%s ratio\n", f.name, r)
		}
	}
}

func ratio(operator, baseline result) string {
	if baseline.value == 0 {
		return ""
	}
	return fmt.Sprintf("%.2f", operator.value/baseline.value)
}
