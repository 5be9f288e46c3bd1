// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package chart renders the Helm chart without a cluster. It is a separate module so that the
// operator does not depend on Helm. TestHelm in test/e2e/cluster installs the chart.
package chart
