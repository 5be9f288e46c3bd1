// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// process is a running subject that logs to a file.
type process struct {
	pid int
	// cmd and log are nil if the benchmark did not start the process.
	cmd *exec.Cmd
	log *os.File
}

func startProcess(log, program string, args ...string) (*process, error) {
	file, err := os.Create(log)
	if err != nil {
		return nil, fmt.Errorf("cannot create the log file: %w", err)
	}
	p := &process{cmd: exec.Command(program, args...), log: file}
	p.cmd.Stdout, p.cmd.Stderr = file, file
	if err := p.cmd.Start(); err != nil {
		return nil, errors.Join(fmt.Errorf("cannot start the process: %w", err), file.Close())
	}
	p.pid = p.cmd.Process.Pid
	return p, nil
}

func (p *process) logTail() string {
	const maxBytes = 3000
	text, err := os.ReadFile(p.log.Name())
	if err != nil {
		return err.Error()
	}
	return string(text[max(0, len(text)-maxBytes):])
}

// stop sends SIGTERM and waits for the process to exit.
func (p *process) stop() error {
	err := p.cmd.Process.Signal(syscall.SIGTERM)
	_ = p.cmd.Wait() // the exit status is irrelevant
	return errors.Join(err, p.log.Close())
}

// ticks is the number of clock ticks per second in /proc (USER_HZ).
const ticks = 100

// cpu returns the user and system CPU time of the process.
func (p *process) cpu() (time.Duration, error) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", p.pid))
	if err != nil {
		return 0, fmt.Errorf("cannot read CPU time (requires Linux): %w", err)
	}
	// The name, in parentheses, may hold spaces; after it, user and system time are the
	// 12th and 13th fields.
	_, rest, _ := strings.Cut(string(text), ") ")
	fields := strings.Fields(rest)
	var sum int64
	for _, field := range fields[11:13] {
		n, err := strconv.ParseInt(field, 10, 64)
		if err != nil {
			return 0, fmt.Errorf("cannot parse CPU time: %w", err)
		}
		sum += n
	}
	return time.Duration(sum) * time.Second / ticks, nil
}

// memory returns the resident set size in MiB.
func (p *process) memory() (float64, error) { return p.statusMiB("VmRSS") }

// peakMemory returns the largest resident set size since the process started, in MiB.
func (p *process) peakMemory() (float64, error) { return p.statusMiB("VmHWM") }

func (p *process) statusMiB(field string) (float64, error) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.pid))
	if err != nil {
		return 0, fmt.Errorf("cannot read memory usage: %w", err)
	}
	_, value, _ := strings.Cut(string(text), field+":")
	var kib float64
	if _, err := fmt.Sscan(value, &kib); err != nil {
		return 0, fmt.Errorf("cannot parse %s: %w", field, err)
	}
	return kib / 1024, nil
}
