// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package apply sends server-side apply requests and skips those that would change nothing. It
// also migrates managed fields from Crossplane and from backup tools.
package apply
