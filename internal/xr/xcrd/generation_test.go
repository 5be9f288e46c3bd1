// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xcrd

import (
	"testing"

	"sigs.k8s.io/yaml"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
)

func TestRemoveGenerationDefaultsKeepsOnlyTheAuthors(t *testing.T) {
	for fields, wantDefault := range map[string]bool{
		"{ready: {type: boolean}}":                          false,
		"{observedGeneration: {type: integer, default: 0}}": true,
	} {
		xrd := &v1.CompositeResourceDefinition{}
		if err := yaml.Unmarshal([]byte(`
metadata: {name: apps.example.org}
spec:
  group: example.org
  names: {kind: App, plural: apps}
  versions:
  - name: v1
    served: true
    referenceable: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          status:
            type: object
            properties: `+fields), xrd); err != nil {
			t.Fatal(err)
		}
		kind := CompositeKind(xrd)
		crd, err := kind.CRD()
		if err != nil {
			t.Fatal(err)
		}
		kind.RemoveGenerationDefaults(crd)
		status := crd.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["status"]
		if status.Default != nil {
			t.Errorf("%s: the status has the default %s", fields, status.Default.Raw)
		}
		if got := status.Properties["observedGeneration"].Default != nil; got != wantDefault {
			t.Errorf("%s: observedGeneration has a default: got %t, want %t", fields, got, wantDefault)
		}
	}
}
