// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1

import (
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
)

// AnnotationAllowErasure is set on an XRD by its author or an administrator. It is a comma-separated
// list of the paths, such as spec.users[*].role, whose stored values a schema change may erase.
const AnnotationAllowErasure = "crosswatch.io/allow-erasure"

// AllowedErasures returns the paths in an XRD's AnnotationAllowErasure.
func AllowedErasures(xrd metav1.Object) sets.Set[string] {
	paths := sets.New[string]()
	for path := range strings.SplitSeq(xrd.GetAnnotations()[AnnotationAllowErasure], ",") {
		paths.Insert(strings.TrimSpace(path))
	}
	return paths.Delete("")
}
