// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package api_test

import (
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const (
	compositionsFile = "apiextensions.crossplane.io_compositions.yaml"
	revisionsFile    = "apiextensions.crossplane.io_compositionrevisions.yaml"
)

const composition = `
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata: {name: buckets}
spec:
  compositeTypeRef: {apiVersion: example.org/v1, kind: Bucket}
  pipeline:
  - step: render
    functionRef: {name: template}
    input:
      apiVersion: template.example.org/v1
      kind: Template
      text: {any: [shape, 1, true]}
    credentials:
    - {name: cloud, source: Secret, secretRef: {namespace: default, name: cloud}}
    requirements:
      requiredResources:
      - {requirementName: all, apiVersion: v1, kind: ConfigMap}
      - {requirementName: named, apiVersion: v1, kind: ConfigMap, namespace: default, name: a}
      - {requirementName: labeled, apiVersion: v1, kind: ConfigMap, matchLabels: {a: b}}
      requiredSchemas:
      - {requirementName: all, apiVersion: v1, kind: ConfigMap}
`

func TestComposition(t *testing.T) {
	newValidator(t, compositionsFile, "v1").testCreates(t, composition, map[string]change{
		"complete":             {},
		"no spec":              {patch: `spec: null`},
		"no composite type":    {patch: `spec: {compositeTypeRef: null}`, wantErr: "spec.compositeTypeRef: Required value"},
		"no kind":              {patch: `spec: {compositeTypeRef: {kind: null}}`, wantErr: "spec.compositeTypeRef.kind: Required value"},
		"mode":                 {patch: `spec: {mode: Pipeline}`},
		"another mode":         {patch: `spec: {mode: Resources}`, wantErr: "Unsupported value"},
		"no pipeline":          {patch: `spec: {pipeline: null}`, wantErr: "a Composition needs a pipeline"},
		"empty pipeline":       {patch: `spec: {pipeline: []}`, wantErr: "should have at least 1 items"},
		"longest pipeline":     {patch: pipeline(99)},
		"too long a pipeline":  {patch: pipeline(100), wantErr: "Too many"},
		"two steps":            {patch: `spec: {pipeline: [{step: a, functionRef: {name: f}}, {step: b, functionRef: {name: f}}]}`},
		"two steps, same name": {patch: `spec: {pipeline: [{step: a, functionRef: {name: f}}, {step: a, functionRef: {name: g}}]}`, wantErr: "Duplicate value"},
		"no step name":         {patch: `spec: {pipeline: [{functionRef: {name: f}}]}`, wantErr: "spec.pipeline[0].step: Required value"},
		"no function":          {patch: `spec: {pipeline: [{step: a}]}`, wantErr: "exactly one of functionRef and function"},
		"input without kind":   {patch: step(`input: {apiVersion: v1}`), wantErr: "spec.pipeline[0].input.kind: Required value"},
		"no credentials":       {patch: step(`credentials: [{name: a, source: None}]`), wantErr: "source Secret needs a secretRef"},
		"no secret":            {patch: step(`credentials: [{name: a, source: Secret}]`), wantErr: "source Secret needs a secretRef"},
		"unknown source":       {patch: step(`credentials: [{name: a, source: File}]`), wantErr: "Unsupported value"},
		"secret without namespace": {
			patch:   step(`credentials: [{name: a, source: Secret, secretRef: {name: s}}]`),
			wantErr: "secretRef.namespace: Required value",
		},
		"requirement without kind": {
			patch:   step(`requirements: {requiredResources: [{requirementName: a, apiVersion: v1}]}`),
			wantErr: "requiredResources[0].kind: Required value",
		},
		"requirement by name and labels": {
			patch:   step(`requirements: {requiredResources: [{requirementName: a, apiVersion: v1, kind: K, name: n, matchLabels: {a: b}}]}`),
			wantErr: "name and matchLabels exclude each other",
		},
		"requirements of the same name": {
			patch:   step(`requirements: {requiredSchemas: [{requirementName: a, apiVersion: v1, kind: K}, {requirementName: a, apiVersion: v1, kind: L}]}`),
			wantErr: "requiredSchemas[1]: Duplicate value",
		},
	})
}

func TestCompositionUpdate(t *testing.T) {
	newValidator(t, compositionsFile, "v1").testUpdates(t, composition, map[string]change{
		"another pipeline":       {patch: `spec: {pipeline: [{step: a, functionRef: {name: f}}]}`},
		"another composite type": {patch: `spec: {compositeTypeRef: {kind: Pail}}`, wantErr: "compositeTypeRef is immutable"},
	})
}

func TestCompositionIsNotPruned(t *testing.T) {
	got := object(t, composition)
	if err := newValidator(t, compositionsFile, "v1").admit(got, nil); err != nil {
		t.Fatal(err)
	}
	want := merge(object(t, composition), map[string]any{"spec": map[string]any{"mode": "Pipeline"}})
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("stored object (-want +got):\n%s", diff)
	}
}

func TestCompositionRevision(t *testing.T) {
	newValidator(t, revisionsFile, "v1").testCreates(t, composition+"  revision: 1\n", map[string]change{
		"complete":        {},
		"no number":       {patch: `spec: {revision: null}`, wantErr: "spec.revision: Required value"},
		"no pipeline":     {patch: `spec: {pipeline: null}`},
		"another mode":    {patch: `spec: {mode: Resources}`, wantErr: "Unsupported value"},
		"condition twice": {patch: `status: {conditions: [` + condition + `,` + condition + `]}`, wantErr: "Duplicate value"},
	})
}

// step returns a patch that sets a one-step pipeline with the given fields.
func step(fields string) string {
	return `spec: {pipeline: [{step: a, functionRef: {name: f}, ` + fields + `}]}`
}

// pipeline returns a patch that sets a pipeline of n steps.
func pipeline(n int) string {
	steps := make([]string, n)
	for i := range steps {
		steps[i] = `{step: s` + strconv.Itoa(i) + `, functionRef: {name: f}}`
	}
	return `spec: {pipeline: [` + strings.Join(steps, ", ") + `]}`
}
