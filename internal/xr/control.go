// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xr

import (
	"time"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
)

// Paused reports whether reconciliation is paused by annotation. A pause by a hold ends with the
// XR's deletion.
func (x XR) Paused() bool {
	pauseEnded := x.IsDeleting() && IsPausedByHold(x.Unstructured)
	return x.annotation(v1.AnnotationPaused) == "true" && !pauseEnded
}

// ReconcileRequestedAt returns the token in the reconcile-requested-at annotation, or "".
func (x XR) ReconcileRequestedAt() string {
	return x.annotation(v1.AnnotationReconcileRequestedAt)
}

// LastHandledReconcileAt returns the token of the last handled reconcile request, or "".
func (x XR) LastHandledReconcileAt() string {
	return nestedString(x.Object, "status", "lastHandledReconcileAt")
}

// PollInterval returns the poll-interval annotation, and false unless it is a positive duration.
func (x XR) PollInterval() (time.Duration, bool) {
	interval, err := time.ParseDuration(x.annotation(v1.AnnotationPollInterval))
	if err != nil || interval <= 0 {
		return 0, false
	}
	return interval, true
}

// CompositeLabel returns the crossplane.io/composite label value for composed resources: the XR's
// own label, or its name if the label is unset.
func (x XR) CompositeLabel() string {
	if root := nestedString(x.Object, "metadata", "labels", v1.LabelComposite); root != "" {
		return root
	}
	return x.GetName()
}

func (x XR) annotation(key string) string {
	return nestedString(x.Object, "metadata", "annotations", key)
}
