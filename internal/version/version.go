// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package version reports the version of the operator and the kubectl plugin.
package version

import (
	"cmp"
	"runtime/debug"
)

// version is set with -ldflags; see the Makefile.
var version string

// Get returns the version set at link time, falling back to the module version.
func Get() string {
	return cmp.Or(version, moduleVersion(), "unknown")
}

func moduleVersion() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return ""
	}
	return info.Main.Version
}
