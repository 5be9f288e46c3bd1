// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/test/bench/comparison"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

const providerNop = "provider-nop"

// engineNames maps the name of an engine's ServiceAccount to the engine's name.
var engineNames = map[string]string{"crossplane": "Crossplane", installation.ServiceAccount: "Crosswatch"}

// measureClusterPlatform measures the engine of an existing cluster, with published packages.
func measureClusterPlatform(ctx context.Context, o platformOptions) error {
	if o.before != "" || o.profiles != "" {
		return errors.New("--before and --profiles cannot be used with --cluster")
	}
	if schedulerVariants[o.variant].example {
		return errors.New("the example scheduler has no package: run this variant without --cluster")
	}
	if o.runs(comparison.Provider) && o.registry == "" {
		return errors.New("the provider workload pushes a package: set REGISTRY, or select other WORKLOADS")
	}
	log, err := os.Open(o.auditLog)
	if err != nil {
		return fmt.Errorf("%w: set AUDIT_LOG to the API server's audit log", err)
	}
	_ = log.Close() // nothing was written
	cfg, err := clientcmd.BuildConfigFromFlags("", o.cluster)
	if err != nil {
		return fmt.Errorf("cannot load the kubeconfig: %w", err)
	}
	cfg.QPS = -1
	r, err := newPlatformRun(o, cfg)
	if err != nil {
		return err
	}
	r.result.Parameters.Provider = "nop"
	r.control = engineDeployment{r}
	r.pushOptions = []remote.Option{remote.WithAuthFromKeychain(authn.DefaultKeychain)}
	return r.measureCluster(ctx)
}

// measureCluster installs the large provider last, because its CRDs slow the API server down.
func (r *platformRun) measureCluster(ctx context.Context) error {
	steps := []func(context.Context) error{r.findEngine}
	if r.composes() {
		steps = append(steps, r.installPackages, r.findFunctions, r.measureCompositions)
	}
	if r.runs(comparison.Provider) {
		steps = append(steps, r.measureProvider)
	}
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return r.save()
}

// onlyPod returns the one running pod in the engine's namespace that matches.
func (r *platformRun) onlyPod(ctx context.Context, match func(*corev1.Pod) bool) (*corev1.Pod, error) {
	list, err := r.kube.CoreV1().Pods(installation.Namespace).List(ctx, metav1.ListOptions{FieldSelector: "status.phase=Running"})
	if err != nil {
		return nil, err
	}
	pods := slices.DeleteFunc(list.Items, func(pod corev1.Pod) bool { return pod.DeletionTimestamp != nil || !match(&pod) })
	if len(pods) != 1 {
		return nil, fmt.Errorf("it has %d running pods in %s, and the benchmark requires one", len(pods), installation.Namespace)
	}
	return &pods[0], nil
}

func (r *platformRun) findEngine(ctx context.Context) error {
	pod, err := r.onlyPod(ctx, func(pod *corev1.Pod) bool { return engineNames[pod.Spec.ServiceAccountName] != "" })
	if err != nil {
		return fmt.Errorf("cannot find the engine: %w", err)
	}
	pid, err := findPID(pod)
	if err != nil {
		return err
	}
	container := pod.Spec.Containers[0]
	r.engine, r.serviceAccount = &monitoredOperator{process: &process{pid: pid}}, pod.Spec.ServiceAccountName
	r.result.Engine, r.result.Version = cmp.Or(r.label, engineNames[r.serviceAccount]), container.Image
	r.result.Args, r.result.Limits = container.Args, container.Resources.Limits
	return nil
}

// engineDeployment scales the engine's Deployment, which both engines name after their ServiceAccount.
type engineDeployment struct{ *platformRun }

func (d engineDeployment) stop(ctx context.Context) error {
	if err := d.scale(ctx, 0); err != nil {
		return err
	}
	return eventually(ctx, "the engine to exit", func() (bool, error) {
		_, err := d.engine.cpu()
		return errors.Is(err, os.ErrNotExist), nil
	})
}

