// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package label lets a test say which make targets run it. The environment variables SKIP_LABELS and ONLY_LABELS
// select labels, separated by commas. Without them, every test runs.
package label

import (
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
)

// A Label names a set of tests.
type Label string

const (
	// Long tests are too slow for make test. The other targets run them.
	Long Label = "long"
	// Largest tests are too slow for make test-ci. make test-all runs them.
	Largest Label = "largest"
	// Real scenarios also run on a real API server, in make test-ci and make test-all.
	Real Label = "real"
	// RealInAll scenarios also run on a real API server, but only in make test-all.
	RealInAll Label = "real-in-all"
	// Safety tests show that no data is lost, or that tenants are isolated. One failure fails the gate,
	// because a rare fault looks like a flaky test.
	Safety Label = "safety"
)

type mark struct {
	topLevel string
	label    Label
}

// marks has each mark that a test has made so far.
var marks sync.Map

// Mark gives a label to a test or subtest, and skips it if SKIP_LABELS has the label. It must precede the
// test's scenarios.
func Mark(t *testing.T, l Label) {
	t.Helper()
	if slices.Contains(listed("SKIP_LABELS"), l) {
		t.Skipf("SKIP_LABELS has the label %s", l)
	}
	marks.Store(mark{TopLevel(t), l}, true)
}

// Has reports whether the top-level test, or one of its subtests, has marked itself with the label.
func Has(test string, l Label) bool {
	_, ok := marks.Load(mark{test, l})
	return ok
}

// SkipUnlessSelected skips a test that has no label of ONLY_LABELS, if that is set. Each scenario calls it.
func SkipUnlessSelected(t *testing.T) {
	t.Helper()
	only := listed("ONLY_LABELS")
	if len(only) > 0 && !slices.ContainsFunc(only, func(l Label) bool { return Has(TopLevel(t), l) }) {
		t.Skip("the test has no label of ONLY_LABELS")
	}
}

func listed(variable string) (labels []Label) {
	for name := range strings.SplitSeq(os.Getenv(variable), ",") {
		if name != "" {
			labels = append(labels, Label(name))
		}
	}
	return labels
}

// TopLevel returns the name of the test, or of the top-level test that runs it.
func TopLevel(t *testing.T) string {
	t.Helper()
	name, _, _ := strings.Cut(t.Name(), "/")
	return name
}
