// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package operation has the tests of Operations, CronOperations and WatchOperations that restart the
// operator, change its options or call a reconciler with a fake clock.
package operation
