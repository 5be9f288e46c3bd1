// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package managed

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/metadata"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	extv1alpha1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1alpha1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	protectionv1beta1 "github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
)

// +kubebuilder:rbac:groups=protection.crossplane.io,resources=clusterusages,verbs=list;watch;create;patch;delete,roleName=crosswatch-package-manager

// These names are the same as in Crossplane, whose ClusterUsages are adopted.
const (
	protectionFieldManager = "apiextensions.crossplane.io/managed-protection"
	labelProtection        = "crossplane.io/provider-protection"
	labelDefinition        = "apiextensions.crossplane.io/mrd"
)

// unsyncedRetryDelay is the interval between checks of a kind whose cache is stale. An informer
// reports no event for an object that is deleted before its initial list.
const unsyncedRetryDelay = 10 * time.Second

// SetupProtection adds a controller that maintains a ClusterUsage of the Provider for each MRD that
// has managed resources.
func SetupProtection(mgr ctrl.Manager, api metadata.Interface) error {
	r := &protectionReconciler{client: mgr.GetClient(), metadata: api, informers: newResourceInformers(api, mgr.GetLogger())}
	err := ctrl.NewControllerManagedBy(mgr).
		Named("managed-protection").
		For(&extv1alpha1.ManagedResourceDefinition{}).
		Owns(&protectionv1beta1.ClusterUsage{}, builder.MatchEveryOwner).
		Watches(crdMetadata(), &handler.EnqueueRequestForObject{}).
		WatchesRawSource(source.Channel(r.informers.events, &handler.EnqueueRequestForObject{})).
		WithOptions(controllerOptions()).
		Complete(r)
	if err = errors.Join(err, mgr.Add(r.informers)); err != nil {
		return fmt.Errorf("cannot set up provider deletion protection: %w", err)
	}
	return nil
}

func crdMetadata() *metav1.PartialObjectMetadata {
	crd := &metav1.PartialObjectMetadata{}
	crd.SetGroupVersionKind(crdKind)
	return crd
}

type protectionReconciler struct {
	client    client.Client
	metadata  metadata.Interface
	informers *resourceInformers
}

// Reconcile implements reconcile.Reconciler. An error leaves any existing protection in place.
func (r *protectionReconciler) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	mrd := &extv1alpha1.ManagedResourceDefinition{}
	err := r.client.Get(ctx, req.NamespacedName, mrd)
	if err == nil {
		err = r.client.Get(ctx, req.NamespacedName, crdMetadata())
	}
	if apierrors.IsNotFound(err) {
		r.informers.stop(req.Name)
		return reconcile.Result{}, r.unprotect(ctx, req.Name)
	}
	provider := r.providerOf(ctx, mrd)
	resource := servedResource(mrd)
	if err != nil || isPaused(mrd) || provider == "" || resource.Version == "" {
		r.informers.stop(req.Name)
		return reconcile.Result{}, err
	}
	if r.informers.hasObjects(resource) {
		return reconcile.Result{}, r.protect(ctx, mrd, provider)
	}
	// An empty cache may be stale, so only the API server's response removes the protection.
	list, err := r.metadata.Resource(resource).List(ctx, metav1.ListOptions{Limit: 1})
	if err != nil {
		return reconcile.Result{}, fmt.Errorf("cannot list %s: %w", mrd.Name, err)
	}
	r.informers.ensure(resource)
	if len(list.Items) == 0 {
		return reconcile.Result{}, r.unprotect(ctx, mrd.Name)
	}
	if err := r.protect(ctx, mrd, provider); err != nil {
		return reconcile.Result{}, err
	}
	return reconcile.Result{RequeueAfter: unsyncedRetryDelay}, nil
}

// servedResource prefers the storage version, which needs no conversion webhook.
func servedResource(mrd *extv1alpha1.ManagedResourceDefinition) schema.GroupVersionResource {
	resource := schema.ParseGroupResource(mrd.Name).WithVersion("")
	for _, v := range mrd.Spec.Versions {
		if v.Served && (v.Storage || resource.Version == "") {
			resource.Version = v.Name
		}
	}
	return resource
}

// providerOf returns the name of the Provider that installed the MRD, or "".
func (r *protectionReconciler) providerOf(ctx context.Context, mrd *extv1alpha1.ManagedResourceDefinition) string {
	if owner := metav1.GetControllerOf(mrd); owner != nil {
		revision := &pkgv1.ProviderRevision{}
		if r.client.Get(ctx, client.ObjectKey{Name: owner.Name}, revision, client.UnsafeDisableDeepCopy) == nil {
			return revision.Labels[pkgv1.LabelParentPackage]
		}
	}
	// An MRD that the current version no longer ships is still deleted with its Provider.
	for _, owner := range slices.Backward(mrd.OwnerReferences) {
		if owner.Kind == pkgv1.KindProvider {
			return owner.Name
		}
	}
	return ""
}

func usageName(mrd string) string {
	sum := sha256.Sum256([]byte(mrd))
	return fmt.Sprintf("provider-protection-%x", sum[:26])
}

// labelValue truncates a name to the maximum length of a label value.
func labelValue(name string) string { return strings.TrimRight(name[:min(len(name), 63)], ".-") }

func (r *protectionReconciler) protect(ctx context.Context, mrd *extv1alpha1.ManagedResourceDefinition, provider string) error {
	want := protectionv1beta1.ClusterUsageSpec{
		Of: protectionv1beta1.Resource{
			APIVersion: pkgv1.GroupVersion.String(), Kind: pkgv1.KindProvider, ResourceRef: &protectionv1beta1.ResourceRef{Name: provider},
		},
		Reason: ptr.To(fmt.Sprintf("Deleting the Provider would delete all %s; delete them first", mrd.Name)),
	}
	current := &protectionv1beta1.ClusterUsage{}
	if err := r.client.Get(ctx, client.ObjectKey{Name: usageName(mrd.Name)}, current); client.IgnoreNotFound(err) != nil {
		return err
	}
	if equality.Semantic.DeepDerivative(want, current.Spec) && hasOwner(current, extv1alpha1.ManagedResourceDefinitionKind, mrd.Name) {
		return nil
	}
	spec, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&want)
	if err != nil {
		return fmt.Errorf("cannot encode the ClusterUsage: %w", err)
	}
	usage := &unstructured.Unstructured{Object: map[string]any{"spec": spec}}
	usage.SetGroupVersionKind(protectionv1beta1.GroupVersion.WithKind("ClusterUsage"))
	usage.SetName(usageName(mrd.Name))
	usage.SetLabels(map[string]string{labelProtection: "true", pkgv1.LabelParentPackage: labelValue(provider), labelDefinition: labelValue(mrd.Name)})
	usage.SetOwnerReferences([]metav1.OwnerReference{ownerReference(mrd)})
	if err := r.client.Apply(ctx, client.ApplyConfigurationFromUnstructured(usage), client.FieldOwner(protectionFieldManager), client.ForceOwnership); err != nil {
		return fmt.Errorf("cannot apply ClusterUsage %q: %w", usageName(mrd.Name), err)
	}
	return nil
}

func (r *protectionReconciler) unprotect(ctx context.Context, mrd string) error {
	usage := &protectionv1beta1.ClusterUsage{}
	err := r.client.Get(ctx, client.ObjectKey{Name: usageName(mrd)}, usage)
	if err == nil && usage.DeletionTimestamp == nil {
		err = r.client.Delete(ctx, usage)
	}
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("cannot delete ClusterUsage %q: %w", usageName(mrd), err)
	}
	return nil
}
