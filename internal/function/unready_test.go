// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package function

import (
	"strings"
	"testing"
	"time"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework/fakefunction"
	"github.com/crosswatch-io/crosswatch/test/framework/nameserver"
)

func TestCallReportsMissingPodsInsteadOfDNS(t *testing.T) {
	nameserver.Start(t)
	const noPods = "it has no ready pods; see kubectl describe functionrevision f-1"
	healthy := commonv1.True(commonv1.TypeRuntimeHealthy, commonv1.ReasonHealthyPackageRevision)
	unhealthy := commonv1.False(commonv1.TypeRuntimeHealthy, commonv1.ReasonUnhealthyPackageRevision, "cannot pull image")
	for name, tc := range map[string]struct {
		endpoint string
		health   commonv1.Condition
		want     string
	}{
		"NeverReady":   {"", unhealthy, noPods},
		"NoRecords":    {"dns:///f.test:9443", unhealthy, noPods},
		"StaleAddress": {"dns:///127.0.0.1:1", unhealthy, noPods},
		"PodsAreReady": {"dns:///f.test:9443", healthy, messageNoAddresses},
	} {
		t.Run(name, func(t *testing.T) {
			i := fakefunction.NewInstalled()
			i.Revise("f", 1, tc.endpoint)
			i.Revisions["f-1"].Status.SetConditions(tc.health)
			c := connect(t, i, func(config *ConnectionsConfig) { config.ConnectTimeout = 200 * time.Millisecond })
			eventually(t, func() bool { // the first attempt can time out before the lookup fails
				_, err := c.Call(t.Context(), "f", request(t, &fnv1.RunFunctionRequest{}))
				return err != nil && strings.HasSuffix(err.Error(), tc.want)
			})
		})
	}
}
