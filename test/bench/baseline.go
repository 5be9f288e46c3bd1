// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"reflect"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/dynamic/dynamicinformer"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/util/workqueue"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

// baselineCommand is the subcommand that runs the baseline controller. Its arguments are a
// kubeconfig path and the function's address.
const baselineCommand = "baseline"

// workers matches the operator's concurrency per XR kind.
const workers = 32

var (
	baselineGVR = schema.GroupVersionResource{Group: group, Version: "v1", Resource: "baselines"}
	configMaps  = corev1.SchemeGroupVersion.WithResource("configmaps")
)

// baseline is a minimal controller that passes an object's required ConfigMaps to the function and
// applies the resulting status.
type baseline struct {
	client   dynamic.Interface
	function fnv1.FunctionRunnerServiceClient
	objects  cache.GenericLister
	required cache.GenericLister
	queue    workqueue.TypedRateLimitingInterface[cache.ObjectName]
}

func runBaseline(ctx context.Context, kubeconfig, target string) error {
	cfg, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return err
	}
	cfg.QPS = -1
	cfg.UserAgent = baselineCommand
	client, err := dynamic.NewForConfig(cfg)
	if err != nil {
		return err
	}
	tlsConfig, err := clientTLS(ctx, client)
	if err != nil {
		return err
	}
	connection, err := grpc.NewClient(target, grpc.WithTransportCredentials(credentials.NewTLS(tlsConfig)))
	if err != nil {
		return err
	}
	defer func() { _ = connection.Close() }()

	informers := dynamicinformer.NewDynamicSharedInformerFactory(client, 0)
	f := &baseline{
		client: client, function: fnv1.NewFunctionRunnerServiceClient(connection),
		objects: informers.ForResource(baselineGVR).Lister(), required: informers.ForResource(configMaps).Lister(),
		queue: workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[cache.ObjectName]()),
	}
	handled, err := f.addHandlers(informers)
	if err != nil {
		return err
	}
	informers.Start(ctx.Done())
	defer informers.Shutdown()
	cache.WaitFor(ctx, "", handled...) // avoids duplicate reconciles from the initial list

	var all sync.WaitGroup
	for range workers {
		all.Go(func() { f.work(ctx) })
	}
	<-ctx.Done()
	f.queue.ShutDown()
	all.Wait()
	return nil
}

func clientTLS(ctx context.Context, client dynamic.Interface) (*tls.Config, error) {
	secrets := client.Resource(corev1.SchemeGroupVersion.WithResource("secrets")).Namespace(installation.Namespace)
	u, err := secrets.Get(ctx, installation.ClientSecret, metav1.GetOptions{})
	if err != nil {
		return nil, err
	}
	secret := &corev1.Secret{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, secret); err != nil {
		return nil, err
	}
	certificate, err := tls.X509KeyPair(secret.Data[corev1.TLSCertKey], secret.Data[corev1.TLSPrivateKeyKey])
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(secret.Data[corev1.ServiceAccountRootCAKey]) {
		return nil, errors.New("the client Secret has no CA certificate")
	}
	return &tls.Config{Certificates: []tls.Certificate{certificate}, RootCAs: roots, MinVersion: tls.VersionTLS13}, nil
}

// addHandlers enqueues an object when it or a required ConfigMap changes. It returns the handlers'
// sync checkers.
func (b *baseline) addHandlers(informers dynamicinformer.DynamicSharedInformerFactory) ([]cache.DoneChecker, error) {
	for _, resource := range []schema.GroupVersionResource{baselineGVR, configMaps} {
		if err := informers.ForResource(resource).Informer().SetTransform(withoutManagedFields); err != nil {
			return nil, err
		}
	}
	objects, err := informers.ForResource(baselineGVR).Informer().AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc: func(o any) { b.queue.Add(cache.MetaObjectToName(o.(metav1.Object))) },
		UpdateFunc: func(old, o any) {
			if old.(metav1.Object).GetGeneration() != o.(metav1.Object).GetGeneration() {
				b.queue.Add(cache.MetaObjectToName(o.(metav1.Object)))
			}
		},
	})
	if err != nil {
		return nil, err
	}
	required, err := informers.ForResource(configMaps).Informer().AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc:    b.enqueueDependents,
		UpdateFunc: func(_, o any) { b.enqueueDependents(o) },
	})
	if err != nil {
		return nil, err
	}
	return []cache.DoneChecker{objects.HasSyncedChecker(), required.HasSyncedChecker()}, nil
}

