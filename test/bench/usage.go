// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"strings"
	"time"

	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"
)

// usage is a subject's resource consumption over an interval.
type usage struct {
	requests int // excluding background requests
	writes   int // subset of requests
	calls    int // function calls
	cpu      time.Duration
	// reconnects is the subset of requests that checked for an etcd restore before a watch reconnected.
	reconnects int
}

func (u usage) plus(more usage) usage {
	return usage{u.requests + more.requests, u.writes + more.writes, u.calls + more.calls, u.cpu + more.cpu, u.reconnects + more.reconnects}
}

// measureUsage returns the subject's usage while action runs.
func (env *environment) measureUsage(s *subject, p *process, action func() error) (usage, error) {
	log, err := env.audit.FromNow()
	if err != nil {
		return usage{}, err
	}
	before, err := p.cpu()
	if err != nil {
		return usage{}, err
	}
	env.function.Reset()
	if err := action(); err != nil {
		return usage{}, err
	}
	after, err := p.cpu()
	if err != nil {
		return usage{}, err
	}
	used := usage{calls: env.function.TotalCalls(), cpu: after - before}
	entries, err := log.Entries(func(entry *auditv1.Event) bool { return strings.HasPrefix(entry.UserAgent, s.agent) }, s.agent)
	used.count(entries)
	return used, err
}

// count adds the requests in the audit entries. A list of one object counts as a reconnect only if
// the same client's next request for that resource starts a watch.
func (u *usage) count(entries []auditv1.Event) {
	listedOne := map[string]bool{} // by user agent and resource
	for i := range entries {
		entry := &entries[i]
		if entry.ObjectRef == nil {
			continue
		}
		key := entry.UserAgent + " " + entry.ObjectRef.APIGroup + "/" + entry.ObjectRef.Resource
		if entry.Verb == "watch" && entry.Stage == auditv1.StageResponseStarted && listedOne[key] {
			u.reconnects++
			delete(listedOne, key)
		}
		if isBackground(entry) {
			continue
		}
		listedOne[key] = entry.Verb == "list" && strings.HasSuffix(entry.RequestURI, "limit=1")
		u.requests++
		if isWrite(entry) {
			u.writes++
		}
	}
}

// isWrite reports whether a request is mutating. Reviews do not count.
func isWrite(entry *auditv1.Event) bool {
	return entry.Verb != "get" && entry.Verb != "list" && !strings.HasSuffix(entry.ObjectRef.Resource, "reviews")
}

// isBackground matches watches, leader election and status publishing.
func isBackground(entry *auditv1.Event) bool {
	if entry.Verb == "watch" {
		return true
	}
	switch entry.ObjectRef.Resource {
	case "leases", "dependencywatchstatuses":
		return true
	}
	return false
}

// waitIdle waits until function calls stop, and returns the time of the last call.
func (env *environment) waitIdle(ctx context.Context) (last time.Time, err error) {
	const quiet = time.Second
	calls, last := env.function.TotalCalls(), time.Now()
	err = eventually(ctx, "function calls to stop", func() (bool, error) {
		if now := env.function.TotalCalls(); now != calls {
			calls, last = now, time.Now()
		}
		return time.Since(last) > quiet, nil
	})
	env.lastCall = last
	return last, err
}
