// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package identity gives the resources that a pipeline desires their identity: it decides under which resource
// name the pipeline observes each object (Naming), converts the pipeline's output to objects that the XR
// owns (Draft), and pairs those with the existing ones (Match). It performs no I/O.
package identity
