// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package outage tests that the operator recovers from API server failures without a restart or a
// missed change, and reports its health accurately in the meantime.
//
// Most tests share one operator behind a fault-injecting proxy. Tests bypass the proxy to modify
// objects. Each XR must then converge without a resync or poll. Set SOAK to also run the long
// variants.
//
// The restore tests copy objects into a new control plane, as a backup tool does. See
// docs/operate/backup-restore.md.
package outage
