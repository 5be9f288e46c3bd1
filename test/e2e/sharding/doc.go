// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package sharding tests operator processes that divide the XRDs of one cluster among themselves.
package sharding
