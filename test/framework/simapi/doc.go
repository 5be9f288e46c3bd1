// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package simapi is a Kubernetes API server in memory, for tests that run in a testing/synctest bubble.
// Clients reach it through an http.RoundTripper, so they need no network. Unit tests use NewClient.
//
// It serves discovery, CRDs, watches, all patch types, dry runs, finalizers and garbage collection. The
// API server's own libraries manage fields, and prune, default and validate custom resources. Each request
// and watch event takes a random time, so that the seed selects an interleaving.
//
// It has no authorization and no conversion webhooks, and only deletions pass admission. It validates
// only the metadata of built-in kinds, and sets few of their defaults.
package simapi
