// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package comparison

import (
	"fmt"
	"html"
	"slices"
	"time"
)

// chartRows names the figures of the chart. The table has all others.
var chartRows = [][]string{
	{"create_time", "create_requests", "create_operator_cpu"},
	{"rest_requests", "rest_memory", "change_time"},
}

// Sizes are in pixels.
const (
	margin     = 24
	panelWidth = 256
	chartWidth = 2*margin + 3*panelWidth
	barLength  = 124
	barPitch   = 19
	header     = 72
	footer     = 36
)

// The chart has its own background, because a page's theme can differ from the browser's.
const style = `<style>@media (prefers-color-scheme: dark) {
text { fill: #e6edf3 } .muted { fill: #9ea7b3 } .card { fill: #0d1117 } .card, path { stroke: #3d444d }
}</style>`

type chart struct {
	results []*Result
	svg     []byte
}

// Chart returns an SVG bar chart of one or more results with equal parameters, and highlights the
// last. Each panel has its own linear scale, which starts at zero.
func Chart(results []*Result) []byte {
	c, last := &chart{results: results}, results[len(results)-1]
	rowHeight := 62 + barPitch*len(results)
	height := header + rowHeight*len(chartRows) + footer
	title := fmt.Sprintf("%d XRs, each with five managed resources and a Secret", last.Parameters.XRs)
	c.addf(`<svg xmlns="http://www.w3.org/2000/svg" width="%[1]d" height="%[2]d" viewBox="0 0 %[1]d %[2]d" role="img" `+
		`font-family="Helvetica, Arial, sans-serif" font-size="13" fill="#1f2328">`, chartWidth, height)
	c.addf("<title>%s</title>\n%s", title, style)
	c.addf(`<rect class="card" x="0.5" y="0.5" width="%d" height="%d" rx="8" fill="#fff" stroke="#d1d9e0"/>`, chartWidth-1, height-1)
	c.addf(`<text x="%d" y="33" font-size="17" font-weight="bold">%s</text>`, margin, title)
	for i, r := range results {
		x := margin + i*panelWidth
		c.addf(`<rect x="%d" y="46" width="13" height="13" rx="2" fill="%s"/>`, x, c.color(i))
		c.addf(`<text x="%d" y="57">%s</text>`, x+19, html.EscapeString(r.Engine))
	}
	for i, row := range chartRows {
		y := header + i*rowHeight
		c.addf(`<path d="M%d %d.5H%d" stroke="#d1d9e0"/>`, margin, y, chartWidth-margin)
		var previous string
		for j, name := range row {
			x, scenario := margin+j*panelWidth, last.figure(name).scenario
			if scenario != previous {
				c.addf(`<text x="%d" y="%d" font-size="14" font-weight="bold">%s</text>`, x, y+24, scenario)
			}
			previous = scenario
			c.panel(x, y+45, name)
		}
	}
	c.caption(margin, height-16, fmt.Sprintf("Shorter is better. Kubernetes %s, %s, %s.", last.Kubernetes, last.Machine, last.Date.Format(time.DateOnly)))
	c.addf(`</svg>`)
	return c.svg
}

func (c *chart) panel(x, y int, name string) {
	c.caption(x, y, c.results[0].figure(name).title)
	var largest float64
	for _, r := range c.results {
		largest = max(largest, r.figure(name).value)
	}
	for i, r := range c.results {
		f, top, length := r.figure(name), y+8+i*barPitch, 1.0 // zero is a hairline
		if largest > 0 {
			length = max(length, f.value/largest*barLength)
		}
		c.addf(`<rect x="%d" y="%d" width="%.1f" height="15" rx="2" fill="%s"/>`, x, top, length, c.color(i))
		c.addf(`<text x="%.1f" y="%d">%s</text>`, float64(x)+length+6, top+12, f.text())
	}
}

func (c *chart) caption(x, y int, text string) {
	c.addf(`<text class="muted" x="%d" y="%d" font-size="12" fill="#59636e">%s</text>`, x, y, html.EscapeString(text))
}

func (c *chart) color(i int) string {
	if i == len(c.results)-1 {
		return "#2f81f7"
	}
	others := []string{"#98a1ab", "#e69f00", "#009e73"}
	return others[i%len(others)]
}

func (c *chart) addf(format string, args ...any) {
	c.svg = append(fmt.Appendf(c.svg, format, args...), '\n')
}

func (r *Result) figure(name string) figure {
	all := r.figures()
	return all[slices.IndexFunc(all, func(f figure) bool { return f.name == name })]
}
