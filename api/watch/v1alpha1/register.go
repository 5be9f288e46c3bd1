// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// GroupVersion of the kinds in this package.
var GroupVersion = schema.GroupVersion{Group: "crosswatch.io", Version: "v1alpha1"}

// AddToScheme registers the kinds of this package.
func AddToScheme(s *runtime.Scheme) error {
	s.AddKnownTypes(GroupVersion, &DependencyWatchStatus{}, &DependencyWatchStatusList{}, &WatchPolicy{}, &WatchPolicyList{})
	s.AddKnownTypes(GroupVersion, &RolloutPolicy{}, &RolloutPolicyList{})
	s.AddKnownTypes(GroupVersion, &ProtectionPolicy{}, &ProtectionPolicyList{})
	metav1.AddToGroupVersion(s, GroupVersion)
	return nil
}
