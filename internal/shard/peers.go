// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package shard

import (
	"context"
	"sync"
	"time"
)

// Peers calls the leaders of the other shards during one query. It is safe for concurrent use.
type Peers interface {
	// Topology returns the topology at the start of the query.
	Topology() Topology
	// Call sends a request as JSON and decodes the response. If that fails, it returns false, and
	// the query's result names the shard as missing.
	Call(ctx context.Context, shard Name, method string, request, response any) bool
}

// Broadcast calls all other shards concurrently, and returns the responses that arrive within the
// timeout, by shard.
func Broadcast[Response any](ctx context.Context, peers Peers, timeout time.Duration, method string, request any) map[Name]Response {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var calls sync.WaitGroup
	var mu sync.Mutex // guards responses
	responses := map[Name]Response{}
	for _, name := range peers.Topology().Others() {
		calls.Go(func() {
			var response Response
			if peers.Call(ctx, name, method, request, &response) {
				mu.Lock()
				defer mu.Unlock()
				responses[name] = response
			}
		})
	}
	calls.Wait()
	return responses
}
