// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	opsv1alpha1 "github.com/crosswatch-io/crosswatch/api/ops/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

func TestOperationDoesNotRecreateDeletedObject(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.Parallel(t)
	function := serve(env, "annotate", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		found, _ := respond.Required(req, opsv1alpha1.RequirementWatchedResource)
		if len(found) == 0 {
			return rsp, nil
		}
		watched := &unstructured.Unstructured{Object: found[0]}
		// The report is applied after the watched object.
		for key, name := range map[string]string{"a": watched.GetName(), "b": watched.GetName() + "-report"} {
			respond.Desire(rsp, key, map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{
				"namespace": env.Namespace, "name": name, "annotations": map[string]any{"seen": "true"},
			}}, fnv1.Ready_READY_UNSPECIFIED)
		}
		if watched.GetName() == "deleted" {
			return rsp, client.IgnoreNotFound(env.Client.Delete(t.Context(), watched))
		}
		return rsp, nil
	})
	owner := env.Object(opsv1alpha1.GroupVersion.WithKind("WatchOperation"), env.Namespace)
	owner.SetNamespace("")
	owner.Object["spec"] = map[string]any{
		"watch": map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "namespace": env.Namespace, "matchLabels": map[string]any{"watched": "true"}},
		"operationTemplate": map[string]any{"spec": map[string]any{
			"mode": "Pipeline", "pipeline": []any{map[string]any{"step": "annotate", "functionRef": map[string]any{"name": function}}},
		}},
	}
	env.Create(owner)
	env.WaitCondition(owner, "Watching", "True", "WatchActive")

	labels := map[string]string{"watched": "true"}
	kept, deleted := env.ConfigMap("kept", labels, nil), env.ConfigMap("deleted", labels, nil)
	for _, watched := range []*corev1.ConfigMap{kept, deleted} {
		env.Create(watched)
		env.WaitUID(env.ConfigMap(watched.Name+"-report", nil, nil))
	}
	env.Eventually("the remaining object to be patched", env.HasField(kept, "true", "metadata", "annotations", "seen"))
	if ok, state := env.Gone(deleted)(); !ok {
		t.Errorf("the Operation recreated its watched object: %s", state)
	}
	env.Eventually("an event", func() (bool, string) {
		events := &eventsv1.EventList{}
		env.Must(env.Client.List(t.Context(), events, client.MatchingFields{"reason": "ResourceDeleted", "type": corev1.EventTypeWarning}))
		return slices.ContainsFunc(events.Items, func(e eventsv1.Event) bool { return strings.Contains(e.Note, env.Namespace+"/deleted") }), fmt.Sprint(events.Items)
	})
}
