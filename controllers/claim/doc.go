// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package claim reconciles claims. A claim is a namespaced proxy for one LegacyCluster XR: its spec
// is applied to the XR, and the XR's status and connection Secret are copied back.
//
// Three rules make a binding safe:
//
//   - The XR's name is stored in the claim before the XR is created, and the XR is created with its
//     claimRef. A crash therefore never duplicates or leaks an XR.
//   - A tenant controls the claim's resourceRef, so only the XR's claimRef grants access. Every
//     write to an XR or a Secret is conditional on the resource version that was checked.
//   - A claim that has an XR never creates or binds another, whatever its resourceRef says.
package claim
