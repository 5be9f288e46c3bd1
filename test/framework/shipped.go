// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"time"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// SDKTTL is the TTL that real functions return, unless they set another.
const SDKTTL = time.Minute

// AsShipped gives a scenario the timers of a real installation, and returns env. The functions that env
// serves from now on return SDKTTL, and a simulated operator restarts with the shipped options. The
// operator of a real server has those already. These timers can hide a missed event.
func (env *Env) AsShipped() *Env {
	env.sdkTTL = true
	if env.Cluster.IsSimulated() {
		env.Cluster.Operator.Configure(func(o *app.Options) {
			*o = app.NewOptions()
			env.Cluster.simulation.adapt(o)
		})
	}
	return env
}

func withSDKTTL(handler functions.Handler) functions.Handler {
	return func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp, err := handler(req)
		if err == nil {
			respond.TTL(rsp, SDKTTL)
		}
		return rsp, err
	}
}
