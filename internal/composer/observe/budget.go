// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package observe

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/crosswatch-io/crosswatch/internal/composer/cluster"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/readlimit"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// get returns a cached object, or nil.
func (r *reader) get(ctx context.Context, objects cluster.Objects, ref dependency.Reference) (*unstructured.Unstructured, error) {
	read := func() (*unstructured.Unstructured, error) { return objects.Get(ctx, ref.Namespace, ref.Name) }
	if r.skims {
		return r.client.Budget.Skim(read, outline)
	}
	return read()
}

// keep is like get for an object from the API server, which may be nil. It can be far larger than the cached one,
// because it has all managed fields.
func (r *reader) keep(live *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	if r.skims || live == nil {
		return r.client.Budget.Skim(func() (*unstructured.Unstructured, error) { return live, nil }, outline)
	}
	if err := r.client.Budget.CountObject(live); err != nil {
		return nil, err
	}
	return live, nil
}

// live reads an object from the API server. It returns nil if there is none, or if the operator may not read it.
func (r *reader) live(ctx context.Context, ref dependency.Reference, resource schema.GroupVersionResource) (*unstructured.Unstructured, error) {
	live, err := r.client.Live(ctx, ref, resource)
	if err != nil && !isUnwatchable(err) {
		return nil, err
	}
	return r.keep(live)
}

// budgetErr returns an error if the reconcile lacks an object that it would have read. Some reads tolerate errors, and
// Host.ControlledBy returns none, so each observation must end with this check.
func (r *reader) budgetErr() error {
	if r.skims {
		return r.client.Budget.SkimErr()
	}
	return r.client.Budget.Err()
}

// outline returns what a teardown without a pipeline and the marks depend on: an object's metadata, its
// deletion and management policies, and the Secrets that it names or creates.
func outline(obj *unstructured.Unstructured) *unstructured.Unstructured {
	out := outlineManaged(obj)
	xr.New(out, false).SetDeletionPolicy(xr.New(obj, false).DeletionPolicy())
	if names := protection.ManagedSecretUses(obj); len(names) > 0 {
		refs := make([]any, len(names))
		for i, name := range names {
			refs[i] = map[string]any{"namespace": name.Namespace, "name": name.Name}
		}
		out.Object["spec"].(map[string]any)["secretRefs"] = refs // Only a managed resource names Secrets.
	}
	return out
}

// outlineManaged adds the policies and the manifest of a managed resource to the metadata of any object.
func outlineManaged(obj *unstructured.Unstructured) *unstructured.Unstructured {
	out := readlimit.MetadataOf(obj)
	if !protection.IsManaged(obj) {
		return out
	}
	stored, _ := obj.Object["spec"].(map[string]any)
	forProvider := map[string]any{}
	spec := map[string]any{"forProvider": forProvider}
	for _, field := range append([]string{"providerConfigRef"}, protection.PolicyFields...) {
		if stored[field] != nil {
			spec[field] = stored[field]
		}
	}
	value, _, _ := unstructured.NestedFieldNoCopy(stored, "forProvider", "manifest")
	if manifest, ok := value.(map[string]any); ok {
		forProvider["manifest"] = outlineManaged(&unstructured.Unstructured{Object: manifest}).Object
	}
	out.Object["spec"] = spec
	return out
}
