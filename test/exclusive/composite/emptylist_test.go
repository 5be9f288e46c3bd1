// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package composite

import (
	"testing"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

// Server-side apply removes a keyed list along with its last item, and records no owner for an
// empty one.
func TestW3EmptyKeyedListIsKeptAndRepaired(t *testing.T) {
	env := newEnv(t)
	env.StartOperator()
	env.ServeFunction("from-spec", fromSpec)
	env.Create(framework.XRD("Roster", v1.ScopeNamespaced, `{"type":"object","properties":{
		"spec":{"type":"object","x-kubernetes-preserve-unknown-fields":true},
		"status":{"type":"object","properties":{"members":{"type":"array","x-kubernetes-list-type":"set","items":{"type":"string"}}}}}}`))
	kind := env.WaitEstablished("Roster")
	env.CreateComposition(kind, framework.Step("from-spec", nil))
	xr := env.CreateXR(kind, "xr", env.parseYAML(`{status: {members: [a]}}`))
	env.Eventually("the list", env.HasField(xr, []any{"a"}, "status", "members"))

	env.setSpecFields(xr, env.parseYAML(`{status: {members: []}}`))
	env.Eventually("the list to be empty", env.HasField(xr, []any{}, "status", "members"))

	env.Must(env.Client.Status().Patch(t.Context(), xr, client.RawPatch(types.MergePatchType, []byte(`{"status":{"members":null}}`))))
	env.Eventually("the list to be repaired", env.HasField(xr, []any{}, "status", "members"))
}
