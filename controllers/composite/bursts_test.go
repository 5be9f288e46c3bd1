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
	"github.com/crosswatch-io/crosswatch/internal/engine/queue"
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
		old, current string
		want         queue.Change
	}{
		"creation":                  {"", managed, queue.Progress},
		"creation of another kind":  {"", named, queue.Composed},
		"ready at once":             {managed, managed + ready, queue.Composed},
		"first metadata":            {managed, managed + named, queue.Progress},
		"first conditions":          {managed, managed + creating, queue.Progress},
		"later metadata":            {managed + creating, managed + creating + named, queue.Composed},
		"later status":              {managed + creating, managed + withID, queue.Composed},
		"status without conditions": {managed, managed + "status: {id: a}", queue.Composed},
		"readiness":                 {managed + creating, managed + ready, queue.Composed},
		"readiness of another kind": {creating, ready, queue.Composed},
		"new failure":               {managed, managed + failing, queue.Setback},
		"known failure":             {failing, failing + named, queue.Composed},
		"termination":               {named, "metadata: {deletionTimestamp: '2026-01-01T00:00:00Z'}", queue.Setback},
		"deletion":                  {named, "", queue.Setback},
		"drift":                     {owning("'f:a': {}, 'f:b': {}"), owning("'f:a': {}"), queue.Setback},
	} {
		if got := classifyComposed(parse(tc.old), parse(tc.current)); got != tc.want {
			t.Errorf("%s: got class %d, want %d", name, got, tc.want)
		}
	}
}

func TestGracePeriodSkipsBursts(t *testing.T) {
	f := newFixture(t)
	f.reconciler.config.DeletionGracePeriod = 10 * time.Second
	database := map[string]*fnv1.Resource{"db": {Resource: toStruct(object{
		"apiVersion": "example.org/v1", "kind": "Thing", "spec": object{"forProvider": object{"size": "small"}},
	})}}
	for _, step := range []struct {
		name    string
		desired map[string]*fnv1.Resource
		err     error
		skips   bool
	}{
		{name: "creation", desired: database},
		{name: "grace period", skips: true},
		{name: "desired again", desired: database},
		{name: "failure", err: errors.New("invalid input")},
	} {
		f.runErr, f.respond = step.err, func(*fnv1.RunFunctionRequest) *fnv1.RunFunctionResponse {
			return &fnv1.RunFunctionResponse{Desired: &fnv1.State{Resources: step.desired}}
		}
		if _, err := f.reconcile(t); !errors.Is(err, step.err) {
			t.Fatalf("%s: got error %v, want %v", step.name, err, step.err)
		}
		if got := f.outcome(t); got.SkipBursts != step.skips {
			t.Errorf("%s: got %+v, want SkipBursts=%t", step.name, got, step.skips)
		}
	}
}
