// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build unix

package render_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/crosswatch-io/crosswatch/test/framework/golden"
)

// The docker in testdata only logs its arguments, so this test does not involve an engine.
func TestDockerCommandLines(t *testing.T) {
	bin, err := filepath.Abs("testdata/path")
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", bin)
	port := strings.TrimPrefix(serve(t), "127.0.0.1")
	var transcript strings.Builder
	for _, tc := range []struct{ name, annotations, published, fail string }{
		{name: "defaults", published: "127.0.0.1"},
		{name: "reuse", annotations: "name=existing cleanup=Orphan", published: "0.0.0.0"},
		{
			name: "all annotations", published: "192.0.2.1",
			annotations: "name=new cleanup=Stop pull-policy=Never image=local:dev env=A=1,B=2 network=ci publish-address=192.0.2.1 target=127.0.0.1",
		},
		{name: "failed pull", fail: "create"},
		{name: "failed start", fail: "start"},
		{name: "exited function", fail: "port"},
		{name: "failed cleanup", published: "127.0.0.1", fail: "rm"},
		{name: "invalid cleanup", annotations: "cleanup=Keep"},
		{name: "invalid pull policy", annotations: "pull-policy=Daily"},
		{name: "variable without value", annotations: "env=TOKEN"},
	} {
		log := filepath.Join(t.TempDir(), "log")
		t.Setenv("DOCKER_LOG", log)
		t.Setenv("PUBLISHED", tc.published+port)
		t.Setenv("FAIL", tc.fail)
		parts := append([]string{renderXR + "-a render.crossplane.io/runtime=Docker"}, strings.Fields(tc.annotations)...)
		_, stderr, code := run(t, "", strings.Join(parts, " -a render.crossplane.io/runtime-docker-"), "")
		commands, _ := os.ReadFile(log) // absent if docker did not run
		fmt.Fprintf(&transcript, "# %s: exit code %d\n%s%s", tc.name, code, commands, stderr)
	}
	golden.Assert(t, "docker", regexp.MustCompile(`crosswatch-render-\w+`).ReplaceAllString(transcript.String(), "NAME"))
}
