// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

const (
	// ANSI escape sequences.
	titleStyle   = "\x1b[1;33m"
	noteStyle    = "\x1b[36m"
	commandStyle = "\x1b[1m"
	resultStyle  = "\x1b[1;32m"
	resetStyle   = "\x1b[0m"
	clearScreen  = "\x1b[H\x1b[2J"
)

// printLine wraps a line at spaces. It applies the style only on a terminal.
func (d *demo) printLine(style, line string) {
	text := []rune(line)
	start := 0
	space := 0
	for i, r := range text {
		if r == ' ' {
			space = i
		}
		if d.columns > 0 && i-start >= d.columns && space > start {
			text[space] = '\n'
			start = space + 1
		}
	}
	line = string(text)
	if out, err := os.Stdout.Stat(); style != "" && err == nil && out.Mode()&os.ModeCharDevice != 0 {
		line = style + line + resetStyle
	}
	fmt.Println(line)
}

// linger gives the reader time. No check depends on it.
func (d *demo) linger(ctx context.Context) {
	select {
	case <-ctx.Done():
	case <-time.After(d.pause):
	}
}

func (d *demo) note(text string) action {
	return func(context.Context) error {
		fmt.Println()
		d.printLine(noteStyle, "# "+text)
		return nil
	}
}

// shell prints and runs a command line, which must end with exitCode and print each of want.
func (d *demo) shell(line string, exitCode int, want ...string) action {
	return func(ctx context.Context) error {
		d.printLine(commandStyle, "$ "+line)
		ctx, cancel := context.WithTimeout(ctx, d.timeout)
		defer cancel()
		cmd := d.command(ctx, line)
		out, err := d.stream(ctx, cmd)
		if cmd.ProcessState == nil {
			return err
		}
		if cmd.ProcessState.ExitCode() != exitCode {
			return fmt.Errorf("%q ended with %s, want exit status %d", line, cmd.ProcessState, exitCode)
		}
		for _, text := range want {
			if !strings.Contains(squeeze(out), squeeze(text)) {
				return fmt.Errorf("the output of %q does not contain %q", line, text)
			}
		}
		d.linger(ctx)
		return nil
	}
}

// squeeze removes the padding of table columns.
func squeeze(text string) string { return strings.Join(strings.Fields(text), " ") }

// command returns a shell in the demo's directory, with kubectl and the plugin in its PATH.
func (d *demo) command(ctx context.Context, line string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "bash", "-o", "pipefail", "-c", line)
	cmd.Dir = d.dir
	cmd.Env = append(os.Environ(), "PATH="+d.path()+":"+os.Getenv("PATH"), "KUBERC=off",
		"KUBECONFIG="+d.plane.Kubeconfig(), "KUBECACHEDIR="+filepath.Join(d.dir, "shell-cache"))
	return cmd
}

// path lists the directories of kubectl and the plugin, as in PATH.
func (d *demo) path() string { return filepath.Dir(d.plane.KubectlPath()) + ":" + d.binaries }

// stream runs a command, prints each line of its output as soon as it is complete, and returns them.
func (d *demo) stream(ctx context.Context, cmd *exec.Cmd) (string, error) {
	pipe, err := cmd.StdoutPipe()
	if err != nil {
		return "", err
	}
	cmd.Stderr = cmd.Stdout
	if err := cmd.Start(); err != nil {
		return "", err
	}
	// The children of a killed shell can keep the pipe open.
	defer context.AfterFunc(ctx, func() { _ = pipe.Close() })()
	var out strings.Builder
	for lines := bufio.NewScanner(pipe); lines.Scan(); {
		d.printLine("", lines.Text())
		fmt.Fprintln(&out, lines.Text())
	}
	return out.String(), cmd.Wait()
}
