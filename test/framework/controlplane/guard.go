// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package controlplane

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
)

// guardScript waits for EOF on stdin, which occurs at the latest when the parent exits. It then
// kills each process with a PID file in $1 and removes $2.
const guardScript = `cat >/dev/null
for file in "$1"/*.pid; do
	[ ! -f "$file" ] || kill -KILL "$(cat "$file")" 2>/dev/null
done
[ -z "$2" ] || rm -rf "$2"
`

// guard kills the control plane if this process exits without calling Stop, for example on a test
// timeout. The servers have their own process groups and would otherwise leak.
type guard struct {
	cmd     *exec.Cmd
	release io.Closer // closes the guard's stdin
	dir     string    // holds launchers and PID files
}

// startGuard starts a guard for the launchers in dir. On exit, the guard removes tempDir if set.
func startGuard(dir, tempDir string) (*guard, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("cannot create the directory %q: %w", dir, err)
	}
	cmd := exec.Command("/bin/sh", "-c", guardScript, "guard", dir, tempDir)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	input, err := cmd.StdinPipe()
	if err != nil {
		return nil, fmt.Errorf("cannot create the guard's input: %w", err)
	}
	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("cannot start the guard: %w", err)
	}
	return &guard{cmd: cmd, release: input, dir: dir}, nil
}

// launcher writes a script that records its PID and execs the binary. It returns the script's path,
// which has the same base name as the binary. env holds variable assignments in shell syntax.
func (g *guard) launcher(binary, env string) (string, error) {
	quoted := "'" + strings.ReplaceAll(binary, "'", `'\''`) + "'"
	script := "#!/bin/sh\necho $$ >\"$0.pid\"\n" + env + " exec " + quoted + " \"$@\"\n"
	path := filepath.Join(g.dir, filepath.Base(binary))
	// A process that is forked while the script is open for writing would hold
	// it open, and the script could not be run.
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	if err := os.WriteFile(path, []byte(script), 0o700); err != nil {
		return "", fmt.Errorf("cannot write the launcher of %s: %w", filepath.Base(binary), err)
	}
	return path, nil
}

// stop stops the guard without killing any process. Call it after the servers have exited.
func (g *guard) stop() error {
	if err := os.RemoveAll(g.dir); err != nil {
		return fmt.Errorf("cannot remove the launchers: %w", err)
	}
	if err := errors.Join(g.release.Close(), g.cmd.Wait()); err != nil {
		return fmt.Errorf("cannot stop the guard: %w", err)
	}
	return nil
}

// suspend pauses the process that a launcher started, until resume is called.
func suspend(launcher string) (resume func() error, err error) {
	text, err := os.ReadFile(launcher + ".pid")
	if err != nil {
		return nil, err
	}
	pid, err := strconv.Atoi(strings.TrimSpace(string(text)))
	if err != nil {
		return nil, err
	}
	return func() error { return syscall.Kill(pid, syscall.SIGCONT) }, syscall.Kill(pid, syscall.SIGSTOP)
}
