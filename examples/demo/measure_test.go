// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package main

import (
	"testing"
	"time"
)

// upTo returns samples from n ms down to 1 ms.
func upTo(n int) samples {
	var s samples
	for i := n; i > 0; i-- {
		s = append(s, time.Duration(i)*time.Millisecond)
	}
	return s
}

func TestSamplesString(t *testing.T) {
	cases := map[string]struct {
		reason  string
		samples samples
		want    string
	}{
		"None":    {reason: "no samples yield zeros", want: "propagation median_ms=0.0 p99_ms=0.0 n=0"},
		"One":     {reason: "a single sample is every quantile", samples: upTo(1), want: "propagation median_ms=1.0 p99_ms=1.0 n=1"},
		"Odd":     {reason: "the median is the middle sample", samples: upTo(3), want: "propagation median_ms=2.0 p99_ms=3.0 n=3"},
		"Twenty":  {reason: "the median is the mean of the two middle samples, and p99 is the slowest", samples: upTo(20), want: "propagation median_ms=10.5 p99_ms=20.0 n=20"},
		"Hundred": {reason: "p99 excludes the slowest sample", samples: upTo(100), want: "propagation median_ms=50.5 p99_ms=99.0 n=100"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := tc.samples.String(); got != tc.want {
				t.Errorf("%s\nString(): want %q, got %q", tc.reason, tc.want, got)
			}
		})
	}
}
