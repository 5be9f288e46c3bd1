// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"testing"

	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"
)

func TestOnlyAListBeforeAWatchIsAReconnect(t *testing.T) {
	request := func(verb, resource, query string) auditv1.Event {
		return auditv1.Event{
			Verb: verb, Stage: auditv1.StageResponseStarted, RequestURI: "/" + resource + query, ObjectRef: &auditv1.ObjectReference{Resource: resource},
		}
	}
	var got usage
	got.count([]auditv1.Event{
		request("list", "configmaps", "?limit=1"), request("watch", "configmaps", ""), request("watch", "configmaps", ""),
		request("list", "secrets", "?limit=1"),
		request("list", "pods", "?limit=500"), request("watch", "pods", ""),
		request("list", "leases", "?limit=1"), request("watch", "leases", ""),
		request("patch", "configmaps", ""),
	})
	if want := (usage{requests: 4, writes: 1, reconnects: 1}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
