// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/crosswatch-io/crosswatch/test/framework"
)

// prompt runs the plugin on a pseudoterminal until it asks. answer returns the rest of its output.
func (env *pruneEnv) prompt(line string) (answer func(text string, wantCode int) string) {
	env.T.Helper()
	keyboard, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	env.Must(err)
	env.T.Cleanup(func() { _ = keyboard.Close() })
	number, err := unix.IoctlGetUint32(int(keyboard.Fd()), unix.TIOCGPTN)
	env.Must(errors.Join(err, unix.IoctlSetPointerInt(int(keyboard.Fd()), unix.TIOCSPTLCK, 0)))
	terminal, err := os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|unix.O_NOCTTY, 0)
	env.Must(err)
	cmd := env.command(line)
	pipe, err := cmd.StdoutPipe()
	env.Must(err)
	cmd.Stdin, cmd.Stderr = terminal, cmd.Stdout
	env.Must(errors.Join(cmd.Start(), terminal.Close()))
	output := bufio.NewReader(pipe)
	for text := ""; !strings.Contains(text, `Type "yes"`); {
		text, err = output.ReadString(':')
		env.Must(err)
	}
	return func(text string, wantCode int) string {
		env.T.Helper()
		_, err := fmt.Fprintln(keyboard, text)
		env.Must(err)
		rest, err := io.ReadAll(output)
		if err = errors.Join(err, cmd.Wait()); cmd.ProcessState.ExitCode() != wantCode {
			env.T.Fatalf("got %v, want exit code %d:\n%s", err, wantCode, rest)
		}
		return string(rest)
	}
}

func TestPruneKeepsResourceThatIsDesiredAgainAfterThePrompt(t *testing.T) {
	env := newPruneEnv(t)
	app := env.CreateXR(framework.AppKind, "shop", map[string]any{"resources": map[string]any{"db": env.bucket("db", nil), "logs": env.bucket("logs", nil)}})
	env.provider.Write("db", "rows")
	env.provider.Write("logs", "lines")
	env.omitAll(app, 2)
	env.prompt("prune app/shop")("", 1)

	plain, orphan := env.prompt("prune app/shop"), env.prompt("prune app/shop --orphan")
	env.SetSpecFields(app, composing("db", env.bucket("db", nil)))
	env.waitHeld(app, 1)
	if out := plain("yes", 1) + orphan("yes", 1); strings.Count(out, "Expired:") != 2 {
		t.Errorf("want both commands to report the expiry:\n%s", out)
	}
	env.expectUnconfirmed(app)
	env.expectKept(2)

	env.prompt("prune app/shop")("yes", 0)
	env.Eventually("only the undesired bucket to go", func() (bool, string) {
		return !env.provider.Exists("logs") && env.provider.Read("db") == "rows", fmt.Sprint(env.provider.Destroyed())
	})
}
