// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runtime

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	pkgreconcile "github.com/crosswatch-io/crosswatch/internal/xpkg/reconcile"
)

// +kubebuilder:rbac:groups="",namespace=crossplane-system,resources=pods,verbs=list;watch

// podProblem explains why a pod of the revision does not run, or returns "". The text omits pod names
// and restart counts, so that it is stable while the kubelet retries.
func (r *runtimeReconciler) podProblem(ctx context.Context, revision pkgv1.Revision) (string, error) {
	pods, err := r.podsOf(ctx, revision)
	var problem string
	for i := range pods {
		problem = max(problem, diagnosePod(&pods[i])) // independent of the list's order
	}
	if problem == "" {
		return "", err
	}
	return problem + "; " + describePodsHint(r.objects.namespace, revision.GetName()), nil
}

// podsOf returns the revision's cached pods that have not finished. They must not be modified.
func (r *runtimeReconciler) podsOf(ctx context.Context, revision pkgv1.Revision) ([]corev1.Pod, error) {
	pods, namespace := &corev1.PodList{}, r.objects.namespace
	if err := r.client.List(ctx, pods, client.InNamespace(namespace), client.MatchingLabels(selectorOf(revision)), client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("cannot list pods in namespace %q: %w", namespace, err)
	}
	return slices.DeleteFunc(pods.Items, func(pod corev1.Pod) bool { return hasFinished(&pod) }), nil
}

// hasFinished is true of evicted pods, for example, which remain after they have been replaced.
func hasFinished(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded
}

// predecessorRunningError means that a provider must not start, because another version still runs.
type predecessorRunningError struct {
	revision, namespace string
	// gracePeriod is the time until its pod is killed, or zero if the pod has not been deleted yet.
	gracePeriod time.Duration
}

func (e *predecessorRunningError) Error() string {
	return fmt.Sprintf("the Deployment is created once the pods of revision %q have stopped; %s", e.revision, describePodsHint(e.namespace, e.revision))
}

// checkPredecessors returns a predecessorRunningError while an inactive revision of the provider has a
// pod. A pod whose grace period has ended does not count, because an unreachable node never removes it.
func (r *runtimeReconciler) checkPredecessors(ctx context.Context, parent owner) error {
	for _, other := range parent.all {
		if isFunction(other) || packageOf(other) != packageOf(parent.revision) || pkgreconcile.IsActive(other) {
			continue
		}
		pods, err := r.podsOf(ctx, other)
		if err != nil {
			return err
		}
		running := &predecessorRunningError{revision: other.GetName(), namespace: r.objects.namespace}
		for i := range pods {
			deadline := pods[i].DeletionTimestamp
			if deadline == nil {
				return running
			}
			if running.gracePeriod = deadline.Sub(r.clock.Now()); running.gracePeriod > 0 {
				return running
			}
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
