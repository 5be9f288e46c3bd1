// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package inuse maintains the ValidatingAdmissionPolicy that keeps CRDs from being deleted as a side
// effect. Deleting a CRD deletes its objects, and no finalizer prevents that. The policy also
// keeps Crossplane from starting until a rollback has checked the XRs and deleted the policy.
//
// The policy exists while there are XRDs or providers. The API server enforces it without the
// operator, and it is not part of the manifests, so deleting those does not delete it. A second
// policy keeps the namespace even when nothing is in use.
package inuse

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	extv1alpha1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1alpha1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/internal/kube/patch"
)

// +kubebuilder:rbac:groups=admissionregistration.k8s.io,resources=validatingadmissionpolicies;validatingadmissionpolicybindings,resourceNames=crosswatch-in-use,verbs=list;watch;create;patch;delete

// The author of a policy must be able to read all objects of its paramKind.
// +kubebuilder:rbac:groups=admissionregistration.k8s.io,resources=validatingadmissionpolicybindings,verbs=get

// Config holds the controller's dependencies. All fields are required.
type Config struct {
	// Group is the API group of XRDs.
	Group v1.Group
	// Namespace is the operator's namespace.
	Namespace string
	// Providers is true if the operator runs the package manager.
	Providers bool
	// KeepNamespace is false if the manifests lack the Namespace, so that uninstalling cannot delete it.
	KeepNamespace bool
	// Policy and Binding each cache the one object that is called Name.
	Policy, Binding cache.Cache
}

type reconciler struct {
	Config

	client client.Client
	live   client.Reader
	// kept is true once keepNamespaces has succeeded. There is one request, so it needs no lock.
	kept bool
}

// Setup adds the controller to the manager.
func Setup(mgr ctrl.Manager, c Config) error {
	enqueue := handler.EnqueueRequestsFromMapFunc(func(context.Context, client.Object) []reconcile.Request {
		return []reconcile.Request{{NamespacedName: client.ObjectKey{Name: Name}}}
	})
	b := ctrl.NewControllerManagedBy(mgr).
		Named("inuse").
		Watches(&v1.CompositeResourceDefinition{}, enqueue).
		WatchesMetadata(&extv1.CustomResourceDefinition{}, enqueue).
		WatchesRawSource(source.Kind[client.Object](c.Policy, &admissionv1.ValidatingAdmissionPolicy{}, enqueue)).
		WatchesRawSource(source.Kind[client.Object](c.Binding, &admissionv1.ValidatingAdmissionPolicyBinding{}, enqueue))
	if c.Providers {
		b = b.Watches(&pkgv1.ProviderRevision{}, enqueue).Watches(&extv1alpha1.ManagedResourceDefinition{}, enqueue)
	}
	if err := b.Complete(patch.RequeueStale(&reconciler{Config: c, client: mgr.GetClient(), live: mgr.GetAPIReader()})); err != nil {
		return fmt.Errorf("cannot set up the controller of ValidatingAdmissionPolicy %q: %w", Name, err)
	}
	return nil
}

// Reconcile maintains both policies.
func (r *reconciler) Reconcile(ctx context.Context, _ reconcile.Request) (reconcile.Result, error) {
	return reconcile.Result{}, errors.Join(r.keepNamespaces(ctx), r.syncInUse(ctx))
}

// syncInUse creates the policy and its binding if the installation is in use, and deletes them
// otherwise.
func (r *reconciler) syncInUse(ctx context.Context) error {
	used, err := r.isInUse(ctx)
	if err != nil {
		return fmt.Errorf("cannot list XRDs and providers: %w", err)
	}
	key := client.ObjectKey{Name: Name}
	policy, binding := &admissionv1.ValidatingAdmissionPolicy{}, &admissionv1.ValidatingAdmissionPolicyBinding{}
	if err := errors.Join(client.IgnoreNotFound(r.Policy.Get(ctx, key, policy)), client.IgnoreNotFound(r.Binding.Get(ctx, key, binding))); err != nil {
		return err
	}
	if !used {
		return errors.Join(r.delete(ctx, binding), r.delete(ctx, policy))
	}
	return errors.Join(
		r.apply(ctx, policyKind, Name, policySpec(r.Group, r.Namespace), &policy.Spec),
		r.apply(ctx, bindingKind, Name, bindingSpec(), &binding.Spec),
	)
}

// isInUse reports whether one of the operator's kinds has an object that can own a CRD.
func (r *reconciler) isInUse(ctx context.Context) (bool, error) {
	lists := []client.ObjectList{&v1.CompositeResourceDefinitionList{}}
	if r.Providers {
		lists = append(lists, &pkgv1.ProviderRevisionList{}, &extv1alpha1.ManagedResourceDefinitionList{})
	}
	for _, list := range lists {
		if err := r.client.List(ctx, list, client.Limit(1), client.UnsafeDisableDeepCopy); err != nil || meta.LenList(list) > 0 {
			return err == nil, err
		}
	}
	// A CRD outlives its XRD if a user removes the XRD's finalizers.
	crds := &metav1.PartialObjectMetadataList{}
	crds.SetGroupVersionKind(extv1.SchemeGroupVersion.WithKind("CustomResourceDefinitionList"))
	err := r.client.List(ctx, crds, client.UnsafeDisableDeepCopy)
	return slices.ContainsFunc(crds.Items, func(crd metav1.PartialObjectMetadata) bool {
		owner := metav1.GetControllerOfNoCopy(&crd)
		return owner != nil && owner.Kind == v1.KindCompositeResourceDefinition && strings.HasPrefix(owner.APIVersion, string(r.Group)+"/")
	}), err
}

// apply applies the desired spec, unless the current one already has its fields.
func (r *reconciler) apply(ctx context.Context, kind, name string, desired, current any) error {
	if equality.Semantic.DeepDerivative(desired, current) {
		return nil
	}
	spec, err := runtime.DefaultUnstructuredConverter.ToUnstructured(desired)
	if err != nil {
		return fmt.Errorf("cannot encode %s %q: %w", kind, name, err)
	}
	object := &unstructured.Unstructured{Object: map[string]any{"spec": spec}}
	object.SetGroupVersionKind(admissionv1.SchemeGroupVersion.WithKind(kind))
	object.SetName(name)
	if err := r.client.Apply(ctx, client.ApplyConfigurationFromUnstructured(object), client.FieldOwner("crosswatch"), client.ForceOwnership); err != nil {
		return fmt.Errorf("cannot apply %s %q: %w", kind, name, err)
	}
	return nil
}

func (r *reconciler) delete(ctx context.Context, cached client.Object) error {
	if cached.GetName() == "" {
		return nil
	}
	if err := r.client.Delete(ctx, cached); err != nil && !apierrors.IsNotFound(err) {
		return fmt.Errorf("cannot delete the admission policy %q: %w", Name, err)
	}
	return nil
}
