// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package query serves query.crosswatch.io, an aggregated API that answers questions about the
// leader's in-memory state. Every replica runs a Server. It authenticates a request, and then
// either calls an Endpoint or forwards the request to the Leader.
//
// With several shards, a query about one XR is forwarded to that XR's shard. For any other query,
// the leader that receives it looks up the dependents on the other shards and merges them.
//
// The package uses the delegating authenticator and authorizer of k8s.io/apiserver, but not its
// generic server, because there is no storage, admission or conversion.
//
// Any authenticated user can call the endpoints, which only read. An endpoint must not let objects
// that the Caller cannot read influence its response, including counts, continue tokens and errors.
package query
