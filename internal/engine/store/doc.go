// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package store caches the objects of one kind for all XRs that compose or require it.
//
// An Informer holds each object as an Entry: compressed CBOR, and the few fields that indexes and
// scans need. Objects are serialized one at a time as they arrive, and decoded for each read or
// event. Code that visits a whole kind must use entries or Summaries instead of decoding it.
//
// The store is updated before the corresponding event is delivered, so a caller that subscribes to
// events before reading misses no change.
package store
