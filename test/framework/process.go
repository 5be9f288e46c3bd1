// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

// Process is an operator that runs as a binary. Unlike an Operator, it can be killed.
type Process struct {
	// ProbeAddress is the host:port of the health probes.
	ProbeAddress string

	t    *testing.T
	cmd  *exec.Cmd
	done chan struct{}
}

// Build compiles a main package, given relative to the repository root, into dir and returns the
// path of the binary. It omits debug information, which makes linking faster. make builds the
// operator once for all packages, and passes its path in CROSSWATCH_TEST_OPERATOR.
func Build(ctx context.Context, dir, pkg string) (string, error) {
	if built := os.Getenv("CROSSWATCH_TEST_OPERATOR"); built != "" && pkg == "./cmd/crosswatch" {
		return built, nil
	}
	binary := filepath.Join(dir, filepath.Base(pkg))
	cmd := exec.CommandContext(ctx, "go", "build", "-trimpath", "-ldflags=-s -w", "-o", binary, pkg)
	cmd.Dir = Path(".")
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("cannot build %s: %w\n%s", pkg, err, out)
	}
	return binary, nil
}

// StartProcess runs the operator binary with the shipped RBAC, leader election and the given flags
// until the test ends. The log is printed if the test fails.
func (env *Env) StartProcess(flags ...string) *Process {
	env.T.Helper()
	binary, err := env.Cluster.binary()
	env.Must(err)
	cfg, err := env.Cluster.OperatorConfig(env.T.Context())
	env.Must(err)
	dir := env.T.TempDir()
	kubeconfig := filepath.Join(dir, "kubeconfig")
	env.Must(env.Cluster.Plane.WriteKubeconfig(kubeconfig, cfg))
	log, err := os.Create(filepath.Join(dir, "log"))
	env.Must(err)

	probes := FreeAddress(env.T)
	// The process must outlive the test's context to remove finalizers during cleanup.
	cmd := exec.Command(binary,
		"--kubeconfig="+kubeconfig, "--namespace="+installation.Namespace, "--deletion-grace-period=0", "--leader-elect",
		"--metrics-bind-address=0", "--health-probe-bind-address="+probes)
	cmd.Args = append(cmd.Args, flags...)
	cmd.Stdout, cmd.Stderr = log, log
	env.Must(cmd.Start())
	p := &Process{t: env.T, cmd: cmd, done: make(chan struct{}), ProbeAddress: probes}
	go func() {
		defer close(p.done)
		_ = cmd.Wait() // ProcessState records the exit status
		_ = log.Close()
	}()
	env.T.Cleanup(func() { p.checkLog(log.Name()) })
	env.Operators = append(env.Operators, p)
	return p
}

// PeakMemory returns the largest resident set size of the running process, in MiB. It skips the test
// on a system other than Linux.
func (p *Process) PeakMemory() int {
	p.t.Helper()
	if runtime.GOOS != "linux" {
		p.t.Skip("only Linux reports the peak memory of a running process")
	}
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.cmd.Process.Pid))
	if err != nil {
		p.t.Fatal(err)
	}
	_, value, _ := strings.Cut(string(status), "VmHWM:")
	var kib int
	if _, err := fmt.Sscan(value, &kib); err != nil {
		p.t.Fatalf("cannot parse VmHWM: %v", err)
	}
	return kib >> 10
}

// Stop sends SIGTERM and waits for the process to exit.
func (p *Process) Stop() { p.end(syscall.SIGTERM) }

// Kill sends SIGKILL and waits for the process to exit.
func (p *Process) Kill() { p.end(syscall.SIGKILL) }

// Signal sends a signal, such as SIGSTOP, without waiting. It does nothing after the process has exited.
func (p *Process) Signal(signal os.Signal) {
	p.t.Helper()
	if err := p.cmd.Process.Signal(signal); err != nil && !errors.Is(err, os.ErrProcessDone) {
		p.t.Errorf("cannot signal the operator: %v", err)
	}
}

// Exited is a Check that the process has exited.
func (p *Process) Exited() (bool, string) {
	select {
	case <-p.done:
		return true, p.cmd.ProcessState.String()
	default:
		return false, "running"
	}
}

func (p *Process) end(signal os.Signal) {
	p.t.Helper()
	p.Signal(signal)
	select {
	case <-p.done:
	case <-time.After(Timeout):
		p.t.Errorf("the operator did not exit within %s of %s", Timeout, signal)
		_ = p.cmd.Process.Kill()
		<-p.done
	}
}

func (p *Process) checkLog(path string) {
	content, err := os.ReadFile(path)
	// A killed process has no exit status that could report a race.
	if _, report, found := bytes.Cut(content, []byte("WARNING: DATA RACE")); found {
		p.t.Errorf("process %d has a data race:%s", p.cmd.Process.Pid, report[:min(len(report), 8000)])
	}
	if !p.t.Failed() {
		return
	}
	p.t.Logf("log of process %d (%v):\n%s", p.cmd.Process.Pid, err, content[max(0, len(content)-4000):])
}
