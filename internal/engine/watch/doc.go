// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package watch shares one informer per kind among subscribers. It starts an informer when a kind
// is first referenced, reports and retries failures per kind, replaces the informer when its CRD or
// WatchPolicy changes, and stops it when no subscriber references the kind.
//
// Manager.Record and Manager.Sweep share one lock, so a kind with a recorded reference is always
// watched. The documentation of package engine explains why no change is missed.
package watch
