// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package inspect streams function requests and responses to a file or Unix socket for debugging,
// as one JSON line per call.
//
// # Buffering
//
// Inspect never blocks. It adds the call to a queue that is bounded in length and bytes. A full
// queue drops its oldest calls, which are counted in a metric and marked in the stream. The
// goroutine running Start redacts, encodes and writes. Destination errors are retried and never
// stop the operator.
//
// # Redaction
//
// The function protocol uses bytes fields only for credentials and connection details, so all bytes
// fields are redacted. Secrets are redacted at any depth within an object. Errors and the messages
// of results and conditions are searched for secret values. Redaction works on a copy, because
// the encoded messages are shared with the pipeline.
package inspect
