// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package differential tests that the operator's optimizations are not observable.
//
// Each random seed has two namespaces on one API server. The operator reconciles the XR in one.
// The XR in the other is reconciled by a reference engine that shares no logic with the operator:
// it reads from the API server, never caches a response, never seeds a request and always applies.
// The test performs the same edits, drift and deletions in both namespaces. After every operation
// and every restart of the operator, both must hold the same objects.
//
// The seeds of a run share one operator, and the first one selects its faults. To repeat only the
// operations of one seed:
//
//	SEED=7 SEEDS=1 go test ./test/sim/differential
package differential
