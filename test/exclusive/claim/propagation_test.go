// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package claim

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
)

// CL1.
func TestRemovedFieldsLeaveTheXR(t *testing.T) {
	t.Parallel()
	env := newEnv(t)
	claim := env.createClaim("db", object{"size": "s", "tags": object{"a": "1", "b": "2"}})
	env.merge(claim, `metadata: {labels: {team: red}}`)
	env.expectRemovalsPropagate(claim)
}

// expectRemovalsPropagate needs a claim with a size, the tags a and b, and the label team.
func (env *testEnv) expectRemovalsPropagate(claim *unstructured.Unstructured) {
	env.T.Helper()
	env.WaitReady(claim)
	xr := env.xrOf(claim)
	env.waitField(xr, "red", "metadata", "labels", "team")
	env.merge(xr, `metadata: {labels: {audit: done}}`)
	env.merge(claim, `{metadata: {labels: null}, spec: {size: null, tags: {a: null}}}`)
	env.waitField(claim, nil, "status", "value")
	for _, obj := range []client.Object{xr, claim} {
		env.expectField(obj, nil, "spec", "size")
		env.expectField(obj, object{"b": "2"}, "spec", "tags")
		env.expectField(obj, nil, "metadata", "labels", "team")
	}
	env.expectField(xr, "done", "metadata", "labels", "audit")
	env.merge(claim, `spec: {tags: {b: null}}`)
	env.waitField(xr, object{}, "spec", "tags")
}

// CL8.
func TestReservedKeysAndFieldsStayOnTheClaim(t *testing.T) {
	t.Parallel()
	env := newEnv(t)
	claim := env.Object(claimKind, "db")
	claim.SetLabels(map[string]string{"app.kubernetes.io/instance": "shop", "team": "red", v1.LabelClaimNamespace: "forged"})
	claim.SetAnnotations(map[string]string{corev1.LastAppliedConfigAnnotation: "{}", v1.AnnotationGeneratedNames: `{"data":"victim"}`})
	claim.Object["spec"] = object{"claimRef": named("forged"), "resourceRefs": "invalid"}
	env.Create(claim)
	env.WaitReady(claim)
	xr := env.xrOf(claim)
	env.expectField(xr, object{"team": "red", v1.LabelClaimName: "db", v1.LabelClaimNamespace: env.Namespace, v1.LabelComposite: xr.GetName()}, "metadata", "labels")
	env.expectField(xr, nil, "metadata", "annotations")
	env.expectField(xr, nil, "spec", "compositeDeletePolicy")
	env.expectField(xr, nil, "spec", "resourceRef")
	env.expectField(claim, claim.GetLabels(), "metadata", "labels")
	env.expectField(claim, claim.GetAnnotations(), "metadata", "annotations")
}

// CL5.
func TestUpdatePolicyDecidesWhoSetsTheRevision(t *testing.T) {
	t.Parallel()
	env := newEnv(t)
	composition := newComposition("Database")
	composition.Name = env.Namespace
	env.Create(composition)
	follower := env.createClaim("follower", object{"compositionRef": named(composition.Name)})
	env.WaitReady(follower)
	first := env.Field(follower, "spec", "compositionRevisionRef", "name")
	env.merge(composition, `metadata: {labels: {release: second}}`)
	var second any
	env.Eventually("the second revision", func() (bool, string) {
		second = env.Field(follower, "spec", "compositionRevisionRef", "name")
		return second != first, fmt.Sprint(second)
	})

	claim := env.createClaim("db", object{"compositionRef": named(composition.Name), "compositionUpdatePolicy": "Manual", "compositionRevisionRef": named(first)})
	env.WaitReady(claim)
	xr := env.xrOf(claim)
	env.expectField(xr, first, "spec", "compositionRevisionRef", "name")
	env.merge(claim, `spec: {compositionUpdatePolicy: Automatic}`)
	env.waitField(claim, second, "spec", "compositionRevisionRef", "name")
	env.expectField(xr, second, "spec", "compositionRevisionRef", "name")

	// A marker makes a round trip through both controllers, and is the only change.
	generation := env.Get(xr).GetGeneration()
	env.merge(claim, `spec: {size: marker}`)
	env.waitField(claim, "marker", "status", "value")
	env.expectField(claim, claim.GetGeneration(), "metadata", "generation")
	env.expectField(xr, generation+1, "metadata", "generation")
}

