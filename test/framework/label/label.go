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

// selected has the name of each top-level test that has a label of ONLY_LABELS.
var selected sync.Map

// Mark gives a label to a test or subtest, and skips it if SKIP_LABELS has the label. It must precede the
// test's scenarios.
func Mark(t *testing.T, l Label) {
	t.Helper()
	if lists("SKIP_LABELS", l) {
		t.Skipf("SKIP_LABELS has the label %s", l)
	}
	if l == Safety && os.Getenv("CROSSWATCH_TEST_RERUN") != "" {
		t.Fatal("a test of lost data or tenant isolation is not run again: see its first failure")
	}
	if lists("ONLY_LABELS", l) {
		selected.Store(topLevel(t), true)
	}
}

// SkipUnlessSelected skips a test that has no label of ONLY_LABELS, if that is set. Each scenario calls it.
func SkipUnlessSelected(t *testing.T) {
	t.Helper()
	if _, ok := selected.Load(topLevel(t)); !ok && os.Getenv("ONLY_LABELS") != "" {
		t.Skip("the test has no label of ONLY_LABELS")
	}
}

func lists(variable string, l Label) bool {
	return slices.Contains(strings.Split(os.Getenv(variable), ","), string(l))
}

func topLevel(t *testing.T) string {
	t.Helper()
	name, _, _ := strings.Cut(t.Name(), "/")
	return name
}
