// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// AnnotationReconcileMode on an XRD is ReconcileModeParallel, the default, or ReconcileModeSerial.
const AnnotationReconcileMode = "crosswatch.io/reconcile-mode"

const (
	// ReconcileModeParallel reconciles XRs concurrently, from caches.
	ReconcileModeParallel = "Parallel"
	// ReconcileModeSerial reconciles one XR at a time. Each reads the writes of those before it.
	ReconcileModeSerial = "Serial"
)

// IsSerial reports whether the XRD's XRs are reconciled serially. An invalid mode that bypassed
// admission counts as serial, which is slower but never less correct.
func (d *CompositeResourceDefinition) IsSerial() bool {
	mode, ok := d.Annotations[AnnotationReconcileMode]
	return ok && mode != ReconcileModeParallel
}

// TenantOf returns the namespace whose share of workers and function calls an object uses: its own,
// or else that of its claim. It is empty for a cluster-scoped object without a claim.
func TenantOf(obj metav1.Object) string {
	if namespace := obj.GetNamespace(); namespace != "" {
		return namespace
	}
	return obj.GetLabels()[LabelClaimNamespace]
}
