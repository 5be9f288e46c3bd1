// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preflight

import (
	"cmp"
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/plugin/migration/finding"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/xcrd"
)

const allowDeletion = v1alpha1.AnnotationAllowDeletion + "=true"

// workloadKinds are the protected kinds that have data only if what they deploy has.
var workloadKinds = []string{"Application", "ApplicationSet", "Kustomization", "HelmRelease", "Release", "VirtualMachine", "DataVolume"}

// inspectRefusals reports what the operator would refuse to do with a composed resource.
func (c *checker) inspectRefusals(u *unstructured.Unstructured, parent *composite) {
	// The built-in list needs nothing from the XR.
	isProtected := protection.NewRules(nil).LosesData(nil, u)
	if isProtected {
		c.reportProtectedData(parent, sets.New[*composite]())
	}
	kind := cmp.Or(stringAt(u.Object, "spec", "forProvider", "manifest", "kind"), u.GetKind())
	if isProtected && slices.Contains(workloadKinds, kind) {
		c.add(finding.Warning, checkProtection, describe(u),
			"These composed resources are protected, because they can delete volumes. If a pipeline omits one, its deletion waits for a confirmation.",
			"Exempt those that deploy no data with a ProtectionPolicy after the migration.")
	}
	if !protection.IsManaged(u) || protection.IsObserver(u) {
		return
	}
	if !isProtected && pipelineSetsExternalName(u) {
		c.add(finding.Info, checkProtection, describe(u),
			"A pipeline sets the external name of these managed resources. If it changes that name, the XR stops, because the old external resource would stay without a manager.",
			"To replace such a resource, change its resource name too, or exempt it with a ProtectionPolicy.")
	}
	if protection.Orphans(u) {
		c.reportKeptSecrets(u)
	}
}

func pipelineSetsExternalName(mr *unstructured.Unstructured) bool {
	return slices.ContainsFunc(xr.ManagedFields(mr), func(e xr.ManagedFieldsEntry) bool {
		return v1.IsOwner(e.Manager) && e.Owns("metadata", "annotations", v1.AnnotationExternalName)
	})
}

// reportKeptSecrets reports the XRs that compose a Secret which an orphaning managed resource names.
func (c *checker) reportKeptSecrets(mr *unstructured.Unstructured) {
	for _, secret := range protection.ManagedSecretUses(mr) {
		if composer := c.parents[objectKey{secretKind.GroupKind(), secret.NamespacedName}]; composer != nil {
			c.add(finding.Info, checkProtection, composer.object,
				"These XRs compose a Secret that an orphaning managed resource names. Crosswatch keeps that Secret when the XR is deleted.",
				"A new XR in the same namespace takes it back. For a cluster-scoped XR without a claim, annotate the XRD with "+
					v1.AnnotationApproveRestore+".")
		}
	}
}

// reportProtectedData reports an XR that has protected data, and the XRs and claims above it.
func (c *checker) reportProtectedData(x *composite, seen sets.Set[*composite]) {
	if x == nil || seen.Has(x) {
		return
	}
	seen.Insert(x)
	if !x.confirmed {
		for _, object := range []string{x.object, x.claim} {
			c.add(finding.Warning, checkProtection, object,
				"These XRs and claims have protected data, so Crosswatch denies their deletion, and that of their namespaces, until it is confirmed. "+
					"It also denies a controller that deletes them, such as a GitOps tool.",
				"Annotate those that automation must delete with "+allowDeletion+". For preview environments, "+
					`apply a ProtectionPolicy with "exempt: [{namespaces: [preview-*]}]" after the migration.`)
		}
		c.reportOwners(x.object, x.key, x.owners)
		if x.claim != "" {
			c.protectedClaims.Insert(x.claimKey)
		}
	}
	c.reportProtectedData(c.parents[x.key], seen)
	c.reportProtectedData(c.parents[x.claimKey], seen)
}

// inspectProtectedClaims lists only the kinds of claims that have protected data.
func (c *checker) inspectProtectedClaims(ctx context.Context) {
	for _, d := range c.definitions {
		for _, k := range xcrd.KindsOf(d) {
			kind := k.GroupVersionKind()
			if !slices.ContainsFunc(c.protectedClaims.UnsortedList(), func(key objectKey) bool { return key.GroupKind == kind.GroupKind() }) {
				continue
			}
			c.list(ctx, kind, "", func(claim *unstructured.Unstructured) {
				if key := (objectKey{kind.GroupKind(), client.ObjectKeyFromObject(claim)}); c.protectedClaims.Has(key) {
					c.reportOwners(describe(claim), key, claim.GetOwnerReferences())
				}
			})
		}
	}
}

func (c *checker) reportOwners(object string, key objectKey, owners []metav1.OwnerReference) {
	if len(owners) > 0 && c.parents[key] == nil {
		c.add(finding.Warning, checkProtection, object,
			"These XRs and claims have protected data, and an owner that is not an XR. The garbage collector cannot delete them with that owner, "+
				"whose foreground deletion then waits.",
			"If they must go with their owners, annotate them with "+allowDeletion+".")
	}
}
