// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package runtime installs and runs Functions. It has four controllers:
//
//   - connectionReconciler closes a function's connection when the Function or one of its revisions
//     changes, so that the next call dials the current endpoint without backoff. Package composite
//     enqueues the affected XRs.
//   - installer creates a FunctionRevision for each Function's image, activates and prunes
//     revisions, and points the Service named after the Function at the serving revision.
//   - runtimeReconciler creates the ServiceAccount, Service, certificate and Deployment of each
//     active revision, and publishes its endpoint once a pod is available.
//   - caReconciler maintains the CA and the operator's client certificate.
//
// The last three are disabled if the function runtime is external.
//
// Upgrades do not fail calls. The old revision stays active until the new one has an endpoint, and
// then keeps its Deployment for DrainPeriod, which is longer than the call timeout.
package runtime
