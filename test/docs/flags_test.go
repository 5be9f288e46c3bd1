// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package docs

import (
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
)

func operatorFlags() *flag.FlagSet {
	options := app.NewOptions()
	flags := flag.NewFlagSet("crosswatch", flag.ContinueOnError)
	options.AddFlags(flags)
	return flags
}

// flagRow matches a table row that begins with a flag and its default, which may be empty.
var flagRow = regexp.MustCompile("(?m)^\\| `--([a-z-]+)` \\| (?:`([^`]*)` )?\\|")

// documentedFlags returns the defaults in docs/reference/flags.md in canonical form, such as 1h0m0s
// for 1h.
func documentedFlags(t *testing.T) map[string]string {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(root, "docs/reference/flags.md"))
	if err != nil {
		t.Fatal(err)
	}
	flags, defaults := operatorFlags(), map[string]string{}
	for _, row := range flagRow.FindAllStringSubmatch(string(content), -1) {
		name, value := row[1], row[2]
		if _, duplicate := defaults[name]; duplicate {
			t.Errorf("--%s has two rows", name)
		}
		defaults[name] = value
		if f := flags.Lookup(name); f != nil && f.Value.Set(value) == nil {
			defaults[name] = f.Value.String()
		}
	}
	return defaults
}

func TestEveryFlagIsDocumentedWithItsDefault(t *testing.T) {
	defaults := map[string]string{}
	operatorFlags().VisitAll(func(f *flag.Flag) { defaults[f.Name] = f.DefValue })
	if diff := cmp.Diff(defaults, documentedFlags(t)); diff != "" {
		t.Errorf("defaults in the tables of docs/reference/flags.md (-actual +documented):\n%s", diff)
	}
}
