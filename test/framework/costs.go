// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"path"
	"slices"
	"strconv"
	"time"

	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"

	watchv1alpha1 "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
)

// RecordRequests settles, and returns a function that lists the operator's requests in the test's
// namespace from then on, as sorted "verb resource/subresource" strings. It omits watches, and all
// reads unless the default store mode is Full.
//
// Kubernetes events are sent asynchronously, so they count by the time at which they occurred. To
// expect one, wait for it.
func (env *Env) RecordRequests() func() []string {
	env.T.Helper()
	env.Settle()
	since := time.Now()
	log, err := env.Cluster.AuditLog.FromNow()
	env.Must(err)
	return func() (requests []string) {
		env.T.Helper()
		entries, err := log.Entries(env.isRecorded, env.Namespace, OperatorUser)
		env.Must(err)
		for _, entry := range entries {
			requests = append(requests, entry.Verb+" "+path.Join(entry.ObjectRef.Resource, entry.ObjectRef.Subresource))
		}
		for _, event := range env.Events() {
			if event.EventTime.After(since) {
				requests = append(requests, "create events")
			}
		}
		slices.Sort(requests)
		return requests
	}
}

func (env *Env) isRecorded(entry *auditv1.Event) bool {
	if !IsOperatorRequest(entry) || entry.ObjectRef == nil || entry.ObjectRef.Namespace != env.Namespace {
		return false
	}
	switch entry.Verb {
	case "watch":
		return false
	case "get", "list":
		return DefaultStoreMode() == watchv1alpha1.StoreFull
	case "create":
		return entry.ObjectRef.Resource != "events"
	}
	return true
}

// RequestsDuring returns the requests that do causes, in the format of RecordRequests.
func (env *Env) RequestsDuring(do func()) []string {
	env.T.Helper()
	requests := env.RecordRequests()
	do()
	env.Settle()
	return requests()
}

// SettledCalls settles, and returns the function's total number of calls.
func (env *Env) SettledCalls(server *functions.Server) int {
	env.T.Helper()
	env.Settle()
	return server.TotalCalls()
}

// WaitMoreCalls waits until the function has been called n more times.
func (env *Env) WaitMoreCalls(server *functions.Server, n int) {
	env.T.Helper()
	before := server.TotalCalls()
	env.Eventually("more function calls", func() (bool, string) {
		got := server.TotalCalls() - before
		return got >= n, strconv.Itoa(got)
	})
}
