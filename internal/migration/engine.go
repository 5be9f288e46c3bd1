// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package migration

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	crossplane = "Crossplane"
	crosswatch = "Crosswatch"

	argoCD = "Argo CD"
	flux   = "Flux"

	caSecret       = "crossplane-root-ca"
	usageWebhook   = "crossplane-no-usages"
	labelName      = "app.kubernetes.io/name"
	labelComposite = "crossplane.io/composite"
	// ownObjects selects what Crosswatch's chart and kustomizations install.
	ownObjects = labelName + " in (crosswatch,crosswatch-rbac-manager,crosswatch-shard)"
)

// An engine is an installation of Crossplane or Crosswatch. It may have no Deployments.
type engine struct {
	name string
	// deployments include the RBAC manager and any shards.
	deployments []appsv1.Deployment
	// core is the main Deployment, or the zero value.
	core appsv1.Deployment
}

// add records the Deployment if it belongs to the engine. It recognizes Crossplane by its command
// line, because distributions change names, labels and images.
func (e *engine) add(d *appsv1.Deployment) {
	args := strings.Join(argsOf(d), " ")
	core := strings.Contains(args, "core start")
	other := strings.Contains(args, "rbac start")
	if name := d.Labels[labelName]; e.name == crosswatch {
		core = name == "crosswatch"
		other = name == "crosswatch-rbac-manager" || name == "crosswatch-shard"
	}
	if core {
		e.core = *d
	}
	if core || other {
		e.deployments = append(e.deployments, *d)
	}
}

func argsOf(d *appsv1.Deployment) (args []string) {
	for _, c := range d.Spec.Template.Spec.Containers {
		args = slices.Concat(args, c.Command, c.Args)
	}
	return args
}

// flag returns the last value of a boolean flag of the main Deployment, or value if it is not set.
func (e *engine) flag(name string, value bool) bool {
	for _, arg := range argsOf(&e.core) {
		if key, given, _ := strings.Cut(arg, "="); strings.TrimLeft(key, "-") == name {
			value = !slices.Contains([]string{"false", "f", "0", "no"}, strings.ToLower(given))
		}
	}
	return value
}

func (e *engine) enabled() bool { return ptr.Deref(e.core.Spec.Replicas, 0) > 0 }

// gitOpsTool returns the tool that would undo changes to the engine's Deployments, or "".
func (e *engine) gitOpsTool() string {
	d := &e.core
	switch {
	case d.Labels["helm.toolkit.fluxcd.io/name"] != "", d.Labels["kustomize.toolkit.fluxcd.io/name"] != "":
		return flux
	case d.Annotations["argocd.argoproj.io/tracking-id"] != "", d.Labels["argocd.argoproj.io/instance"] != "",
		slices.ContainsFunc(d.ManagedFields, func(f metav1.ManagedFieldsEntry) bool { return f.Manager == "argocd-controller" }):
		return argoCD
	}
	return ""
}

// findEngine returns the named engine's Deployments. It searches all namespaces until the
// migration's namespace is known.
func (m *migration) findEngine(ctx context.Context, name string) (engine, error) {
	e := engine{name: name}
	list := &appsv1.DeploymentList{}
	if err := m.api.List(ctx, list, client.InNamespace(m.namespace)); err != nil {
		return e, fmt.Errorf("cannot list Deployments: %w", err)
	}
	for i := range list.Items {
		e.add(&list.Items[i])
	}
	return e, nil
}

// FindEngine reports whether Crossplane or Crosswatch reconciles Crossplane's API, and the namespace in which it
// runs. An empty namespace searches all. If both are installed, it is Crossplane unless that is scaled to zero.
// It fails if several namespaces match, because a tenant's Deployment can look like either engine.
func FindEngine(ctx context.Context, api client.Client, namespace string) (isCrossplane bool, foundIn string, _ error) {
	list := &appsv1.DeploymentList{}
	theirs := engine{name: crossplane}
	ours := engine{name: crosswatch}
	if err := api.List(ctx, list, client.InNamespace(namespace)); err != nil {
		return false, "", fmt.Errorf("cannot list Deployments: %w", err)
	}
	for i := range list.Items {
		theirs.add(&list.Items[i])
		ours.add(&list.Items[i])
	}
	namespaces := sets.New[string]()
	for _, d := range slices.Concat(theirs.deployments, ours.deployments) {
		namespaces.Insert(d.Namespace)
	}
	switch {
	case namespaces.Len() > 1:
		return false, "", fmt.Errorf("found Deployments of Crossplane or Crosswatch in namespaces %q: select one with --crossplane-namespace", sets.List(namespaces))
	case ours.core.Name != "" && !theirs.enabled():
		return false, ours.core.Namespace, nil
	case theirs.core.Name != "":
		return true, theirs.core.Namespace, nil
	}
	return false, "", errors.New("found no Deployment of Crossplane or Crosswatch: check the kubeconfig context and --crossplane-namespace")
}

