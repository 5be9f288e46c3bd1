// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"math"
)

// writeSizing writes a Markdown table of the samples, and SVG plots of memory and restart time.
// The suffix ends the base name of each file.
func writeSizing(o *scaleOptions, suffix string, samples []fleetSample) error {
	dir := o.out
	width := o.fleetWidth
	table := []byte("| XRs | Resources per XR | Fields per resource | TTL | Memory after composing | Memory after a restart | Peak memory | Live heap at rest " +
		"| Restart time | Restart CPU | CPU at rest | Delay of a change |\n" +
		"|---|---|---|---|---|---|---|---|---|---|---|---|\n")
	for _, s := range samples {
		table = fmt.Appendf(table, "| %d | %d | %d | %s | %.0f MiB | %.0f MiB | %.0f MiB | %.0f MiB | %.0f s | %.0f s | %.0fm | %.2f s |\n",
			s.xrs, width, o.fleetFields, o.ttl, s.composed.resident, s.restarted.resident, s.peak(), s.restHeap,
			s.restart.Seconds(), s.restartCPU.Seconds(), s.restCPU, s.changeDelay.Seconds())
	}
	axis := fmt.Sprintf("XRs with %d composed resources each, and a TTL of %s", width, o.ttl)
	memory := plot("Operator memory (MiB)", axis, samples,
		series{"Peak", "#d55e00", fleetSample.peak},
		series{"After a restart", "#0072b2", func(s fleetSample) float64 { return s.restarted.resident }},
		series{"Live heap at rest", "#009e73", func(s fleetSample) float64 { return s.restHeap }})
	restart := plot("Restart time (seconds)", axis, samples,
		series{"Elapsed", "#0072b2", func(s fleetSample) float64 { return s.restart.Seconds() }},
		series{"Operator CPU", "#d55e00", func(s fleetSample) float64 { return s.restartCPU.Seconds() }})
	return errors.Join(
		writeFile(dir, fmt.Sprintf("sizing-x%d%s.md", width, suffix), table),
		writeFile(dir, fmt.Sprintf("memory-x%d%s.svg", width, suffix), memory),
		writeFile(dir, fmt.Sprintf("restart-x%d%s.svg", width, suffix), restart))
}

// series is one line of a plot.
type series struct {
	name, color string
	value       func(fleetSample) float64
}

// plot returns an SVG line chart against the number of XRs. Both axes are linear and start at zero.
func plot(title, axis string, samples []fleetSample, lines ...series) []byte {
	const left, right, top, bottom, divisions = 60.0, 500.0, 40.0, 280.0, 5
	maxX, maxY := float64(samples[len(samples)-1].xrs), float64(divisions)
	for _, line := range lines {
		for _, s := range samples {
			maxY = max(maxY, line.value(s))
		}
	}
	// Round the distance between grid lines up to one significant digit.
	magnitude := math.Pow(10, math.Floor(math.Log10(maxY/divisions)))
	maxY = math.Ceil(maxY/divisions/magnitude) * magnitude * divisions

	var svg []byte
	add := func(format string, args ...any) { svg = append(fmt.Appendf(svg, format, args...), '\n') }
	add(`<svg xmlns="http://www.w3.org/2000/svg" width="640" height="330" font-family="sans-serif" font-size="13">`)
	add(`<rect width="640" height="330" fill="white"/>`)
	add(`<text x="%g" y="22" font-weight="bold">%s</text>`, left, title)
	add(`<text x="%g" y="%g" text-anchor="middle">%s</text>`, (left+right)/2, bottom+40, axis)
	position := func(x, y float64) (float64, float64) { return left + x*(right-left), bottom - y*(bottom-top) }
	for i := range divisions + 1 {
		fraction := float64(i) / divisions
		x, y := position(fraction, fraction)
		add(`<path d="M%g %.0fH%g" stroke="#ddd"/>`, left, y, right)
		add(`<text x="%g" y="%.0f" text-anchor="end">%.0f</text>`, left-8, y+4, fraction*maxY)
		add(`<text x="%.0f" y="%g" text-anchor="middle">%.0f</text>`, x, bottom+20, fraction*maxX)
	}
	for i, line := range lines {
		var points []byte
		for _, s := range samples {
			x, y := position(float64(s.xrs)/maxX, line.value(s)/maxY)
			points = fmt.Appendf(points, "%.0f,%.0f ", x, y)
			add(`<circle cx="%.0f" cy="%.0f" r="3" fill="%s"/>`, x, y, line.color)
		}
		add(`<polyline points="%s" fill="none" stroke="%s" stroke-width="2"/>`, points, line.color)
		add(`<text x="%g" y="%g" fill="%s">%s</text>`, right+20, top+20*float64(i), line.color, line.name)
	}
	add(`</svg>`)
	return svg
}
