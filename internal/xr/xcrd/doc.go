// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package xcrd generates the CustomResourceDefinition (CRD) that a CompositeResourceDefinition
// (XRD) defines. Its functions perform no I/O and do not modify their arguments.
package xcrd
