// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"fmt"

	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/crosswatch-io/crosswatch/internal/function"
	"github.com/crosswatch-io/crosswatch/internal/function/inspect"
)

// addInspector adds the function call inspector to the manager. It returns nil if --inspect is
// unset.
func addInspector(mgr ctrl.Manager, o Options) (function.Inspector, error) {
	if o.Inspect == "" {
		return nil, nil
	}
	to, err := inspect.ParseDestination(o.Inspect)
	if err != nil {
		return nil, err
	}
	stream := inspect.NewStream(to, o.Metrics.inspect, mgr.GetLogger().WithName("inspect"))
	if err := mgr.Add(stream); err != nil {
		return nil, fmt.Errorf("cannot set up the function inspector: %w", err)
	}
	return stream, nil
}
