// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package differential

// A template describes the variants of an object, for both desired state and drift.
type template struct {
	// base is the YAML that all variants share.
	base string
	// fields maps a path to a YAML list of its possible values. null omits the field.
	fields map[string]string
}

const (
	stringMaps  = `[null, {}, {a: one}, {a: two}, {a: one, b: two}, {b: "", c: three}]`
	stringLists = `[null, [], [a], [a, b], [b, a], [c, a, b]]`
	byteMaps    = `[null, {}, {a: b25l}, {a: dHdv, d: b25l}, {d: ""}]`
	container   = "spec.template.spec.containers.0."
)

// composed holds the templates of composed resources, by composition resource name.
var composed = map[string]template{
	"secret": {`{apiVersion: v1, kind: Secret, metadata: {name: secret}}`, map[string]string{
		"data": byteMaps,
	}},
	// With both fields in one Secret, a plain apply loses keys that the engine keeps.
	"plain": {`{apiVersion: v1, kind: Secret, metadata: {name: plain}}`, map[string]string{
		"stringData": stringMaps,
	}},
	// The engine derives the name of this resource.
	"config": {`{apiVersion: v1, kind: ConfigMap}`, map[string]string{
		"metadata.labels": stringMaps,
		"data":            stringMaps,
		"binaryData":      `[null, {}, {blob: b25l}]`,
	}},
	"deployment": {`{apiVersion: apps/v1, kind: Deployment, metadata: {name: deployment}, spec: {
		selector: {matchLabels: {app: web}},
		template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: "web:1"}]}}}}`, map[string]string{
		"spec.replicas":                   `[null, 0, 1, 3]`,
		"spec.paused":                     `[null, false, true]`,
		"spec.strategy":                   `[null, {}, {rollingUpdate: {maxSurge: 2}}, {rollingUpdate: {maxSurge: 25%}}]`,
		"spec.template.spec.nodeSelector": stringMaps,
		"spec.template.spec.volumes":      `[null, [], [{name: tmp, emptyDir: {}}], [{name: tls, secret: {secretName: tls}}, {name: tmp}]]`,
		container + "securityContext":     `[null, {}, {runAsUser: 0}]`,
		container + "args":                stringLists,
		container + "resources":           `[null, {}, {limits: {cpu: 1000m}}, {limits: {cpu: 0.5, memory: 1024Mi}}, {limits: {cpu: "1"}}, {limits: {}}]`,
		container + "ports":               `[null, [{containerPort: 53}], [{containerPort: 53, protocol: UDP}, {containerPort: 53}]]`,
		container + "env": `[null, [], [{name: A, value: one}, {name: B, value: ""}], [{name: B, value: ""}, {name: A, value: one}],
			[{name: A, value: two}, {name: C, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]]`,
	}},
	"service": {`{apiVersion: v1, kind: Service, metadata: {name: service}}`, map[string]string{
		"spec.selector":        stringMaps,
		"spec.sessionAffinity": `[null, "", None, ClientIP]`,
		"spec.ports": `[[{name: http, port: 80}], [{name: http, port: 80, targetPort: web}, {name: tcp, port: 53, targetPort: 0}],
			[{name: tcp, port: 53}, {name: udp, port: 53, protocol: UDP}], [{name: udp, port: 53, protocol: UDP}, {name: tcp, port: 53}]]`,
	}},
	"widget": {`{apiVersion: ` + group + `/v1, kind: Widget, metadata: {name: widget}}`, map[string]string{
		"spec.size":       `[null, "", small, large]`,
		"spec.ratio":      `[null, 0, 1, 1.5]`,
		"spec.tags":       stringMaps,
		"spec.atomicMap":  stringMaps,
		"spec.nested":     `[null, {}, {a: {}}, {a: {b: one}}, {a: {c: two}, d: {b: one}}]`,
		"spec.atomicList": stringLists,
		"spec.set":        stringLists,
		"spec.freeform":   `[null, {}, {a: {}}, {a: {b: 1}}, {a: {b: "1"}, c: []}, {c: [{d: true}]}]`,
		"spec.rules": `[null, [], [{name: a}, {name: b, weight: 2}], [{name: b, weight: 2}, {name: a}],
			[{name: a, zone: west}, {name: a, weight: 0}]]`,
	}},
}

// required holds the templates of the objects that summarize can require, by name.
var required = map[string]template{
	"source-a": sourceTemplate, "source-b": sourceTemplate, "token-a": tokenTemplate, "token-b": tokenTemplate,
}

var (
	sourceTemplate = template{`{apiVersion: v1, kind: ConfigMap}`, map[string]string{
		"metadata.labels.tier": `[null, gold, gold, silver]`,        //nolint:dupword // A repeated value is more likely.
		"data.secret":          `[null, token-a, token-a, token-b]`, //nolint:dupword // A repeated value is more likely.
	}}
	tokenTemplate = template{`{apiVersion: v1, kind: Secret}`, map[string]string{"data": byteMaps}}

	specTemplate = template{`{revision: initial}`, map[string]string{
		"tier":                           `[null, gold, silver]`,
		"source":                         `[null, source-a, source-b]`,
		"crossplane.compositionRef.name": toJSON(compositions),
	}}
	statusTemplate = template{`{}`, map[string]string{
		"status.phase":      `[null, "", up, down]`,
		"status.tags":       stringMaps,
		"status.atomicList": stringLists,
		"status.set":        stringLists,
	}}
)
