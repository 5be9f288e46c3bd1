// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package replicas

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/internal/kube/shard"
)

func labelPatch(name string) string {
	return fmt.Sprintf(`{"metadata":{"labels":{%q:%q}}}`, shard.Label, name)
}

func invalidName(name string) string {
	return fmt.Sprintf("denied the request: metadata.labels[%s]: %q is not a valid shard name", shard.Label, name)
}

func noLeader(name string) string { return fmt.Sprintf("shard %q has no leader", name) }

// waitPatch repeats a dry run of an XRD's merge patch until it has exactly one warning or error for
// each text.
func (env *testEnv) waitPatch(kind schema.GroupVersionKind, patch string, want ...string) {
	env.T.Helper()
	env.waitAdmission(env.Cluster.Plane.AdminConfig(), "the patch "+patch, want, func(c client.Client) error {
		return c.Patch(env.T.Context(), xrdOf(kind), client.RawPatch(types.MergePatchType, []byte(patch)), client.DryRunAll)
	})
}

func TestAdmissionChecksTheShardLabel(t *testing.T) {
	unregisterWebhooks(t)
	env := newEnv(t)
	mislabeled := schema.GroupVersionKind{Kind: "Mislabeled"}
	xrd := xrdOf(mislabeled)
	xrd.Labels = map[string]string{shard.Label: "Not_valid"}
	xrd.Finalizers = []string{"example.org/test"}
	env.Create(xrd) // No webhook is registered yet.
	env.startShardWithWebhooks(shard.Default)
	west := env.startShard("west")
	kind := env.defineKind("Labeled", "west")

	t.Log("An update of only the label")
	for _, name := range []string{"Not_valid", "a.b", strings.Repeat("a", 38)} {
		env.waitPatch(kind, labelPatch(name), invalidName(name))
	}
	env.waitPatch(kind, labelPatch("wset"), noLeader("wset"))
	env.waitPatch(kind, labelPatch("default"))
	env.waitPatch(kind, labelPatch(""))
	env.assign(kind, shard.Default)
	env.waitOwner(kind, shard.Default)
	env.waitPatch(kind, labelPatch("west")) // It has a leader, but no XRD.
	west.Stop()
	env.waitPatch(kind, labelPatch("west"), noLeader("west"))

	t.Log("A new XRD")
	for name, want := range map[string]string{"Not_valid": invalidName("Not_valid"), "east": noLeader("east")} {
		env.waitAdmission(env.Cluster.Plane.AdminConfig(), "a new XRD on shard "+name, []string{want}, func(c client.Client) error {
			created := xrdOf(schema.GroupVersionKind{Kind: "Created"})
			created.Labels = map[string]string{shard.Label: name}
			return c.Create(t.Context(), created, client.DryRunAll)
		})
	}

	t.Log("An XRD that already has an invalid label")
	env.waitPatch(mislabeled, `{"metadata":{"labels":{"team":"a"}}}`)
	env.waitPatch(mislabeled, `{"spec":{"defaultCompositionRef":{"name":"other"}}}`, noLeader("Not_valid"))
	env.waitPatch(mislabeled, `{"spec":{"versions":[{"name":"v1","served":false,"referenceable":true,"schema":{"openAPIV3Schema":{"type":"object"}}}]}}`,
		"must be served", noLeader("Not_valid"))
	env.waitPatch(mislabeled, labelPatch("Also_not_valid"), invalidName("Also_not_valid"))
	env.waitPatch(mislabeled, labelPatch("default"))
	env.Must(env.Client.Delete(t.Context(), xrd))
	env.Must(env.Client.Patch(t.Context(), xrd, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))))
}
