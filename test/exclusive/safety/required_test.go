// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build exclusive

package safety

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

// No other test uses LimitRanges, so a WatchPolicy can deny their deletion.
var deniedKind = corev1.SchemeGroupVersion.WithKind("LimitRange")

const (
	sharedLimits   = "shared: {apiVersion: v1, kind: LimitRange, metadata: {namespace: $NS, name: shared}}"
	requiresLimits = "requires: {shared: {apiVersion: v1, kind: LimitRange, namespace: $NS, name: shared}}"
	nestedLimits   = "nested: {apiVersion: $GROUP/v1, kind: App, metadata: {name: nested}, spec: {$APP, resources: {" + sharedLimits + "}}}"
	allowDeletion  = `metadata: {annotations: {crosswatch.io/allow-deletion: "true"}}`
)

// denyDeletions lasts until the test and its subtests end.
func denyDeletions(env *framework.Env) {
	env.T.Helper()
	// The role is never deleted, because the operator's watch outlasts the test.
	role := framework.ClusterRole("safety-limitranges")
	role.Labels = map[string]string{"crosswatch.io/aggregate-to-crosswatch": "true"}
	role.Rules = []rbacv1.PolicyRule{{APIGroups: []string{""}, Resources: []string{"limitranges"}, Verbs: []string{"*"}}}
	env.Must(client.IgnoreAlreadyExists(env.Client.Create(env.T.Context(), role)))
	env.WaitAllowed("watch", "", "limitranges")
	policy := &v1alpha1.WatchPolicy{
		ObjectMeta: metav1.ObjectMeta{Name: "deny-limitranges"},
		Spec:       v1alpha1.WatchPolicySpec{Kinds: []v1alpha1.KindSelector{{Kind: deniedKind.Kind}}, Deletion: v1alpha1.DeletionDeny},
	}
	env.Create(policy)
	env.WaitCondition(policy, "Accepted", "True", "PolicyActive")
}

type declaredEnv struct{ scenario.Declared }

// sharing is a LimitRange that the XR bob requires.
type sharing struct {
	declaredEnv

	shared, bob *unstructured.Unstructured
}

// share creates bob last, so that it is deleted first.
func (env declaredEnv) share() sharing {
	env.T.Helper()
	shared := env.Object(deniedKind, "shared")
	env.WaitUID(shared)
	bob := env.Declare(framework.AppKind, "bob", "$APP, "+requiresLimits)
	env.WaitReady(bob)
	return sharing{env, env.Get(shared), bob}
}

func (s sharing) expectHeld(xr *unstructured.Unstructured) {
	s.T.Helper()
	if got := s.WaitCondition(xr, "DeletionsHeld", "True", "RequiredByOtherXRs"); !strings.Contains(got, "deny-limitranges") || strings.Contains(got, "bob") {
		s.T.Errorf("got message %q, want the name of the policy and not that of the other XR", got)
	}
	s.Consistently("the required resource to remain", framework.GracePeriod+3*time.Second, s.Intact(s.shared, s.shared.GetUID()))
}

func (s sharing) deletion(text, target string, flags ...string) framework.Check {
	return s.Prints(text, append([]string{"delete", target, "-n", s.Namespace, "--dry-run=server"}, flags...)...)
}

const (
	aliceApp     = "apps." + framework.Group + "/alice"
	deniedOutput = "denied the request"
	dryRunOutput = "(server dry run)"
)

