// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"strings"
	"testing"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

// The claim gives its XR the name and the label of the deleted XR that composed the orphan.
func TestClaimCannotAdoptAnOrphanByName(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.Parallel(t)
	orphan := scenario.OrphanedVault(env, "vault", env.Namespace)
	claim := env.CreateXR(framework.TeamKind, "claim", map[string]any{
		"compositionRef": map[string]any{"name": env.Compose(framework.XTeamKind, "vault", scenario.ComposeVault)},
		"resourceRef":    map[string]any{"apiVersion": framework.XTeamKind.GroupVersion().String(), "kind": framework.XTeamKind.Kind, "name": env.Namespace},
		"vault":          map[string]any{"namespace": env.Namespace, "name": "vault"},
	})
	composite := env.Object(framework.XTeamKind, env.Namespace)
	composite.SetNamespace("")
	env.WaitSyncError(composite, "vault", v1.AnnotationApproveRestore)
	if got := env.Get(orphan); got.GetResourceVersion() != orphan.GetResourceVersion() {
		t.Fatalf("the orphan changed: %v", got)
	}

	t.Log("The command in the message approves the claim's namespace")
	command := strings.Split(env.Condition(composite, "Synced")["message"].(string), "`")[1]
	_, err := env.Cluster.Plane.Kubectl(t.Context(), strings.Fields(strings.ReplaceAll(command, "'", ""))[1:]...)
	env.Must(err)
	env.WaitReady(claim)
	scenario.ExpectAdoptedVault(env, orphan, composite)
}
