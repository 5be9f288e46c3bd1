// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"io"
	"strings"
	"time"
)

// printer writes progress as plain text. It is not safe for concurrent use.
type printer struct {
	out io.Writer
	// dotInterval is the time between progress dots.
	dotInterval time.Duration
}

func newPrinter(out io.Writer) *printer {
	return &printer{out: out, dotInterval: time.Second}
}

func (p *printer) line(format string, args ...any) {
	p.print(format+"\n", args...)
}

// print ignores write errors, so that closed output does not prevent cleanup.
func (p *printer) print(format string, args ...any) {
	_, _ = fmt.Fprintf(p.out, format, args...)
}

func (p *printer) title(text string) {
	p.line("\n%s\n%s", text, strings.Repeat("-", len(text)))
}

// during prints description, runs do and prints the elapsed time.
func (p *printer) during(description string, do func() error) error {
	p.print("  %s ", description)
	start := time.Now()
	if err := p.withProgress(do); err != nil {
		p.line(" failed")
		return err
	}
	p.line(" %.1f s", time.Since(start).Seconds())
	return nil
}

// step prints change, runs do, and prints result with the latency that do returns.
func (p *printer) step(change, result string, do func() (time.Duration, error)) (time.Duration, error) {
	p.line("  %s", change)
	p.print("    -> ")
	var took time.Duration
	err := p.withProgress(func() (err error) {
		took, err = do()
		return err
	})
	if err != nil {
		p.line(" failed")
		return 0, err
	}
	p.line("%s after %.1f ms", result, milliseconds(took))
	return took, nil
}

// withProgress prints progress dots until do returns.
func (p *printer) withProgress(do func() error) error {
	done := make(chan error, 1)
	go func() { done <- do() }()
	ticker := time.NewTicker(p.dotInterval)
	defer ticker.Stop()
	for {
		select {
		case err := <-done:
			return err
		case <-ticker.C:
			p.print(".")
		}
	}
}

// command prints a command line and its output.
func (p *printer) command(program string, args []string, output string) {
	p.line("$ %s %s", program, strings.Join(args, " "))
	p.line("%s", output)
}

// steps prints the summary table.
func (p *printer) steps(steps []step) {
	p.line("%12s   %s", "MILLISECONDS", "CHANGE AND RESULT")
	for _, s := range steps {
		p.line("%12.1f   %s", milliseconds(s.took), s.change)
		p.line("%12s   %s", "", s.result)
	}
}

// nextSteps prints commands for exploring the running demo.
func (p *printer) nextSteps(kubeconfig, path, operatorLog string) {
	p.title("Explore from another terminal")
	p.line("export KUBECONFIG=%s", kubeconfig)
	p.line("export PATH=%s:$PATH", path)
	p.line("kubectl get dws -o wide")
	p.line("kubectl get inferenceclusters")
	p.line("kubectl crosswatch why modeldeployment/chat -n team-a")
	p.line("kubectl label inferencecluster west ready=false --overwrite")
	p.line("kubectl get modelreplicas -A --watch")
	p.line("tail -f %s", operatorLog)
	p.line("\nThe demo has no kube-controller-manager. Owned objects are not garbage collected,")
	p.line("deleted namespaces stay Terminating, and ClusterRoles with the label")
	p.line("crosswatch.io/aggregate-to-crosswatch have to be bound to the operator by hand:")
	p.line("kubectl create clusterrolebinding NAME --clusterrole=ROLE --serviceaccount=%s:%s", operatorNamespace, operatorServiceAccount)
	p.line("Press Ctrl-C to stop the demo.")
}
