// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package pki creates self-signed CAs and issues, verifies and rotates certificates. Callers
// provide storage and the current time.
//
// Certificates and keys are PEM encoded. Keys are ECDSA P-256, unless Rotator.RSA is set.
package pki
