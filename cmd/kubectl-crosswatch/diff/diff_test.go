// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package diff

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/cobra"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"sigs.k8s.io/yaml"

	"github.com/crosswatch-io/crosswatch/cmd/kubectl-crosswatch/cli"
	"github.com/crosswatch-io/crosswatch/internal/preview"
	"github.com/crosswatch-io/crosswatch/test/framework/golden"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// run prints a result, given as YAML, and a failure. Without either, the preview blocks.
func run(t *testing.T, args, resultYAML string, failure error) (stdout, stderr string, code int) {
	t.Helper()
	var result preview.Result
	must(t, yaml.Unmarshal([]byte(resultYAML), &result))
	streams, _, out, errOut := genericiooptions.NewTestIOStreams()
	c, cmd := &command{Printer: Printer{Options: cli.NewOptions(streams)}}, &cobra.Command{}
	c.addFlags(cmd)
	must(t, cmd.ParseFlags(strings.Fields(args)))
	err := c.Run(t.Context(), func(ctx context.Context, progress preview.Progress) (preview.Result, error) {
		if resultYAML == "" && failure == nil {
			<-ctx.Done()
			return result, ctx.Err()
		}
		progress("Previewed", 1, 4)
		progress("Previewed", 4, 4)
		return result, failure
	})
	if exit, ok := errors.AsType[*cli.ExitError](err); ok {
		return out.String(), errOut.String() + exit.Error() + "\n", exit.Code
	}
	must(t, err)
	return out.String(), errOut.String(), cli.ExitOK
}

func TestOutput(t *testing.T) {
	t.Setenv("NO_COLOR", "1")
	result, err := os.ReadFile("testdata/result.yaml")
	must(t, err)
	for name, args := range map[string]string{
		"default":  "",
		"markdown": "-o markdown",
		"compact":  "--compact --minimize-composition",
		"filtered": "--resource shop/web --ignore-paths spec.pipeline[*].input,spec.size",
		"json":     "-o json --resource web,broken",
		"yaml":     "-o yaml --resource paused",
	} {
		t.Run(name, func(t *testing.T) {
			stdout, stderr, _ := run(t, args, string(result), nil)
			golden.Assert(t, name, stdout+"== stderr\n"+stderr)
		})
	}
}

func TestExitCodes(t *testing.T) {
	const labeled = `xrs: [{changes: [{type: modified, before: {a: 1}, after: {a: 1, metadata: {labels: {a.b/c: d}}}}]}]`
	for name, tc := range map[string]struct {
		args, result string
		failure      error
		want         int
		message      string
	}{
		"unchanged":        {result: `{xrs: [{}]}`, want: 0, message: "1 unchanged"},
		"changed":          {result: `{` + labeled + `}`, want: 3, message: "1 modified"},
		"ignored":          {result: `{` + labeled + `}`, args: "--ignore-paths metadata.labels[a.b/c]", want: 0},
		"proposed XR":      {result: `{proposed: [{type: added, name: a}], xrs: [{xr: {name: a}, changes: [{type: modified, name: a}]}]}`, want: 3, message: "1 added, 0 modified. XRs: 1 changed"},
		"invalid resource": {result: `{xrs: [{error: a, invalid: true}]}`, want: 2},
		"invalid proposal": {failure: preview.InvalidError{Err: errors.New(`"web" is invalid`)}, want: 2, message: `"web" is invalid`},
		"denied deletion":  {result: `{proposed: [{type: removed, denied: a}]}`, want: 2, message: "a deletion would be denied"},
		"denied, failing":  {result: `{proposed: [{type: removed, denied: a}], xrs: [{error: b}]}`, want: 1, message: "1 of 1"},
		"failed XR":        {result: `{xrs: [{error: a, invalid: true}, {error: b}]}`, want: 1, message: "2 of 2"},
		"new function":     {result: `{xrs: [{error: a, waitingForFunction: true}]}`, want: 4, message: "Cannot preview: a"},
		"partly broken":    {result: `{xrs: [{error: a, waitingForFunction: true}, {error: b}]}`, want: 1, message: "1 failed"},
		"fails midway":     {result: `{` + labeled + `}`, failure: errors.New("EOF"), want: 1, message: "Incomplete summary"},
		"timeout":          {args: "--timeout 1ms", want: 1, message: "raise --timeout"},
	} {
		t.Run(name, func(t *testing.T) {
			stdout, stderr, code := run(t, tc.args, tc.result, tc.failure)
			if code != tc.want || !strings.Contains(stdout+stderr, tc.message) {
				t.Errorf("want exit code %d and %q, got %d and:\n%s%s", tc.want, tc.message, code, stdout, stderr)
			}
		})
	}
}

