// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
)

// A Usage stops the prune after its preparation.
func TestRevertUndoesAnUnfinishedPruneBelowANestedClaim(t *testing.T) {
	env := holdtest.New(t, framework.XTeamKind, "0s")
	nested := env.Composite("nested", map[string]any{"db": env.Database("db")})
	nested.SetKind(framework.TeamKind.Kind)
	x := env.Start(map[string]any{"nested": nested.Object}, "db")
	db := env.Managed("db")
	usage := env.Object(schema.FromAPIVersionAndKind("protection.crossplane.io/v1beta1", "Usage"), "usage")
	usage.Object["spec"] = map[string]any{"reason": "test", "of": map[string]any{
		"apiVersion": nested.GetAPIVersion(), "kind": nested.GetKind(), "resourceRef": map[string]any{"name": nested.GetName()},
	}}
	env.Create(usage)
	env.WaitCondition(usage, "Ready", "True", "Available")

	env.Omit("nested")
	id := env.WaitHold(x).ID
	env.Prune(db, xr.OrphanEntry(id))
	env.Prune(x, env.WaitHeld(x, "nested - Deletes", "nested - Deletes", "db Protected Orphans"))
	env.Eventually("the policy to orphan", env.HasField(db, []any{"Observe"}, "spec", "managementPolicies"))

	env.Omit()
	env.Eventually("the former policy", env.HasField(db, []any{"*"}, "spec", "managementPolicies"))
	env.WaitReady(db, nested)
	env.ExpectData("db")
}
