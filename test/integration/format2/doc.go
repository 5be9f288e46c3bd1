// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package format2 starts the operator on the objects that commit 824d585e stored. The recording in
// testdata/recorded never changes. See test/README.md.
package format2
