// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"github.com/crosswatch-io/crosswatch/controllers/operation"
	"github.com/crosswatch-io/crosswatch/internal/function"
)

// functionConnections holds separate pools for XRs and Operations. An Operation's call may take
// minutes, which must not throttle the XRs that use the same function.
type functionConnections struct {
	composites, operations *function.Connections
}

func newFunctionConnections(config function.ConnectionsConfig) (functionConnections, error) {
	composites, err := function.NewConnections(config)
	if err != nil {
		return functionConnections{}, err
	}
	config.CallTimeout = operation.AttemptTimeout
	operations, err := function.NewConnections(config)
	return functionConnections{composites: composites, operations: operations}, err
}

func (c functionConnections) Forget(name string) {
	c.composites.Forget(name)
	c.operations.Forget(name)
}

func (c functionConnections) Remove(name string) {
	c.composites.Remove(name)
	c.operations.Remove(name)
}

func (c functionConnections) Close() {
	c.composites.Close()
	c.operations.Close()
}