// enqueueDependents uses a linear scan, which is fast enough for 100 objects.
func (b *baseline) enqueueDependents(o any) {
	configMap := o.(*unstructured.Unstructured)
	all, _ := b.objects.ByNamespace(configMap.GetNamespace()).List(labels.Everything()) // listing from a cache cannot fail
	for _, one := range all {
		for _, name := range requires(one.(*unstructured.Unstructured)) {
			if matchesRequirement(name, configMap) {
				b.queue.Add(cache.MetaObjectToName(one.(metav1.Object)))
				break
			}
		}
	}
}

func requires(xr *unstructured.Unstructured) []string {
	names, _, _ := unstructured.NestedStringSlice(xr.Object, "spec", "requires")
	return names
}

func matchesRequirement(requirement string, configMap *unstructured.Unstructured) bool {
	return configMap.GetName() == requirement || configMap.GetLabels()[pool] == requirement
}

func (b *baseline) work(ctx context.Context) {
	for {
		name, stopped := b.queue.Get()
		if stopped {
			return
		}
		if err := b.reconcile(ctx, name); err != nil {
			fmt.Fprintln(os.Stderr, name, err)
			b.queue.AddRateLimited(name)
		} else {
			b.queue.Forget(name)
		}
		b.queue.Done(name)
	}
}

func (b *baseline) reconcile(ctx context.Context, name cache.ObjectName) error {
	found, err := b.objects.ByNamespace(name.Namespace).Get(name.Name)
	if apierrors.IsNotFound(err) {
		return nil
	}
	if err != nil {
		return err
	}
	xr := found.(*unstructured.Unstructured)
	req, err := b.request(xr)
	if err != nil {
		return err
	}
	rsp, err := b.function.RunFunction(ctx, req)
	if err != nil {
		return err
	}
	status, _ := rsp.GetDesired().GetComposite().GetResource().AsMap()["status"].(map[string]any)
	status["conditions"] = conditions(xr)
	if reflect.DeepEqual(status, xr.Object["status"]) {
		return nil
	}
	next := &unstructured.Unstructured{Object: map[string]any{"status": status}}
	next.SetGroupVersionKind(xr.GroupVersionKind())
	next.SetName(name.Name)
	_, err = b.client.Resource(baselineGVR).Namespace(name.Namespace).ApplyStatus(ctx, name.Name, next, metav1.ApplyOptions{FieldManager: baselineCommand, Force: true})
	return err
}

// conditions returns the conditions of a healthy XR.
func conditions(xr *unstructured.Unstructured) []any {
	condition := func(description, reason string) any {
		return map[string]any{
			"type": description, "status": "True", "reason": reason, "observedGeneration": xr.GetGeneration(),
			"lastTransitionTime": xr.GetCreationTimestamp().UTC().Format(time.RFC3339),
		}
	}
	return []any{condition("Ready", "Available"), condition("Synced", "ReconcileSuccess")}
}

// crossplaneFields returns the equivalent of the spec.crossplane that the operator writes.
func crossplaneFields(name string) map[string]any {
	refs := make([]any, 0, composed)
	for i := range composed {
		refs = append(refs, map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "name": composedName(name, i)})
	}
	return map[string]any{
		"compositionRef":          map[string]any{"name": "measured"},
		"compositionRevisionRef":  map[string]any{"name": "measured-1234567"},
		"compositionUpdatePolicy": "Automatic",
		"resourceRefs":            refs,
	}
}

func (b *baseline) request(xr *unstructured.Unstructured) (*fnv1.RunFunctionRequest, error) {
	req := &fnv1.RunFunctionRequest{
		Observed:          &fnv1.State{Composite: &fnv1.Resource{Resource: respond.Struct(xr.Object)}},
		RequiredResources: map[string]*fnv1.Resources{},
	}
	for _, name := range requires(xr) {
		found, err := b.find(xr.GetNamespace(), name)
		if err != nil {
			return nil, err
		}
		resources := &fnv1.Resources{}
		for _, one := range found {
			resources.Items = append(resources.Items, &fnv1.Resource{Resource: respond.Struct(one.(*unstructured.Unstructured).Object)})
		}
		req.RequiredResources[name] = resources
	}
	return req, nil
}

func (b *baseline) find(namespace, requirement string) ([]runtime.Object, error) {
	in := b.required.ByNamespace(namespace)
	if strings.HasPrefix(requirement, byLabel) {
		return in.List(labels.SelectorFromSet(labels.Set{pool: requirement}))
	}
	one, err := in.Get(requirement)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	return []runtime.Object{one}, err
}

func withoutManagedFields(o any) (any, error) {
	if object, ok := o.(metav1.Object); ok {
		object.SetManagedFields(nil)
	}
	return o, nil
}
