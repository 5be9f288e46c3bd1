// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xr

import v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"

// HasEmptyCompositionRef reports whether compositionRef is present with an empty name.
func (x XR) HasEmptyCompositionRef() bool {
	return nestedValue(x.Object, x.machinery("compositionRef", "name")...) == ""
}

// HasEmptyRevisionRef reports whether compositionRevisionRef is present with an empty name.
func (x XR) HasEmptyRevisionRef() bool {
	return nestedValue(x.Object, x.machinery("compositionRevisionRef", "name")...) == ""
}

// IsReselected reports whether the XR has v1.AnnotationReselected.
func (x XR) IsReselected() bool { return x.annotation(v1.AnnotationReselected) != "" }
