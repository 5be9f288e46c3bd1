// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package certmanager pins cert-manager's API types, from which test/e2e/install generates the CRDs
// that config/overlays/cert-manager needs.
//
// It is a separate module so that the operator does not depend on cert-manager.
package certmanager

import (
	_ "github.com/cert-manager/cert-manager/pkg/apis/certmanager/v1" // keeps the module in go.mod
)
