// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package bucket reconciles managed resources whose external resources are local directories:
// buckets, and logins that grant access to them. It follows crossplane-runtime's managed reconciler,
// except that it does not poll: it corrects drift when the managed resource next changes.
package bucket

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
)

// AnnotationExternalName names the bucket or login. It defaults to the object's name.
const AnnotationExternalName = "crossplane.io/external-name"

const (
	annotationCreatePending   = "crossplane.io/external-create-pending"
	annotationCreateSucceeded = "crossplane.io/external-create-succeeded"
	finalizer                 = "finalizer.managedresource.crossplane.io"
)

// ErrNoProviderConfig ends a reconcile without a status or a finalizer, as Upjet does if the
// ProviderConfig does not exist.
var ErrNoProviderConfig = errors.New("the ProviderConfig does not exist")

// Reconciler reconciles one kind of either scope. It is safe for concurrent use on different objects.
type Reconciler struct {
	Client client.Client
	// Kind must have a status subresource, and defaults for spec.managementPolicies and
	// spec.providerConfigRef. The strings in spec.forProvider are the settings. KindLogin manages
	// logins, and any other kind manages buckets.
	Kind schema.GroupVersionKind
	// Connect returns the store for a value of spec.providerConfigRef.name. It may return
	// ErrNoProviderConfig.
	Connect func(ctx context.Context, providerConfig string) (Store, error)
	// Version is reported in status.atProvider.providerVersion.
	Version string
	// CreationTime is how long a new bucket is not ready.
	CreationTime time.Duration
}

// fields holds the spec and status of a managed resource.
type fields struct {
	Spec struct {
		ForProvider       parameters                  `json:"forProvider"`
		Policies          policies                    `json:"managementPolicies"`
		DeletionPolicy    string                      `json:"deletionPolicy"`
		ProviderConfigRef corev1.LocalObjectReference `json:"providerConfigRef"`
		SecretRef         corev1.SecretReference      `json:"writeConnectionSecretToRef"`
	} `json:"spec"`
	Status struct {
		commonv1.ConditionedStatus `json:",inline"`

		AtProvider map[string]string `json:"atProvider,omitempty"`
	} `json:"status"`
}

// managed is the state of one reconcile.
type managed struct {
	*Reconciler
	fields

	object *unstructured.Unstructured
	// settings has the strings in spec.forProvider.
	settings map[string]string
	// password is the value in the Secret of passwordSecretRef, or "".
	password string
	external Resource
	result   reconcile.Result
}

// Reconcile implements reconcile.Reconciler.
func (r *Reconciler) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	m := &managed{Reconciler: r, object: &unstructured.Unstructured{}}
	m.object.SetGroupVersionKind(r.Kind)
	if err := r.Client.Get(ctx, req.NamespacedName, m.object); err != nil {
		return reconcile.Result{}, client.IgnoreNotFound(err)
	}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(m.object.Object, &m.fields); err != nil {
		return reconcile.Result{}, err
	}
	m.settings = settingsOf(m.object)
	generation := m.object.GetGeneration()
	synced, err := m.run(ctx)
	gone := m.deleting() && len(m.object.GetFinalizers()) == 0
	if apierrors.IsConflict(err) || errors.Is(err, ErrNoProviderConfig) || gone {
		return reconcile.Result{}, err
	}
	if err != nil {
		// An existing bucket still works with its previous settings, so Ready does not change.
		synced = commonv1.False(commonv1.TypeSynced, commonv1.ReasonReconcileError, err.Error())
	}
	if errors.Is(err, errWaitsForBucket) {
		// No event reports that a bucket has appeared or gone, and a backoff can grow to minutes.
		m.result.RequeueAfter = bucketRetryDelay
		err = nil
	}
	m.Status.SetConditions(synced.WithObservedGeneration(generation))
	return m.result, errors.Join(err, m.writeStatus(ctx))
}

// run returns the Synced condition, unless it fails.
func (m *managed) run(ctx context.Context) (commonv1.Condition, error) {
	success := commonv1.True(commonv1.TypeSynced, commonv1.ReasonReconcileSuccess)
	switch p := m.Spec.Policies; {
	case m.object.GetAnnotations()[v1.AnnotationPaused] == "true" || len(p) == 0:
		// A paused object keeps its finalizer, even if its policy is to orphan.
		return commonv1.False(commonv1.TypeSynced, commonv1.ReasonReconcilePaused, ""), nil
	case !p.supported():
		return commonv1.False(commonv1.TypeSynced, commonv1.ReasonReconcileError,
			fmt.Sprintf("the provider does not support the management policies %v", p)), nil
	case m.deleting() && !p.destroy(m.Spec.DeletionPolicy):
		return success, m.removeFinalizer(ctx)
	}
	if err := m.connect(ctx); err != nil {
		return commonv1.Condition{}, err
	}
	if err := m.resolveKey(ctx); err != nil {
		return commonv1.Condition{}, err
	}
	if err := m.loadPassword(ctx); err != nil {
		return commonv1.Condition{}, err
	}
	if synced, busy := m.advance(ctx); busy {
		return synced, nil
	}
	return success, m.sync(ctx)
}