// Denials are awaited, because the webhook only warns while an XR of any test is new.
func TestDenyCoversComposedResources(t *testing.T) {
	denyDeletions(framework.Parallel(t))

	for name, tc := range map[string]struct {
		resources string
		release   func(s sharing, alice *unstructured.Unstructured)
	}{
		"DroppedUntilNotRequired":       {sharedLimits, func(s sharing, _ *unstructured.Unstructured) { s.Edit(s.bob, "spec: {requires: null}") }},
		"DroppedUntilAnnotated":         {sharedLimits, func(s sharing, _ *unstructured.Unstructured) { s.Edit(s.shared, allowDeletion) }},
		"NestedXRDroppedUntilAnnotated": {nestedLimits, func(s sharing, alice *unstructured.Unstructured) { s.Edit(alice, allowDeletion) }},
		"NestedXRDroppedUntilDependentIsDeleting": {nestedLimits, func(s sharing, _ *unstructured.Unstructured) {
			s.Edit(s.bob, "metadata: {finalizers: [example.org/hold]}")
			s.T.Cleanup(func() {
				s.Must(s.Client.Patch(framework.CleanupContext(s.T), s.bob, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))))
			})
			s.Must(s.Client.Delete(s.T.Context(), s.bob))
		}},
	} {
		t.Run(name, func(t *testing.T) {
			env := declaredEnv{scenario.NewDeclared(framework.Parallel(t))}
			alice := env.Declare(framework.AppKind, "alice", "$APP, resources: {%s}", tc.resources)
			s := env.share()
			s.Edit(alice, "spec: {resources: null}")
			s.expectHeld(alice)
			tc.release(s, alice)
			s.Eventually("the resource to be deleted", s.Gone(s.shared))
			s.Eventually("the condition to be removed", s.Lacks(alice, "DeletionsHeld"))
		})
	}

	t.Run("XRDeleted", func(t *testing.T) {
		env := declaredEnv{scenario.NewDeclared(framework.Parallel(t))}
		alice := env.Declare(framework.AppKind, "alice", "$APP, resources: {"+nestedLimits+"}")
		s := env.share()
		s.Eventually("a denial", s.deletion(fmt.Sprintf("composes an object of kind LimitRange that is required by App %s/bob", s.Namespace), aliceApp))
		s.Eventually("a denial", s.deletion(deniedOutput, "apps."+framework.Group+"/nested"))
		s.Expect(s.deletion(dryRunOutput, aliceApp, "--cascade=orphan"))

		// The garbage collector deletes the nested XR and its resource, which have no annotation.
		s.Edit(alice, allowDeletion)
		s.Delete(alice)
		s.Eventually("the resource to be deleted", s.Gone(s.shared))
	})

	t.Run("DependentInAPipelineTeardown", func(t *testing.T) {
		env := declaredEnv{scenario.NewDeclared(framework.Parallel(t))}
		alice := env.Declare(framework.AppKind, "alice", "$APP, resources: {"+sharedLimits+"}")
		s := env.share()
		s.Edit(s.bob, "spec: {resources: {data: {apiVersion: v1, kind: ConfigMap, metadata: {name: data}}}}")
		name, _ := s.Field(s.bob, "spec", "crossplane", "compositionRef", "name").(string)
		s.MergePatch(&v1.Composition{ObjectMeta: metav1.ObjectMeta{Name: name}}, `{"spec":{"deletionPolicy":"Pipeline"}}`)
		for _, xr := range []*unstructured.Unstructured{alice, s.bob} {
			s.Eventually("the record", s.HasField(xr, "Pipeline", "status", "crossplane", "deletionPolicy"))
		}
		s.Must(s.Client.Delete(t.Context(), s.bob))
		s.WaitCondition(s.bob, "Ready", "False", "Deleting")
		s.Eventually("a denial", s.deletion(deniedOutput, "limitrange/shared"))
		s.Eventually("a denial", s.deletion(deniedOutput, aliceApp))

		// One teardown does not hold another.
		s.Edit(alice, allowDeletion)
		s.Must(s.Client.Delete(t.Context(), alice))
		s.Edit(alice, "metadata: {annotations: {crosswatch.io/allow-deletion: null}}, spec: {resources: null}")
		s.Eventually("the resource to be deleted", s.Gone(s.shared))
		s.Edit(s.bob, "spec: {resources: null}")
	})

	t.Run("ClaimDeleted", func(t *testing.T) {
		env, other := declaredEnv{scenario.NewDeclared(framework.Parallel(t))}, framework.New(t)
		claim := other.Object(framework.TeamKind, "alice")
		claim.Object["spec"] = env.Parse("$TEAM, resources: {" + sharedLimits + "}")
		other.Create(claim)
		s := env.share()
		command := []string{"delete", "teams." + framework.Group + "/alice", "-n", other.Namespace, "--dry-run=server", "--cascade=orphan"}
		s.Eventually("a denial", s.Prints(deniedOutput, command...))
		s.Eventually("a denial", s.Prints(deniedOutput, "delete", "namespace", other.Namespace, "--dry-run=server"))
		s.Delete(s.bob)
		s.Eventually("the deletion to be allowed", s.Prints(dryRunOutput, command...))
	})

	t.Run("DependentInTheTree", func(t *testing.T) {
		env := declaredEnv{scenario.NewDeclared(framework.Parallel(t))}
		alice := env.Declare(framework.AppKind, "alice", "$APP, resources: {"+sharedLimits+
			", user: {apiVersion: $GROUP/v1, kind: App, metadata: {name: user}, spec: {$APP, "+requiresLimits+"}}}")
		env.WaitReady(env.Object(framework.AppKind, "user"))
		s := env.share()
		s.Eventually("a denial", s.deletion(fmt.Sprintf("required by App %s/bob, and WatchPolicy", s.Namespace), aliceApp))
		s.Delete(s.bob)
		s.Eventually("the deletion to be allowed", s.deletion(dryRunOutput, aliceApp))

		// The dependent is deleted first.
		s.Edit(alice, "spec: {resources: null}")
		s.Eventually("the resource to be deleted", s.Gone(s.shared))
	})
}

// The test is serial, because it restarts the operator and adds a shard.
func TestRequiredResourceIsHeldWithoutTheTracker(t *testing.T) {
	env := declaredEnv{scenario.NewDeclared(framework.New(t))}
	denyDeletions(env.Env)
	alice := env.Declare(framework.AppKind, "alice", "$APP, resources: {"+sharedLimits+"}")
	s := env.share()

	t.Log("With shards, the webhooks also check the operator's deletions of composed resources.")
	asOperator := []string{"--as=" + framework.OperatorUser, "--cascade=foreground"}
	s.Eventually("a denial", s.deletion(deniedOutput, "limitrange/shared"))
	s.Expect(s.deletion(dryRunOutput, "limitrange/shared", asOperator...))
	sharded := framework.XRD("Elsewhere", v1.ScopeNamespaced, framework.OpenSchema)
	sharded.Labels = map[string]string{"crosswatch.io/shard": "elsewhere"}
	s.Create(sharded)
	s.Eventually("a denial for the operator", s.deletion(deniedOutput, "limitrange/shared", asOperator...))
	s.Delete(sharded)

	t.Log("After a restart, the requirements of a paused XR are unknown.")
	s.Edit(alice, "spec: {resources: null}")
	s.WaitCondition(alice, "DeletionsHeld", "True", "RequiredByOtherXRs")
	s.Edit(s.bob, `metadata: {annotations: {crossplane.io/paused: "true"}}`)
	framework.SharedCluster().Operator.Restart()
	s.Reconcile(alice)
	s.expectHeld(alice)
	s.Edit(s.bob, "metadata: {annotations: {crossplane.io/paused: null}}, spec: {requires: null}")
	s.Eventually("the resource to be deleted", s.Gone(s.shared))
}
