// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package buckettest runs the example provider in a test's process, so that the test can check what
// happens to the data behind a managed resource.
package buckettest

import (
	"context"
	"fmt"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/examples/packages/bucket"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

// LabelTest assigns a cluster-scoped managed resource to a test. Its value is the test's namespace.
const LabelTest = "example.org/test"

// MissingConfig is the only provider config that does not exist. The provider reports nothing on a
// managed resource that names it.
const MissingConfig = "no-such-config"

// GeneratedPassword returns the fields of a Bucket's spec.forProvider with which the provider keeps
// its password in a Secret, under the key "password". A namespaced Bucket ignores the namespace.
func GeneratedPassword(namespace, name string) map[string]any {
	return map[string]any{"autoGeneratePassword": true, "passwordSecretRef": map[string]any{"namespace": namespace, "name": name, "key": "password"}}
}

// Provider reconciles the managed resources of one test: those in its namespace, and the
// cluster-scoped ones with its LabelTest. It makes no request at rest, but retries failures.
type Provider struct {
	// Account belongs to the provider config "default".
	*Account
	// AccountName is the spec.forProvider.accountName in each Manifest, or empty. It tells the operator that
	// two tests mean different external resources by one name.
	AccountName string

	env  *framework.Env
	root string
	// A controller-runtime controller would add to the metrics of an operator in the same process.
	queue workqueue.TypedRateLimitingInterface[request]

	// delay is a time.Duration that precedes each reconcile.
	delay atomic.Int64

	mu       sync.Mutex // guards accounts and key
	accounts map[string]*Account
	key      func(string, map[string]string) string
}

type request struct {
	kind schema.GroupVersionKind
	key  client.ObjectKey
	done *sync.WaitGroup // optional
}

// Start runs a provider until the test ends, and then removes the remaining managed resources.
// Call it before creating XRs or managed resources, so that it still runs during their cleanup. It marks
// the test with label.Safety.
func Start(env *framework.Env) *Provider {
	env.T.Helper()
	label.Mark(env.T, label.Safety)
	ensureInstalled(env, roleName, kinds...)
	p := &Provider{
		AccountName: env.Namespace, env: env, root: env.T.TempDir(), accounts: map[string]*Account{},
		queue: workqueue.NewTypedRateLimitingQueue(workqueue.NewTypedItemExponentialFailureRateLimiter[request](10*time.Millisecond, 5*time.Second)),
	}
	p.Account = p.AccountOf("default")
	ctx, cancel := context.WithCancel(framework.CleanupContext(env.T))
	var running sync.WaitGroup
	env.T.Cleanup(func() {
		cancel()
		p.queue.ShutDown()
		running.Wait()
		p.Abandon(p.List()...)
	})
	for _, kind := range kinds {
		informer := p.informer(kind)
		running.Go(func() { informer.RunWithContext(ctx) })
	}
	running.Go(func() { p.work(ctx) })
	return p
}

// Manifest returns a managed resource for a function to desire. name, externalName and spec are
// optional. The name of a cluster-scoped object must contain the test's namespace. Manifest is safe
// for concurrent use.
func (p *Provider) Manifest(kind schema.GroupVersionKind, name, externalName string, spec map[string]any) map[string]any {
	return p.Object(kind, name, externalName, spec).Object
}

// Object is like Manifest, but returns an object for use with a client.
func (p *Provider) Object(kind schema.GroupVersionKind, name, externalName string, spec map[string]any) *unstructured.Unstructured {
	obj := p.env.Object(kind, name)
	namespace, selector := p.scope(kind)
	obj.SetNamespace(namespace)
	obj.SetLabels(selector)
	if externalName != "" {
		obj.SetAnnotations(map[string]string{bucket.AnnotationExternalName: externalName})
	}
	full := map[string]any{"forProvider": map[string]any{}}
	maps.Copy(full, spec)
	if parameters, ok := full["forProvider"].(map[string]any); ok && p.AccountName != "" {
		scoped := map[string]any{"accountName": p.AccountName}
		maps.Copy(scoped, parameters)
		full["forProvider"] = scoped
	}
	obj.Object["spec"] = full
	return obj
}

// Poll reconciles each managed resource once, as a real provider does periodically, and waits for
// that. Call it before asserting that the provider left a bucket alone.
func (p *Provider) Poll() {
	p.env.T.Helper()
	p.Reconcile(p.List()...)
}

// Reconcile is like Poll, for the given managed resources. They can have a kind that the test defines,
// which the provider does not watch.
func (p *Provider) Reconcile(objects ...*unstructured.Unstructured) {
	var done sync.WaitGroup
	for _, obj := range objects {
		done.Add(1)
		p.queue.Add(request{kind: obj.GroupVersionKind(), key: client.ObjectKeyFromObject(obj), done: &done})
	}
	done.Wait()
}

// SetDelay makes the provider wait before each reconcile.
func (p *Provider) SetDelay(d time.Duration) { p.delay.Store(int64(d)) }

// List reads the test's managed resources of all kinds from the API server.
func (p *Provider) List() []*unstructured.Unstructured {
	p.env.T.Helper()
	var all []*unstructured.Unstructured
	for _, kind := range kinds {
		namespace, selector := p.scope(kind)
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(kind)
		p.env.Must(p.env.Client.List(framework.CleanupContext(p.env.T), list, client.InNamespace(namespace), client.MatchingLabels(selector)))
		for i := range list.Items {
			all = append(all, &list.Items[i])
		}
	}
	return all
}

func (p *Provider) scope(kind schema.GroupVersionKind) (namespace string, selector labels.Set) {
	if namespaced(kind) {
		return p.env.Namespace, nil
	}
	return "", labels.Set{LabelTest: p.env.Namespace}
}

func (p *Provider) informer(kind schema.GroupVersionKind) cache.Controller {
	c, err := dynamic.NewForConfig(p.env.Cluster.AdminConfig())
	p.env.Must(err)
	namespace, selector := p.scope(kind)
	resource := c.Resource(kind.GroupVersion().WithResource(plural(kind))).Namespace(namespace)
	enqueue := func(obj any) { p.queue.Add(request{kind: kind, key: client.ObjectKeyFromObject(obj.(client.Object))}) }
	_, informer := cache.NewInformerWithOptions(cache.InformerOptions{
		ObjectType: &unstructured.Unstructured{},
		Handler:    cache.ResourceEventHandlerFuncs{AddFunc: enqueue, UpdateFunc: func(_, obj any) { enqueue(obj) }},
		ListerWatcher: &cache.ListWatch{
			ListWithContextFunc: func(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) {
				o.LabelSelector = selector.String()
				return resource.List(ctx, o)
			},
			WatchFuncWithContext: func(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
				o.LabelSelector = selector.String()
				return resource.Watch(ctx, o)
			},
		},
	})
	return informer
}

// KeyBy sets bucket.Store.Key for all accounts. Their methods then take keys instead of external names.
func (p *Provider) KeyBy(key func(externalName string, settings map[string]string) string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.key = key
}

func (p *Provider) storeOf(_ context.Context, providerConfig string) (bucket.Store, error) {
	if providerConfig == MissingConfig {
		return bucket.Store{}, bucket.ErrNoProviderConfig
	}
	store := p.AccountOf(providerConfig).connect()
	p.mu.Lock()
	defer p.mu.Unlock()
	store.Key = p.key
	return store, nil
}

// work is the only worker, so a poll never races with another reconcile of the same object.
func (p *Provider) work(ctx context.Context) {
	for {
		req, stopped := p.queue.Get()
		if stopped {
			return
		}
		select {
		case <-time.After(time.Duration(p.delay.Load())):
		case <-ctx.Done():
		}
		r := bucket.Reconciler{Client: p.env.Client, Kind: req.kind, Connect: p.storeOf}
		retry := request{kind: req.kind, key: req.key}
		if result, err := r.Reconcile(ctx, reconcile.Request{NamespacedName: req.key}); err != nil {
			p.queue.AddRateLimited(retry)
		} else {
			p.queue.Forget(retry)
			if result.RequeueAfter > 0 {
				p.queue.AddAfter(retry, result.RequeueAfter)
			}
		}
		p.queue.Done(req)
		if req.done != nil {
			req.done.Done()
		}
	}
}

// Abandon deletes the managed resources, if they exist, without finalizing them. It confirms each
// deletion, because the garbage collector may not have reached the resource's XR yet.
func (p *Provider) Abandon(all ...*unstructured.Unstructured) {
	ctx := framework.CleanupContext(p.env.T)
	patch := fmt.Appendf(nil, `{"metadata":{"finalizers":null,"annotations":{%q:"true"}}}`, v1alpha1.AnnotationAllowDeletion)
	p.env.Concurrently(len(all), func(i int) error {
		err := p.env.Client.Patch(ctx, all[i], client.RawPatch(types.MergePatchType, patch))
		if err == nil {
			err = p.env.Client.Delete(ctx, all[i])
		}
		return client.IgnoreNotFound(err)
	})
}
