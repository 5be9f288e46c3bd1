// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package docs checks that the documentation matches the code.
package docs
