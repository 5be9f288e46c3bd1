// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package render_test

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/grpc"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/cmd/kubectl-crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/scripted"
	"github.com/crosswatch-io/crosswatch/test/framework/golden"
)

// In these command lines, @ stands for the testdata directory.
const (
	renderXR             = "render @xr.yaml @composition.yaml @functions.yaml "
	xrFromStdin          = "render - @composition.yaml @functions.yaml "
	compositionFromStdin = "render @xr.yaml - @functions.yaml "
	operationFromStdin   = "operation render - @functions.yaml "
)

const operationSpec = `{pipeline: [{step: run, functionRef: {name: scripted}, input: {
	desire: {record: {object: {apiVersion: v1, kind: ConfigMap, metadata: {name: record, namespace: team}}}},
	results: [{message: done}], show: {requirements: "requiredResources.#"}}}]}`

func operation(kind, spec string) string {
	return "{apiVersion: ops.crossplane.io/v1alpha1, kind: " + kind + ", metadata: {name: audit}, spec: " + spec + "}"
}

func composition(fields string) string {
	return `{apiVersion: apiextensions.crossplane.io/v1, kind: Composition, metadata: {name: apps},
		spec: {compositeTypeRef: {apiVersion: example.org/v1, kind: App}, ` + fields + "}}"
}

func scriptedComposition(input string) string {
	return composition("pipeline: [{step: run, functionRef: {name: scripted}, input: " + input + "}]")
}

// run executes a command line, with the development server at target.
func run(t *testing.T, target, line, stdin string) (stdout, stderr string, code int) {
	t.Helper()
	streams, in, out, errOut := genericiooptions.NewTestIOStreams()
	in.WriteString(stdin)
	args := append(strings.Fields(strings.ReplaceAll(line, "@", "testdata/")), "-a", pkgv1.AnnotationRuntimeDevelopmentTarget+"="+target)
	code = app.Run(t.Context(), args, streams)
	return out.String(), errOut.String(), code
}

func mustRun(t *testing.T, target, line, stdin string) string {
	t.Helper()
	stdout, stderr, code := run(t, target, line, stdin)
	if code != 0 || stderr != "" {
		t.Fatalf("%s: exit code %d: %s", line, code, stderr)
	}
	return stdout
}

func serve(t *testing.T) string {
	t.Helper()
	return functions.Serve(t, scripted.Handle, functions.Options{}).Target()
}

func TestOutput(t *testing.T) {
	target := serve(t)
	const template = "{operationTemplate: {metadata: {labels: {team: a}}, spec: " + operationSpec + "}}"
	for name, tc := range map[string]struct{ line, stdin string }{
		"default":  {line: renderXR},
		"full":     {line: renderXR + "-xrc --xrd @xrd.yaml"},
		"legacy":   {line: "render @legacy.yaml @composition.yaml @functions.yaml --xrd @xrd-v1.yaml -o @secret.yaml"},
		"observed": {line: renderXR + "--observed-resources @observed.yaml"},
		"inputs": {
			line: `render @xr.yaml @inputs.yaml @functions.yaml -c -e @required.yaml --extra-resources - -s @schemas
				--function-credentials @secret.yaml --context-values both={"a":1,"b":"c=d"}
				--context-files both=@context.yaml --context-files file=@context.yaml`,
			stdin: "{apiVersion: v1, kind: Node, metadata: {name: worker}}",
		},
		"operation":      {operationFromStdin + "-r --verbose", operation("Operation", operationSpec)},
		"cronoperation":  {"render - @functions.yaml", operation("CronOperation", template)},
		"watchoperation": {operationFromStdin + "-o -w @secret.yaml", operation("WatchOperation", template)},
	} {
		t.Run(name, func(t *testing.T) { golden.Assert(t, name, mustRun(t, target, tc.line, tc.stdin)) })
	}
}

func TestDeletingXRFollowsTheDeletionPolicy(t *testing.T) {
	target := serve(t)
	const job, observed = "{desire: {backup: {object: {apiVersion: batch/v1, kind: Job}}}}", "-o @observed.yaml"
	for _, tc := range []struct {
		policy, input, flags string
		hasJob, isHeld       bool
	}{
		{"Background", job, observed, false, false},
		{"Foreground", job, observed, false, true},
		{"Foreground", job, "", false, false},
		{"Pipeline", job, "", true, true},
		{"Pipeline", "{}", observed, false, true},
		{"Pipeline", "{}", "", false, false},
	} {
		policy := "deletionPolicy: " + tc.policy
		got := mustRun(t, target, "render @deleting.yaml - @functions.yaml -x "+tc.flags,
			strings.Replace(scriptedComposition(tc.input), "pipeline:", policy+", pipeline:", 1))
		for text, want := range map[string]bool{
			policy: true, "reason: Deleting": true, "kind: Job": tc.hasJob, "composite.apiextensions.crossplane.io": tc.isHeld,
		} {
			if strings.Contains(got, text) != want {
				t.Errorf("%+v: the output contains %q: got %t, want %t\n%s", tc, text, !want, want, got)
			}
		}
	}
}

