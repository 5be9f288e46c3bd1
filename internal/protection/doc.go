// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package protection classifies composed resources by what their deletion would destroy. It combines
// a built-in list of kinds with ProtectionPolicies, and interprets the fields that crossplane-runtime
// gives every managed resource (MR).
//
// The package does no I/O and modifies no argument. It expects live objects, which have the
// defaults of their CRD.
package protection
