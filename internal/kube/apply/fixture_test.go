// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"k8s.io/apimachinery/pkg/runtime/schema"
)

type object = map[string]any

const namespace = "team"

var things = schema.GroupVersionResource{Group: "example.org", Version: "v1", Resource: "things"}

func thing(name string, spec object) object {
	o := object{"apiVersion": "example.org/v1", "kind": "Thing", "spec": spec}
	if name != "" {
		o["metadata"] = object{"name": name}
	}
	return o
}
