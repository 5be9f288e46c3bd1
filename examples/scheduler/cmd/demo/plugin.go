// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

// pluginCommand is a command of the kubectl plugin and its expected result.
type pluginCommand struct {
	args     string
	exitCode int
	// want lists regular expressions that the output must match.
	want []string
}

// pluginCommands run in the scenario's final state, with chat-1 and embed-0 on cluster west.
var pluginCommands = []pluginCommand{{
	args: "trace modeldeployment/chat -n team-a",
	want: []string{`├─ ModelReplica/chat-0`, `requires InferenceCluster\[ready=true\].* 2 matches`, `└─ InferenceCluster/west`},
}, {
	args: "dependents inferencecluster/west",
	want: []string{`ModelDeployment/chat \(team-a\) +Requires`, `ModelDeployment/embed \(team-b\) +Requires`},
}, {
	args:     "diff --delete inferencecluster/west --compact",
	exitCode: 3, // differences
	want:     []string{`--- InferenceCluster/west`, `~~~ ModelReplica/chat-1`, `~~~ ModelReplica/embed-0`, `- +clusterName: west`},
}}

// showPlugin runs the plugin's commands, and checks that the preview has moved no replica.
func (s *scenario) showPlugin(ctx context.Context) error {
	if s.options.pluginDir == "" {
		return nil
	}
	s.printer.title("Dependencies, and a preview of deleting cluster west")
	for _, c := range pluginCommands {
		if err := s.runPlugin(ctx, c); err != nil {
			return fmt.Errorf("kubectl crosswatch %s: %w", c.args, err)
		}
	}
	return s.checkFinalState(ctx)
}

// runPlugin runs the plugin through kubectl, as a user does.
func (s *scenario) runPlugin(ctx context.Context, c pluginCommand) error {
	args := strings.Fields("crosswatch " + c.args)
	cmd := exec.CommandContext(ctx, s.plane.KubectlPath(), args...)
	cmd.Env = append(os.Environ(),
		"PATH="+s.path,
		"KUBECONFIG="+s.plane.Kubeconfig(),
		"KUBECACHEDIR="+filepath.Join(s.dir, "plugin-cache"),
		"NO_COLOR=1",
	)
	output, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		return err
	}
	s.printer.command("kubectl", args, string(output))
	if code := cmd.ProcessState.ExitCode(); code != c.exitCode {
		return fmt.Errorf("the exit code is %d, want %d", code, c.exitCode)
	}
	for _, pattern := range c.want {
		if !regexp.MustCompile(pattern).Match(output) {
			return fmt.Errorf("the output does not match %q", pattern)
		}
	}
	return nil
}
