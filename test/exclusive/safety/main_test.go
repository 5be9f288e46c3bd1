// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build exclusive

package safety

import (
	"flag"
	"os"
	"testing"

	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
)

func TestMain(m *testing.M) {
	// The tests mostly wait, so by default more of them run at once than there are CPUs.
	if err := flag.Set("test.parallel", "12"); err != nil {
		panic(err)
	}
	os.Exit(framework.Main(m, framework.SharedOperatorOptions(buckettest.Install)))
}
