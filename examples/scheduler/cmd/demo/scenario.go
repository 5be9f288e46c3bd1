// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"
)

// scenario runs the demo's steps once and records their latencies.
type scenario struct {
	*environment
	options options
	printer *printer

	steps     []step
	latencies samples
}

// step is one change, its result and the latency between them.
type step struct {
	change, result string
	took           time.Duration
}

// run executes all steps and stops at the first failure.
func (s *scenario) run(ctx context.Context) error {
	s.printer.title("Changes and their propagation latency")
	parts := []func(context.Context) error{
		s.createChat,
		s.clusterBecomesReady,
		s.measure,
		s.createEmbed,
		s.deleteNotebook,
		s.runBurst,
		s.checkFinalState,
	}
	for _, part := range parts {
		if err := part(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (s *scenario) createChat(ctx context.Context) error {
	err := s.step(ctx,
		"Deployment team-a/chat asks for 2 replicas of 4 GPUs; 4 are free on east.",
		"chat-0 is scheduled on east, chat-1 is unschedulable",
		replicaCounts("team-a", "chat", 1, 1), s.create("chat.yaml"))
	if err != nil {
		return err
	}
	return s.awaitAll(ctx, placed("team-a", "chat-0", "east"), placed("team-a", "chat-1", ""))
}

func (s *scenario) clusterBecomesReady(ctx context.Context) error {
	if err := s.waitForIdle(ctx); err != nil {
		return err
	}
	err := s.step(ctx,
		"Cluster west becomes ready.",
		"chat-1 is scheduled on west",
		placed("team-a", "chat-1", "west"), s.setReady("west", true))
	if err != nil {
		return err
	}
	return s.awaitAll(ctx, replicaCounts("team-a", "chat", 2, 0), placed("team-a", "chat-0", "east"))
}

func (s *scenario) createEmbed(ctx context.Context) error {
	err := s.step(ctx,
		"Deployment team-b/embed asks for 2 replicas of 4 GPUs; 4 are free on west.",
		"embed-0 is scheduled on west, embed-1 is unschedulable",
		replicaCounts("team-b", "embed", 1, 1), s.create("embed.yaml"))
	if err != nil {
		return err
	}
	return s.awaitAll(ctx, placed("team-b", "embed-0", "west"), placed("team-b", "embed-1", ""))
}

func (s *scenario) deleteNotebook(ctx context.Context) error {
	if err := s.waitForIdle(ctx); err != nil {
		return err
	}
	return s.step(ctx,
		"Replica research/notebook, which had 4 GPUs of east, is deleted.",
		"embed-1 is scheduled on east",
		placed("team-b", "embed-1", "east"), func(ctx context.Context) error {
			return s.client.Resource(replicas).Namespace("research").Delete(ctx, "notebook", metav1.DeleteOptions{})
		})
}

func (s *scenario) checkFinalState(ctx context.Context) error {
	return s.awaitAll(ctx,
		placed("team-a", "chat-0", "east"), placed("team-a", "chat-1", "west"),
		placed("team-b", "embed-0", "west"), placed("team-b", "embed-1", "east"),
		healthy("team-a", "chat"), healthy("team-b", "embed"),
		tracking(xrdName), tracking("cluster"), deletionWebhookCovers(clusters.Resource),
	)
}

// step makes a change, waits for its result and records the latency.
func (s *scenario) step(ctx context.Context, change, result string, exp expectation, do func(context.Context) error) error {
	took, err := s.printer.step(change, result, func() (time.Duration, error) { return s.time(ctx, exp, do) })
	if err != nil {
		return err
	}
	s.steps = append(s.steps, step{change: change, result: result, took: took})
	return nil
}

func (s *scenario) awaitAll(ctx context.Context, expectations ...expectation) error {
	for _, exp := range expectations {
		if err := s.await(ctx, exp); err != nil {
			return err
		}
	}
	return nil
}

// create returns an action that creates the ModelDeployment in a sample file.
func (s *scenario) create(file string) func(context.Context) error {
	return func(ctx context.Context) error {
		content, err := os.ReadFile(filepath.Join(s.options.manifests, "samples", file))
		if err != nil {
			return err
		}
		object := &unstructured.Unstructured{}
		if err := yaml.Unmarshal(content, &object.Object); err != nil {
			return fmt.Errorf("decode %s: %w", file, err)
		}
		_, err = s.client.Resource(deployments).Namespace(object.GetNamespace()).Create(ctx, object, metav1.CreateOptions{})
		return err
	}
}

// setReady returns an action that sets a cluster's ready label.
func (s *scenario) setReady(cluster string, ready bool) func(context.Context) error {
	return func(ctx context.Context) error {
		patch := fmt.Appendf(nil, `{"metadata":{"labels":{%q:"%t"}}}`, readyLabel, ready)
		_, err := s.client.Resource(clusters).Patch(ctx, cluster, types.MergePatchType, patch, metav1.PatchOptions{})
		return err
	}
}

// show prints kubectl output and the summary table.
func (s *scenario) show(ctx context.Context) error {
	s.printer.title("Cluster state")
	commands := []struct {
		args []string
		want string // expected substring of the output
	}{
		{[]string{"get", "dependencywatchstatus"}, xrdName},
		{[]string{"get", "modeldeployments", "-A"}, "chat"},
		{[]string{"get", "modelreplicas", "-A"}, "chat-0"},
		{[]string{"delete", "inferencecluster", "west", "--dry-run=server"}, "required by ModelDeployment team-a/chat"},
	}
	for _, c := range commands {
		output, err := s.kubectl(ctx, c.args, c.want)
		if err != nil {
			return err
		}
		s.printer.command("kubectl", c.args, strings.TrimRight(output, "\n")+"\n")
	}
	if err := s.showPlugin(ctx); err != nil {
		return err
	}
	s.printer.title("Summary")
	s.printer.steps(s.steps)
	return nil
}

// kubectl runs kubectl and checks that its output contains want. It retries a call that was slow
// enough for the deletion webhook to have timed out.
func (s *scenario) kubectl(ctx context.Context, args []string, want string) (output string, err error) {
	for late, left := true, 10; late && left > 0; left-- {
		began := time.Now()
		output, err = s.plane.KubectlCombinedOutput(ctx, args...)
		if err != nil {
			return "", fmt.Errorf("kubectl %s: %w: %s", strings.Join(args, " "), err, output)
		}
		if strings.Contains(output, want) {
			return output, nil
		}
		late = time.Since(began) > time.Second // the deletion webhook's timeout
	}
	return "", fmt.Errorf("kubectl %s: want %q in: %s", strings.Join(args, " "), want, output)
}
