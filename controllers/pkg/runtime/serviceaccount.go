// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runtime

import (
	"context"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
)

// applyServiceAccount applies the ServiceAccount of the Deployment's pods, unless the pod template
// names another account, which the user manages.
func (r *runtimeReconciler) applyServiceAccount(ctx context.Context, parent owner, s settings, d *appsv1.Deployment) error {
	want, named := buildServiceAccount(parent.revision, s.config)
	if want.Name != d.Spec.Template.Spec.ServiceAccountName {
		return nil
	}
	operator := &corev1.ServiceAccount{}
	have := &corev1.ServiceAccount{}
	if err := r.client.Get(ctx, client.ObjectKey{Namespace: r.objects.namespace, Name: r.operatorAccount}, operator); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("cannot get the operator's ServiceAccount %q: %w", r.operatorAccount, err)
	}
	if err := r.objects.get(ctx, want.Name, have); err != nil {
		return err
	}
	// The list is atomic, so the apply must repeat the entries that other controllers added.
	pullSecrets := slices.Concat(parent.revision.CommonSpec().PackagePullSecrets, operator.ImagePullSecrets)
	want.ImagePullSecrets = withSecrets(slices.Clone(have.ImagePullSecrets), pullSecrets)
	if named {
		return r.objects.applyShared(ctx, parent, s.config.Name, want, have)
	}
	return r.objects.apply(ctx, parent, want, have)
}

// applyShared applies a ServiceAccount that several packages may use. Each config has its own field
// manager, so their metadata is merged. Each package is an owner, so the account is deleted with the
// last of them. An account that no package manager created gets no owner and is never deleted.
func (o *objectManager) applyShared(ctx context.Context, parent owner, config string, want, have *corev1.ServiceAccount) error {
	managed := !exists(have) || have.Labels[LabelManagedBy] == ManagedBy || slices.ContainsFunc(have.OwnerReferences, refersToRevision)
	if managed {
		if err := parent.verifyAdoption(ctx, o.live, have); err != nil {
			return err
		}
		metav1.SetMetaDataLabel(&want.ObjectMeta, LabelManagedBy, ManagedBy)
	}
	// The config's name may exceed the length limit of a field manager.
	if err := o.send(ctx, parent, fieldManager+"/"+shortHash([]byte(config)), want, have); err != nil || !managed {
		return err
	}
	before := have.DeepCopy()
	have.OwnerReferences = parent.joinOwners(have.OwnerReferences)
	have.ManagedFields = slices.DeleteFunc(have.ManagedFields, func(entry metav1.ManagedFieldsEntry) bool {
		if isLegacyManager(entry) {
			return true
		}
		return entry.Manager == fieldManager && !fieldsOf(entry).Difference(revisionReferences(before)).Empty()
	})
	if err := o.patch(ctx, before, have); err != nil {
		return err
	}
	return assignOwnerFields(ctx, o.client, have)
}

// joinOwners adds the revision to refs in place of its inactive predecessors. It becomes the
// controller only if there is no other, so that packages do not compete for the object.
func (o owner) joinOwners(refs []metav1.OwnerReference) []metav1.OwnerReference {
	own := o.reference()
	refs = slices.DeleteFunc(refs, func(ref metav1.OwnerReference) bool {
		return o.succeeds(ref) && o.newest(func(r pkgv1.Revision) bool { return r.GetUID() == ref.UID }) == nil
	})
	if slices.ContainsFunc(refs, func(ref metav1.OwnerReference) bool { return ref.UID != own.UID && ptr.Deref(ref.Controller, false) }) {
		own.Controller = nil
	}
	if i := slices.IndexFunc(refs, func(ref metav1.OwnerReference) bool { return ref.UID == own.UID }); i >= 0 {
		refs[i] = own
		return refs
	}
	return append(refs, own)
}
