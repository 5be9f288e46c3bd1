// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build external

package interop

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// The timeouts only detect hangs. Crossplane retries a failed XR after up to a minute.
const (
	waitTimeout    = 4 * time.Minute
	commandTimeout = 15 * time.Minute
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

// newClient returns an uncached client with cluster-admin permissions.
func newClient(t *testing.T) client.Client {
	t.Helper()
	c, err := client.New(adminConfig, client.Options{Scheme: clientgoscheme.Scheme})
	must(t, err)
	return c
}

// shell runs a Bash script in the workspace, and returns its standard output and error. It also
// works in a cleanup function.
func shell(t *testing.T, script string) (string, error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(t.Context()), commandTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-euo", "pipefail", "-c", script)
	cmd.Dir, cmd.WaitDelay = workspace, 10*time.Second
	out, err := cmd.CombinedOutput()
	return strings.TrimSpace(string(out)), err
}

// run logs a script and its output, and stops the test if the script fails.
func run(t *testing.T, script string) string {
	t.Helper()
	out, err := shell(t, script)
	t.Logf("$ %s\n%s", script, out)
	must(t, err)
	return out
}

// apply applies YAML documents. It retries, because a kind or a webhook may not be served yet.
func apply(t *testing.T, manifest string) {
	t.Helper()
	eventually(t, func() error {
		if out, err := shell(t, "kubectl apply -f - <<'MANIFEST'\n"+manifest+"\nMANIFEST"); err != nil {
			return fmt.Errorf("%w:\n%s", err, out)
		}
		return nil
	})
}

// eventually repeats check until it returns nil. It also works in a cleanup function.
func eventually(t *testing.T, check func() error) {
	t.Helper()
	var last error
	// The only possible error is the timeout, which last explains.
	_ = wait.PollUntilContextTimeout(context.WithoutCancel(t.Context()), 2*time.Second, waitTimeout, true, func(context.Context) (bool, error) {
		last = check()
		return last == nil, nil
	})
	must(t, last)
}

// waitForOutput repeats a script until it succeeds and its output matches a regular expression.
func waitForOutput(t *testing.T, script, pattern string) {
	t.Helper()
	t.Log("$", script)
	eventually(t, func() error {
		out, err := shell(t, script)
		if err != nil {
			return fmt.Errorf("%w:\n%s", err, out)
		}
		if !regexp.MustCompile(pattern).MatchString(out) {
			return fmt.Errorf("the output does not match %q:\n%s", pattern, out)
		}
		return nil
	})
}
