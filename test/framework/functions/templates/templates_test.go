// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package templates

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// configMap is a template that ends before the value of data.
const configMap = `{{ $xr := .observed.composite.resource }}
apiVersion: v1
kind: ConfigMap
metadata:
  annotations:
    gotemplating.fn.crossplane.io/composition-resource-name: config
data: `

func run(t *testing.T, template any) *fnv1.RunFunctionResponse {
	t.Helper()
	spec := map[string]any{"bytes": 10000000, "zones": []any{"a", "b"}, "tags": map[string]any{"team": map[string]any{"name": "shop"}}}
	rsp, err := Handle(&fnv1.RunFunctionRequest{
		Input:    respond.Struct(map[string]any{"inline": map[string]any{"template": template}}),
		Observed: &fnv1.State{Composite: &fnv1.Resource{Resource: respond.Struct(map[string]any{"kind": "App", "spec": spec})}},
	})
	if err != nil {
		t.Fatal(err)
	}
	return rsp
}

// function-go-templating v0.12.2 returns the same values.
func TestRendersLikeTheRealFunction(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		template string
		want     any
	}{
		"IfUnsetField":         {`{{ if $xr.spec.insecure }}http{{ else }}https{{ end }}`, "https"},
		"IfUnsetParent":        {`{{ if $xr.status.db.ready }}up{{ else }}down{{ end }}`, "down"},
		"IfNothingIsObserved":  {`{{ if .observed.resources }}later{{ else }}first{{ end }}`, "first"},
		"Default":              {`{{ $xr.spec.size | default "small" }}`, "small"},
		"Range":                {`[{{ range $xr.spec.zones }}{{ upper . }},{{ end }}]`, []any{"A", "B"}},
		"RangeOverUnsetField":  {`[{{ range $xr.spec.ports }}{{ . }},{{ end }}]`, []any{}},
		"ToYamlAsFields":       {`{{ toYaml $xr.spec.tags | nindent 2 }}`, map[string]any{"team": map[string]any{"name": "shop"}}},
		"ToYamlAsText":         {`{{ toYaml $xr.spec.tags | quote }}`, "team:\n    name: shop\n"},
		"LargeInteger":         {`{{ quote $xr.spec.bytes }}`, "10000000"},
		"ComparedInteger":      {`{{ gt $xr.spec.bytes 1 }}`, true},
		"SeparatorWithComment": {"first\n--- # next\n" + configMap + "second", "second"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			rsp := run(t, configMap+tc.template)
			got := rsp.GetDesired().GetResources()["config"].GetResource().AsMap()["data"]
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("data: -want, +got:\n%s\nresults: %v", diff, rsp.GetResults())
			}
		})
	}
}

func TestDocumentOfTheXRNeedsNoStatus(t *testing.T) {
	t.Parallel()
	for document, want := range map[string]fnv1.Ready{
		"status:\n{{ if .observed.resources }}  url: later{{ end }}":  fnv1.Ready_READY_UNSPECIFIED,
		"metadata: {annotations: {" + annotationReady + ": 'True'}}":  fnv1.Ready_READY_TRUE,
		"metadata: {annotations: {" + annotationReady + ": 'False'}}": fnv1.Ready_READY_FALSE,
	} {
		rsp := run(t, "kind: App\n"+document)
		if got := rsp.GetDesired().GetComposite().GetReady(); got != want || len(rsp.GetResults()) > 0 {
			t.Errorf("%s: got %v and the results %v, want %v", document, got, rsp.GetResults(), want)
		}
	}
}

func TestErrorsNameTheStandIn(t *testing.T) {
	t.Parallel()
	const meta = "apiVersion: " + metaAPIVersion + "\n"
	for cause, template := range map[string]any{
		"cannot read the input":            1,
		`function "include" not defined`:   `{{ include "labels" . }}`,
		`function "env" not defined`:       `{{ env "HOME" }}`,
		`function "expandenv" not defined`: `{{ expandenv "$HOME" }}`,
		"cannot execute the template":      `{{ fail "no size" }}`,
		"invalid YAML":                     "data: [",
		"a Secret has no annotation":       "kind: Secret",
		"kind Context are not supported":   meta + "kind: Context",
		"cannot read the requirements":     meta + "kind: ExtraResources\nrequirements: {one: {matchName: a}}",
	} {
		t.Run(cause, func(t *testing.T) {
			t.Parallel()
			results := run(t, template).GetResults()
			if len(results) != 1 || results[0].GetSeverity() != fnv1.Severity_SEVERITY_FATAL {
				t.Fatalf("got the results %v, want one fatal result", results)
			}
			message := results[0].GetMessage()
			if !strings.HasPrefix(message, "stand-in for function-go-templating") || !strings.Contains(message, cause) {
				t.Errorf("the message %q does not name both the stand-in and the cause", message)
			}
		})
	}
}
