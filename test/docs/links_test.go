// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package docs

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// link matches a relative Markdown link and captures its text, path and optional anchor.
var link = regexp.MustCompile(`\[([^\]]+)\]\(([^):#]+)?(?:#([^)]+))?\)`)

func TestLinksResolve(t *testing.T) {
	documents := append(glob(t, "docs/*.md"), glob(t, "docs/*/*.md")...)
	for _, name := range []string{"README.md", "CHANGELOG.md", "CONTRIBUTING.md", "SECURITY.md", "examples/compositions/README.md"} {
		documents = append(documents, filepath.Join(root, name))
	}
	for _, document := range documents {
		for _, match := range link.FindAllStringSubmatch(read(t, document), -1) {
			target := document
			if match[2] != "" {
				target = filepath.Join(filepath.Dir(document), match[2])
			}
			if _, err := os.Stat(target); err != nil {
				t.Errorf("%s: %s: %v", document, match[0], err)
				continue
			}
			if match[3] != "" && !hasHeading(read(t, target), match[3]) {
				t.Errorf("%s: %s: no such heading", document, match[0])
			}
		}
	}
}

func TestIndexListsEveryPage(t *testing.T) {
	index := read(t, filepath.Join(root, "docs/README.md"))
	for _, page := range glob(t, "docs/*/*.md") {
		if name := filepath.Base(filepath.Dir(page)) + "/" + filepath.Base(page); !strings.Contains(index, "("+name+")") {
			t.Errorf("docs/README.md does not link to %s", name)
		}
	}
}

func TestArchitectureListsEveryPackage(t *testing.T) {
	architecture := read(t, filepath.Join(root, "docs/development/architecture.md"))
	for _, parent := range []string{"cmd", "controllers", "controllers/pkg", "internal"} {
		for _, dir := range glob(t, parent+"/*") {
			name := parent + "/" + filepath.Base(dir)
			if !strings.Contains(architecture, "`"+name+"`") && !strings.Contains(architecture, "`"+name+"/") {
				t.Errorf("docs/development/architecture.md does not describe %s", name)
			}
		}
	}
}

func glob(t *testing.T, pattern string) []string {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(root, pattern))
	if err != nil || len(paths) == 0 {
		t.Fatalf("nothing matches %s: %v", pattern, err)
	}
	return paths
}

func hasHeading(document, anchor string) bool {
	punctuation := regexp.MustCompile(`[^a-z0-9 _-]`)
	for _, heading := range regexp.MustCompile(`(?m)^#+ (.*)$`).FindAllStringSubmatch(document, -1) {
		if strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(heading[1]), ""), " ", "-") == anchor {
			return true
		}
	}
	return false
}

// TestCompatibilityTestsExist checks the tests and cases that docs/migrate/compatibility.md links
// to.
func TestCompatibilityTestsExist(t *testing.T) {
	document := filepath.Join(root, "docs/migrate/compatibility.md")
	checked := 0
	for _, match := range link.FindAllStringSubmatch(read(t, document), -1) {
		name, file := match[1], filepath.Join(filepath.Dir(document), match[2])
		isCase := strings.Contains(file, "conformance/cases/")
		if !isCase && !strings.HasSuffix(file, "_test.go") {
			continue
		}
		checked++
		line := "func " + name + "("
		if isCase {
			line = "case: " + name + "\n"
		}
		if !strings.Contains(read(t, file), line) {
			t.Errorf("%s does not contain %q", match[2], name)
		}
	}
	if checked == 0 {
		t.Error("docs/migrate/compatibility.md links to no tests")
	}
}

func read(t *testing.T, file string) string {
	t.Helper()
	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}
