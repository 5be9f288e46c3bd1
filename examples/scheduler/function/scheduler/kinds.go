// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scheduler

import (
	"encoding/json"
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
)

const (
	apiVersion           = "inference.example.org/v1alpha1"
	kindInferenceCluster = "InferenceCluster"
	kindModelReplica     = "ModelReplica"
	kindModelServer      = "ModelServer"

	// labelReady is "true" on clusters that accept replicas.
	labelReady = "ready"
)

// modelDeployment holds the XR fields that the scheduler reads.
type modelDeployment struct {
	Metadata metav1.ObjectMeta `json:"metadata"`
	Spec     struct {
		Replicas       int   `json:"replicas"`
		GPUsPerReplica int64 `json:"gpusPerReplica"`
	} `json:"spec"`
}

// inferenceCluster holds the InferenceCluster fields that the scheduler reads.
type inferenceCluster struct {
	Metadata metav1.ObjectMeta `json:"metadata"`
	Spec     struct {
		GPUs int64 `json:"gpus"`
	} `json:"spec"`
	Status struct {
		GPUs int64 `json:"gpus"`
	} `json:"status"`
}

// modelReplica holds the ModelReplica fields that the scheduler reads.
type modelReplica struct {
	Metadata metav1.ObjectMeta `json:"metadata"`
	Spec     struct {
		GPUs        int64  `json:"gpus"`
		ClusterName string `json:"clusterName"`
	} `json:"spec"`
	Status struct {
		Conditions []metav1.Condition `json:"conditions"`
	} `json:"status"`
}

// isReadyOn reports whether the replica serves on the cluster. After a move, its Ready condition
// describes the previous cluster until the replica has been reconciled.
func (r modelReplica) isReadyOn(cluster string) bool {
	ready := meta.FindStatusCondition(r.Status.Conditions, "Ready")
	if ready == nil || ready.ObservedGeneration != r.Metadata.Generation {
		return false
	}
	return ready.Status == metav1.ConditionTrue && r.Spec.ClusterName == cluster
}

// read decodes a resource into T.
func read[T any](r *fnv1.Resource) (T, error) {
	var typed T
	data, err := r.GetResource().MarshalJSON()
	if err != nil {
		return typed, fmt.Errorf("encode: %w", err)
	}
	if err := json.Unmarshal(data, &typed); err != nil {
		return typed, fmt.Errorf("decode: %w", err)
	}
	return typed, nil
}

// readAll decodes resources in order.
func readAll[T any](resources []*fnv1.Resource) ([]T, error) {
	all := make([]T, 0, len(resources))
	for i, r := range resources {
		typed, err := read[T](r)
		if err != nil {
			return nil, fmt.Errorf("item %d: %w", i, err)
		}
		all = append(all, typed)
	}
	return all, nil
}
