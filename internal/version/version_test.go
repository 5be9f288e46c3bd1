// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package version

import "testing"

func TestVersionPrefersLinkerValue(t *testing.T) {
	if Get() == "" {
		t.Error("Get() is empty without a link-time version")
	}
	before := version
	defer func() { version = before }()
	version = "v1.2.3-4-gabcdef0"
	if got := Get(); got != version {
		t.Errorf("got %q, want %q", got, version)
	}
}
