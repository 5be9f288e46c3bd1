// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
)

const (
	annotationExternalName    = "crossplane.io/external-name"
	annotationCreatePending   = "crossplane.io/external-create-pending"
	annotationCreateSucceeded = "crossplane.io/external-create-succeeded"
)

// simulateCreation makes the five separate writes with which a provider that is built on
// crossplane-runtime creates a resource, unless they were made before. It returns the time until the
// Bucket is ready.
func (r *bucketReconciler) simulateCreation(ctx context.Context, bucket *unstructured.Unstructured) (time.Duration, error) {
	if err := r.annotateOnce(ctx, bucket, annotationExternalName, bucket.GetName()); err != nil {
		return 0, err
	}
	if controllerutil.AddFinalizer(bucket, finalizer) {
		if err := r.client.Update(ctx, bucket); err != nil {
			return 0, err
		}
	}
	for _, key := range []string{annotationCreatePending, annotationCreateSucceeded} {
		if err := r.annotateOnce(ctx, bucket, key, time.Now().Format(time.RFC3339Nano)); err != nil {
			return 0, err
		}
	}
	if bucket.Object["status"] == nil {
		if err := r.reportCreating(ctx, bucket); err != nil {
			return 0, err
		}
	}
	created, err := time.Parse(time.RFC3339Nano, bucket.GetAnnotations()[annotationCreateSucceeded])
	if err != nil {
		return 0, fmt.Errorf("cannot parse the annotation %s: %w", annotationCreateSucceeded, err)
	}
	return r.creationTime - time.Since(created), nil
}

func (r *bucketReconciler) annotateOnce(ctx context.Context, bucket *unstructured.Unstructured, key, value string) error {
	if bucket.GetAnnotations()[key] != "" {
		return nil
	}
	bucket.SetAnnotations(labels.Merge(bucket.GetAnnotations(), labels.Set{key: value}))
	return r.client.Update(ctx, bucket)
}

func (r *bucketReconciler) reportCreating(ctx context.Context, bucket *unstructured.Unstructured) error {
	var conditions commonv1.ConditionedStatus
	conditions.SetConditions(commonv1.False(commonv1.TypeReady, commonv1.ReasonCreating, ""),
		commonv1.True(commonv1.TypeSynced, commonv1.ReasonReconcileSuccess).WithObservedGeneration(bucket.GetGeneration()))
	status, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&conditions)
	if err != nil {
		return err
	}
	bucket.Object["status"] = status
	return r.client.Status().Update(ctx, bucket)
}
