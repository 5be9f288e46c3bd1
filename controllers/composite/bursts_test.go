// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"errors"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/burst"
)

func TestClassifyChanges(t *testing.T) {
	const (
		managed  = "spec: {forProvider: {}}\n"
		creating = "status: {conditions: [{type: Ready, status: 'False'}]}\n"
		ready    = "status: {conditions: [{type: Ready, status: 'True'}]}\n"
		failing  = "status: {conditions: [{type: Synced, status: 'False'}]}\n"
		withID   = "status: {id: a, conditions: [{type: Ready, status: 'False'}]}\n"
		named    = "metadata: {annotations: {crossplane.io/external-name: a}}\n"
	)
	owning := func(fields string) string {
		return "metadata: {managedFields: [{manager: " + v1.ComposedFieldManagerPrefix + "a, fieldsV1: {" + fields + "}}]}"
	}
	parse := func(text string) *unstructured.Unstructured {
		if text == "" {
			return nil
		}
		obj := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(text), &obj.Object); err != nil {
			t.Fatal(err)
		}
		return obj
	}
	for name, tc := range map[string]struct {
		classify     engine.Classifier
		old, current string
		want         burst.Change
	}{
		"creation":                  {classifyComposed, "", managed, burst.Progress},
		"first metadata":            {classifyComposed, managed, managed + named, burst.Progress},
		"first conditions":          {classifyComposed, managed, managed + creating, burst.Progress},
		"later metadata":            {classifyComposed, managed + creating, managed + creating + named, burst.Ordinary},
		"later status":              {classifyComposed, managed + creating, managed + withID, burst.Ordinary},
		"status without conditions": {classifyComposed, managed, managed + "status: {id: a}", burst.Ordinary},
		"readiness":                 {classifyComposed, managed + creating, managed + ready, burst.Ready},
		"readiness of another kind": {classifyComposed, creating, ready, burst.Ordinary},
		"new failure":               {classifyComposed, managed, managed + failing, burst.Urgent},
		"known failure":             {classifyComposed, failing, failing + named, burst.Ordinary},
		"termination":               {classifyComposed, named, "metadata: {deletionTimestamp: '2026-01-01T00:00:00Z'}", burst.Urgent},
		"deletion":                  {classifyComposed, named, "", burst.Urgent},
		"drift":                     {classifyComposed, owning("'f:a': {}, 'f:b': {}"), owning("'f:a': {}"), burst.Urgent},
		"first status of the XR":    {classifyXR, named, withID, burst.Progress},
		"conditions of the XR":      {classifyXR, creating, ready, burst.Progress},
		"custom condition":          {classifyXR, creating, "status: {conditions: [{type: Placed}]}", burst.Ordinary},
		"status field of the XR":    {classifyXR, creating, withID, burst.Ordinary},
	} {
		if got := tc.classify(parse(tc.old), parse(tc.current)); got != tc.want {
			t.Errorf("%s: got class %d, want %d", name, got, tc.want)
		}
	}
}

func TestGracePeriodsAndRetriesDoNotWaitForBursts(t *testing.T) {
	f := newFixture()
	f.reconciler.config.DeletionGracePeriod = 10 * time.Second
	database := map[string]*fnv1.Resource{"db": {Resource: toStruct(object{
		"apiVersion": "example.org/v1", "kind": "Thing", "spec": object{"forProvider": object{"size": "small"}},
	})}}
	for _, step := range []struct {
		name    string
		desired map[string]*fnv1.Resource
		err     error
		urgent  bool
	}{
		{name: "creation", desired: database},
		{name: "grace period", urgent: true},
		{name: "desired again", desired: database},
		{name: "failure", err: errors.New("invalid input"), urgent: true},
	} {
		f.runErr, f.respond = step.err, func(*fnv1.RunFunctionRequest) *fnv1.RunFunctionResponse {
			return &fnv1.RunFunctionResponse{Desired: &fnv1.State{Resources: step.desired}}
		}
		if _, err := f.reconcile(t); !errors.Is(err, step.err) {
			t.Fatalf("%s: got error %v, want %v", step.name, err, step.err)
		}
		if got := f.outcome(t); got.Urgent != step.urgent || got.Unready != len(step.desired) {
			t.Errorf("%s: got %+v, want Urgent=%t and Unready=%d", step.name, got, step.urgent, len(step.desired))
		}
	}
}
