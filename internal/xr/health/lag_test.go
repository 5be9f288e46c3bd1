// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package health

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/yaml"
)

func TestCanLag(t *testing.T) {
	const synced = `{type: Synced, status: "True", observedGeneration: 1}`
	for name, tc := range map[string]struct {
		object             string
		annotateOnly, want bool
	}{
		"no status":                 {object: "data: {}"},
		"generation in a condition": {object: "status: {conditions: [" + synced + "]}"},
		"generation in the status":  {object: `status: {observedGeneration: 1, conditions: [{type: Ready, status: "True"}]}`},
		"no generation":             {object: `status: {conditions: [{type: Synced, status: "True"}]}`, want: true},
		"managed resource":          {object: "spec: {forProvider: {}}, status: {conditions: [" + synced + "]}", want: true},
		"only a phase":              {object: "status: {phase: Running}", want: true},
		"only an annotation":        {object: "status: {conditions: [" + synced + "]}", annotateOnly: true, want: true},
	} {
		t.Run(name, func(t *testing.T) {
			before := &unstructured.Unstructured{}
			if err := yaml.Unmarshal([]byte("{metadata: {generation: 1}, "+tc.object+"}"), &before.Object); err != nil {
				t.Fatal(err)
			}
			after := before.DeepCopy()
			after.SetAnnotations(map[string]string{"crossplane.io/external-name": "other"})
			if !tc.annotateOnly {
				after.SetGeneration(2)
			}
			if got := CanLag(before, after); got != tc.want {
				t.Errorf("CanLag = %t, want %t", got, tc.want)
			}
		})
	}
}
