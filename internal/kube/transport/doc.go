// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package transport wraps the HTTP transport of API clients, to count requests, to track the API
// server's health and to reject unsafe writes.
package transport
