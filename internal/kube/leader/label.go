// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package leader

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/internal/kube/shard"
)

const (
	// labelLeader marks the leader's pod so that a Service can select it.
	labelLeader        = "crosswatch.io/leader"
	labelRetryInterval = 2 * time.Second
)

// PodLabeler labels this replica's pod after election. It is a manager.Runnable.
type PodLabeler struct {
	// Live lists pods from the API server, and Writer patches them.
	Live   client.Reader
	Writer client.Writer
	// Namespace and Name identify this replica's pod.
	Namespace, Name string
	Shard           shard.Name
}

// Start labels the pod. It retries until ctx is canceled.
func (l PodLabeler) Start(ctx context.Context) error {
	_ = wait.PollUntilContextCancel(ctx, labelRetryInterval, true, func(ctx context.Context) (bool, error) {
		err := l.moveLeaderLabel(ctx, l.Name)
		if err != nil && ctx.Err() == nil {
			ctrl.LoggerFrom(ctx).Error(err, "Cannot label the leader's pod", "retryAfter", labelRetryInterval.String())
		}
		return err == nil, nil
	})
	return nil
}

// moveLeaderLabel labels the named pod and removes the label from the shard's previous leaders.
func (l PodLabeler) moveLeaderLabel(ctx context.Context, name string) error {
	isLeader := "true"
	if l.Shard != shard.Default {
		isLeader = "shard-" + string(l.Shard)
	}
	labeled := &corev1.PodList{}
	err := l.Live.List(ctx, labeled, client.InNamespace(l.Namespace), client.MatchingLabels{labelLeader: isLeader})
	if err != nil {
		return fmt.Errorf("cannot list pods with label %s: %w", labelLeader, err)
	}
	for _, pod := range labeled.Items {
		if pod.Name == name {
			continue
		}
		if err := l.label(ctx, pod.Name, "null"); client.IgnoreNotFound(err) != nil {
			return err
		}
	}
	return l.label(ctx, name, `"`+isLeader+`"`)
}

func (l PodLabeler) label(ctx context.Context, name, value string) error {
	pod := &corev1.Pod{}
	pod.Namespace = l.Namespace
	pod.Name = name
	patch := fmt.Sprintf(`{"metadata":{"labels":{%q:%s}}}`, labelLeader, value)
	if err := l.Writer.Patch(ctx, pod, client.RawPatch(types.MergePatchType, []byte(patch))); err != nil {
		return fmt.Errorf("cannot label pod %q: %w", name, err)
	}
	return nil
}
