// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package render compares the render command with a running operator. It cannot share the plugin
// suite, because a process can run only one operator at a time.
package render
