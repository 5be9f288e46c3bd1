// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package faults is a reverse proxy that injects network and API server failures.
//
// Call [Start] and give [Proxy.Config] to the client under test. The proxy forwards requests
// unchanged, including credentials, and supports HTTP/2 and streaming watches.
// [InProcess] returns a proxy that needs no network instead.
//   - [Proxy.Down] closes and refuses connections until [Proxy.Up].
//   - [Proxy.Silence] discards the data of open connections without closing them.
//   - [Proxy.Cut] terminates open watches.
//   - [Proxy.Freeze] keeps watches open but forwards nothing.
//   - [Proxy.Inject] delays, hangs or fails requests, or drops their responses.
//   - [Proxy.DelayAtRandom] delays all messages, to expose the races of a test.
//
// To simulate compaction, inject status 410 on [Continuing] and cut the open watches. Check
// [Injection.Hits] to verify that a fault took effect.
//
// Faults apply in injection order until one terminates the request. The seed determines the random
// sequence for probabilistic faults, but the order of requests depends on the client.
package faults
