// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package runtime runs Providers and Functions. It has three kinds of controller:
//
//   - runtimeReconciler creates the certificates, Services, ServiceAccount and Deployment of each
//     active revision, and reports RuntimeHealthy, RuntimeActive and a function's endpoint.
//   - caReconciler maintains the CA and the operator's client certificate.
//   - connectionReconciler closes a function's connection when the Function or one of its revisions
//     changes, so that the next call dials the current endpoint without backoff. It is the only one
//     that runs in every shard.
//
// Function upgrades do not fail calls. The old revision stays active until the new one has an
// endpoint, and then keeps its Deployment for function.DrainPeriod. Only a call that outlasts it
// is lost, and is retried.
package runtime
