// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runtime

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
)

// +kubebuilder:rbac:groups="",namespace=crossplane-system,resources=pods,verbs=list;watch

// podProblem explains why a pod of the revision does not run, or returns "". The text omits pod names
// and restart counts, so that it is stable while the kubelet retries.
func (r *runtimeReconciler) podProblem(ctx context.Context, revision pkgv1.Revision) (string, error) {
	pods := &corev1.PodList{}
	namespace := r.objects.namespace
	ofRevision := client.MatchingLabels(selectorOf(revision))
	if err := r.client.List(ctx, pods, client.InNamespace(namespace), ofRevision, client.UnsafeDisableDeepCopy); err != nil {
		return "", fmt.Errorf("cannot list pods in namespace %q: %w", namespace, err)
	}
	var problem string
	for i := range pods.Items {
		problem = max(problem, diagnosePod(&pods.Items[i])) // independent of the list's order
	}
	if problem == "" {
		return "", nil
	}
	return problem + "; " + describePodsHint(namespace, revision.GetName()), nil
}

// hasFinished is true of evicted pods, for example, which remain after they have been replaced.
func hasFinished(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded
}

// predecessorRunningError means that a provider must not start, because another revision has a pod.
type predecessorRunningError struct {
	namespace, revision string
	// remaining is the rest of the pod's grace period, or zero if the pod is not being deleted.
	remaining time.Duration
}

func (e *predecessorRunningError) Error() string {
	return fmt.Sprintf("the Deployment is created once the pods of revision %q have stopped; "+
		"if they keep running, run kubectl delete deployments,replicasets,pods -n %s -l %s=%[1]s", e.revision, e.namespace, LabelRevision)
}

// checkPredecessors returns a predecessorRunningError if a provider's revision has no Deployment yet,
// and another revision has a pod. A pod whose grace period has ended does not count, because an
// unreachable node never removes it.
func (r *runtimeReconciler) checkPredecessors(ctx context.Context, revision pkgv1.Revision, existing []*appsv1.Deployment) error {
	if len(existing) > 0 || isFunction(revision) {
		return nil
	}
	pods := &corev1.PodList{}
	namespace := r.objects.namespace
	ofProvider := client.MatchingLabels{labelProvider: packageOf(revision)}
	if err := r.client.List(ctx, pods, client.InNamespace(namespace), ofProvider, client.UnsafeDisableDeepCopy); err != nil {
		return fmt.Errorf("cannot list pods in namespace %q: %w", namespace, err)
	}
	slices.SortFunc(pods.Items, func(a, b corev1.Pod) int { return cmp.Compare(a.Name, b.Name) }) // for a stable message
	for i := range pods.Items {
		pod := &pods.Items[i]
		now := r.clock.Now()
		switch other := pod.Labels[LabelRevision]; {
		case other == revision.GetName() || hasFinished(pod):
			continue
		case pod.DeletionTimestamp == nil:
			return &predecessorRunningError{namespace: namespace, revision: other}
		case pod.DeletionTimestamp.After(now):
			return &predecessorRunningError{namespace: namespace, revision: other, remaining: pod.DeletionTimestamp.Sub(now)}
		}
	}
	return nil
}

func describePodsHint(namespace, revision string) string {
	return fmt.Sprintf("see kubectl describe pods -n %s -l %s=%s", namespace, LabelRevision, revision)
}

func diagnosePod(pod *corev1.Pod) string {
	if pod.DeletionTimestamp != nil || hasFinished(pod) {
		return ""
	}
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled && c.Reason == corev1.PodReasonUnschedulable {
			return "a pod cannot be scheduled: " + c.Message
		}
	}
	for _, c := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if problem := diagnoseContainer(&c); problem != "" {
			return fmt.Sprintf("container %q %s", c.Name, problem)
		}
	}
	return ""
}

func diagnoseContainer(c *corev1.ContainerStatus) string {
	waiting := ptr.Deref(c.State.Waiting, corev1.ContainerStateWaiting{})
	switch waiting.Reason {
	case "ErrImagePull", "ImagePullBackOff", "InvalidImageName":
		return fmt.Sprintf("cannot pull image %q: check the pull secrets and that nodes can reach the registry", c.Image)
	case "ErrImageNeverPull":
		return fmt.Sprintf("needs image %q, which is not on the node: load it, or change packagePullPolicy", c.Image)
	case "CreateContainerConfigError":
		return "cannot be created: " + waiting.Message
	}
	if last := c.LastTerminationState.Terminated; last != nil && !c.Ready {
		return fmt.Sprintf("is restarting after exit code %d (%s): check its logs", last.ExitCode, last.Reason)
	}
	return ""
}
