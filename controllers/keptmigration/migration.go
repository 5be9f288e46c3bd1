// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package keptmigration migrates the kept Secrets of stored format 2 when a leader starts. An XR migrates those
// that it uses, so no deletion waits for this package. It adds the Secrets whose XRs are gone.
package keptmigration

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/tools/pager"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/crosswatch-io/crosswatch/internal/xr"
)

var retries = wait.Backoff{Duration: time.Second, Factor: 2, Steps: 10}

// Setup adds the migration to the manager. It retries until it has succeeded once.
func Setup(mgr ctrl.Manager, c metadata.Interface) error {
	secrets := c.Resource(corev1.SchemeGroupVersion.WithResource("secrets"))
	return mgr.Add(manager.RunnableFunc(func(ctx context.Context) error {
		_ = retries.DelayFunc().Until(ctx, true, true, func(ctx context.Context) (bool, error) { // It fails only if ctx ends.
			err := migrateAll(ctx, secrets)
			if err != nil && ctx.Err() == nil {
				mgr.GetLogger().Info("Cannot migrate the labels of kept Secrets yet", "error", err.Error())
			}
			return err == nil, nil
		})
		return nil
	}))
}

// migrateAll lists the metadata of all Secrets, because no selector matches an annotation.
func migrateAll(ctx context.Context, secrets metadata.Getter) (failure error) {
	pages := pager.New(func(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) { return secrets.List(ctx, o) })
	pages.PageBufferSize = 0
	err := pages.EachListItem(ctx, metav1.ListOptions{}, func(item runtime.Object) error {
		secret := item.(*metav1.PartialObjectMetadata)
		if err := migrate(ctx, secrets, secret); err != nil {
			failure = errors.Join(failure, fmt.Errorf("cannot update Secret %q: %w", client.ObjectKeyFromObject(secret), err))
		}
		return nil
	})
	return errors.Join(err, failure)
}

func migrate(ctx context.Context, secrets metadata.Getter, secret *metav1.PartialObjectMetadata) error {
	stored := &unstructured.Unstructured{}
	stored.SetLabels(secret.Labels)
	stored.SetAnnotations(secret.Annotations)
	stored.SetOwnerReferences(secret.OwnerReferences)
	labels, annotations := xr.KeptMigration(stored)
	if len(annotations) == 0 {
		return nil
	}
	patch, err := json.Marshal(map[string]any{"metadata": map[string]any{"resourceVersion": secret.ResourceVersion, "labels": labels, "annotations": annotations}})
	if err == nil {
		_, err = secrets.Namespace(secret.Namespace).Patch(ctx, secret.Name, types.MergePatchType, patch, metav1.PatchOptions{})
	}
	return client.IgnoreNotFound(err)
}
