// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package operation tests Operations, CronOperations and WatchOperations.
package operation
