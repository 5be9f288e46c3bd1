// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package rbac implements the RBAC manager, which maintains the ClusterRoles of each XRD and
// ProviderRevision. Role names, labels and rules are those that Crossplane documents.
//
// These controllers need the escalate and bind verbs, so they run in a separate process under their
// own ServiceAccount. Its permissions are in config/rbac-manager and are not generated from markers.
package rbac
