// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package apply

import (
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/crosswatch-io/crosswatch/test/framework/simapi"
)

type object = map[string]any

const namespace = "team"

var things = schema.GroupVersionResource{Group: "example.org", Version: "v1", Resource: "things"}

var crds = []*simapi.CRD{simapi.OpenCRD(things.GroupVersion().WithKind("Thing"), extv1.NamespaceScoped, `
spec:
  type: object
  x-kubernetes-preserve-unknown-fields: true
  properties:
    selector: {type: object, additionalProperties: {type: string}, x-kubernetes-map-type: atomic}
    tags: {type: array, items: {type: string}, x-kubernetes-list-type: set}
    strategy:
      type: object
      properties: {surge: {type: integer}, type: {type: string, default: Rolling}}
    ports:
      type: array
      x-kubernetes-list-type: map
      x-kubernetes-list-map-keys: [port, protocol]
      items:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        properties: {port: {type: integer}, protocol: {type: string, default: TCP}}
`)}

func thing(name string, spec object) object {
	o := object{"apiVersion": "example.org/v1", "kind": "Thing", "spec": spec}
	if name != "" {
		o["metadata"] = object{"name": name}
	}
	return o
}
