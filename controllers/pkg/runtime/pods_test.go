// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runtime

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

func TestDiagnosePod(t *testing.T) {
	const crashed = "lastState: {terminated: {exitCode: 137, reason: OOMKilled}}"
	for status, want := range map[string]string{
		"conditions: [{type: PodScheduled, reason: Unschedulable, message: no nodes}]":              "cannot be scheduled: no nodes",
		"containerStatuses: [{image: i, state: {waiting: {reason: ErrImagePull}}}]":                 `cannot pull image "i"`,
		"initContainerStatuses: [{image: i, state: {waiting: {reason: ImagePullBackOff}}}]":         `cannot pull image "i"`,
		"containerStatuses: [{state: {waiting: {reason: ErrImageNeverPull}}}]":                      "not on the node",
		"containerStatuses: [{state: {waiting: {reason: CreateContainerConfigError, message: m}}}]": "cannot be created: m",
		"containerStatuses: [{state: {waiting: {reason: ContainerCreating}}}]":                      "",
		"containerStatuses: [{" + crashed + "}]":                                                    "exit code 137 (OOMKilled)",
		"containerStatuses: [{ready: true, " + crashed + "}]":                                       "",
		"{phase: Failed, containerStatuses: [{" + crashed + "}]}":                                   "",
	} {
		pod := &corev1.Pod{}
		if err := yaml.UnmarshalStrict([]byte(status), &pod.Status); err != nil {
			t.Fatal(err)
		}
		if got := diagnosePod(pod); (got == "") != (want == "") || !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", status, got, want)
		}
	}
}
