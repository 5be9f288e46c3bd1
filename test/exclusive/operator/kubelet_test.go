// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package operator

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/certificates"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/nameserver"
)

// fakeKubelet simulates function pods. For each Deployment, it serves the image's handler with the
// mounted certificates, adds a DNS record for the Service and marks the Deployment available.
type fakeKubelet struct {
	env   *testEnv
	names *nameserver.Server

	mu     sync.Mutex                   // guards the fields below; not held across I/O
	images map[string]functions.Handler // other images never start
	served map[string]*functions.Server // latest server by image
	pods   map[string]pod               // by Deployment
	last   int                          // number of the last pod
}

type pod struct {
	generation int64
	server     *functions.Server
}

// runFunctions runs functions of these images as Deployments until the test ends.
func runFunctions(env *testEnv, images map[string]functions.Handler) *fakeKubelet {
	env.T.Helper()
	k := &fakeKubelet{
		env: env, names: nameserver.Start(env.T), images: images,
		served: map[string]*functions.Server{}, pods: map[string]pod{},
	}
	ctx, cancel := context.WithCancel(context.Background())
	changes, err := env.Client.Watch(ctx, &appsv1.DeploymentList{}, client.InNamespace(installation.Namespace))
	env.Must(err)
	var running sync.WaitGroup
	running.Go(func() {
		for change := range changes.ResultChan() {
			d, ok := change.Object.(*appsv1.Deployment)
			// Ignore Deployments of earlier tests that await garbage collection.
			if ok && strings.HasSuffix(d.Labels["pkg.crossplane.io/function"], env.Namespace) {
				k.sync(ctx, change.Type, d)
			}
		}
	})
	env.T.Cleanup(func() {
		changes.Stop()
		cancel()
		running.Wait()
		for _, server := range k.all() {
			server.Stop()
		}
	})
	return k
}

// server returns the server for the image, or nil.
func (k *fakeKubelet) server(image string) *functions.Server {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.served[image]
}

func (k *fakeKubelet) all() []*functions.Server {
	k.mu.Lock()
	defer k.mu.Unlock()
	var servers []*functions.Server
	for _, p := range k.pods {
		servers = append(servers, p.server)
	}
	return servers
}

func (k *fakeKubelet) sync(ctx context.Context, change watch.EventType, d *appsv1.Deployment) {
	image := d.Spec.Template.Spec.Containers[0].Image
	k.mu.Lock()
	handler, known := k.images[image]
	before := k.pods[d.Name]
	k.mu.Unlock()
	switch {
	case change == watch.Deleted:
		k.names.Set(d.Name + "." + d.Namespace)
		k.put(d.Name, image, pod{})
	case known && before.generation != d.Generation:
		p, err := k.start(ctx, d, handler)
		if err != nil {
			// Keep the previous pod. The mounted Secret may be invalid until the operator repairs
			// it and updates the Deployment.
			k.env.T.Logf("cannot run Deployment %q: %v", d.Name, err)
			return
		}
		k.put(d.Name, image, p)
		if err := k.markAvailable(ctx, d); err != nil && ctx.Err() == nil {
			k.env.T.Errorf("cannot mark Deployment %q available: %v", d.Name, err)
		}
	default:
		return
	}
	if before.server != nil {
		before.server.Stop()
	}
}

func (k *fakeKubelet) put(deployment, image string, p pod) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.pods[deployment], k.served[image] = p, p.server
	if p.server == nil {
		delete(k.pods, deployment)
		delete(k.served, image)
	}
}

// start serves the handler on a unique IP address, like a pod.
func (k *fakeKubelet) start(ctx context.Context, d *appsv1.Deployment, handler functions.Handler) (pod, error) {
	secret := &corev1.Secret{}
	mounted := d.Spec.Template.Spec.Volumes[0].Secret.SecretName
	if err := k.env.Client.Get(ctx, types.NamespacedName{Namespace: d.Namespace, Name: mounted}, secret); err != nil {
		return pod{}, err
	}
	secure, err := certificates.Bundle{
		Certificate: secret.Data[certificates.FileCertificate],
		Key:         secret.Data[certificates.FileKey],
		CA:          secret.Data[certificates.FileCA],
	}.ServerConfig()
	if err != nil {
		return pod{}, err
	}
	k.mu.Lock()
	k.last++
	ip := fmt.Sprintf("127.0.9.%d", k.last)
	k.mu.Unlock()
	server, err := functions.Start(handler, functions.Options{TLS: secure, Address: ip + ":9443"})
	if err != nil {
		return pod{}, err
	}
	k.names.Set(d.Name+"."+d.Namespace, ip)
	return pod{generation: d.Generation, server: server}, nil
}

func (k *fakeKubelet) markAvailable(ctx context.Context, d *appsv1.Deployment) error {
	before := d.DeepCopy()
	d.Status = appsv1.DeploymentStatus{
		ObservedGeneration: d.Generation, Replicas: 1, UpdatedReplicas: 1, ReadyReplicas: 1, AvailableReplicas: 1,
		Conditions: []appsv1.DeploymentCondition{{Type: appsv1.DeploymentAvailable, Status: corev1.ConditionTrue, Reason: "MinimumReplicasAvailable"}},
	}
	return client.IgnoreNotFound(k.env.Client.Status().Patch(ctx, d, client.MergeFrom(before)))
}

// removeClientSecret deletes the shared client Secret so that the operator issues its own
// certificates, and restores it during cleanup. Call it before newEnv.
func removeClientSecret(t *testing.T) {
	t.Helper()
	admin := framework.SharedCluster().Admin
	secret := &corev1.Secret{}
	if err := admin.Get(t.Context(), types.NamespacedName{Namespace: installation.Namespace, Name: installation.ClientSecret}, secret); err != nil {
		t.Fatal(err)
	}
	if err := admin.Delete(t.Context(), secret); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		for _, name := range []string{installation.ClientSecret, caSecret} {
			generated := &corev1.Secret{}
			generated.Namespace, generated.Name = installation.Namespace, name
			if err := client.IgnoreNotFound(admin.Delete(framework.CleanupContext(t), generated)); err != nil {
				t.Error(err)
			}
		}
		secret.ResourceVersion, secret.UID = "", ""
		if err := admin.Create(framework.CleanupContext(t), secret); err != nil {
			t.Error(err)
		}
	})
}
