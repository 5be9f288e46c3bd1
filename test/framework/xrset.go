// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"fmt"
	"strconv"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// XRSet is all XRs of one kind in the test's namespace. It uses collection requests where possible.
type XRSet struct {
	Env    *Env
	Kind   schema.GroupVersionKind
	Prefix string
	Count  int
}

// CreateXRs creates XRs named "name-0", "name-1" and so on.
func (env *Env) CreateXRs(kind schema.GroupVersionKind, name string, count int, spec func(i int) map[string]any) *XRSet {
	env.T.Helper()
	c := &XRSet{Env: env, Kind: kind, Prefix: name, Count: count}
	env.T.Cleanup(c.Delete)
	env.Concurrently(count, func(i int) error {
		xr := c.XR(i)
		xr.Object["spec"] = env.xrSpec(kind, spec(i))
		return env.Client.Create(env.T.Context(), xr)
	})
	return c
}

// XR returns an object that identifies the XR with index i.
func (s *XRSet) XR(i int) *unstructured.Unstructured {
	return s.Env.Object(s.Kind, s.Prefix+"-"+strconv.Itoa(i))
}

// Eventually waits until ok is true for every XR. It waits for the last XR first, after which one
// list request usually suffices.
func (s *XRSet) Eventually(what string, ok func(*unstructured.Unstructured) (bool, string)) {
	s.Env.T.Helper()
	await := func(xr *unstructured.Unstructured) {
		s.Env.T.Helper()
		s.Env.Eventually(what+" of "+xr.GetName(), func() (bool, string) { return ok(s.Env.Get(xr)) })
	}
	await(s.XR(s.Count - 1))
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(s.Kind)
	s.Env.Must(s.Env.Client.List(s.Env.T.Context(), list, client.InNamespace(s.Env.Namespace)))
	if len(list.Items) != s.Count {
		s.Env.T.Fatalf("there are %d XRs, want %d", len(list.Items), s.Count)
	}
	for i := range list.Items {
		if done, _ := ok(&list.Items[i]); !done {
			await(&list.Items[i])
		}
	}
}

// WaitReady waits until every XR is Synced and Ready.
func (s *XRSet) WaitReady() {
	s.Env.T.Helper()
	s.Eventually("Synced and Ready", func(xr *unstructured.Unstructured) (bool, string) {
		synced, ready := FindCondition(xr, "Synced"), FindCondition(xr, "Ready")
		return synced["status"] == "True" && synced["reason"] == "ReconcileSuccess" &&
			ready["status"] == "True" && ready["reason"] == "Available", fmt.Sprint(synced, ready)
	})
}

// WaitValue waits until every XR has the value in status.value.
func (s *XRSet) WaitValue(value string) {
	s.Env.T.Helper()
	s.Eventually("status.value", func(xr *unstructured.Unstructured) (bool, string) {
		shown, _, _ := unstructured.NestedString(xr.Object, "status", "value")
		return shown == value, shown
	})
}

// Delete deletes the XRs and waits until they no longer exist.
func (s *XRSet) Delete() {
	s.Env.T.Helper()
	s.Env.DeleteAll(s.Kind)
	s.Env.Eventually("the XRs to be deleted", func() (bool, string) {
		left := &metav1.PartialObjectMetadataList{}
		left.SetGroupVersionKind(s.Kind)
		s.Env.Must(s.Env.Client.List(CleanupContext(s.Env.T), left, client.InNamespace(s.Env.Namespace), client.Limit(1)))
		return len(left.Items) == 0, fmt.Sprintf("%d and %v more", len(left.Items), left.RemainingItemCount)
	})
}
