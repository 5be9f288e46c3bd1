// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package usage tests Usages, their admission webhook and the example platform against an API server
// and the garbage collector.
package usage
