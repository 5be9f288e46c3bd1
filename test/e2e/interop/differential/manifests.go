// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package differential

import (
	_ "embed"
	"fmt"
	"strings"
	"text/template"

	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
)

const definition = `
apiVersion: apiextensions.crossplane.io/%s
kind: CompositeResourceDefinition
metadata: {name: %s.differential.example.org}
spec:
  group: differential.example.org
  names: {kind: %s, plural: %[2]s}
  %[4]s
  versions:
  - name: v1
    served: true
    referenceable: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties:
              size: {type: string}
              tier: {type: string, default: basic}
              unready: {type: boolean}
              data: {type: object, additionalProperties: {type: string}}
              items: {type: array, items: {type: string}}
              nudge: {type: string}
              nudgeClaim: {type: string}
          status:
            type: object
            properties:
              size: {type: string}
              settings: {type: string}
              data: {type: object, additionalProperties: {type: string}}
`

func definitions() []*object {
	return []*object{
		parse(definition, "v2", "apps", kindNamespaced, "scope: Namespaced"),
		parse(definition, "v2", "clusterapps", kindCluster, "scope: Cluster"),
		parse(definition, "v1", "xlegacyapps", kindLegacy,
			"claimNames: {kind: LegacyApp, plural: legacyapps}\n  connectionSecretKeys: [user, password, size]"),
	}
}

//go:embed composition.yaml.tmpl
var compositionSource string

// The Composition contains a template for function-go-templating, so this one has other delimiters.
var compositionTemplate = template.Must(template.New("").Delims("<<", ">>").Parse(compositionSource))

// Optional parts of a Composition. The template tests for them by name.
var features = []string{"secret", "service", "child", "nop", "patched", "condition", "status", "user"}

// Mistakes in a Composition. The template tests for them by name.
const (
	misspelledKind    = "misspelled-kind"
	misspelledNewKind = "misspelled-new-kind"
	unknownField      = "unknown-field"
	invalidValue      = "invalid-value"
	templateError     = "template-error"
	missingFunction   = "missing-function"
)

// An edition is the content of a Composition, and so of one revision.
type edition struct {
	Name     string
	Version  int
	Channel  string
	Features map[string]bool
	Mistake  string
}

// Label identifies the revision among those of its Composition.
func (e edition) Label() string {
	return strings.TrimSuffix(fmt.Sprintf("v%d-%s", e.Version, e.Mistake), "-")
}

func (p *platform) composition(e edition) *object {
	var manifest strings.Builder
	utilruntime.Must(compositionTemplate.Execute(&manifest, map[string]any{
		"Edition": e, "Has": e.Features, "Mistake": e.Mistake, "Namespace": p.namespace, "Kind": p.xrKind(),
		"Namespaced": p.kind == kindNamespaced, "Legacy": p.xrKind() == kindLegacy, "NoGracePeriod": p.noGracePeriod,
	}))
	return parse("%s", manifest.String())
}

// manifests returns the objects that the user wants to exist, in the order of their creation.
func (p *platform) manifests() []*object {
	objects := []*object{p.composition(edition{Name: "leaf"})}
	for _, name := range compositionNames {
		objects = append(objects, p.composition(p.editions[name]))
	}
	if p.region != "" {
		objects = append(objects, parse(`{apiVersion: apiextensions.crossplane.io/v1beta1, kind: EnvironmentConfig,
  metadata: {name: %s-environment}, data: {region: %s}}`, p.namespace, p.region))
	}
	if p.shared != "" {
		objects = append(objects, parse(`{apiVersion: v1, kind: ConfigMap, metadata: {namespace: %s, name: shared}, data: {value: %s}}`, p.namespace, p.shared))
	}
	if !p.deleted {
		objects = append(objects, p.root.DeepCopy())
	}
	return objects
}
