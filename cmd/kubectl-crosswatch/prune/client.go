// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package prune

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/util/retry"
	"k8s.io/client-go/util/workqueue"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/kube/gitops"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

const concurrency = 8

// fieldManager must not start with "kubectl", because Flux removes the fields of such managers.
const fieldManager = "crosswatch-prune"

var conflictBackoff = wait.Backoff{Steps: 10, Duration: 20 * time.Millisecond, Factor: 1.5, Jitter: 1}

// forEach calls f concurrently with every index below n, even after ctx is canceled.
func forEach(ctx context.Context, n int, f func(i int)) {
	workqueue.ParallelizeUntil(context.WithoutCancel(ctx), concurrency, n, f)
}

func firstError(errs []error) error {
	for _, err := range errs {
		if err != nil {
			return err
		}
	}
	return nil
}

// mappingFor falls back to the preferred version, because a reference can outlive its version.
func (c *command) mappingFor(id xr.ObjectID) (*meta.RESTMapping, error) {
	gvk := schema.FromAPIVersionAndKind(id.APIVersion, id.Kind)
	mapping, err := c.mapper.RESTMapping(gvk.GroupKind(), gvk.Version)
	if meta.IsNoMatchError(err) {
		return c.mapper.RESTMapping(gvk.GroupKind())
	}
	return mapping, err
}

func (c *command) clientFor(id xr.ObjectID) (dynamic.ResourceInterface, error) {
	mapping, err := c.mappingFor(id)
	if err != nil {
		return nil, err
	}
	if mapping.Scope.Name() == meta.RESTScopeNameRoot {
		id.Namespace = ""
	}
	return c.client.Resource(mapping.Resource).Namespace(id.Namespace), nil
}

// get returns nil if the object does not exist. An empty UID matches any object of the name.
func (c *command) get(ctx context.Context, id xr.ObjectID) (*unstructured.Unstructured, error) {
	client, err := c.clientFor(id)
	if err != nil {
		return nil, err
	}
	switch obj, err := client.Get(ctx, id.Name, metav1.GetOptions{}); {
	case apierrors.IsNotFound(err), err == nil && id.UID != "" && obj.GetUID() != id.UID:
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("cannot get %s: %w", nameOf(id), err)
	default:
		return obj, nil
	}
}

func (c *command) refresh(ctx context.Context, r *root) error {
	obj, err := c.get(ctx, r.id)
	if err == nil {
		r.object = xr.New(cmp.Or(obj, &unstructured.Unstructured{}), false)
	}
	return err
}

// annotate edits the entries of an object's prune annotation. It skips a deleted or recreated object.
func (c *command) annotate(ctx context.Context, id xr.ObjectID, edit func(entries []string) []string) error {
	client, err := c.clientFor(id)
	if err != nil {
		return err
	}
	return retry.RetryOnConflict(conflictBackoff, func() error {
		obj, err := c.get(ctx, id)
		if obj == nil {
			return err
		}
		value := strings.Join(sets.List(sets.New(edit(xr.PruneEntries(obj))...)), ",")
		if err := gitops.CheckEdit(obj, value, "metadata", "annotations", v1.AnnotationPrune); err != nil && value != obj.GetAnnotations()[v1.AnnotationPrune] {
			return err
		}
		patch, err := json.Marshal(map[string]any{"metadata": map[string]any{
			"uid": id.UID, "resourceVersion": obj.GetResourceVersion(), "annotations": map[string]any{v1.AnnotationPrune: value},
		}})
		if err == nil {
			_, err = client.Patch(ctx, id.Name, types.MergePatchType, patch, metav1.PatchOptions{FieldManager: fieldManager})
		}
		return err
	})
}
