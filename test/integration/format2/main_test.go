// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package format2

import (
	"os"
	"testing"

	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/storedtest"
)

const recording = "testdata/recorded"

func TestMain(m *testing.M) {
	os.Exit(framework.Main(m, storedtest.Options()))
}
