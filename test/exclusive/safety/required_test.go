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

// waitDenied waits until the webhook configuration covers the operator's deletion of the resource.
func (s sharing) waitDenied() {
	s.T.Helper()
	s.Eventually("a denial for the operator", s.operatorDeletion(requiredOutput))
}

func (s sharing) operatorDeletion(text string) framework.Check {
	return s.deletion(text, "limitrange/shared", "--as="+framework.OperatorUser, "--cascade=foreground")
}

// expectReported checks the report of a denial outside a teardown.
func (s sharing) expectReported(xr *unstructured.Unstructured) {
	s.T.Helper()
	s.WaitConditionMessage(xr, "Synced", requiredOutput)
	if got := s.WaitCondition(xr, "Synced", "False", "ReconcileError"); !strings.Contains(got, "deny-limitranges") || strings.Contains(got, "bob") {
		s.T.Errorf("got message %q, want the name of the policy and not that of the other XR", got)
	}
	s.Expect(s.Intact(s.shared, s.shared.GetUID()))
}

// setDeletionPolicy edits the Composition that the XRs share.
func (s sharing) setDeletionPolicy(policy v1.DeletionPolicy, xrs ...*unstructured.Unstructured) {
	s.T.Helper()
	name, _ := s.Field(xrs[0], "spec", "crossplane", "compositionRef", "name").(string)
	s.MergePatch(&v1.Composition{ObjectMeta: metav1.ObjectMeta{Name: name}}, `{"spec":{"deletionPolicy":%q}}`, policy)
	for _, xr := range xrs {
		s.Eventually("the record", s.HasField(xr, string(policy), "status", "crossplane", "deletionPolicy"))
	}
}

func (s sharing) deletion(text, target string, flags ...string) framework.Check {
	return s.Prints(text, append([]string{"delete", target, "-n", s.Namespace, "--dry-run=server"}, flags...)...)
}

const (
	deniedOutput   = "denied the request"
	requiredOutput = "while another XR requires it"
	dryRunOutput   = "(server dry run)"
	otherResource  = "other: {apiVersion: v1, kind: ConfigMap, metadata: {name: other}}"
)

