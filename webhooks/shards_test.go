// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/crosswatch-io/crosswatch/internal/kube/shard"
)

func TestShardsShareTheDeletionConfiguration(t *testing.T) {
	var live []admissionv1.ValidatingWebhook
	topology := shard.Topology{Shards: []shard.Name{"a", shard.Default}}
	write := func(name shard.Name, resource string) {
		topology.Self = name
		live = (&configurator{}).deletionConfiguration(endpoint{shard: name}, topology, live, []schema.GroupResource{{Resource: resource}})
	}
	write("a", "secrets")
	write(shard.Default, "pods")
	services := map[string]string{}
	for _, w := range live {
		service := w.ClientConfig.Service.Name
		services[w.Name] = service
		if names := hosts("system", ownerOf(w)); !slices.Contains(names, service+".system.svc") {
			t.Errorf("the certificate for %v is not valid for webhook %s", names, w.Name)
		}
	}
	want := map[string]string{
		"deletion.crosswatch.io":         "crosswatch-webhook-leader",
		"deletion.a.shard.crosswatch.io": "crosswatch-webhook-leader-a",
		"impact.a.shard.crosswatch.io":   "crosswatch-webhook-leader-a",
	}
	if diff := cmp.Diff(want, services); diff != "" {
		t.Fatalf("-want +got:\n%s", diff)
	}

	settled := live
	for name, resource := range map[shard.Name]string{"a": "secrets", shard.Default: "pods", "idle": "nodes"} {
		if write(name, resource); !cmp.Equal(settled, live) {
			t.Errorf("shard %s changed a settled configuration:\n%s", name, cmp.Diff(settled, live))
		}
	}

	// The XRDs of shard a move to a shard that has never run.
	topology = shard.Topology{Shards: []shard.Name{"b", shard.Default}, Missing: []shard.Name{"b"}}
	write(shard.Default, "pods")
	if len(live) != 1 || ownerOf(live[0]) != shard.Default {
		t.Errorf("want only the default shard's webhook, but got %+v", live)
	}
}
