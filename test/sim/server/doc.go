// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package server tests the behavior of the API server that scenarios rely on. With SERVER=real, the same
// assertions show that the simulated server agrees with Kubernetes.
package server
