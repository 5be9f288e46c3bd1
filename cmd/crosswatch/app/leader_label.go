// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	// labelLeader marks the leader's pod so that a Service can select it.
	labelLeader        = "crosswatch.io/leader"
	labelRetryInterval = 2 * time.Second
)

// +kubebuilder:rbac:groups="",namespace=crosswatch-system,resources=pods,verbs=list;patch

// labelLeaderPod labels this replica's pod after election. It retries until ctx is canceled.
func (op *operator) labelLeaderPod(ctx context.Context) error {
	_ = wait.PollUntilContextCancel(ctx, labelRetryInterval, true, func(ctx context.Context) (bool, error) {
		err := op.moveLeaderLabel(ctx, op.options.PodName)
		if err != nil && ctx.Err() == nil {
			ctrl.LoggerFrom(ctx).Error(err, "Cannot label the leader's pod", "retryAfter", labelRetryInterval.String())
		}
		return err == nil, nil
	})
	return nil
}

// moveLeaderLabel labels the named pod and removes the label from the shard's previous leaders.
func (op *operator) moveLeaderLabel(ctx context.Context, name string) error {
	isLeader := "true"
	if !op.options.isDefaultShard() {
		isLeader = "shard-" + string(op.options.Shard)
	}
	labeled := &corev1.PodList{}
	err := op.mgr.GetAPIReader().List(ctx, labeled, client.InNamespace(op.options.Namespace), client.MatchingLabels{labelLeader: isLeader})
	if err != nil {
		return fmt.Errorf("cannot list pods with label %s: %w", labelLeader, err)
	}
	for _, pod := range labeled.Items {
		if pod.Name == name {
			continue
		}
		if err := op.label(ctx, pod.Name, "null"); client.IgnoreNotFound(err) != nil {
			return err
		}
	}
	return op.label(ctx, name, `"`+isLeader+`"`)
}

func (op *operator) label(ctx context.Context, name, value string) error {
	pod := &corev1.Pod{}
	pod.Namespace, pod.Name = op.options.Namespace, name
	patch := fmt.Sprintf(`{"metadata":{"labels":{%q:%s}}}`, labelLeader, value)
	if err := op.mgr.GetClient().Patch(ctx, pod, client.RawPatch(types.MergePatchType, []byte(patch))); err != nil {
		return fmt.Errorf("cannot label pod %q: %w", name, err)
	}
	return nil
}
