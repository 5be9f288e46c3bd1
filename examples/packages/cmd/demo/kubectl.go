// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
)

// apply applies a manifest, retrying until its kind is served.
func (d *demo) apply(ctx context.Context, name, version string) error {
	content, err := d.manifest(name, version)
	if err != nil {
		return err
	}
	file := filepath.Join(d.dir, name)
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		return err
	}
	return d.eventually(ctx, func() error { return d.show(ctx, "apply", "-f", file) })
}

// show runs kubectl and prints its output.
func (d *demo) show(ctx context.Context, args ...string) error {
	out, err := d.plane.Kubectl(ctx, args...)
	printIndented(out)
	return err
}

// showCommand prints a kubectl command and its output.
func (d *demo) showCommand(ctx context.Context, args string) error {
	printIndented("$ kubectl " + args + "\n")
	return d.show(ctx, strings.Fields(args)...)
}

// showPlugin prints a command of the kubectl plugin and its output, which must contain want.
func (d *demo) showPlugin(ctx context.Context, args string, exitCode int, want string) error {
	printIndented("$ kubectl crosswatch " + args + "\n")
	ctx, cancel := context.WithTimeout(ctx, d.timeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, d.plugin, strings.Fields(args)...)
	cmd.Env = append(os.Environ(), "KUBECONFIG="+d.plane.Kubeconfig(), "KUBECACHEDIR="+filepath.Join(d.dir, "plugin-cache"))
	out := &transcript{}
	cmd.Stdout, cmd.Stderr = out, out
	err := cmd.Run()
	switch {
	case cmd.ProcessState == nil:
		return err
	case cmd.ProcessState.ExitCode() != exitCode:
		return fmt.Errorf("the plugin ended with %s, want exit status %d", cmd.ProcessState, exitCode)
	case !strings.Contains(out.text, want):
		return fmt.Errorf("the plugin's output does not contain %q", want)
	}
	return nil
}

// A transcript keeps a command's output, and prints each line as soon as it is complete.
type transcript struct{ text string }

func (t *transcript) Write(p []byte) (int, error) {
	printed := strings.LastIndex(t.text, "\n") + 1
	t.text += string(p)
	printIndented(t.text[printed : strings.LastIndex(t.text, "\n")+1])
	return len(p), nil
}

func printIndented(text string) {
	for line := range strings.Lines(text) {
		fmt.Print("    ", line)
	}
}

func (d *demo) get(ctx context.Context, objects, jsonPath string) (string, error) {
	out, err := d.plane.Kubectl(ctx, "get", objects, "-o=jsonpath="+jsonPath)
	return strings.TrimSpace(out), err
}

func (d *demo) waitFor(ctx context.Context, objects, jsonPath, want string) error {
	return d.eventually(ctx, func() error {
		got, err := d.get(ctx, objects, jsonPath)
		if err == nil && got != want {
			return fmt.Errorf("%s: got %q, want %q", objects, got, want)
		}
		return err
	})
}

// eventually retries check until it succeeds, and returns its last error after the timeout.
func (d *demo) eventually(ctx context.Context, check func() error) error {
	var last error
	err := wait.PollUntilContextTimeout(ctx, time.Second, d.timeout, true, func(context.Context) (bool, error) {
		last = check()
		return last == nil, nil
	})
	return errors.Join(last, err)
}

// conditions describes the platform's objects after a failure.
func (d *demo) conditions(ctx context.Context) string {
	if d.plane == nil {
		return ""
	}
	var all strings.Builder
	for _, objects := range []string{"pkg", "pkgrev", "locks", "xrds", "xarchives", "archives", "logstores", "rolloutpolicies"} {
		// The kind may not exist yet.
		out, _ := d.get(ctx, objects, `{range .items[*]}{.kind} {.metadata.name}{"\n"}{range .status.conditions[*]}  {.type}={.status} {.message}{"\n"}{end}{end}`)
		fmt.Fprintf(&all, "\n%s", out)
	}
	return all.String()
}
