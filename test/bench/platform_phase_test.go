// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package main

import (
	"maps"
	"testing"

	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"
)

func TestRequestsAreCountedOnceWithoutLeasesAndWatches(t *testing.T) {
	t.Parallel()
	status := &auditv1.ObjectReference{Resource: "apps", Subresource: "status"}
	total, got := countRequests([]auditv1.Event{
		{Stage: auditv1.StageRequestReceived, Verb: "patch", ObjectRef: status},
		{Stage: auditv1.StageResponseComplete, Verb: "patch", ObjectRef: status},
		{Stage: auditv1.StageResponseComplete, Verb: "patch", ObjectRef: status, RequestURI: "/status?dryRun=All"},
		{Stage: auditv1.StageResponseComplete, Verb: "get"},
		{Stage: auditv1.StageResponseComplete, Verb: "watch", ObjectRef: &auditv1.ObjectReference{Resource: "apps"}},
		{Stage: auditv1.StageResponseComplete, Verb: "update", ObjectRef: &auditv1.ObjectReference{Resource: "leases"}},
	})
	if want := map[string]int{"patch apps/status": 1, "patch apps/status (dry run)": 1, "get non-resource": 1}; total != 3 || !maps.Equal(got, want) {
		t.Errorf("got %v requests, %v; want 3, %v", total, got, want)
	}
}
