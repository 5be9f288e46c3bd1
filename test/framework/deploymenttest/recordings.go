// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package deploymenttest has the states that a real Deployment controller wrote while pods were
// replaced, scaled and rolled out. Tests replay them, because their control plane lacks that controller.
package deploymenttest

import (
	_ "embed"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/yaml"
)

//go:embed recordings.yaml
var recordings []byte

// State is a Deployment in one watch event.
type State struct {
	Generation int64 `json:"generation"`
	// Revision is the annotation deployment.kubernetes.io/revision.
	Revision string `json:"revision"`
	// Template numbers the distinct pod templates of a recording, from 1.
	Template int `json:"template"`
	// Replicas is spec.replicas.
	Replicas int32                   `json:"replicas"`
	Status   appsv1.DeploymentStatus `json:"status"`
}

// Recording is the sequence of a Deployment's states. In the first and the last, all pods are updated
// and available.
type Recording []State

// ChangesTemplate reports whether the pod template changes, even if the change is undone.
func (r Recording) ChangesTemplate() bool {
	for _, state := range r {
		if state.Template != r[0].Template {
			return true
		}
	}
	return false
}

// Recordings returns all recordings by name.
func Recordings(t *testing.T) map[string]Recording {
	t.Helper()
	var all map[string]Recording
	if err := yaml.UnmarshalStrict(recordings, &all); err != nil {
		t.Fatalf("cannot decode recordings.yaml: %v", err)
	}
	return all
}