func (d engineDeployment) start(ctx context.Context) error {
	if err := d.scale(ctx, 1); err != nil {
		return err
	}
	return retrySetup(ctx, func() error { return d.findEngine(ctx) })
}

func (d engineDeployment) scale(ctx context.Context, replicas int) error {
	patch := fmt.Appendf(nil, `{"spec":{"replicas":%d}}`, replicas)
	_, err := d.kube.AppsV1().Deployments(installation.Namespace).Patch(ctx, d.serviceAccount, types.MergePatchType, patch, metav1.PatchOptions{})
	return err
}

// findPID finds the process of a pod with one container. The pod proxy cannot provide its CPU time,
// because it removes the credentials that Crosswatch's metrics endpoint requires.
func findPID(pod *corev1.Pod) (int, error) {
	file, marker := "environ", "HOSTNAME="+pod.Name+"\x00" // for a pod without a container runtime
	for _, status := range pod.Status.ContainerStatuses {
		if _, id, ok := strings.Cut(status.ContainerID, "://"); ok {
			file, marker = "cgroup", id
		}
	}
	paths, err := filepath.Glob("/proc/[0-9]*/" + file)
	if err != nil {
		return 0, err
	}
	for _, path := range paths {
		if content, err := os.ReadFile(path); err == nil && strings.Contains(string(content), marker) {
			return strconv.Atoi(filepath.Base(filepath.Dir(path)))
		}
	}
	return 0, fmt.Errorf("cannot find the process of pod %s: run the benchmark on the Linux machine that runs the pod", pod.Name)
}

func (r *platformRun) findFunctions(ctx context.Context) error {
	for _, name := range platformFunctions {
		if err := retrySetup(ctx, func() error { return r.findFunction(ctx, name) }); err != nil {
			return fmt.Errorf("cannot find Function %s: %w", name, err)
		}
	}
	return nil
}

func (r *platformRun) findFunction(ctx context.Context, name string) error {
	pod, err := r.onlyPod(ctx, func(pod *corev1.Pod) bool { return pod.Labels["pkg.crossplane.io/function"] == name })
	if err != nil {
		return err
	}
	r.functions = append(r.functions, func(ctx context.Context) (metrics, error) {
		return r.kube.CoreV1().Pods(pod.Namespace).ProxyGet("http", pod.Name, "8080", "metrics", nil).DoRaw(ctx)
	})
	return nil
}

// installPackages installs the versions that the interop suite uses, and waits until they are healthy.
func (r *platformRun) installPackages(ctx context.Context) error {
	if err := r.createFile(ctx, "test/bench/testdata/provider-nop.yaml"); err != nil {
		return err
	}
	packages, err := readManifests("test/e2e/interop/testdata/packages.yaml")
	if err != nil {
		return err
	}
	packages = slices.DeleteFunc(packages, func(obj *unstructured.Unstructured) bool {
		return obj.GetName() != providerNop && !slices.Contains(platformFunctions, obj.GetName())
	})
	for _, obj := range packages {
		spec, _ := obj.Object["spec"].(map[string]any)
		if obj.GetName() == providerNop {
			spec["runtimeConfigRef"] = map[string]any{"name": providerNop}
			spec["package"] = cmp.Or(r.unthrottled, fmt.Sprint(spec["package"]))
		}
		r.result.Packages = append(r.result.Packages, fmt.Sprint(spec["package"]))
	}
	if err := r.createObjects(ctx, packages...); err != nil {
		return err
	}
	return retrySetup(ctx, func() error {
		for _, obj := range packages {
			if err := r.admin.Get(ctx, client.ObjectKeyFromObject(obj), obj); err != nil {
				return err
			}
			if !isTrue(obj, "Healthy") {
				return fmt.Errorf("package %s is not healthy: %v", obj.GetName(), obj.Object["status"])
			}
		}
		return nil
	})
}
