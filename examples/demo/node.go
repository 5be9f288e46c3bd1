// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"

	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

const (
	pollInterval = 250 * time.Millisecond
	stopTimeout  = 30 * time.Second
)

// node replaces the Deployment controller and the kubelet. It runs each package's Deployment as one
// local process.
type node struct {
	dir      string
	plane    *controlplane.ControlPlane
	client   kubernetes.Interface
	registry *registry.Registry
	abort    context.CancelCauseFunc

	// pods holds the running pods. Only the sync loop replaces the slice, and never modifies it.
	pods atomic.Pointer[[]*pod]
	// forwardsPorts is true once the node serves port forwarding. New pods then need endpoints.
	forwardsPorts atomic.Bool
}

// start runs the sync loop. The returned function stops it and all pods.
func (n *node) start(ctx context.Context) (stop func()) {
	n.pods.Store(&[]*pod{})
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() {
		wait.UntilWithContext(ctx, func(ctx context.Context) {
			// Like a kubelet, retry until the Secrets and the ServiceAccount exist.
			if err := n.sync(ctx); err != nil && !apierrors.IsNotFound(err) && !apierrors.IsConflict(err) {
				n.abort(err)
			}
		}, pollInterval)
		n.prune(nil)
	})
	return func() {
		cancel()
		running.Wait()
	}
}

func (n *node) sync(ctx context.Context) error {
	list, err := n.client.AppsV1().Deployments(namespace).List(ctx, metav1.ListOptions{})
	if err != nil {
		return err
	}
	deployments := slices.DeleteFunc(list.Items, func(d appsv1.Deployment) bool {
		// Never run a program from another registry on the host.
		return !strings.HasPrefix(d.Spec.Template.Spec.Containers[0].Image, n.registry.Host+"/") || *d.Spec.Replicas == 0
	})
	n.prune(deployments)
	for i := range deployments {
		if err := n.syncDeployment(ctx, &deployments[i]); err != nil {
			return fmt.Errorf("cannot run Deployment %q: %w", deployments[i].Name, err)
		}
	}
	return nil
}

// prune stops the pods that belong to none of the Deployments.
func (n *node) prune(deployments []appsv1.Deployment) {
	var kept []*pod
	for _, p := range *n.pods.Load() {
		if slices.ContainsFunc(deployments, func(d appsv1.Deployment) bool { return p.runs(&d) }) {
			kept = append(kept, p)
		} else {
			p.stop()
		}
	}
	n.pods.Store(&kept)
}

func (n *node) syncDeployment(ctx context.Context, d *appsv1.Deployment) error {
	pods := *n.pods.Load()
	i := slices.IndexFunc(pods, func(p *pod) bool { return p.runs(d) })
	if i < 0 {
		p, err := n.startPod(ctx, d)
		if err == nil {
			n.pods.Store(new(append(slices.Clone(pods), p)))
		}
		return err
	}
	if d.Status.ObservedGeneration == d.Generation || !pods[i].isListening(ctx) {
		return nil
	}
	if n.forwardsPorts.Load() {
		if err := n.createEndpoints(ctx); err != nil {
			return err
		}
	}
	d.Status = appsv1.DeploymentStatus{
		ObservedGeneration: d.Generation, Replicas: 1, UpdatedReplicas: 1, ReadyReplicas: 1, AvailableReplicas: 1,
		Conditions: []appsv1.DeploymentCondition{{Type: appsv1.DeploymentAvailable, Status: corev1.ConditionTrue}},
	}
	_, err := n.client.AppsV1().Deployments(namespace).UpdateStatus(ctx, d, metav1.UpdateOptions{})
	return err
}

// dial connects to a pod of the Service at address.
func (n *node) dial(ctx context.Context, address string) (net.Conn, error) {
	local, err := n.resolve(ctx, address)
	if err != nil {
		return nil, err
	}
	return (&net.Dialer{}).DialContext(ctx, "tcp", local)
}

// resolve maps the DNS name or cluster IP of a Service, with a port, to the address of a pod.
func (n *node) resolve(ctx context.Context, address string) (string, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil || host == "localhost" || net.ParseIP(host).IsLoopback() {
		return address, err
	}
	services, err := n.client.CoreV1().Services(namespace).List(ctx, metav1.ListOptions{})
	if err != nil {
		return "", err
	}
	for _, s := range services.Items {
		hasHost := s.Spec.ClusterIP == host || strings.HasPrefix(host, s.Name+"."+namespace)
		hasPort := slices.ContainsFunc(s.Spec.Ports, func(p corev1.ServicePort) bool { return strconv.Itoa(int(p.Port)) == port })
		if p := n.podOf(&s); hasHost && hasPort && p != nil {
			return p.address, nil
		}
	}
	return "", fmt.Errorf("no pod serves %s", address)
}

// podOf returns a pod that the Service selects, or nil.
func (n *node) podOf(s *corev1.Service) *pod {
	for _, p := range *n.pods.Load() {
		if labels.SelectorFromSet(s.Spec.Selector).Matches(labels.Set(p.deployment.Spec.Template.Labels)) {
			return p
		}
	}
	return nil
}

// exec runs a command with a token of the ServiceAccount until stop is called. The demo fails if
// the command exits earlier.
func (n *node) exec(ctx context.Context, account string, command, env []string) (stop func(), err error) {
	cfg, err := n.plane.ServiceAccountConfig(ctx, namespace, account)
	if err != nil {
		return nil, err
	}
	kubeconfig := filepath.Join(n.dir, account+".kubeconfig")
	if err := n.plane.WriteKubeconfig(kubeconfig, cfg); err != nil {
		return nil, err
	}
	log, err := os.CreateTemp(n.dir, account+"-*.log")
	if err != nil {
		return nil, err
	}
	defer log.Close()
	ctx, cancel := context.WithCancel(ctx)
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Env = append([]string{"KUBECONFIG=" + kubeconfig}, env...)
	cmd.Stdout = log
	cmd.Stderr = log
	// Ctrl-C must reach only the demo, which would otherwise report an unexpected exit.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.WaitDelay = stopTimeout
	if err := cmd.Start(); err != nil {
		cancel()
		return nil, err
	}
	var running sync.WaitGroup
	running.Go(func() {
		_ = cmd.Wait() // ProcessState records the exit status
		if ctx.Err() == nil {
			n.abort(fmt.Errorf("%s exited unexpectedly (%s): see %s", account, cmd.ProcessState, log.Name()))
		}
	})
	return func() {
		cancel()
		running.Wait()
	}, nil
}
