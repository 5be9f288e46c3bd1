// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

func TestLostKeys(t *testing.T) {
	const (
		helm      = `{apiVersion: helm.m.crossplane.io/v1beta1, kind: Release, spec: {forProvider: {%s}}}`
		observed  = `{apiVersion: helm.crossplane.io/v1beta1, kind: Release, spec: {managementPolicies: [Observe], forProvider: {%s}}}`
		flux      = `{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, spec: {%s}}`
		wrapped   = `{apiVersion: kubernetes.crossplane.io/v1alpha2, kind: Object, spec: {forProvider: {manifest: ` + flux + `}}}`
		terraform = `{apiVersion: tf.upbound.io/v1beta1, kind: Workspace, spec: {forProvider: {%s}}}`
		tofu      = `{apiVersion: opentofu.m.upbound.io/v1beta1, kind: Workspace, spec: {forProvider: {%s}}}`
		unrelated = `{apiVersion: amp.aws.upbound.io/v1beta1, kind: Workspace, spec: {forProvider: {%s}}}`
		nested    = `values: {a: {b: 1, c: 2}}`
		file      = `valuesFrom: [{secretKeyRef: {name: s}}]`
	)
	for name, tc := range map[string]struct{ kind, before, after, want string }{
		"all values":            {helm, nested, ``, "a"},
		"nested key":            {helm, nested, `values: {a: {b: 1, d: 2}}`, "a.c"},
		"null":                  {helm, nested, `values: {a: null}`, "a"},
		"null in set":           {helm, nested, nested + `, set: [{name: a.b, value: "null"}]`, "a.b"},
		"map becomes a scalar":  {helm, nested, `values: {a: "<no value>"}`, "a.b, a.c"},
		"changed and added":     {helm, nested, `values: {a: {b: false, c: "", d: 1}}`, ""},
		"former null":           {helm, `values: {a: null}`, ``, ""},
		"set entry":             {helm, `set: [{name: a.b, value: x}, {name: a.c, valueFrom: {}}]`, `set: [{name: a.b, value: x}]`, "a.c"},
		"moved to set":          {helm, `values: {a: [{b.c: 1}]}`, `set: [{name: 'a[0].b\.c', value: x}]`, ""},
		"key in a list":         {helm, `values: {a: [{b: 1, c: 2}]}`, `values: {a: [{b: 1}]}`, "a[*].c"},
		"reordered list":        {helm, `values: {a: [{b: 1}, {c: 2}]}`, `values: {a: [{c: 2}, {b: 1}]}`, ""},
		"list of scalars":       {helm, `values: {a: [1]}`, `values: {a: []}`, ""},
		"file of values":        {helm, file, ``, "valuesFrom[Secret s/values.yaml]"},
		"default key of a file": {helm, file, `valuesFrom: [{secretKeyRef: {name: s, key: values.yaml, optional: true}}]`, ""},
		"other field":           {helm, `wait: true`, ``, ""},
		"malformed":             {helm, `values: 1, set: [1, {value: "null"}], valuesFrom: {}`, ``, ""},
		"only observed":         {observed, nested, ``, ""},
		"Flux file":             {flux, `valuesFrom: [{kind: ConfigMap, name: c}]`, ``, "valuesFrom[ConfigMap c/values.yaml]"},
		"Flux target path":      {flux, nested, `valuesFrom: [{kind: Secret, name: s, targetPath: a.b}]`, "a.c"},
		"in an Object":          {wrapped, nested, ``, "a"},
		"vars":                  {terraform, `vars: [{key: a}, {key: b}]`, `vars: [{key: b}]`, "a"},
		"varmap":                {tofu, `varmap: {buckets: {logs: {}}}`, `varmap: {buckets: {}}`, "buckets.logs"},
		"moved to varmap":       {terraform, `vars: [{key: a}]`, `varmap: {a: 1}`, ""},
		"environment":           {tofu, `env: [{name: TF_VAR_a}, {name: TF_LOG}]`, ``, "a"},
		"file of variables":     {terraform, `varFiles: [{configMapKeyRef: {namespace: ns, name: c, key: k}}]`, ``, "varFiles[ConfigMap ns/c/k]"},
		"another Workspace":     {unrelated, `vars: [{key: a}]`, ``, ""},
	} {
		t.Run(name, func(t *testing.T) {
			with := func(fields string) *unstructured.Unstructured {
				obj := &unstructured.Unstructured{}
				if err := yaml.Unmarshal(fmt.Appendf(nil, tc.kind, fields), &obj.Object); err != nil {
					t.Fatal(err)
				}
				return obj
			}
			if got := strings.Join(LostKeys(with(tc.before), with(tc.after)), ", "); got != tc.want {
				t.Errorf("got %q, want %q", got, tc.want)
			}
		})
	}
}
