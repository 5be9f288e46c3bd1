// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package claim has the tests of claims that restart the operator or need other options.
package claim
