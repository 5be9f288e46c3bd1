// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package admission tests the admission webhooks with kubectl, a real API server, and an operator
// that has the default RBAC permissions.
package admission