func (m *managed) connect(ctx context.Context) error {
	if m.externalName() == "" {
		m.annotate(AnnotationExternalName, m.object.GetName())
		if err := m.Client.Update(ctx, m.object); err != nil {
			return err
		}
	}
	store, err := m.Connect(ctx, m.Spec.ProviderConfigRef.Name)
	if err != nil {
		return err
	}
	name := m.externalName()
	if store.Key != nil {
		name = store.Key(name, m.settings)
	}
	if m.Kind.Kind == KindLogin {
		m.external, err = store.Login(name)
	} else {
		m.external, err = store.Bucket(name)
	}
	return err
}

func (m *managed) sync(ctx context.Context) error {
	settings, exists, err := m.external.Observe()
	switch {
	case err != nil:
		return err
	case m.deleting():
		return m.finalize(ctx, exists)
	case !exists && m.Spec.Policies.only(actionObserve):
		return fmt.Errorf("cannot observe %s: it does not exist", m.external)
	}
	if err := m.publish(ctx, nil); err != nil {
		return err
	}
	if controllerutil.AddFinalizer(m.object, finalizer) {
		if err := m.Client.Update(ctx, m.object); err != nil {
			return err
		}
	}
	switch {
	case exists:
		return m.update(ctx, settings)
	case m.Spec.Policies.allow(actionCreate):
		return m.create(ctx)
	case m.Spec.Policies.allow(actionUpdate):
		return fmt.Errorf("cannot update %s: it does not exist", m.external)
	}
	return nil
}

func (m *managed) create(ctx context.Context) error {
	m.Status.SetConditions(commonv1.False(commonv1.TypeReady, commonv1.ReasonCreating, ""))
	// This update fails if the object is stale. The value stays the same across retries, because each
	// change would cause another attempt without backoff.
	if m.object.GetAnnotations()[annotationCreatePending] == "" {
		m.annotate(annotationCreatePending, time.Now().Format(time.RFC3339Nano))
	}
	if err := m.Client.Update(ctx, m.object); err != nil {
		return err
	}
	return m.start(ctx, &operation{creates: true, settings: m.settings})
}

func (m *managed) perform(ctx context.Context, op *operation) error {
	if admit := m.external.store.Admit; admit != nil {
		if err := admit(m.externalName(), op.settings, op.creates); err != nil {
			return err
		}
	}
	if !op.creates {
		err := m.external.update(op.settings)
		if err == nil {
			m.report(op.settings)
		}
		return err
	}
	password, err := m.external.create(op.settings, m.password)
	if err != nil {
		return err
	}
	patch := client.MergeFrom(m.object.DeepCopy())
	m.annotate(annotationCreateSucceeded, time.Now().Format(time.RFC3339Nano))
	// As with a real provider, the password is lost if it cannot be published now.
	return errors.Join(m.publish(ctx, map[string][]byte{"password": []byte(password)}), m.Client.Patch(ctx, m.object, patch))
}

func (m *managed) update(ctx context.Context, settings map[string]string) error {
	// An imported bucket has no creation time.
	created, err := time.Parse(time.RFC3339Nano, m.object.GetAnnotations()[annotationCreateSucceeded])
	if remaining := m.CreationTime - time.Since(created); err == nil && remaining > 0 {
		m.result.RequeueAfter = remaining
		return nil
	}
	m.report(settings)
	want := merge(settings, m.settings)
	if m.Spec.Policies.allow(actionLateInitialize) && !maps.Equal(want, m.settings) {
		for key, value := range want {
			if err := unstructured.SetNestedField(m.object.Object, value, "spec", "forProvider", key); err != nil {
				return err
			}
		}
		if err := m.Client.Update(ctx, m.object); err != nil {
			return err
		}
	}
	if m.Spec.Policies.allow(actionUpdate) && !maps.Equal(want, settings) {
		return m.start(ctx, &operation{settings: want})
	}
	m.clearFailure()
	return nil
}

func (m *managed) report(settings map[string]string) {
	m.Status.AtProvider = merge(settings, map[string]string{"path": m.external.Dir, "providerVersion": m.Version})
	m.Status.SetConditions(commonv1.True(commonv1.TypeReady, commonv1.ReasonAvailable))
}

func (m *managed) finalize(ctx context.Context, exists bool) error {
	// The owner of another finalizer may still need the bucket.
	if len(m.object.GetFinalizers()) > 1 {
		return nil
	}
	m.Status.SetConditions(commonv1.False(commonv1.TypeReady, commonv1.ReasonDeleting, ""))
	if exists {
		if err := m.external.destroy(); err != nil {
			return err
		}
	}
	return m.removeFinalizer(ctx)
}

func (m *managed) removeFinalizer(ctx context.Context) error {
	if !controllerutil.RemoveFinalizer(m.object, finalizer) {
		return nil
	}
	// The response to the update that deletes an object can still list the finalizer.
	return client.IgnoreNotFound(m.Client.Update(ctx, m.object.DeepCopy()))
}

func (m *managed) writeStatus(ctx context.Context) error {
	status, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&m.Status)
	if err != nil || equality.Semantic.DeepEqual(m.object.Object["status"], status) {
		return err
	}
	m.object.Object["status"] = status
	return client.IgnoreNotFound(m.Client.Status().Update(ctx, m.object))
}

func (m *managed) deleting() bool { return m.object.GetDeletionTimestamp() != nil }

func (m *managed) externalName() string { return m.object.GetAnnotations()[AnnotationExternalName] }

func (m *managed) annotate(key, value string) {
	m.object.SetAnnotations(merge(m.object.GetAnnotations(), map[string]string{key: value}))
}