func TestEachFormatShowsADenialAndWhatItPrevents(t *testing.T) {
	const result = `{proposed: [{type: removed, kind: App, name: web, effect: Deletes, denied: the remedy}],
  xrs: [{xr: {kind: App, name: web}, changes: [{type: removed, kind: Disk, name: data, effect: Destroys}]}]}`
	lines := []string{"--- App/web, proposed; would be denied", "Denied: the remedy", "--- Disk/data, by App/web; destroys it"}
	for format, wanted := range map[string][]string{
		"diff":     lines,
		"markdown": append([]string{"### Crosswatch: this change destroys resources, and a deletion would be denied"}, lines...),
		"json":     {`"denied": true`, `"message": "the remedy"`, `"destroyed": 1`},
		"yaml":     {"denied: true", "message: the remedy", "destroyed: 1"},
	} {
		stdout, _, _ := run(t, "-o "+format, result, nil)
		for _, want := range wanted {
			if !strings.Contains(stdout, want) {
				t.Errorf("-o %s lacks %q:\n%s", format, want, stdout)
			}
		}
	}
}

func TestLargeGroupsListEveryDeletion(t *testing.T) {
	var changes []string
	for i := range 25 {
		changes = append(changes, fmt.Sprintf("{type: added, name: a%d}, {type: removed, name: r%d}", i, i))
	}
	stdout, _, _ := run(t, "", "{proposed: ["+strings.Join(changes, ",")+"]}", nil)
	if strings.Count(stdout, "---") != 25 || !strings.Contains(stdout, "+++ and 15 more") {
		t.Errorf("want all 25 deletions and 10 additions, got:\n%s", stdout)
	}
}

func TestColor(t *testing.T) {
	for _, tc := range []struct {
		force, noColor string
		want           bool
	}{{"", "", false}, {"1", "", true}, {"1", "1", false}} {
		t.Setenv("CLICOLOR_FORCE", tc.force)
		t.Setenv("NO_COLOR", tc.noColor)
		stdout, _, _ := run(t, "", `{proposed: [{type: added, after: {a: b}}]}`, nil)
		if strings.Contains(stdout, "\x1b[") != tc.want {
			t.Errorf("%+v: got %q", tc, stdout)
		}
	}
}

func TestWithoutPaths(t *testing.T) {
	const original = `{a: {b.c: 1}, list: [{d: 1, e: 2}, {d: 3, e: 4}]}`
	parse := func(text string) (object map[string]any) {
		must(t, yaml.Unmarshal([]byte(text), &object))
		return object
	}
	for flag, want := range map[string]string{
		"a[b.c],list[0]":      `{list: [{d: 3, e: 4}]}`,
		"a['b.c'],list[*].d":  `{list: [{e: 2}, {e: 4}]}`,
		"a.b,a[b.c].d,list.d": original,
	} {
		var paths fieldPaths
		must(t, paths.Set(flag))
		object := parse(original)
		if diff := cmp.Diff(parse(want), withoutPaths(object, paths)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", flag, diff)
		}
		if !cmp.Equal(object, parse(original)) {
			t.Errorf("%s modified the object: %v", flag, object)
		}
	}
}

func TestDirectories(t *testing.T) {
	dir, pod := t.TempDir(), &fstest.MapFile{Data: []byte(`{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "a"}}`)}
	must(t, os.CopyFS(dir, fstest.MapFS{"a.yaml": pod, "b.json": pod, "README.md": pod, "nested/c.yml": pod}))
	for recursive, want := range map[bool]int{false: 2, true: 3} {
		streams, _, _, stderr := genericiooptions.NewTestIOStreams()
		c := &command{Printer: Printer{Options: cli.NewOptions(streams)}, recursive: recursive}
		must(t, c.addPath(dir))
		if warned := strings.Contains(stderr.String(), "nested"); len(c.request.Apply) != want || warned == recursive {
			t.Errorf("recursive=%t: got %d objects and warnings %q, want %d objects", recursive, len(c.request.Apply), stderr, want)
		}
	}
}

func TestEachFormatShowsLostKeys(t *testing.T) {
	const result = `{xrs: [{xr: {kind: App, name: web},
  changes: [{type: modified, kind: Release, name: db, lostKeys: [a.b, c], before: {spec: 1}, after: {spec: 2}}]}]}`
	const line = "~~~ Release/db, by App/web; loses the keys a.b, c"
	for args, wanted := range map[string][]string{
		"":                    {line, "1 would lose values"},
		"--ignore-paths spec": {line},
		"-o markdown":         {"Crosswatch: this change removes values", "#### Lost keys\n\n```text\n" + line},
		"-o json":             {`"losingKeys": 1`, `"lostKeys": [`, `"a.b"`},
	} {
		stdout, _, _ := run(t, args, result, nil)
		for _, want := range wanted {
			if !strings.Contains(stdout, want) {
				t.Errorf("the output of %q lacks %q:\n%s", args, want, stdout)
			}
		}
	}
}
