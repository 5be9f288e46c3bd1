// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package migration

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/yaml"
)

// The fake client filters cluster-scoped objects by namespace too.
const unreconciledPlatform = `
- apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata: {namespace: crossplane-system, name: apps.example.org}
  spec: {group: example.org, names: {kind: App}, versions: [{name: v1, served: true}]}
  status: {acceptedNames: {categories: [composite]}}
- apiVersion: apiextensions.crossplane.io/v2
  kind: CompositeResourceDefinition
  metadata: {namespace: crossplane-system, name: apps.example.org, uid: xrd}
  spec: {group: example.org, names: {kind: App}}
- {apiVersion: crosswatch.io/v1alpha1, kind: DependencyWatchStatus, metadata: {name: cluster}}
- {apiVersion: example.org/v1, kind: App, metadata: {name: books, uid: xr}}`

var engineStart = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

func warningEvent(uid types.UID, message string, afterStart time.Duration) client.Object {
	return &corev1.Event{
		ObjectMeta:     metav1.ObjectMeta{Namespace: home, Name: message},
		InvolvedObject: corev1.ObjectReference{UID: uid},
		Type:           corev1.EventTypeWarning, Message: message, LastTimestamp: metav1.NewTime(engineStart.Add(afterStart)),
	}
}

func stalledMigration(t *testing.T, events []client.Object) *migration {
	t.Helper()
	var objects []*unstructured.Unstructured
	if err := yaml.Unmarshal([]byte(unreconciledPlatform), &objects); err != nil {
		t.Fatal(err)
	}
	scheme := runtime.NewScheme()
	if err := clientgoscheme.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	core := crossplaneIn(home, 1)
	core.SetCreationTimestamp(metav1.NewTime(engineStart))
	api := fake.NewClientBuilder().WithScheme(scheme).WithObjects(core).WithObjects(events...).
		WithIndex(&corev1.Event{}, "involvedObject.uid", func(o client.Object) []string {
			return []string{string(o.(*corev1.Event).InvolvedObject.UID)}
		})
	for _, o := range objects {
		api.WithObjects(o)
	}
	return &migration{
		api: api.Build(), namespace: home, to: engine{name: crossplane},
		record: record{Inventory: inventory{"App.example.org books": {"UID": "xr", "Synced": "True"}}},
	}
}

func TestWaitingStepNamesTheCauseAndHowToResume(t *testing.T) {
	t.Parallel()
	for name, step := range map[string]func(*rollback, context.Context) error{
		"takeover": (*rollback).awaitConverged, "rollback": (*rollback).awaitResponsive, "comparison": (*rollback).compare,
	} {
		for want, events := range map[string][]client.Object{
			`"invalid"`:        {warningEvent("xr", "invalid", time.Minute), warningEvent("xr", "unreachable", 0), warningEvent("xrd", "other", time.Hour)},
			`"unserved"`:       {warningEvent("xrd", "unserved", 0)},
			"No warning event": {warningEvent("xr", "outdated", -time.Minute)},
		} {
			synctest.Test(t, func(t *testing.T) {
				var out strings.Builder
				m := stalledMigration(t, events)
				m.Out = &out
				ctx, cancel := context.WithTimeout(t.Context(), progressInterval+5*pollInterval)
				defer cancel()
				if err := step(&rollback{migration: m}, ctx); err == nil || !strings.Contains(err.Error(), want) {
					t.Errorf("%s: got the error %v, want one with %s", name, err, want)
				}
				for _, part := range []string{want, "deployment/crossplane", "run it again"} {
					if !strings.Contains(out.String(), part) {
						t.Errorf("%s: the output lacks %s:\n%s", name, part, &out)
					}
				}
			})
		}
	}
}
