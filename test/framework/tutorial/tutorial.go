// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package tutorial prepares the directory in which a test runs the commands of a tutorial.
package tutorial

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

var namedBlock = regexp.MustCompile("(?ms)^```yaml\n# (\\S+\\.yaml)\n(.*?)^```")

// SaveFiles returns a temporary directory with a file for each YAML block of the Markdown page at
// path that starts with a comment such as "# xrd.yaml".
func SaveFiles(t *testing.T, path string) string {
	t.Helper()
	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for _, match := range namedBlock.FindAllSubmatch(page, -1) {
		if err := os.WriteFile(filepath.Join(dir, string(match[1])), match[2], 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}
