// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package claim

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	protection "github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/kube/gitops"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// Spec fields whose direction depends on the state of the claim and the XR.
const (
	compositionRef   = "compositionRef"
	revisionRef      = "compositionRevisionRef"
	revisionSelector = "compositionRevisionSelector"
	updatePolicy     = "compositionUpdatePolicy"
)

var (
	// localFields never reach the XR. A claim can contain resourceRefs if its schema preserves
	// unknown fields, and could then make the XR adopt arbitrary objects.
	localFields = []string{"resourceRef", "compositeDeletePolicy", "writeConnectionSecretToRef", "resourceRefs"}
	// localKeys are labels and annotations that describe only the object that has them.
	localKeys = []string{
		v1.AnnotationPaused, v1.AnnotationGeneratedNames, v1.AnnotationRestoreAfter, v1.AnnotationReselected,
		v1.AnnotationHeld, v1.AnnotationPausedByHold, protection.LabelInUse, protection.AnnotationDeletionAttempt,
	}
)

// desiredClaim returns a copy of the claim with its finalizer, its resourceRef, and the fields that
// it takes from the XR. composite is nil if the XR does not exist.
func desiredClaim(xrd *v1.CompositeResourceDefinition, claim, composite *unstructured.Unstructured, ref dependency.Reference) *unstructured.Unstructured {
	desired := claim.DeepCopy()
	controllerutil.AddFinalizer(desired, v1.FinalizerClaim)
	if name := field[string](composite, "metadata", "annotations", v1.AnnotationExternalName); name != "" {
		desired.SetAnnotations(labels.Merge(desired.GetAnnotations(), labels.Set{v1.AnnotationExternalName: name}))
	}
	spec := specOf(desired)
	spec["resourceRef"] = map[string]any{"apiVersion": ref.GVK.GroupVersion().String(), "kind": ref.GVK.Kind, "name": ref.Name}
	for name, fromComposite := range map[string]bool{
		compositionRef: isUnset(spec[compositionRef]) || xrd.Spec.EnforcedCompositionRef != nil,
		// Replacing a claim drops its selector, which must not move the XR to the newest revision.
		revisionSelector: spec[revisionSelector] == nil,
		revisionRef:      effectivePolicy(xrd, claim, composite) == v1.UpdateAutomatic,
	} {
		if value := field[any](composite, "spec", name); fromComposite && !isUnset(value) {
			spec[name] = value
		}
	}
	desired.Object["spec"] = spec
	return desired
}

// desiredComposite returns the XR's apply configuration. claim must be the result of desiredClaim,
// so that it has the XR's external name. The result shares memory with it.
func desiredComposite(xrd *v1.CompositeResourceDefinition, claim, composite *unstructured.Unstructured, ref dependency.Reference) *unstructured.Unstructured {
	spec := specOf(claim)
	for _, name := range localFields {
		delete(spec, name)
	}
	if xrd.Spec.EnforcedCompositionRef != nil || isUnset(spec[compositionRef]) {
		delete(spec, compositionRef)
	}
	// Omitting a revision that the claim has applied before would unpin the XR.
	if spec[revisionRef] != nil && isUnset(spec[revisionRef]) {
		spec[revisionRef] = field[any](composite, "spec", revisionRef)
	}
	if effectivePolicy(xrd, claim, composite) != v1.UpdateManual || isUnset(spec[revisionRef]) {
		delete(spec, revisionRef)
	}
	spec["claimRef"] = map[string]any{
		"apiVersion": claim.GetAPIVersion(), "kind": claim.GetKind(), "namespace": claim.GetNamespace(), "name": claim.GetName(),
	}
	desired := &unstructured.Unstructured{Object: map[string]any{"spec": spec}}
	desired.SetGroupVersionKind(ref.GVK)
	desired.SetName(ref.Name)
	desired.SetLabels(labels.Merge(dropLocalKeys(claim.GetLabels()), claimLabels(claim)))
	if annotations := labels.Merge(dropLocalKeys(claim.GetAnnotations()), argoOptions(claim, composite)); len(annotations) > 0 {
		desired.SetAnnotations(annotations)
	}
	return desired
}

// argoOptions returns the annotations that keep Argo CD from deleting the XR, or nil. The XR has the
// claim's tracking keys and no owner, so Argo CD 3.4 deletes it with the Application, bypassing the
// claim's Usages, and prunes it if it tracks by label.
//
// Dropping those keys would not suffice: the label's key is configurable, an apply does not remove a
// copy that Crossplane or a restore wrote, and pipelines may read them. Such a copy can outlive the
// claim's key, so the options are never withdrawn. Flux and Helm delete only objects that they applied.
func argoOptions(claim, composite *unstructured.Unstructured) labels.Set {
	stored := func(key string) string { return field[string](composite, "metadata", "annotations", key) }
	hasCopy := strings.HasSuffix(stored(gitops.ArgoTrackingID), "/"+claim.GetKind()+":"+claim.GetNamespace()+"/"+claim.GetName())
	if stored(gitops.ArgoSyncOptions) != gitops.ArgoKeep && !hasCopy && !gitops.UsesArgoCD(claim) {
		return nil
	}
	// Otherwise, an XR that is not pruned would leave the Application out of sync.
	return labels.Set{gitops.ArgoSyncOptions: gitops.ArgoKeep, gitops.ArgoCompareOptions: "IgnoreExtraneous"}
}

// isUnset reports whether a field is missing, or is a reference with an empty name, as templates
// render it. The XR controller fills in such a reference, which the claim must not erase again.
func isUnset(value any) bool {
	ref, _ := value.(map[string]any)
	return value == nil || ref["name"] == ""
}

// specOf returns a shallow copy of the spec. It is never nil.
func specOf(claim *unstructured.Unstructured) map[string]any {
	spec := map[string]any{}
	maps.Copy(spec, field[map[string]any](claim, "spec"))
	return spec
}

func claimLabels(claim *unstructured.Unstructured) map[string]string {
	return map[string]string{v1.LabelClaimName: claim.GetName(), v1.LabelClaimNamespace: claim.GetNamespace()}
}

// dropLocalKeys also drops Kubernetes' keys, by which deployment tools recognize their objects,
// and an empty composite label, which the XR controller fills in.
func dropLocalKeys(metadata map[string]string) map[string]string {
	maps.DeleteFunc(metadata, func(key, value string) bool {
		if key == v1.LabelComposite {
			return value == ""
		}
		prefix, _, _ := strings.Cut(key, "/")
		return strings.HasSuffix(prefix, "kubernetes.io") || strings.HasSuffix(prefix, "k8s.io") || slices.Contains(localKeys, key)
	})
	return metadata
}

// effectivePolicy returns the update policy that the XR has once the claim is applied to it.
func effectivePolicy(xrd *v1.CompositeResourceDefinition, claim, composite *unstructured.Unstructured) v1.UpdatePolicy {
	policy := field[string](claim, "spec", updatePolicy)
	if policy == "" && !appliedByClaim(composite, "spec", updatePolicy) {
		policy = field[string](composite, "spec", updatePolicy)
	}
	return cmp.Or(v1.UpdatePolicy(policy), ptr.Deref(xrd.Spec.DefaultCompositionUpdatePolicy, v1.UpdateAutomatic))
}

// appliedByClaim reports whether a claim applied a field at or below the path. composite may be nil.
func appliedByClaim(composite *unstructured.Unstructured, path ...string) bool {
	return composite != nil && slices.ContainsFunc(xr.ManagedFields(composite), func(e xr.ManagedFieldsEntry) bool {
		return e.Applied && e.Manager == v1.ClaimFieldManager && e.Owns(path...)
	})
}
