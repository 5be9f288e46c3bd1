// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runtime

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	extv1alpha1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1alpha1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
)

// +kubebuilder:rbac:groups=apiextensions.crossplane.io,resources=managedresourcedefinitions,verbs=list;watch,roleName=crosswatch-package-manager

// awaitsActivation reports whether the revision is a safe-start provider that has never run and has
// only inactive ManagedResourceDefinitions. It finds them through status.objectRefs, because a cache
// that lags would make a provider appear to have none.
func awaitsActivation(ctx context.Context, reader client.Reader, revision pkgv1.Revision) (bool, error) {
	status := revision.CommonStatus()
	if !pkgv1.HasCapability(status.Capabilities, pkgv1.CapabilitySafeStart) || hasRun(status) {
		return false, nil
	}
	awaits := false
	for _, ref := range status.ObjectRefs {
		if ref.Kind != extv1alpha1.ManagedResourceDefinitionKind {
			continue
		}
		mrd := &extv1alpha1.ManagedResourceDefinition{}
		if err := reader.Get(ctx, client.ObjectKey{Name: ref.Name}, mrd, client.UnsafeDisableDeepCopy); client.IgnoreNotFound(err) != nil {
			return false, fmt.Errorf("cannot get ManagedResourceDefinition %q: %w", ref.Name, err)
		}
		if mrd.IsActive() {
			return false, nil
		}
		awaits = true
	}
	return awaits, nil
}

// hasRun reports whether the revision was ever scaled up. Crossplane 2.3 runs every provider and
// does not set RuntimeActive.
func hasRun(status *pkgv1.RevisionStatus) bool {
	if c := status.GetCondition(commonv1.TypeRuntimeActive); c.Reason != "" {
		return c.Status == corev1.ConditionTrue
	}
	return status.GetCondition(commonv1.TypeRuntimeHealthy).Status == corev1.ConditionTrue
}
