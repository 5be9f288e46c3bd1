// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package enginetest runs the watch engine with a test reconciler in place of the operator. It
// works with a real API server, and with package simapi in a testing/synctest bubble.
package enginetest