func TestFunctionsTargetConditionsAndEventsAtTheClaim(t *testing.T) {
	t.Parallel()
	env := newEnv(t)
	claim := env.createClaim("db", object{"report": true})
	env.WaitCondition(claim, "Public", "True", "Reported")
	xr := env.Get(env.xrOf(claim))
	env.expectField(xr, []string{"Public"}, "status", "claimConditionTypes")
	env.expectField(claim, nil, "status", "claimConditionTypes")
	env.waitEvent(xr, "Private result")
	if all := env.waitEvent(claim, "Public result") + fmt.Sprint(env.Field(claim, "status")); strings.Contains(all, "Private") || strings.Contains(all, "Healthy") {
		t.Errorf("the claim has conditions or events that do not target it: %s", all)
	}
	env.Must(env.Client.Status().Patch(t.Context(), claim, client.RawPatch(types.JSONPatchType, []byte(`[{"op": "add", "path": "/status/conditions/-",
		"value": {"type": "Audited", "status": "True", "reason": "Done", "lastTransitionTime": "2026-01-01T00:00:00Z"}}]`))))

	env.merge(claim, `spec: {fatal: true}`)
	env.WaitCondition(claim, "Public", "Unknown", "FatalError")
	env.WaitCondition(claim, "Synced", "True", "ReconcileSuccess")
	env.merge(claim, `spec: {fatal: null, report: null, size: marker}`)
	env.waitField(claim, "marker", "status", "value")
	env.WaitCondition(claim, "Public", "Unknown", "FatalError")
	env.expectField(xr, []string{"Public"}, "status", "claimConditionTypes")
	env.WaitCondition(claim, "Audited", "True", "Done")
}

func TestConnectionSecretIsCopiedWhileTheXRIsReady(t *testing.T) {
	t.Parallel()
	env := newEnv(t)
	claim := env.createClaim("db", object{"size": "s", "unready": true, "writeConnectionSecretToRef": named("login")})
	env.waitField(claim, "s", "status", "value")
	env.WaitCondition(claim, "Ready", "False", "Waiting")
	env.expectField(env.secret("login"), nil, "metadata")
	env.expectField(claim, nil, "status", "connectionDetails")

	env.merge(claim, `spec: {unready: null}`)
	env.WaitReady(claim)
	env.expectField(env.secret("login"), "connection.crossplane.io/v1alpha1", "type")
	env.waitEvent(claim, "PropagateConnectionSecret")
	if env.Field(claim, "status", "connectionDetails", "lastPublishedTime") == nil {
		t.Error("the claim has no lastPublishedTime")
	}
	env.merge(env.secret("login"), `stringData: {value: changed, extra: added}`)
	env.waitSecret("login", "s")
	env.Must(env.Client.Delete(t.Context(), env.secret("login")))
	env.waitSecret("login", "s")

	env.merge(claim, `spec: {writeConnectionSecretToRef: {name: renamed}}`)
	env.waitSecret("renamed", "s")
	env.merge(claim, `spec: {size: null}`)
	env.waitField(claim, nil, "status", "value")
	published := env.secret(string(env.Get(env.xrOf(claim)).GetUID()))
	published.Namespace = secretNamespace
	env.merge(published, `data: null`)
	env.waitField(env.secret("renamed"), nil, "data")
	env.waitSecret("login", "s")
	env.Delete(claim)
	env.waitDeleted(env.secret("login"), env.secret("renamed"))
}

func TestForeignSecretsAreNeitherReadNorWritten(t *testing.T) {
	t.Parallel()
	env := newEnv(t)
	opaque, restored := env.secret("opaque"), env.secret("restored")
	opaque.StringData = map[string]string{"value": "mine"}
	restored.Type = "connection.crossplane.io/v1alpha1"
	env.Create(opaque)
	env.Create(restored)
	first := env.createClaim("first", object{"size": "mine", "writeConnectionSecretToRef": named("restored")})
	env.WaitReady(first)
	for _, name := range []string{"opaque", "restored"} {
		claim := env.createClaim(name, object{"size": "theirs", "writeConnectionSecretToRef": named(name)})
		env.WaitSyncError(claim, name, "does not belong to this claim")
		env.WaitCondition(claim, "Ready", "False", "Waiting")
		env.waitSecret(name, "mine")
	}

	other := newEnv(t)
	thief := other.createClaim("db", nil)
	other.WaitReady(thief)
	xr := other.xrOf(thief)
	other.merge(xr, `spec: {writeConnectionSecretToRef: {name: %q}}`, env.Get(env.xrOf(first)).GetUID())
	other.WaitSyncError(xr, "does not belong to this XR")
	other.merge(thief, `spec: {writeConnectionSecretToRef: {name: stolen}}`)
	other.WaitSyncError(thief, "does not control it")
	other.expectField(other.secret("stolen"), nil, "metadata")
}