// Denials are awaited, because the webhook only warns users while an XR of any test is new.
func TestDenyCoversComposedResources(t *testing.T) {
	denyDeletions(framework.Parallel(t))

	for name, release := range map[string]func(s sharing){
		"DroppedUntilNotRequired": func(s sharing) { s.Edit(s.bob, "spec: {requires: null}") },
		"DroppedUntilAnnotated":   func(s sharing) { s.Edit(s.shared, allowDeletion) },
		"DroppedUntilDependentIsDeleting": func(s sharing) {
			s.Edit(s.bob, "metadata: {finalizers: [example.org/hold]}")
			s.T.Cleanup(func() {
				s.Must(s.Client.Patch(framework.CleanupContext(s.T), s.bob, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))))
			})
			s.Must(s.Client.Delete(s.T.Context(), s.bob))
		},
	} {
		t.Run(name, func(t *testing.T) {
			env := declaredEnv{scenario.NewDeclared(framework.Parallel(t))}
			// The XR's own requirement does not count.
			alice := env.Declare(framework.AppKind, "alice", "$APP, resources: {%s, %s}, %s", sharedLimits, otherResource, requiresLimits)
			s, other := env.share(), env.Object(corev1.SchemeGroupVersion.WithKind("ConfigMap"), "other")
			s.WaitUID(other)
			s.waitDenied()
			s.Edit(alice, "spec: {resources: null}")
			s.Eventually("the other resource to be deleted", s.Gone(other))
			s.expectReported(alice)
			release(s)
			s.Eventually("the resource to be deleted", s.Gone(s.shared))
			s.WaitCondition(alice, "Synced", "True", "ReconcileSuccess")
		})
	}

	t.Run("TeardownWaits", func(t *testing.T) {
		env := declaredEnv{scenario.NewDeclared(framework.Parallel(t))}
		alice := env.Declare(framework.AppKind, "alice", "$APP, resources: {%s, %s}, %s", sharedLimits, otherResource, requiresLimits)
		s, other := env.share(), env.Object(corev1.SchemeGroupVersion.WithKind("ConfigMap"), "other")
		s.WaitUID(other)
		s.setDeletionPolicy(v1.DeletionForeground, alice)
		s.waitDenied()
		s.Must(s.Client.Delete(t.Context(), alice))
		s.Eventually("the other resource to be deleted", s.Gone(other))
		s.WaitConditionMessage(alice, "Ready", "other XRs require them")
		s.WaitCondition(alice, "Synced", "True", "ReconcileSuccess")
		s.Expect(s.Intact(s.shared, s.shared.GetUID()))

		s.Edit(s.bob, "spec: {requires: null}")
		s.Reconcile(s.bob)
		// The XR's next retry is up to a minute away.
		request := fmt.Sprintf(`{"metadata":{"annotations":{%q:"now"}}}`, v1.AnnotationReconcileRequestedAt)
		s.Must(client.IgnoreNotFound(s.Client.Patch(t.Context(), alice, client.RawPatch(types.MergePatchType, []byte(request)))))
		s.Eventually("the XR to be deleted", s.Gone(alice))
		s.Expect(s.Gone(s.shared))
	})

	t.Run("DependentInAPipelineTeardown", func(t *testing.T) {
		env := declaredEnv{scenario.NewDeclared(framework.Parallel(t))}
		alice := env.Declare(framework.AppKind, "alice", "$APP, resources: {"+sharedLimits+"}")
		s := env.share()
		s.Edit(s.bob, "spec: {resources: {"+otherResource+"}}")
		s.setDeletionPolicy(v1.DeletionPipeline, alice, s.bob)
		s.waitDenied()
		s.Must(s.Client.Delete(t.Context(), s.bob))
		s.WaitCondition(s.bob, "Ready", "False", "Deleting")
		s.Eventually("a denial", s.deletion(deniedOutput, "limitrange/shared"))

		// One teardown does not hold another.
		s.Must(s.Client.Delete(t.Context(), alice))
		s.Edit(alice, "spec: {resources: null}")
		s.Eventually("the resource to be deleted", s.Gone(s.shared))
		s.Edit(s.bob, "spec: {resources: null}")
	})

	// The webhook checks neither the resources of an XR nor the garbage collector's requests.
	for name, remove := range map[string]func(s sharing, alice *unstructured.Unstructured){
		"NestedXRDropped": func(s sharing, alice *unstructured.Unstructured) { s.Edit(alice, "spec: {resources: null}") },
		"XRDeleted":       func(s sharing, alice *unstructured.Unstructured) { s.Must(s.Client.Delete(s.T.Context(), alice)) },
		"XRDeletedInTheForeground": func(s sharing, alice *unstructured.Unstructured) {
			s.Must(s.Client.Delete(s.T.Context(), alice, client.PropagationPolicy(metav1.DeletePropagationForeground)))
		},
	} {
		t.Run(name, func(t *testing.T) {
			env := declaredEnv{scenario.NewDeclared(framework.Parallel(t))}
			alice := env.Declare(framework.AppKind, "alice", "$APP, resources: {"+nestedLimits+"}")
			s := env.share()
			s.waitDenied()
			remove(s, alice)
			s.Eventually("the resource to be deleted", s.Gone(s.shared))
			s.Eventually("the nested XR to be deleted", s.Gone(s.Object(framework.AppKind, "nested")))
		})
	}

	t.Run("ClaimDeleted", func(t *testing.T) {
		env, other := declaredEnv{scenario.NewDeclared(framework.Parallel(t))}, framework.New(t)
		claim := other.Object(framework.TeamKind, "alice")
		claim.Object["spec"] = env.Parse("$TEAM, resources: {" + sharedLimits + "}")
		other.Create(claim)
		s := env.share()
		s.waitDenied()
		s.Expect(s.Prints(dryRunOutput, "delete", "namespace", other.Namespace, "--dry-run=server"))
		other.Delete(claim)
		s.Eventually("the resource to be deleted", s.Gone(s.shared))
	})

	t.Run("DependentInTheTree", func(t *testing.T) {
		env := declaredEnv{scenario.NewDeclared(framework.Parallel(t))}
		alice := env.Declare(framework.AppKind, "alice", "$APP, resources: {"+sharedLimits+
			", user: {apiVersion: $GROUP/v1, kind: App, metadata: {name: user}, spec: {$APP, "+requiresLimits+"}}}")
		env.WaitReady(env.Object(framework.AppKind, "user"))
		s := sharing{declaredEnv: env, shared: env.Object(deniedKind, "shared")}
		s.waitDenied()

		// The dependent is deleted first.
		s.Edit(alice, "spec: {resources: null}")
		s.Eventually("the resource to be deleted", s.Gone(s.shared))
	})
}

// The test is serial, because it restarts the operator.
func TestDenialOutlastsARestart(t *testing.T) {
	env := declaredEnv{scenario.NewDeclared(framework.New(t))}
	denyDeletions(env.Env)
	alice := env.Declare(framework.AppKind, "alice", "$APP, resources: {"+sharedLimits+"}")
	s := env.share()
	s.waitDenied()
	s.Edit(alice, "spec: {resources: null}")
	s.expectReported(alice)

	framework.SharedCluster().Operator.Restart()
	s.waitDenied()
	s.Consistently("the required resource to remain", framework.GracePeriod+3*time.Second, s.Intact(s.shared, s.shared.GetUID()))
	s.expectReported(alice)
	s.Edit(s.bob, "spec: {requires: null}")
	s.Eventually("the resource to be deleted", s.Gone(s.shared))
}
