// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build external

package cluster

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/wait"
)

// The timeouts only detect hangs. They allow for an emulated node, and for commands that compile.
const (
	waitTimeout    = 5 * time.Minute
	commandTimeout = 30 * time.Minute
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	content, err := os.ReadFile(path)
	must(t, err)
	return string(content)
}

// shell runs a Bash script and returns its standard output and error.
func shell(t *testing.T, script string) (string, error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), commandTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-euo", "pipefail", "-c", script)
	cmd.WaitDelay = 10 * time.Second
	out, err := cmd.CombinedOutput()
	return strings.TrimSpace(string(out)), err
}

// run logs a script and its output, and stops the test if the script fails.
func run(t *testing.T, script string) string {
	t.Helper()
	t.Log("$", script)
	out, err := shell(t, script)
	t.Log(out)
	must(t, err)
	return out
}

func apply(t *testing.T, manifest string) {
	t.Helper()
	run(t, "kubectl apply -f - <<'EOF'\n"+manifest+"\nEOF")
}

func eventually(t *testing.T, check func() error) {
	t.Helper()
	var last error
	// The only possible error is the timeout, which last explains.
	_ = wait.PollUntilContextTimeout(t.Context(), 2*time.Second, waitTimeout, true, func(context.Context) (bool, error) {
		last = check()
		return last == nil, nil
	})
	must(t, last)
}

// waitForOutput repeats a script until it succeeds and its output matches a regular expression.
func waitForOutput(t *testing.T, script, pattern string) {
	t.Helper()
	t.Log("$", script)
	var out string
	eventually(t, func() (err error) {
		if out, err = shell(t, script); err != nil {
			return fmt.Errorf("%w:\n%s", err, out)
		}
		if !regexp.MustCompile(pattern).MatchString(out) {
			return fmt.Errorf("the output does not match %q:\n%s", pattern, out)
		}
		return nil
	})
	t.Log(out)
}

// section is a second-level section of a page, with the commands in its sh code blocks.
type section struct {
	title  string
	blocks []string
}

var shellBlock = regexp.MustCompile("(?ms)^```sh\n(.*?)\n```")

// readSections returns the sections of a Markdown page that contain commands.
func readSections(t *testing.T, page string) []section {
	t.Helper()
	var sections []section
	for text := range strings.SplitSeq(readFile(t, page), "\n## ") {
		var s section
		s.title, _, _ = strings.Cut(text, "\n")
		for _, match := range shellBlock.FindAllStringSubmatch(text, -1) {
			s.blocks = append(s.blocks, match[1])
		}
		if len(s.blocks) > 0 {
			sections = append(sections, s)
		}
	}
	return sections
}

func readSection(t *testing.T, page, title string) section {
	t.Helper()
	for _, s := range readSections(t, page) {
		if s.title == title {
			return s
		}
	}
	t.Fatalf("%s has no section %q with commands", page, title)
	return section{}
}

func (s section) run(t *testing.T) {
	t.Helper()
	for _, block := range s.blocks {
		run(t, block)
	}
}

// unrelated matches warnings, Events, and the objects that Kubernetes creates for its own use.
var unrelated = regexp.MustCompile(`^(Warning:|Event |PodMetrics |(ServiceAccount|Lease) kube-)`)

// listObjects returns all objects in the cluster, as "Kind namespace/name".
func listObjects(t *testing.T) sets.Set[string] {
	t.Helper()
	var out string
	// Discovery briefly lags behind the deletion of a CRD or an APIService.
	eventually(t, func() (err error) {
		out, err = shell(t, `kinds=$(kubectl api-resources --verbs=list -o name | paste -sd, -)
			kubectl get "$kinds" -A -o jsonpath='{range .items[*]}{.kind} {.metadata.namespace}/{.metadata.name}{"\n"}{end}'`)
		if err != nil {
			return fmt.Errorf("cannot list all objects: %w:\n%s", err, out)
		}
		return nil
	})
	objects := sets.New[string]()
	for line := range strings.SplitSeq(out, "\n") {
		if !unrelated.MatchString(line) {
			objects.Insert(line)
		}
	}
	return objects
}

// waitForLeftovers waits until the objects that were added since before are exactly want.
func waitForLeftovers(t *testing.T, before sets.Set[string], want ...string) {
	t.Helper()
	eventually(t, func() error {
		if left := listObjects(t).Difference(before); !left.Equal(sets.New(want...)) {
			return fmt.Errorf("uninstalling left %q, want %q", sets.List(left), want)
		}
		return nil
	})
}
