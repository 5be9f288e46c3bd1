// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"errors"
	"flag"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const flagsPage = "../../../docs/reference/flags.md"

func operatorFlags() *flag.FlagSet {
	options := NewOptions()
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
	content, err := os.ReadFile(flagsPage)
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

// A new flag must either join a topic of --help or be documented as hidden.
func TestHelpShowsTheDocumentedTopicsAndOmitsHiddenFlags(t *testing.T) {
	var help strings.Builder
	options, flags := NewOptions(), flag.NewFlagSet("crosswatch", flag.ContinueOnError)
	flags.SetOutput(&help)
	if _, err := options.ParseFlags(flags, false, []string{"--help"}); !errors.Is(err, flag.ErrHelp) {
		t.Fatalf("got error %v, want %v", err, flag.ErrHelp)
	}
	t.Log(help.String())
	content, err := os.ReadFile(flagsPage)
	if err != nil {
		t.Fatal(err)
	}
	visible, _, _ := strings.Cut(string(content), "## Hidden flags")
	outline := func(text, pattern string) (entries []string) {
		for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
			entries = append(entries, match[1]+match[2])
		}
		return entries
	}
	got, want := outline(help.String(), `(?m)^(\w.*):$|^ {6}--([a-z-]+)`), outline(visible, `(?m)^## (.*)|`+flagRow.String())
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("topics and flags (-docs/reference/flags.md +help):\n%s", diff)
	}
}
