// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package differential

import (
	"os"
	"testing"

	"github.com/crosswatch-io/crosswatch/test/framework"
)

func TestMain(m *testing.M) { os.Exit(framework.MainForScenarios(m, nil)) }
