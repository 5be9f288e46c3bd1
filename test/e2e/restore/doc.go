// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package restore tests that the operator recognizes objects that a backup tool restored into a
// new control plane. See docs/operate/backup-restore.md.
package restore
