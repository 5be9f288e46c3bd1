// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package composite

import (
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	watchv1alpha1 "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

func TestForgedDependencyWatchStatusStartsNoWatch(t *testing.T) {
	label.Mark(t, label.Safety)
	env := newEnv(t)
	first := env.StartOperator()
	env.ServeFunction("reader", framework.ReaderFunction)
	kind := env.DefineKind("Forged")
	env.CreateComposition(kind, framework.Step("reader", nil))
	env.WaitReady(env.CreateXR(kind, "before", map[string]any{"settings": "settings"}))
	status := framework.WatchStatus(kind)
	env.Eventually("the status to list ConfigMaps", env.HasStoreMode(status, "ConfigMap", framework.DefaultStoreMode()))
	first.Stop()

	env.Must(env.Client.Get(t.Context(), client.ObjectKeyFromObject(status), status))
	forged := &status.Status.Kinds[0]
	forged.APIVersion, forged.Kind, forged.Watch = "autoscaling/v2", "HorizontalPodAutoscaler", watchv1alpha1.WatchActive
	env.Must(env.Client.Status().Update(t.Context(), status))

	second := env.StartOperator()
	env.WaitReady(env.CreateXR(kind, "after", map[string]any{"settings": "settings"}))
	second.Stop() // ends all watches, so that the audit log has them
	env.StartOperator()
	env.WaitReady(env.CreateXR(kind, "marker", nil))
	if requests, _ := env.Requests("horizontalpodautoscalers"); len(requests) > 0 {
		t.Errorf("the operator requested a kind that only the status names: %s", requests[0].RequestURI)
	}
}
