// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"
)

const finalizer = "storage.example.org/bucket"

func newObject(kind string) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{"apiVersion": "storage.example.org/v1", "kind": kind}}
}

func validateBucket(_ context.Context, req admission.Request) admission.Response {
	if strings.Contains(req.Name, ".") {
		return admission.Denied("a Bucket's name must not contain a dot")
	}
	return admission.Allowed("")
}

// bucketReconciler keeps one directory per Bucket under the root of the default ProviderConfig.
type bucketReconciler struct {
	client  client.Client
	version string
}

func (r *bucketReconciler) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	bucket, config := newObject("Bucket"), newObject("ProviderConfig")
	if err := r.client.Get(ctx, req.NamespacedName, bucket); err != nil {
		return reconcile.Result{}, client.IgnoreNotFound(err)
	}
	if err := r.client.Get(ctx, client.ObjectKey{Name: "default"}, config); err != nil {
		return reconcile.Result{}, fmt.Errorf("cannot get the default ProviderConfig: %w", err)
	}
	root, _, _ := unstructured.NestedString(config.Object, "spec", "root") // required by the schema
	dir := filepath.Join(root, bucket.GetName())
	if bucket.GetDeletionTimestamp() != nil {
		return reconcile.Result{}, r.finalize(ctx, bucket, dir)
	}
	return reconcile.Result{}, r.sync(ctx, bucket, dir)
}

func (r *bucketReconciler) sync(ctx context.Context, bucket *unstructured.Unstructured, dir string) error {
	if controllerutil.AddFinalizer(bucket, finalizer) {
		if err := r.client.Update(ctx, bucket); err != nil {
			return err
		}
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	description, _, _ := unstructured.NestedString(bucket.Object, "spec", "forProvider", "description")
	if err := os.WriteFile(filepath.Join(dir, "description"), []byte(description), 0o600); err != nil {
		return err
	}
	status := map[string]any{
		"atProvider": map[string]any{"path": dir, "description": description, "providerVersion": r.version},
		"conditions": []any{map[string]any{"type": "Ready", "status": "True", "reason": "Available"}},
	}
	if equality.Semantic.DeepEqual(bucket.Object["status"], status) {
		return nil
	}
	bucket.Object["status"] = status
	return r.client.Status().Update(ctx, bucket)
}

func (r *bucketReconciler) finalize(ctx context.Context, bucket *unstructured.Unstructured, dir string) error {
	if !controllerutil.RemoveFinalizer(bucket, finalizer) {
		return nil
	}
	if err := os.RemoveAll(dir); err != nil {
		return err
	}
	return client.IgnoreNotFound(r.client.Update(ctx, bucket))
}
