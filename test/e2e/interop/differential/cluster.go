// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package differential

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/dynamic/dynamicinformer"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
)

const (
	group      = "differential.example.org"
	apiVersion = group + "/v1"

	kindNamespaced = "App"
	kindCluster    = "ClusterApp"
	kindLegacy     = "XLegacyApp"
	kindClaim      = "LegacyApp"
	kindRevision   = "CompositionRevision"

	// timeout only detects hangs. Both engines retry a failed XR after up to a minute.
	timeout = 4 * time.Minute
)

// watchedKinds are the kinds that a seed or an engine creates.
var watchedKinds = []schema.GroupVersionKind{
	{Group: group, Version: "v1", Kind: kindClaim},
	{Group: group, Version: "v1", Kind: kindNamespaced},
	{Group: group, Version: "v1", Kind: kindCluster},
	{Group: group, Version: "v1", Kind: kindLegacy},
	{Group: "apiextensions.crossplane.io", Version: "v1", Kind: "Composition"},
	{Group: "apiextensions.crossplane.io", Version: "v1", Kind: kindRevision},
	{Group: "apiextensions.crossplane.io", Version: "v1beta1", Kind: "EnvironmentConfig"},
	{Group: "nop.crossplane.io", Version: "v1alpha1", Kind: "NopResource"},
	{Version: "v1", Kind: "ConfigMap"},
	{Version: "v1", Kind: "Secret"},
	{Version: "v1", Kind: "Service"},
}

type object = unstructured.Unstructured

// A Cluster runs seeds. Different seeds can run concurrently.
type Cluster struct {
	client dynamic.Interface
	stores []cache.Store
}

// Connect creates the XRDs, and caches the watched kinds until ctx ends.
func Connect(ctx context.Context, config *rest.Config) (*Cluster, error) {
	client, err := dynamic.NewForConfig(config)
	if err != nil {
		return nil, err
	}
	c := &Cluster{client: client}
	for _, xrd := range definitions() {
		if err := eventually(ctx, func() error { return c.apply(ctx, xrd) }); err != nil {
			return nil, fmt.Errorf("cannot apply XRD %s: %w", xrd.GetName(), err)
		}
	}
	factory := dynamicinformer.NewDynamicSharedInformerFactory(client, 0)
	for _, kind := range watchedKinds {
		resource, _ := meta.UnsafeGuessKindToResource(kind)
		if err := eventually(ctx, func() error {
			_, err := client.Resource(resource).List(ctx, metav1.ListOptions{Limit: 1})
			return err
		}); err != nil {
			return nil, fmt.Errorf("cannot list %s: %w", resource, err)
		}
		c.stores = append(c.stores, factory.ForResource(resource).Informer().GetStore())
	}
	factory.Start(ctx.Done())
	factory.WaitForCacheSync(ctx.Done())
	return c, ctx.Err()
}

// DeleteDefinitions deletes the XRDs and waits until they are gone.
func (c *Cluster) DeleteDefinitions(ctx context.Context) error {
	return eventually(ctx, func() error {
		var errs []error
		for _, xrd := range definitions() {
			if err := c.resource(xrd).Delete(ctx, xrd.GetName(), metav1.DeleteOptions{}); !apierrors.IsNotFound(err) {
				errs = append(errs, cmp.Or(err, fmt.Errorf("XRD %s still exists", xrd.GetName())))
			}
		}
		return errors.Join(errs...)
	})
}

// cached returns the objects in the namespace, and the cluster-scoped objects whose names start
// with it. They must not be modified.
func (c *Cluster) cached(namespace string) []*object {
	var objects []*object
	for _, store := range c.stores {
		for _, item := range store.List() {
			o, ok := item.(*object)
			if ok && strings.HasPrefix(cmp.Or(o.GetNamespace(), o.GetName())+"-", namespace+"-") && o.GetName() != "kube-root-ca.crt" {
				objects = append(objects, o)
			}
		}
	}
	return objects
}

func (c *Cluster) resource(o *object) dynamic.ResourceInterface {
	resource, _ := meta.UnsafeGuessKindToResource(o.GroupVersionKind())
	return c.client.Resource(resource).Namespace(o.GetNamespace())
}

func (c *Cluster) apply(ctx context.Context, o *object) error {
	_, err := c.resource(o).Apply(ctx, o.GetName(), o, metav1.ApplyOptions{FieldManager: userManager, Force: true})
	return err
}

func (c *Cluster) patch(ctx context.Context, o *object, manager, patch string) (*object, error) {
	return c.resource(o).Patch(ctx, o.GetName(), types.MergePatchType, []byte(patch), metav1.PatchOptions{FieldManager: manager})
}

// eventually repeats check until it returns nil, and returns its last error after the timeout.
func eventually(ctx context.Context, check func() error) error {
	var last error
	err := wait.PollUntilContextTimeout(ctx, 500*time.Millisecond, timeout, true, func(context.Context) (bool, error) {
		last = check()
		return last == nil, nil
	})
	return cmp.Or(last, err)
}

// parse formats and decodes a YAML manifest. It panics if the manifest is malformed.
func parse(format string, args ...any) *object {
	o := &object{}
	utilruntime.Must(yaml.Unmarshal(fmt.Appendf(nil, format, args...), &o.Object))
	return o
}

// get returns the value at a dotted path without copying it, or the zero value.
func get[T any](o *object, path string) T {
	found, _, _ := unstructured.NestedFieldNoCopy(o.Object, strings.Split(path, ".")...)
	value, _ := found.(T)
	return value
}

func keyOf(o *object) string { return o.GetKind() + " " + o.GetName() }

func isXR(o *object) bool { return o.GetAPIVersion() == apiVersion && o.GetKind() != kindClaim }

// conditionOf returns a condition, which is empty if the object does not have it.
func conditionOf(o *object, conditionType string) map[string]any {
	for _, item := range get[[]any](o, "status.conditions") {
		if c, _ := item.(map[string]any); c["type"] == conditionType {
			return c
		}
	}
	return nil
}
