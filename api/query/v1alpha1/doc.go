// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package v1alpha1 defines the wire format of query.crosswatch.io/v1alpha1, an aggregated API that
// the operator serves from memory. See docs/reference/query-api.md.
//
// Its resources work like SubjectAccessReview: a client posts a spec and receives a status, and
// nothing is stored.
//
// +kubebuilder:skip
package v1alpha1
