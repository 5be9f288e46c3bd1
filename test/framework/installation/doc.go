// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package installation installs the shipped manifests and function TLS certificates on a control
// plane, and runs the RBAC manager. It does not start the operator.
package installation
