// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package dependencies tests that the operator misses no change of an object that an XR composes or
// requires, however the change coincides with a reconcile, a crash or a relist.
package dependencies
