// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package revision

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	extv1alpha1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1alpha1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/kube/managedkind"
	"github.com/crosswatch-io/crosswatch/internal/xpkg"
	pkgreconcile "github.com/crosswatch-io/crosswatch/internal/xpkg/reconcile"
)

// listMetadata reads the metadata of all MRDs or CRDs from the API server, and returns it by name. Only
// providers have either.
func (e *establisher) listMetadata(ctx context.Context, kind schema.GroupVersionKind) (map[string]*metav1.PartialObjectMetadata, error) {
	if e.Kind != pkgv1.Providers {
		return nil, nil
	}
	list := &metav1.PartialObjectMetadataList{}
	list.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
	if err := e.Live.List(ctx, list); err != nil {
		return nil, fmt.Errorf("cannot list %ss: %w", kind.Kind, apierror.Stable(err))
	}
	byName := make(map[string]*metav1.PartialObjectMetadata, len(list.Items))
	for i := range list.Items {
		byName[list.Items[i].Name] = &list.Items[i]
	}
	return byName, nil
}

// specDigests concatenates the digests of the cached MRDs.
func (r *reconciler) specDigests(ctx context.Context, refs []pkgv1.ObjectReference) string {
	var digests strings.Builder
	for mrd := range pkgreconcile.Definitions(ctx, r.Client, refs) {
		digests.WriteString(mrd.SpecDigest)
	}
	return digests.String()
}

// skipUnchanged completes the targets whose MRDs need at most a new controller. They need no dry run,
// and takeControl writes them once the provider is starting.
func (e *establisher) skipUnchanged(ctx context.Context, targets []*target) error {
	if !pkgreconcile.IsActive(e.revision) {
		return nil
	}
	definitions, err := e.listMetadata(ctx, extv1alpha1.GroupVersion.WithKind(kindMRD))
	for _, t := range targets {
		if live := definitions[t.source.Name]; live != nil && e.isOwnedByPackage(live) && e.isUnchanged(ctx, t.source, live) {
			t.outdated = false
			t.ref = pkgv1.ObjectReference{APIVersion: extv1alpha1.GroupVersion.String(), Kind: kindMRD, Name: live.Name, UID: new(live.UID)}
		}
	}
	return err
}

// isUnchanged compares an object of the package with an MRD, using the digest in the cache. It returns
// false after any error, which the object's dry run then reports.
func (e *establisher) isUnchanged(ctx context.Context, source xpkg.Object, live *metav1.PartialObjectMetadata) bool {
	cached := &extv1alpha1.ManagedResourceDefinition{}
	err := e.Client.Get(ctx, client.ObjectKeyFromObject(live), cached, client.UnsafeDisableDeepCopy)
	if err != nil || cached.UID != live.UID || cached.Generation != live.Generation || e.mustCheckCRD(cached) {
		return false
	}
	desired, versions, err := e.renderWithoutVersions(source)
	if err != nil || desired.GetKind() != kindMRD {
		return false
	}
	return e.hasMetadata(live, desired) && e.hasState(cached, desired) && e.hasSpec(cached, desired, versions) && e.checkControl(ctx, live) == nil
}

// mustCheckCRD reports whether a candidate has to dry-run the CRD even of an unchanged MRD.
func (e *establisher) mustCheckCRD(mrd *extv1alpha1.ManagedResourceDefinition) bool {
	return e.candidate && mrd.IsActive() && mrd.Status.GetCondition(commonv1.TypeEstablished).Status == corev1.ConditionFalse
}

// renderWithoutVersions is like render for a CRD or an MRD, but leaves its schemas encoded.
func (e *establisher) renderWithoutVersions(source xpkg.Object) (_ *unstructured.Unstructured, versions []extv1alpha1.ManagedResourceVersion, err error) {
	mrd := &extv1alpha1.ManagedResourceDefinition{}
	if err := json.Unmarshal(source.JSON, mrd); err != nil {
		return nil, nil, err
	}
	versions = mrd.Spec.Versions
	mrd.Spec.Versions = nil
	if source.JSON, err = json.Marshal(mrd); err != nil {
		return nil, nil, err
	}
	desired, err := e.render(source)
	return desired, versions, err
}

// hasMetadata compares labels and annotations. Those that others have added stay until the next
// revision, which cannot tell them from those of its predecessor.
func (e *establisher) hasMetadata(live, desired metav1.Object) bool {
	has := func(got, want map[string]string) bool {
		if metav1.IsControlledBy(live, e.revision) {
			want = labels.Merge(got, want)
		}
		return maps.Equal(got, want)
	}
	return has(live.GetLabels(), desired.GetLabels()) && has(live.GetAnnotations(), desired.GetAnnotations())
}

// hasState is false if the package activates the MRD, as in setState.
func (e *establisher) hasState(cached *extv1alpha1.ManagedResourceDefinition, desired *unstructured.Unstructured) bool {
	state, _, _ := unstructured.NestedString(desired.Object, "spec", "state")
	leftInactive := e.safeStart && state != string(extv1alpha1.StateActive)
	return cached.IsActive() || leftInactive
}

// hasSpec accepts either valid CA bundle. It modifies desired.
func (e *establisher) hasSpec(cached *extv1alpha1.ManagedResourceDefinition, desired *unstructured.Unstructured, versions []extv1alpha1.ManagedResourceVersion) bool {
	initial, renewed := e.server.bundles()
	for _, bundle := range []string{initial, renewed} {
		e.server.setClientConfigs(desired, bundle)
		mrd := &extv1alpha1.ManagedResourceDefinition{}
		if runtime.DefaultUnstructuredConverter.FromUnstructured(desired.Object, mrd) != nil {
			return false
		}
		mrd.Spec.Versions = versions
		if digest, err := managedkind.Digest(mrd.Spec); err == nil && digest == cached.SpecDigest {
			return true
		}
	}
	return false
}

// listPolicies reads the activation policies that are in effect from the API server.
func (e *establisher) listPolicies(ctx context.Context) error {
	if !e.safeStart || e.candidate {
		return nil
	}
	list := &extv1alpha1.ManagedResourceActivationPolicyList{}
	if err := e.Live.List(ctx, list); err != nil {
		return fmt.Errorf("cannot list ManagedResourceActivationPolicies: %w", apierror.Stable(err))
	}
	e.policies = slices.DeleteFunc(list.Items, func(policy extv1alpha1.ManagedResourceActivationPolicy) bool {
		return policy.DeletionTimestamp != nil || isPolicyPaused(&policy)
	})
	return nil
}

// matchesPolicy reports whether a policy would activate a new MRD, which saves it a write. Activation
// is permanent, so a policy that has changed since the start of the pass does not count.
func (e *establisher) matchesPolicy(ctx context.Context, name string) bool {
	return slices.ContainsFunc(e.policies, func(listed extv1alpha1.ManagedResourceActivationPolicy) bool {
		cached := &extv1alpha1.ManagedResourceActivationPolicy{}
		return listed.Matches(name) && e.Client.Get(ctx, client.ObjectKey{Name: listed.Name}, cached, client.UnsafeDisableDeepCopy) == nil &&
			cached.UID == listed.UID && cached.Generation == listed.Generation && !isPolicyPaused(cached)
	})
}

func isPolicyPaused(policy *extv1alpha1.ManagedResourceActivationPolicy) bool {
	return policy.Annotations[v1.AnnotationPaused] == "true"
}
