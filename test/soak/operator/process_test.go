// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build soak

package operator

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"time"
)

// process is a running operator process. It is guarded by replica.mu.
type process struct {
	cmd             *exec.Cmd
	shutdownTimeout time.Duration
	started         time.Time
	logOffset       int64            // start of this process's output in the log
	signals         []syscall.Signal // signals sent so far
	overdue         *time.Timer      // started by the first SIGTERM
	hung            atomic.Bool      // the shutdown timed out; needs no lock
}

// startProcess starts an operator that exits no later than the test process.
func startProcess(kubeconfig string, log *os.File, shutdownTimeout time.Duration) (*process, error) {
	stat, err := log.Stat()
	if err != nil {
		return nil, err
	}
	p := &process{cmd: exec.Command(os.Args[0]), shutdownTimeout: shutdownTimeout, started: time.Now(), logOffset: stat.Size()}
	p.cmd.Env = append(os.Environ(), kubeconfigEnv+"="+kubeconfig)
	p.cmd.Stdout, p.cmd.Stderr = log, log
	alive, err := p.cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	if err := p.cmd.Start(); err != nil {
		return nil, errors.Join(err, alive.Close())
	}
	return p, nil
}

// wait blocks until the process exits. It needs no lock.
func (p *process) wait() syscall.WaitStatus {
	_ = p.cmd.Wait() // the status has the same information
	status, _ := p.cmd.ProcessState.Sys().(syscall.WaitStatus)
	return status
}

// signal signals the process. If a graceful shutdown times out, SIGQUIT dumps its goroutines.
func (p *process) signal(sig syscall.Signal) error {
	p.signals = append(p.signals, sig)
	if sig == syscall.SIGTERM && p.overdue == nil {
		p.overdue = time.AfterFunc(p.shutdownTimeout, func() {
			p.hung.Store(p.cmd.Process.Signal(syscall.SIGQUIT) == nil)
		})
	}
	if err := p.cmd.Process.Signal(sig); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return fmt.Errorf("cannot send %s to an operator: %w", sig, err)
	}
	return nil
}

// exit describes how a process exited.
type exit struct {
	status  syscall.WaitStatus
	signals []syscall.Signal
	hung    bool
	// disrupted is true if API requests were disrupted during the process's lifetime.
	disrupted bool
	log       string
}

// exitRequested is the reason for an exit that the test requested.
const exitRequested = "requested"

// Valid reasons for an exit that the test did not request.
const (
	lostLease     = "lost the lease"
	startupFailed = "could not start without the API server"
)

var (
	lostLeasePattern     = regexp.MustCompile(`^manager stopped: leader election lost$`)
	startupFailedPattern = regexp.MustCompile(`^cannot `)
)

// exitReason classifies an exit, and returns an error if it was unexpected.
func exitReason(e exit) (reason string, err error) {
	if e.hung {
		return "hung", fmt.Errorf("operator shutdown timed out:\n%s", excerpt(e.log, strings.Index(e.log, "SIGQUIT: quit")))
	}
	if err := findCrash(e.log); err != nil {
		return "crashed", err
	}
	switch {
	case e.status.Signaled() && slices.Contains(e.signals, e.status.Signal()):
		return exitRequested, nil
	case e.status.ExitStatus() == 0 && slices.Contains(e.signals, syscall.SIGTERM):
		return exitRequested, nil
	case e.status.ExitStatus() == 1 && lostLeasePattern.MatchString(lastLine(e.log)):
		return lostLease, nil
	case e.status.ExitStatus() == 1 && startupFailedPattern.MatchString(lastLine(e.log)):
		if slices.Contains(e.signals, syscall.SIGTERM) {
			return exitRequested, nil
		}
		if e.disrupted {
			return startupFailed, nil
		}
	}
	return "unknown", fmt.Errorf("operator exited with %s after signals %v:\n%s", describeStatus(e.status), e.signals, excerpt(e.log, len(e.log)-tailBytes))
}

func describeStatus(status syscall.WaitStatus) string {
	if status.Signaled() {
		return "signal " + status.Signal().String()
	}
	return fmt.Sprintf("exit code %d", status.ExitStatus())
}

func lastLine(log string) string {
	log = strings.TrimSpace(log)
	return log[strings.LastIndexByte(log, '\n')+1:]
}

// crashMarkers are log substrings that indicate a data race or a panic.
var crashMarkers = []string{"WARNING: DATA RACE", "\npanic: ", "\nfatal error: ", "[recovered]"}

// findCrash returns an error with the first crash in the log, if any.
func findCrash(log string) error {
	first := -1
	for _, marker := range crashMarkers {
		if at := strings.Index(log, marker); at >= 0 && (first < 0 || at < first) {
			first = at
		}
	}
	if first < 0 {
		return nil
	}
	return fmt.Errorf("operator crashed:\n%s", excerpt(log, first))
}

const (
	// maxExcerptBytes limits a printed log excerpt.
	maxExcerptBytes = 256 << 10
	// tailBytes is how much of the end of a log is printed after a failure.
	tailBytes = 8 << 10
)

// excerpt returns the log from an offset, up to maxExcerptBytes.
func excerpt(log string, at int) string {
	at = max(0, at)
	return log[at:min(len(log), at+maxExcerptBytes)]
}
