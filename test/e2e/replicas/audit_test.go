// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package replicas

import (
	"net/http"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"
	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"

	"github.com/crosswatch-io/crosswatch/internal/kube/shard"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

func senderOf(request auditv1.Event) shard.Name {
	if name, ok := strings.CutPrefix(request.UserAgent, "crosswatch/shard-"); ok {
		return shard.Name(name)
	}
	return shard.Default
}

// requestsFor returns the shards' requests for the resources, in the order of their arrival.
func (env *testEnv) requestsFor(resources ...string) []auditv1.Event {
	env.T.Helper()
	requests, err := env.AuditLog.Entries(func(e *auditv1.Event) bool {
		return framework.IsOperatorRequest(e) && e.ObjectRef != nil && slices.Contains(resources, e.ObjectRef.Resource)
	}, framework.OperatorUser)
	env.Must(err)
	slices.SortFunc(requests, func(a, b auditv1.Event) int {
		return a.RequestReceivedTimestamp.Compare(b.RequestReceivedTimestamp.Time)
	})
	return requests
}

// writesTo includes the writes that the API server rejected.
func (env *testEnv) writesTo(resources ...string) []auditv1.Event {
	env.T.Helper()
	return slices.DeleteFunc(env.requestsFor(resources...), func(e auditv1.Event) bool {
		return slices.Contains([]string{"get", "list", "watch"}, e.Verb)
	})
}

// expectWriters checks that the shards wrote the resources strictly one after another.
func (env *testEnv) expectWriters(resources []string, want ...shard.Name) {
	env.T.Helper()
	writes := env.writesTo(resources...)
	var got []shard.Name
	for _, write := range writes {
		got = append(got, senderOf(write))
	}
	if got = slices.Compact(got); !slices.Equal(got, want) {
		env.T.Errorf("%v were written by shards %v in turn, want %v", resources, got, want)
	}
	env.T.Logf("%d writes to %v by shards %v in turn", len(writes), resources, got)
}

// expectReleaseLast checks that a shard's last write was the release of an XRD.
func (env *testEnv) expectReleaseLast(name shard.Name, resources []string) {
	env.T.Helper()
	writes := slices.DeleteFunc(env.writesTo(append([]string{"compositeresourcedefinitions"}, resources...)...), func(e auditv1.Event) bool {
		return senderOf(e) != name || e.ObjectRef.Namespace == "" && e.ResponseStatus.Code != http.StatusOK
	})
	if last := writes[len(writes)-1].ObjectRef; last.Resource != "compositeresourcedefinitions" || last.Subresource != "status" {
		env.T.Errorf("the last write of shard %s was to %+v, want the status of the XRD", name, last)
	}
}

// waitWatches waits until the API server has exactly the wanted open watches, as "shard/resource".
func (env *testEnv) waitWatches(resources []string, want ...string) {
	env.T.Helper()
	env.Eventually("the watches "+strings.Join(want, " "), func() (bool, string) {
		open := map[string]int{}
		for _, e := range env.requestsFor(resources...) {
			if e.Verb == "watch" {
				open[string(senderOf(e))+"/"+e.ObjectRef.Resource] += map[auditv1.Stage]int{auditv1.StageResponseStarted: 1, auditv1.StageResponseComplete: -1}[e.Stage]
			}
		}
		got := sets.New[string]()
		for watch, count := range open {
			if count > 0 {
				got.Insert(watch)
			}
		}
		return got.Equal(sets.New(want...)), strings.Join(sets.List(got), " ")
	})
}
