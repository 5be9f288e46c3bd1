// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runtime

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	apiruntime "k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/apply"
)

// +kubebuilder:rbac:groups=apps,namespace=crosswatch-system,resources=deployments,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups="",namespace=crosswatch-system,resources=services;serviceaccounts,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=pkg.crossplane.io,resources=deploymentruntimeconfigs,verbs=list;watch,roleName=crosswatch-package-manager

// fieldManager is the server-side apply field manager of runtime objects.
const fieldManager = "crosswatch.io/function-runtime"

// configHashLength is the number of hex digits in a per-config field manager's suffix.
const configHashLength = 12

// defaultConfigName is the DeploymentRuntimeConfig of Functions that reference none.
const defaultConfigName = "default"

// objectManager applies and deletes runtime objects in the operator's namespace.
type objectManager struct {
	client    client.Client
	live      client.Reader
	applier   *apply.Applier
	namespace string
}

// An owner is the Function or FunctionRevision that controls a runtime object.
type owner struct {
	kind   schema.GroupVersionKind
	object client.Object
}

var errNoConfig = errors.New("does not exist")

func configNotFound(name string) error {
	return fmt.Errorf("DeploymentRuntimeConfig %q of spec.runtimeConfigRef %w: create it, or reference another", name, errNoConfig)
}

// configOf returns the revision's DeploymentRuntimeConfig. A missing default config is treated as
// empty.
func (o *objectManager) configOf(ctx context.Context, revision *pkgv1.FunctionRevision) (*v1beta1.DeploymentRuntimeConfig, error) {
	name := configName(revision)
	config := &v1beta1.DeploymentRuntimeConfig{}
	err := o.client.Get(ctx, types.NamespacedName{Name: name}, config)
	switch {
	case apierrors.IsNotFound(err) && name == defaultConfigName:
		return config, nil
	case apierrors.IsNotFound(err):
		return nil, configNotFound(name)
	case err != nil:
		return nil, fmt.Errorf("cannot get DeploymentRuntimeConfig %q: %w", name, err)
	}
	return config, nil
}

// attributeToConfig adds the config's name to a validation error. The fields that the operator sets
// are valid, so the config must be the cause.
func attributeToConfig(err error, config *v1beta1.DeploymentRuntimeConfig) error {
	if config.Name == "" || !apierrors.IsInvalid(err) && !apierrors.IsBadRequest(err) {
		return err
	}
	return fmt.Errorf("%w (DeploymentRuntimeConfig %q)", err, config.Name)
}

// configuredBy returns the Function-controlled revisions that use the named config.
func (o *objectManager) configuredBy(ctx context.Context, name string) []pkgv1.FunctionRevision {
	return slices.DeleteFunc(o.revisions(ctx), func(r pkgv1.FunctionRevision) bool { return configName(&r) != name })
}

// revisions returns all revisions that a Function controls.
func (o *objectManager) revisions(ctx context.Context) []pkgv1.FunctionRevision {
	list := &pkgv1.FunctionRevisionList{}
	if err := o.client.List(ctx, list); err != nil {
		// Cache reads fail only during shutdown.
		ctrl.LoggerFrom(ctx).Error(err, "Cannot list FunctionRevisions")
		return nil
	}
	return slices.DeleteFunc(list.Items, func(r pkgv1.FunctionRevision) bool { return functionOwning(&r) == "" })
}

func configName(revision *pkgv1.FunctionRevision) string {
	if ref := revision.Spec.RuntimeConfigRef; ref != nil {
		return ref.Name
	}
	return defaultConfigName
}

// apply applies want with the owner as its controller, and skips the request if nothing would
// change. live must be an empty object of the same kind; it receives the cached object from before
// the apply, if any. An existing object that the owner neither controls nor can adopt is an error
// and is not modified.
func (o *objectManager) apply(ctx context.Context, parent owner, want, live client.Object) error {
	want.SetNamespace(o.namespace)
	want.SetOwnerReferences([]metav1.OwnerReference{parent.reference()})
	observed, err := o.find(ctx, parent, want, live)
	if err != nil {
		return err
	}
	return o.send(ctx, parent, fieldManager, want, observed)
}

// applyShared applies a ServiceAccount that several functions may use. It has no owner and is never
// deleted. Each config uses its own field manager, so their metadata is merged. A preexisting
// ServiceAccount does not get the managed-by label and therefore is not cached.
func (o *objectManager) applyShared(ctx context.Context, parent owner, config string, want *corev1.ServiceAccount) error {
	want.SetNamespace(o.namespace)
	observed := &corev1.ServiceAccount{}
	err := o.client.Get(ctx, client.ObjectKeyFromObject(want), observed)
	if apierrors.IsNotFound(err) {
		err = o.live.Get(ctx, client.ObjectKeyFromObject(want), observed)
	}
	isNew := apierrors.IsNotFound(err)
	if err != nil && !isNew {
		return fmt.Errorf("cannot get %s: %w", describe(want), err)
	}
	if isNew || observed.Labels[LabelManagedBy] == ManagedBy {
		metav1.SetMetaDataLabel(&want.ObjectMeta, LabelManagedBy, ManagedBy)
	}
	if isNew {
		return o.send(ctx, parent, fieldManagerFor(config), want, nil)
	}
	return o.send(ctx, parent, fieldManagerFor(config), want, observed)
}