func TestMovedResourceKeepsItsObject(t *testing.T) {
	observed := filepath.Join(t.TempDir(), "observed.yaml")
	const object = "{apiVersion: v1, kind: ConfigMap, metadata: {name: kept, annotations: {crossplane.io/composition-resource-name: old}}}"
	if err := os.WriteFile(observed, []byte(object), 0o600); err != nil {
		t.Fatal(err)
	}
	renamed := scriptedComposition(`{desire: {new: {object: {apiVersion: v1, kind: ConfigMap}}}, show: {seen: observed.resources.new.resource.metadata.name}}`)
	got := mustRun(t, serve(t), compositionFromStdin+"-o "+observed,
		strings.Replace(renamed, "name: apps", `name: apps, annotations: {crosswatch.io/moved: '{"old": "new"}'}`, 1))
	for _, want := range []string{"seen: kept", "\n  name: kept", "composition-resource-name: new", `former-resource-names: '["old"]'`} {
		if !strings.Contains(got, want) {
			t.Errorf("the output lacks %q:\n%s", want, got)
		}
	}
}

func TestEquivalentInvocations(t *testing.T) {
	target := serve(t)
	want := mustRun(t, target, renderXR, "")
	for name, tc := range map[string]struct{ target, line, stdin string }{
		"composition render":       {target, "composition " + renderXR, ""},
		"engine flags":             {target, renderXR + "--crossplane-version v2 --crossplane-image a --crossplane-binary b", ""},
		"verbose":                  {target, renderXR + "--verbose", ""},
		"global flags first":       {target, "--verbose --config c " + renderXR, ""},
		"project flags":            {target, renderXR + "-f p --project-file p --cache-dir d --max-concurrency 2", ""},
		"beta render":              {target, "beta " + strings.Replace(renderXR, "render", "render --verbose", 1), ""},
		"alpha render":             {target, "alpha " + strings.Replace(renderXR, "render", "render xr", 1), ""},
		"output as observed state": {target, renderXR + "-o -", mustRun(t, target, renderXR+"-rc", "")},
		"gRPC target":              {"dns:///" + target, renderXR, ""},
		"v1beta1 function":         {serveV1Beta1(t), renderXR, ""},
	} {
		if diff := cmp.Diff(want, mustRun(t, tc.target, tc.line, tc.stdin)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestEmptyNameMatchesNothing(t *testing.T) {
	got := mustRun(t, serve(t), compositionFromStdin+"-e @secret.yaml",
		scriptedComposition(`{require: {unset: {apiVersion: v1, kind: Secret, name: ""}}, show: {fields: "requiredResources.unset.#"}}`))
	if !strings.Contains(got, "fields: 0") {
		t.Errorf("want a requirement without items in:\n%s", got)
	}
}

type scriptedServer struct {
	fnv1.UnimplementedFunctionRunnerServiceServer
}

func (scriptedServer) RunFunction(_ context.Context, req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	return scripted.Handle(req)
}

func serveV1Beta1(t *testing.T) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	service := fnv1.FunctionRunnerService_ServiceDesc
	service.ServiceName = "apiextensions.fn.proto.v1beta1.FunctionRunnerService"
	server := grpc.NewServer()
	server.RegisterService(&service, scriptedServer{})
	var serving sync.WaitGroup
	serving.Go(func() { _ = server.Serve(listener) })
	t.Cleanup(serving.Wait)
	t.Cleanup(server.Stop)
	return listener.Addr().String()
}

func TestUnreadyMessage(t *testing.T) {
	target := serve(t)
	for names, want := range map[string]string{"ab": "a, b", "abc": "a, b, and c", "abcde": "a, b, c, and 2 more"} {
		var desired strings.Builder
		for _, name := range names {
			fmt.Fprintf(&desired, "%c: {ready: false, object: {apiVersion: v1, kind: ConfigMap}}, ", name)
		}
		got := mustRun(t, target, compositionFromStdin, scriptedComposition("{desire: {"+desired.String()+"}}"))
		if !strings.Contains(got, "'Unready resources: "+want+"'") {
			t.Errorf("want the list %q in:\n%s", want, got)
		}
	}
}

func TestErrors(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	target := serve(t)
	const observed = "{apiVersion: v1, kind: Pod, metadata: {name: a, annotations: {crossplane.io/composition-resource-name: a}, "
	var messages strings.Builder
	for _, tc := range []struct{ name, line, stdin string }{
		{"no functions argument", "render @xr.yaml @composition.yaml", ""},
		{"swapped arguments", "render @composition.yaml @xr.yaml @functions.yaml", ""},
		{"missing file", renderXR + "-e @missing.yaml", ""},
		{"standard input twice", xrFromStdin + "-e -", ""},
		{"watched resource for an XR", renderXR + "-w @required.yaml", ""},
		{"empty file", xrFromStdin, ""},
		{"malformed file", xrFromStdin, "a: ["},
		{"unnamed XR", xrFromStdin, "{apiVersion: example.org/v1, kind: App}"},
		{"other type", xrFromStdin, "{apiVersion: example.org/v2, kind: App, metadata: {name: a}}"},
		{"other labels", xrFromStdin, "{apiVersion: example.org/v1, kind: App, metadata: {name: a}, spec: {crossplane: {compositionSelector: {matchLabels: {a: b}}}}}"},
		{"kind not in XRD", xrFromStdin + "--xrd @xrd.yaml", "{apiVersion: example.org/v1, kind: Job, metadata: {name: a}}"},
		{"version not in XRD", xrFromStdin + "--xrd @xrd.yaml", "{apiVersion: example.org/v2, kind: App, metadata: {name: a}}"},
		{"mode Resources", compositionFromStdin, composition("mode: Resources")},
		{"incomplete step", compositionFromStdin, composition("pipeline: [{step: a}]")},
		{"unknown function", compositionFromStdin, composition("pipeline: [{step: a, functionRef: {name: other}}]")},
		{"fatal result", compositionFromStdin + "-r", scriptedComposition("{results: [{severity: fatal, message: no capacity}]}")},
		{"invalid resource", compositionFromStdin, scriptedComposition("{desire: {a: {object: {kind: Pod}}}}")},
		{"missing credentials", "render @xr.yaml @inputs.yaml @functions.yaml", ""},
		{"observed without annotation", renderXR + "-o @required.yaml", ""},
		{"observed in other namespace", renderXR + "-o -", observed + "namespace: other}}"},
		{"observed with other controller", renderXR + "-o -", observed + "ownerReferences: [{kind: App, name: b, uid: c, controller: true}]}}"},
		{"context without value", renderXR + "--context-values a", ""},
		{"malformed context", renderXR + "--context-values a={", ""},
		{"unknown runtime", renderXR + "-a render.crossplane.io/runtime=Wasm", ""},
		{"no docker", renderXR + "-a render.crossplane.io/runtime=Docker", ""},
		{"not an Operation", "operation render @required.yaml @functions.yaml", ""},
		{"no template", operationFromStdin, operation("CronOperation", "{}")},
		{"unnamed Operation resource", operationFromStdin, operation("Operation", strings.Replace(operationSpec, "name: record,", "", 1))},
	} {
		stdout, stderr, code := run(t, target, tc.line, tc.stdin)
		if code != 1 || stdout != "" {
			t.Errorf("%s: got exit code %d and output %q, want 1 and no output", tc.name, code, stdout)
		}
		fmt.Fprintf(&messages, "# %s\n%s", tc.name, stderr)
	}
	golden.Assert(t, "errors", messages.String())
}

func TestUnreachableFunction(t *testing.T) {
	_, stderr, code := run(t, "127.0.0.1:1", renderXR+"--timeout 200ms", "")
	for _, want := range []string{`step "compose"`, `function "scripted" at 127.0.0.1:1`, "--insecure", "--timeout (200ms)"} {
		if code != 1 || !strings.Contains(stderr, want) {
			t.Errorf("got exit code %d and %q, want 1 and %q", code, stderr, want)
		}
	}
}

func TestFunctionByDigestNeedsNoManifest(t *testing.T) {
	const development = " -a " + pkgv1.AnnotationRuntime + "=Development"
	byDigest := strings.NewReplacer("functionRef: {name: scripted}", "function: example.org/team/fn:v1@sha256:"+strings.Repeat("0", 64)).Replace
	target, path := serve(t), filepath.Join(t.TempDir(), "composition.yaml")
	c, op := scriptedComposition("{desire: {record: {object: {apiVersion: v1, kind: ConfigMap}}}}"), operation("Operation", operationSpec)
	if err := os.WriteFile(path, []byte(byDigest(c)), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, tc := range []struct{ line, byName, stdin string }{
		{compositionFromStdin, compositionFromStdin, c},
		{"render @xr.yaml " + path, compositionFromStdin, c},
		{"operation render -", operationFromStdin, op},
	} {
		if got, want := mustRun(t, target, tc.line+development, byDigest(tc.stdin)), mustRun(t, target, tc.byName, tc.stdin); got != want {
			t.Errorf("%s: got\n%s\nwant\n%s", tc.line, got, want)
		}
	}
}
