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
	{"contention_overbooked", "contention_time", "first_cluster_time"},
	{"create_requests", "create_time", "throttled_time"},
	{"rest_requests", "rest_memory", "change_time"},
	{"restart_time", "omission_time", "deletion_time"},
	{"edit_one", "create_one", "staged"},
	{"chain_time", "wide_time"},
	{"install_time", "upgrade_time", "upgrade_gap"},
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
	columns []column
	svg     []byte
}

// Chart returns an SVG bar chart of one or more results with equal parameters, with the medians of
// each engine, and highlights the last engine. Each panel has its own linear scale, which starts at zero.
func Chart(results []*Result) []byte {
	c, last := &chart{columns: columns(results)}, results[len(results)-1]
	rows := c.measuredRows()
	rowHeight := 62 + barPitch*len(c.columns)
	height := header + rowHeight*len(rows) + footer
	const title = "Time and cost of the same workloads"
	c.addf(`<svg xmlns="http://www.w3.org/2000/svg" width="%[1]d" height="%[2]d" viewBox="0 0 %[1]d %[2]d" role="img" `+
		`font-family="Helvetica, Arial, sans-serif" font-size="13" fill="#1f2328">`, chartWidth, height)
	c.addf("<title>%s</title>\n%s", title, style)
	c.addf(`<rect class="card" x="0.5" y="0.5" width="%d" height="%d" rx="8" fill="#fff" stroke="#d1d9e0"/>`, chartWidth-1, height-1)
	c.addf(`<text x="%d" y="33" font-size="17" font-weight="bold">%s</text>`, margin, title)
	for i, column := range c.columns {
		x := margin + i*panelWidth
		c.addf(`<rect x="%d" y="46" width="13" height="13" rx="2" fill="%s"/>`, x, c.color(i))
		c.addf(`<text x="%d" y="57">%s</text>`, x+19, html.EscapeString(column.engine))
	}
	for i, row := range rows {
		y := header + i*rowHeight
		c.addf(`<path d="M%d %d.5H%d" stroke="#d1d9e0"/>`, margin, y, chartWidth-margin)
		var previous string
		for j, name := range row {
			x, scenario := margin+j*panelWidth, c.columns[0].figure(name).scenario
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

// measuredRows returns chartRows without the figures of workloads that did not run.
func (c *chart) measuredRows() [][]string {
	var rows [][]string
	for _, row := range chartRows {
		row = slices.DeleteFunc(slices.Clone(row), func(name string) bool { return c.columns[0].figure(name).name == "" })
		if len(row) > 0 {
			rows = append(rows, row)
		}
	}
	return rows
}

func (c *chart) panel(x, y int, name string) {
	c.caption(x, y, c.columns[0].figure(name).title)
	var largest float64
	for _, column := range c.columns {
		largest = max(largest, column.figure(name).value)
	}
	for i, column := range c.columns {
		f, top, length := column.figure(name), y+8+i*barPitch, 1.0 // zero is a hairline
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
	if i == len(c.columns)-1 {
		return "#2f81f7"
	}
	others := []string{"#98a1ab", "#e69f00", "#009e73"}
	return others[i%len(others)]
}

func (c *chart) addf(format string, args ...any) {
	c.svg = append(fmt.Appendf(c.svg, format, args...), '\n')
}

// figure returns the zero value if the column has no figure with the name.
func (c column) figure(name string) figure {
	if i := slices.IndexFunc(c.figures, func(f figure) bool { return f.name == name }); i >= 0 {
		return c.figures[i]
	}
	return figure{}
}
