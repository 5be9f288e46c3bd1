// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package replicas tests several operator processes on one cluster: leader failover, and shards
// that divide the XRDs among themselves.
package replicas