// fieldManagerFor returns a config's field manager for shared objects. The name is hashed, because
// it may exceed the length limit of a field manager.
func fieldManagerFor(config string) string {
	sum := sha256.Sum256([]byte(config))
	return fieldManager + "/" + hex.EncodeToString(sum[:])[:configHashLength]
}

// find returns the existing object, or nil. The cache holds only labeled objects, so a miss is
// confirmed with a live read.
func (o *objectManager) find(ctx context.Context, parent owner, want, live client.Object) (client.Object, error) {
	key := client.ObjectKeyFromObject(want)
	err := o.client.Get(ctx, key, live)
	if apierrors.IsNotFound(err) {
		live = live.DeepCopyObject().(client.Object)
		if err = o.live.Get(ctx, key, live); apierrors.IsNotFound(err) {
			return nil, nil
		}
	}
	if err != nil {
		return nil, fmt.Errorf("cannot get %s: %w", describe(want), err)
	}
	if err := o.adopt(ctx, parent, live); err != nil {
		return nil, err
	}
	if !metav1.IsControlledBy(live, parent.object) {
		return nil, fmt.Errorf("%s already exists and is not controlled by %s %q: rename the Function",
			describe(want), parent.kind.Kind, parent.object.GetName())
	}
	return live, nil
}

func (o *objectManager) send(ctx context.Context, parent owner, fields string, want, observed client.Object) error {
	gvk, err := apiutil.GVKForObject(want, o.client.Scheme())
	if err != nil {
		return err
	}
	mapping, err := o.client.RESTMapper().RESTMapping(gvk.GroupKind(), gvk.Version)
	if err != nil {
		return fmt.Errorf("cannot find the resource of %s: %w", gvk.Kind, err)
	}
	request := apply.Request{
		Owner:        types.UID(parent.kind.Kind + "/" + parent.object.GetName()),
		Resource:     mapping.Resource,
		FieldManager: fields,
	}
	if request.Object, err = toApplyConfiguration(want, gvk); err != nil {
		return err
	}
	if observed != nil {
		if request.Live, err = toUnstructured(observed, gvk); err != nil {
			return err
		}
	}
	if _, _, err := o.applier.Apply(ctx, request); err != nil {
		return fmt.Errorf("cannot apply %s: %w", describe(want), err)
	}
	return nil
}

// forget drops the applier's state for a deleted owner.
func (o *objectManager) forget(kind schema.GroupVersionKind, name string) {
	o.applier.Forget(types.UID(kind.Kind + "/" + name))
}

// remove deletes the object of that name, if the owner controls it.
func (o *objectManager) remove(ctx context.Context, parent owner, object client.Object, name string) error {
	err := o.client.Get(ctx, types.NamespacedName{Namespace: o.namespace, Name: name}, object)
	if apierrors.IsNotFound(err) || err == nil && !metav1.IsControlledBy(object, parent.object) {
		return nil
	}
	if err == nil {
		uid := object.GetUID()
		err = client.IgnoreNotFound(o.client.Delete(ctx, object, client.Preconditions{UID: &uid}))
	}
	if err != nil {
		return fmt.Errorf("cannot delete %s: %w", describe(object), apierror.Stable(err))
	}
	return nil
}

// toApplyConfiguration converts the object and removes server-populated fields.
func toApplyConfiguration(object client.Object, gvk schema.GroupVersionKind) (*unstructured.Unstructured, error) {
	u, err := toUnstructured(object, gvk)
	if err != nil {
		return nil, err
	}
	delete(u.Object, "status")
	unstructured.RemoveNestedField(u.Object, "metadata", "creationTimestamp")
	unstructured.RemoveNestedField(u.Object, "spec", "template", "metadata", "creationTimestamp")
	return u, nil
}

func toUnstructured(object client.Object, gvk schema.GroupVersionKind) (*unstructured.Unstructured, error) {
	content, err := apiruntime.DefaultUnstructuredConverter.ToUnstructured(object)
	if err != nil {
		return nil, fmt.Errorf("cannot convert %s: %w", describe(object), err)
	}
	u := &unstructured.Unstructured{Object: content}
	u.SetGroupVersionKind(gvk)
	return u, nil
}

// describe formats an object's kind, name and namespace for messages.
func describe(object client.Object) string {
	return fmt.Sprintf("%s %q in namespace %q", kindOf(object), object.GetName(), object.GetNamespace())
}

func kindOf(object client.Object) string {
	switch object.(type) {
	case *corev1.Service:
		return "Service"
	case *corev1.ServiceAccount:
		return "ServiceAccount"
	case *corev1.Secret:
		return "Secret"
	}
	return "Deployment"
}
