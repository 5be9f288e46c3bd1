// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"

	"github.com/crosswatch-io/crosswatch/internal/engine/queue"
)

// AttributeWrites returns a client that records the writes made with the context of a reconcile.
// Their events then get that reconcile's priority, and do not count as a user's change.
func AttributeWrites(client dynamic.Interface) dynamic.Interface { return attributingClient{client} }

// reconciledKey is the context key of the reconciled value that describes a reconcile.
type reconciledKey struct{}

type attributingClient struct{ dynamic.Interface }

func (c attributingClient) Resource(resource schema.GroupVersionResource) dynamic.NamespaceableResourceInterface {
	all := c.Interface.Resource(resource)
	return attributingResource{ResourceInterface: all, all: all, resource: resource.GroupResource()}
}

type attributingResource struct {
	dynamic.ResourceInterface

	all       dynamic.NamespaceableResourceInterface
	resource  schema.GroupResource
	namespace string
}

func (r attributingResource) Namespace(namespace string) dynamic.ResourceInterface {
	r.ResourceInterface = r.all.Namespace(namespace)
	r.namespace = namespace
	return r
}

// begin is queue.Writes.Begin for the reconcile of the context, if there is one.
func (r attributingResource) begin(ctx context.Context, name string, dryRun []string) (end func(version string)) {
	by, ok := ctx.Value(reconciledKey{}).(reconciled)
	if !ok || len(dryRun) > 0 {
		return func(string) {}
	}
	target := queue.Target{Resource: r.resource, Object: types.NamespacedName{Namespace: r.namespace, Name: name}}
	return by.controller.engine.writes.Begin(target, by.controller.queue.Writer(by.key))
}

func versionOf(stored *unstructured.Unstructured) string {
	if stored == nil {
		return ""
	}
	return stored.GetResourceVersion()
}

func (r attributingResource) Apply(
	ctx context.Context, name string, obj *unstructured.Unstructured, o metav1.ApplyOptions, subresources ...string,
) (*unstructured.Unstructured, error) {
	end := r.begin(ctx, name, o.DryRun)
	stored, err := r.ResourceInterface.Apply(ctx, name, obj, o, subresources...)
	end(versionOf(stored))
	return stored, err
}

func (r attributingResource) Patch(
	ctx context.Context, name string, format types.PatchType, data []byte, o metav1.PatchOptions, subresources ...string,
) (*unstructured.Unstructured, error) {
	end := r.begin(ctx, name, o.DryRun)
	stored, err := r.ResourceInterface.Patch(ctx, name, format, data, o, subresources...)
	end(versionOf(stored))
	return stored, err
}

func (r attributingResource) Create(
	ctx context.Context, obj *unstructured.Unstructured, o metav1.CreateOptions, subresources ...string,
) (*unstructured.Unstructured, error) {
	end := r.begin(ctx, obj.GetName(), o.DryRun)
	stored, err := r.ResourceInterface.Create(ctx, obj, o, subresources...)
	end(versionOf(stored))
	return stored, err
}

func (r attributingResource) Update(
	ctx context.Context, obj *unstructured.Unstructured, o metav1.UpdateOptions, subresources ...string,
) (*unstructured.Unstructured, error) {
	end := r.begin(ctx, obj.GetName(), o.DryRun)
	stored, err := r.ResourceInterface.Update(ctx, obj, o, subresources...)
	end(versionOf(stored))
	return stored, err
}

func (r attributingResource) Delete(ctx context.Context, name string, o metav1.DeleteOptions, subresources ...string) error {
	end := r.begin(ctx, name, o.DryRun)
	if err := r.ResourceInterface.Delete(ctx, name, o, subresources...); err != nil {
		end("")
		return err
	}
	end(queue.VersionDeleted)
	return nil
}
