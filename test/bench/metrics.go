// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
)

const bytesPerMiB = 1 << 20

// metrics is a scrape in the Prometheus text format.
type metrics []byte

// sum adds up the series of a metric that have the label, given as name="value". An empty label
// matches all series.
func (m metrics) sum(name, label string) float64 {
	var total float64
	for line := range strings.Lines(string(m)) {
		if end := strings.IndexAny(line, "{ "); end < 0 || line[:end] != name || !strings.Contains(line, label) {
			continue
		}
		if value, err := strconv.ParseFloat(strings.TrimSpace(line[strings.LastIndexByte(line, ' '):]), 64); err == nil {
			total += value
		}
	}
	return total
}

// httpGet returns the body of a successful response.
func httpGet(ctx context.Context, client *http.Client, url string) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	rsp, err := client.Do(req)
	if err != nil {
		return nil, err
	}
	defer rsp.Body.Close()
	if rsp.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s returned %s", url, rsp.Status)
	}
	return io.ReadAll(rsp.Body)
}
