// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// AnnotationReconcileMode on an XRD has one valid value, ReconcileModeParallel.
const AnnotationReconcileMode = "crosswatch.io/reconcile-mode"

// ReconcileModeParallel lets XRs write the objects that they select without taking turns.
const ReconcileModeParallel = "Parallel"

// TakesTurns reports whether the XRD's XRs allocate one at a time, which is the default.
func (d *CompositeResourceDefinition) TakesTurns() bool {
	return d.Annotations[AnnotationReconcileMode] != ReconcileModeParallel
}

// TenantOf returns the namespace whose share of workers and function calls an object uses: its own,
// or else that of its claim. It is empty for a cluster-scoped object without a claim.
func TenantOf(obj metav1.Object) string {
	if namespace := obj.GetNamespace(); namespace != "" {
		return namespace
	}
	return obj.GetLabels()[LabelClaimNamespace]
}
