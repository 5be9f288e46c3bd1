// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package tutorial extracts the files and commands of a tutorial from its Markdown page.
package tutorial

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var (
	namedBlock = regexp.MustCompile("(?ms)^```yaml\n# (\\S+\\.yaml)\n(.*?)^```")
	shellBlock = regexp.MustCompile("(?ms)^```sh\n(.*?)^```")
)

// SaveFiles calls WriteFiles with a temporary directory, and returns that directory.
func SaveFiles(t *testing.T, path string) string {
	t.Helper()
	dir := t.TempDir()
	if err := WriteFiles(path, dir); err != nil {
		t.Fatal(err)
	}
	return dir
}

// WriteFiles writes a file to dir for each YAML block of the page at path that starts with a
// comment such as "# xrd.yaml".
func WriteFiles(path, dir string) error {
	page, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	for _, match := range namedBlock.FindAllSubmatch(page, -1) {
		if err := os.WriteFile(filepath.Join(dir, string(match[1])), match[2], 0o600); err != nil {
			return err
		}
	}
	return nil
}

// Section is a second-level heading and the concatenated sh blocks below it.
type Section struct {
	Title, Script string
}

// ReadSections returns the sections of the page at path that have commands, in order.
func ReadSections(path string) ([]Section, error) {
	page, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var sections []Section
	for _, text := range strings.Split(string(page), "\n## ")[1:] {
		title, body, _ := strings.Cut(text, "\n")
		var script strings.Builder
		for _, match := range shellBlock.FindAllStringSubmatch(body, -1) {
			script.WriteString(match[1])
		}
		if script.Len() > 0 {
			sections = append(sections, Section{Title: title, Script: script.String()})
		}
	}
	return sections, nil
}