// scale sets the replicas of the old engine's Deployments, by name. The default is zero.
func (m *migration) scale(ctx context.Context, replicas map[string]int32) error {
	for _, d := range m.from.deployments {
		patch := fmt.Appendf(nil, `{"spec":{"replicas":%d}}`, replicas[d.Name])
		if err := m.api.Patch(ctx, d.DeepCopy(), client.RawPatch(types.MergePatchType, patch)); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("cannot scale Deployment %s: %w", d.Name, err)
		}
	}
	return nil
}

func (m *migration) stop(ctx context.Context) error {
	if err := m.scale(ctx, nil); err != nil {
		return err
	}
	return m.await(ctx, m.checkStopped)
}

// checkStopped returns an error if the old engine has a pod that can run, or is about to get one.
func (m *migration) checkStopped(ctx context.Context) error {
	e, err := m.findEngine(ctx, m.from.name)
	for _, d := range e.deployments {
		if ptr.Deref(d.Spec.Replicas, 1) > 0 {
			return fmt.Errorf("%s's Deployment %s is not scaled to zero: suspend the tool that scales it", e.name, d.Name)
		}
		podErr := m.each(ctx, func(pod *unstructured.Unstructured) error {
			if phase := text(pod.Object, "status.phase"); phase == "Failed" || phase == "Succeeded" {
				return nil
			}
			return errors.New("has not terminated")
		}, selection{apiVersion: "v1", kinds: "Pod", labels: metav1.FormatLabelSelector(d.Spec.Selector)})
		if err == nil {
			err = podErr
		}
	}
	return err
}

func (m *migration) awaitAvailable(ctx context.Context) error {
	return m.await(ctx, func(ctx context.Context) error {
		e, err := m.findEngine(ctx, m.to.name)
		for _, d := range e.deployments {
			if d.Status.AvailableReplicas < min(1, ptr.Deref(d.Spec.Replicas, 1)) {
				return fmt.Errorf("no pod is available: see kubectl logs -n %s deployment/%s", d.Namespace, d.Name)
			}
		}
		return err
	})
}

// imageStep runs the image of a pod template once, with its pull secrets and placement. It changes
// nothing else, so it precedes all other steps.
func (m *migration) imageStep(template *corev1.PodSpec, arg string) Step {
	c := template.Containers[0]
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: m.namespace, GenerateName: recordName + "-", Labels: map[string]string{labelName: recordName}},
		Spec: corev1.PodSpec{
			RestartPolicy: corev1.RestartPolicyNever, AutomountServiceAccountToken: new(false),
			ServiceAccountName: template.ServiceAccountName, ImagePullSecrets: template.ImagePullSecrets, SecurityContext: template.SecurityContext,
			NodeSelector: template.NodeSelector, Tolerations: template.Tolerations, RuntimeClassName: template.RuntimeClassName,
			Affinity: &corev1.Affinity{NodeAffinity: ptr.Deref(template.Affinity, corev1.Affinity{}).NodeAffinity},
			Containers: []corev1.Container{{
				Name: recordName, Image: c.Image, ImagePullPolicy: c.ImagePullPolicy, Args: []string{arg}, SecurityContext: c.SecurityContext, Resources: c.Resources,
			}},
		},
	}
	remove := m.deleting(selection{apiVersion: "v1", kinds: "Pod", labels: labelName + "=" + recordName})
	return step("Test image "+c.Image+" in a temporary pod", func(ctx context.Context) error {
		err := m.runPod(ctx, pod.DeepCopy())
		removeErr := remove(context.WithoutCancel(ctx))
		if err == nil {
			err = removeErr
		}
		if err != nil {
			return fmt.Errorf("cannot run image %s: %w; check --image and the value imagePullSecrets", c.Image, err)
		}
		return nil
	})
}

func (m *migration) runPod(ctx context.Context, pod *corev1.Pod) error {
	if err := m.api.Create(ctx, pod); err != nil {
		return err
	}
	var failure error
	err := m.await(ctx, func(ctx context.Context) error {
		if err := m.api.Get(ctx, client.ObjectKeyFromObject(pod), pod); err != nil {
			return err
		}
		// The pod's phase would also depend on injected sidecars.
		for _, c := range pod.Status.ContainerStatuses {
			if c.Name != recordName {
				continue
			}
			waiting := c.State.Waiting
			ended := c.State.Terminated
			switch {
			case waiting != nil && !slices.Contains([]string{"", "ContainerCreating", "PodInitializing"}, waiting.Reason):
				failure = fmt.Errorf("%s: %s", waiting.Reason, waiting.Message)
				return nil
			case ended != nil && ended.ExitCode != 0:
				failure = fmt.Errorf("it exited with code %d (%s)", ended.ExitCode, ended.Reason)
				return nil
			case ended != nil:
				return nil
			}
		}
		return fmt.Errorf("the pod is %s: see kubectl describe -n %s pod/%s", pod.Status.Phase, pod.Namespace, pod.Name)
	})
	if err != nil {
		return err
	}
	return failure
}
