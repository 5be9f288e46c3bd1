// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build sim

package differential

import (
	"os"
	"testing"

	"github.com/crosswatch-io/crosswatch/test/framework"
)

func TestMain(m *testing.M) { os.Exit(framework.MainForScenarios(m, nil)) }
