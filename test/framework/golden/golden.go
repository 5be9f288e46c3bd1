// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package golden compares test output with files in the testdata directory.
package golden

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Assert fails the test unless got equals the content of testdata/<name>.golden. If UPDATE_GOLDEN
// is set, it writes the file instead.
func Assert(t testing.TB, name, got string) {
	t.Helper()
	AssertFile(t, filepath.Join("testdata", name+".golden"), got)
}

// AssertFile is Assert for any file, such as a page of the docs.
func AssertFile(t testing.TB, path, got string) {
	t.Helper()
	if os.Getenv("UPDATE_GOLDEN") != "" {
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatalf("%v; set UPDATE_GOLDEN=1 to create the file", err)
	}
	if diff := cmp.Diff(string(want), got); diff != "" {
		t.Errorf("output differs from %s; set UPDATE_GOLDEN=1 to accept it (-want +got):\n%s", path, diff)
	}
}
