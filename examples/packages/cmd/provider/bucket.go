// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
)

const finalizer = "storage.example.org/bucket"

// bucketState holds the spec and status of a Bucket.
type bucketState struct {
	Spec struct {
		ForProvider bucketParameters `json:"forProvider"`
	} `json:"spec"`
	Status struct {
		commonv1.ConditionedStatus `json:",inline"`

		AtProvider map[string]string `json:"atProvider,omitempty"`
	} `json:"status"`
}

type bucketParameters struct {
	Description   string `json:"description"`
	EncryptionKey string `json:"encryptionKey"`
}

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
	// creationTime is how long a new Bucket is not ready. If zero, creation is not simulated.
	creationTime time.Duration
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
	if r.creationTime > 0 {
		if remaining, err := r.simulateCreation(ctx, bucket); err != nil || remaining > 0 {
			return reconcile.Result{RequeueAfter: remaining}, err
		}
	}
	return reconcile.Result{}, r.sync(ctx, bucket, dir)
}

func (r *bucketReconciler) sync(ctx context.Context, bucket *unstructured.Unstructured, dir string) error {
	if controllerutil.AddFinalizer(bucket, finalizer) {
		if err := r.client.Update(ctx, bucket); err != nil {
			return err
		}
	}
	var state bucketState
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(bucket.Object, &state); err != nil {
		return err
	}
	want := state.Spec.ForProvider
	synced := commonv1.True(commonv1.TypeSynced, commonv1.ReasonReconcileSuccess)
	writeErr := writeBucket(dir, want)
	if writeErr != nil {
		// An existing bucket still works with its previous settings, so Ready does not change.
		synced = commonv1.False(commonv1.TypeSynced, commonv1.ReasonReconcileError, writeErr.Error())
	} else {
		state.Status.AtProvider = map[string]string{
			"path": dir, "description": want.Description, "encryptionKey": want.EncryptionKey, "providerVersion": r.version,
		}
		state.Status.SetConditions(commonv1.True(commonv1.TypeReady, commonv1.ReasonAvailable))
	}
	state.Status.SetConditions(synced.WithObservedGeneration(bucket.GetGeneration()))
	status, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&state.Status)
	if err == nil && !equality.Semantic.DeepEqual(bucket.Object["status"], status) {
		bucket.Object["status"] = status
		err = r.client.Status().Update(ctx, bucket)
	}
	return errors.Join(writeErr, err)
}

// writeBucket simulates a cloud API. Its encryption keys are the entries of the root's .keys
// directory, so the API server cannot validate a key's name. It encrypts nothing.
func writeBucket(dir string, want bucketParameters) error {
	if key := want.EncryptionKey; key != "" {
		switch _, err := os.Stat(filepath.Join(filepath.Dir(dir), ".keys", key)); {
		case errors.Is(err, os.ErrNotExist):
			return fmt.Errorf("encryption key %q does not exist", key)
		case err != nil:
			return err
		}
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, "description"), []byte(want.Description), 0o600)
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
