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

// AnnotationPackagedErasure is set on an XRD by the package manager. It has the paths of
// AnnotationAllowErasure that come from the package, which its next version does not inherit.
const AnnotationPackagedErasure = "crosswatch.io/packaged-erasure"

// AllowedErasures returns the paths in an XRD's AnnotationAllowErasure.
func AllowedErasures(xrd metav1.Object) sets.Set[string] {
	return splitPaths(xrd.GetAnnotations()[AnnotationAllowErasure])
}

// PackagedErasures returns the paths in an XRD's AnnotationPackagedErasure.
func PackagedErasures(xrd metav1.Object) sets.Set[string] {
	return splitPaths(xrd.GetAnnotations()[AnnotationPackagedErasure])
}

func splitPaths(list string) sets.Set[string] {
	paths := sets.New[string]()
	for path := range strings.SplitSeq(list, ",") {
		paths.Insert(strings.TrimSpace(path))
	}
	return paths.Delete("")
}
