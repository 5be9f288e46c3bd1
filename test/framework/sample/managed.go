// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package sample

import (
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/apimachinery/pkg/util/uuid"
)

// Managed returns a ready managed resource with 100 fields in its spec and status, in ten objects.
// Its name and its values are random, so they do not compress well.
func Managed() *unstructured.Unstructured {
	settings := func() map[string]any {
		all := map[string]any{}
		for i := range 5 {
			group := map[string]any{}
			for j := range 10 {
				group[fmt.Sprintf("setting%d", 10*i+j)] = rand.String(12)
			}
			all[fmt.Sprintf("group%d", i)] = group
		}
		return all
	}
	condition := func(conditionType, reason string) any {
		return map[string]any{"type": conditionType, "status": "True", "reason": reason, "lastTransitionTime": "2026-01-02T03:04:05Z"}
	}
	obj := Object("example.org/v1", "Database", "team-a", "database-"+rand.String(12))
	obj.SetUID(uuid.NewUUID())
	obj.SetResourceVersion("1")
	obj.SetLabels(map[string]string{"crossplane.io/composite": "app-" + rand.String(5)})
	obj.SetAnnotations(map[string]string{"crossplane.io/composition-resource-name": "database", "crossplane.io/external-name": obj.GetName()})
	obj.Object["spec"] = map[string]any{"forProvider": settings()}
	obj.Object["status"] = map[string]any{
		"atProvider": settings(),
		"conditions": []any{condition("Synced", "ReconcileSuccess"), condition("Ready", "Available")},
	}
	return obj
}
