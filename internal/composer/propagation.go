// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/kube/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/protect"
)

// deleteOptions returns the options for deleting a composed resource. The admission webhooks tell
// these requests from the operator's others by their foreground propagation or, failing that, by
// their grace period, which custom resources ignore.
func (s *scope) deleteOptions(obj *unstructured.Unstructured) metav1.DeleteOptions {
	options := *metav1.NewPreconditionDeleteOptions(string(obj.GetUID()))
	options.PropagationPolicy = new(metav1.DeletePropagationForeground)
	if s.needsDependents(obj) {
		options.PropagationPolicy, options.GracePeriodSeconds = new(metav1.DeletePropagationBackground), new(int64(0))
	}
	return options
}

// needsDependents reports whether the garbage collector must leave the object's dependents alone
// while its controller finalizes it. An XR with a deletion policy deletes them itself. A managed
// resource owns the ProviderConfigUsage that keeps its ProviderConfig.
func (s *scope) needsDependents(obj *unstructured.Unstructured) bool {
	x := xr.New(obj, false)
	switch policy := x.EffectiveDeletionPolicy(); {
	case policy == v1.DeletionPipeline:
		return true
	case protection.IsLabeled(obj) && !s.in.XR.IsDeleting():
		return false // A Usage denies the request, and forgetDeletionAttempt must recognize its record.
	case x.HasFinalizer(v1.FinalizerComposite), x.HasFinalizer(v1.FinalizerClaim):
		return policy == v1.DeletionForeground
	}
	return protect.IsManaged(obj)
}
