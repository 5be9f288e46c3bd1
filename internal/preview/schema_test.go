// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"
)

func TestConformToDefaultsPrunesAndDropsStatus(t *testing.T) {
	var version extv1.CustomResourceDefinitionVersion
	if err := yaml.UnmarshalStrict([]byte(`{subresources: {status: {}}, schema: {openAPIV3Schema: {type: object, properties: {
  status: {type: string}, spec: {type: object, properties: {size: {type: string, default: small}}}}}}}`), &version); err != nil {
		t.Fatal(err)
	}
	manifest := parse(t, `{spec: {typo: large}, status: proposed}`)
	p := &proposal{manifest: manifest, change: change{after: manifest}}
	if err := p.conformTo(version); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(parse(t, `{spec: {size: small}}`), p.after); diff != "" || len(p.warnings) != 1 {
		t.Errorf("got warnings %q and the difference %s", p.warnings, diff)
	}
	for spec, invalid := range map[string]bool{`{size: true}`: true, `null`: false} {
		p.after = parse(t, `{spec: `+spec+`}`)
		if err := p.conformTo(version); errors.As(err, &InvalidError{}) != invalid {
			t.Errorf("spec %s: got error %v, want invalid=%t", spec, err, invalid)
		}
	}
}
