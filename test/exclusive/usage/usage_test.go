// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package usage

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

func TestSetup(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	a, b := f.Object(configMapKind, "a"), f.Object(configMapKind, "b")
	u := f.create(usageKind, "u", "spec: {of: %s, by: %s}", ref(a), ref(b))
	f.WaitConditionMessage(u, "Ready", "spec.of", "does not exist")
	f.waitEvent(u, "GetUsedResource")
	f.configMap("a")
	f.WaitConditionMessage(u, "Ready", "spec.by", "does not exist")
	f.assertDenied(a, "1 Usage", `ConfigMap "b"`)
	b = f.configMap("b")
	f.waitAvailable(u)
	f.waitEvent(u, "UsageConfigured")

	u, a = f.Get(u), f.Get(a)
	owners := []metav1.OwnerReference{{APIVersion: "v1", Kind: "ConfigMap", Name: "b", UID: b.GetUID()}}
	if !slices.Equal(u.GetOwnerReferences(), owners) || !slices.Equal(u.GetFinalizers(), []string{v1beta1.Finalizer}) ||
		u.GetAnnotations()[v1beta1.AnnotationDetails] != "ConfigMap/b uses ConfigMap/a" {
		t.Errorf("unexpected Usage metadata: %v", u.Object["metadata"])
	}
	if len(a.GetFinalizers())+len(a.GetOwnerReferences()) > 0 {
		t.Errorf("the used object has a finalizer or an owner: %v", a.Object["metadata"])
	}

	f.patch(a, "metadata: {labels: null}")
	f.waitLabel(a, "true")
	f.Delete(b)
	f.waitDeleted(u)
	f.Delete(a)
}

// TestSelectors covers every field that the three kinds share.
func TestSelectors(t *testing.T) {
	t.Parallel()
	for kind, target := range map[schema.GroupVersionKind]schema.GroupVersionKind{
		usageKind: configMapKind, clusterUsageKind: environmentKind, legacyUsageKind: environmentKind,
	} {
		t.Run(kind.GroupKind().String(), func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			owner := f.create(target, "owner", "")
			owned := fmt.Sprintf("ownerReferences: [{apiVersion: %s, kind: %s, name: %s, uid: %q, controller: true}]",
				owner.GetAPIVersion(), owner.GetKind(), owner.GetName(), owner.GetUID())
			f.create(target, "a-unlabeled", "metadata: {%s}", owned)
			f.create(target, "a-unowned", "metadata: {labels: {used: x, using: x}}")
			f.create(target, "d", "metadata: {labels: {used: x}, %s}", owned)
			used := f.create(target, "c", "metadata: {labels: {used: x}, %s}", owned)
			// The marker shows that the cache has all candidates.
			f.waitAvailable(f.create(kind, "marker", "spec: {of: %s, reason: marker}", ref(f.create(target, "marker", ""))))

			u := f.create(kind, "u", "metadata: {%s}, spec: {of: %s, by: %s, reason: audit, replayDeletion: true}", owned,
				selector(target, "matchLabels: {used: x}, matchControllerRef: true"), selector(target, "matchLabels: {using: x}, matchControllerRef: true"))
			f.WaitConditionMessage(u, "Ready", "spec.by", "using=x")
			f.create(target, "b-late", "metadata: {labels: {used: x}, %s}", owned)
			using := f.create(target, "using", "metadata: {labels: {using: x}, %s}", owned)
			f.waitAvailable(u)
			f.Eventually("the first match", f.HasField(u, map[string]any{"name": used.GetName()}, "spec", "of", "resourceRef"))
			f.assertDenied(used, "audit", using.GetName())
			f.Delete(u)
			f.waitDeleted(used)
		})
	}
}

func TestWebhook(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	a := f.configMap("a")
	f.usage("u", "of: %s, reason: production data", ref(a))

	f.assertConflict(f.Client.Delete(t.Context(), a, client.DryRunAll), "production data")
	f.waitAttempt(a, nil)
	f.assertConflict(f.Client.Delete(t.Context(), a, client.PropagationPolicy(metav1.DeletePropagationOrphan)))
	f.waitAttempt(a, "Orphan")
	f.assertConflict(f.Client.DeleteAllOf(t.Context(), &corev1.ConfigMap{}, client.InNamespace(f.Namespace)))
	f.waitAttempt(a, "Background")

	// The label alone protects nothing, even on a namesake of another kind.
	f.Delete(f.create(framework.GadgetKind, "a", `metadata: {labels: {crossplane.io/in-use: "true"}}`))
}

func TestNamespaceDeletionIsDenied(t *testing.T) {
	t.Parallel()
	f, other := newFixture(t), newFixture(t)
	used := other.configMap("a")
	u := f.usage("u", "of: {apiVersion: v1, kind: ConfigMap, resourceRef: {name: a, namespace: %s}}, by: %s, replayDeletion: true", other.Namespace, ref(f.configMap("b")))
	f.Must(f.Client.Delete(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: other.Namespace}}))
	f.waitAttempt(used, "Background")
	f.assertIntact(used)
	f.Delete(u)
	f.waitDeleted(used)
}

func TestKindsCountTogether(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	a := f.create(environmentKind, "a", "")
	first := f.create(clusterUsageKind, "u", "spec: {of: %s, reason: first, replayDeletion: true}", ref(a))
	second := f.create(legacyUsageKind, "u", "spec: {of: %s, reason: second}", strings.Replace(ref(a), "v1beta1", "v1alpha7", 1))
	f.waitAvailable(first, second)
	f.assertDenied(a, "2 Usages")
	f.Delete(first)
	f.assertDenied(a, "1 Usage", "second")
}

func TestUsagesDeletedTogetherRemoveTheLabel(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	a := f.configMap("a")
	for i := range 6 {
		f.usage(fmt.Sprint("u", i), "of: %s, reason: shared", ref(a))
	}
	f.Must(f.Client.DeleteAllOf(t.Context(), f.Object(usageKind, ""), client.InNamespace(f.Namespace)))
	f.waitLabel(a, nil)
	f.assertIntact(a)
}

func TestEditingTheUsedObjectMovesTheLabel(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	a, b := f.configMap("a"), f.configMap("b")
	u := f.usage("u", "of: %s, reason: moved, replayDeletion: true", ref(a))
	f.assertDenied(a)
	f.patch(u, "spec: {of: %s}", ref(b))
	f.waitLabel(b, "true")
	f.waitLabel(a, nil)
	f.assertIntact(a)
}

func TestEditingTheUsingObjectReplacesTheOwner(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	a, b, c, other := f.configMap("a"), f.configMap("b"), f.configMap("c"), f.configMap("other")
	u := f.create(usageKind, "u", "metadata: {ownerReferences: [%s]}, spec: {of: %s, by: %s, reason: edited}", ownerRef(other), ref(a), ref(b))
	f.waitOwners(u, "other", "b")
	f.patch(u, "spec: {by: %s}", ref(c))
	f.waitOwners(u, "other", "c")
	f.patch(u, "spec: {by: null}")
	f.waitOwners(u, "other")
}

func TestReplayUsesTheRecordedPolicy(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	a := f.configMap("a")
	child := f.create(configMapKind, "child", "metadata: {ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: a, uid: %q}]}", a.GetUID())
	u := f.usage("u", "of: %s, reason: replayed, replayDeletion: true", ref(a))
	f.assertConflict(f.Client.Delete(t.Context(), a, client.PropagationPolicy(metav1.DeletePropagationOrphan)))
	f.Delete(u)
	f.waitDeleted(a)
	f.Eventually("the child to be orphaned", f.HasField(child, nil, "metadata", "ownerReferences"))
	f.assertIntact(child)
}

func TestReplayIgnoresAnEarlierAttempt(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	a := f.create(configMapKind, "a", "metadata: {annotations: {%s: Background}}", v1beta1.AnnotationDeletionAttempt)
	f.Delete(f.usage("u", "of: %s, reason: replayed, replayDeletion: true", ref(a)))
	f.assertIntact(a)

	f.patch(a, "metadata: {annotations: {%s: Background}}", v1beta1.AnnotationDeletionAttempt)
	unresolved := f.create(usageKind, "unresolved", "spec: {of: %s, by: %s, replayDeletion: true}", ref(a), selector(configMapKind, "matchLabels: {role: none}"))
	f.WaitConditionMessage(unresolved, "Ready", "spec.by")
	f.Delete(unresolved)
	f.assertIntact(a)
}

func TestUS2LiftingProtectionDeletesNothing(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	a := f.configMap("a")
	u := f.usage("u", "of: %s, reason: temporary", ref(a))
	f.assertDenied(a)
	f.Delete(u)
	f.waitLabel(a, nil)
	f.waitAttempt(a, nil)
	f.assertIntact(a)
}

func TestInvalidUsageIsReportedAndCanBeDeleted(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	a, global := f.configMap("a"), f.create(environmentKind, "global", "metadata: {labels: {test: %s}}", f.Namespace)
	for name, tc := range map[string]struct {
		kind     schema.GroupVersionKind
		of, want string
	}{
		"us5-name":      {usageKind, ref(global), "use a ClusterUsage"},
		"us5-selector":  {usageKind, selector(environmentKind, "matchLabels: {test: "+f.Namespace+"}"), "use a ClusterUsage"},
		"namespaced":    {clusterUsageKind, ref(a), "use a namespaced Usage"},
		"no-controller": {usageKind, selector(configMapKind, "matchControllerRef: true"), "has no controller"},
		"no-kind":       {usageKind, "{resourceRef: {name: a}}", "do not identify a kind"},
		"unknown-kind":  {usageKind, "{apiVersion: unknown.example.org/v1, kind: Nothing, resourceRef: {name: a}}", "Nothing"},
		"lower-case":    {usageKind, "{apiVersion: v1, kind: configmap, resourceRef: {name: a}}", "configmap"},
		"invalid-name":  {usageKind, "{apiVersion: v1, kind: ConfigMap, resourceRef: {name: a/b}}", "invalid name"},
		"itself":        {usageKind, ref(f.Object(usageKind, "itself")), "cannot protect itself"},
	} {
		u := f.create(tc.kind, name, "spec: {of: %s, reason: invalid}", tc.of)
		f.WaitConditionMessage(u, "Ready", tc.want)
		f.waitLabel(a, nil)
		f.waitLabel(global, nil)
		f.Delete(u)
	}
	f.assertIntact(a, global)
}

func TestUS6OtherNamespace(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	other, secretKind := newFixture(t), corev1.SchemeGroupVersion.WithKind("Secret")
	by := f.create(environmentKind, "by", "")
	for name, fields := range map[string]string{
		"named":    "resourceRef: {name: named, namespace: " + other.Namespace + "}",
		"selected": "resourceSelector: {matchLabels: {name: selected}, namespace: " + other.Namespace + "}",
	} {
		of := "{apiVersion: v1, kind: Secret, " + fields + "}"
		if err := f.Client.Create(t.Context(), f.build(usageKind, name, "spec: {reason: pinned, of: "+of+"}")); !apierrors.IsInvalid(err) {
			t.Errorf("creating a Usage without spec.by: got %v, want Invalid", err)
		}
		namesake := f.create(secretKind, name, `metadata: {labels: {name: %s, crossplane.io/in-use: "true"}}`, name)
		used := other.create(secretKind, name, "metadata: {labels: {name: %s}}", name)
		u := f.usage(name, "of: %s, by: %s", of, ref(by))
		details := fmt.Sprintf("EnvironmentConfig/%s uses Secret/%s in namespace %s", by.GetName(), name, other.Namespace)
		f.Eventually("the details", f.HasField(u, details, "metadata", "annotations", v1beta1.AnnotationDetails))
		f.assertDenied(used)
		f.Delete(namesake)
	}
}

func TestUS8OnlyComposedUsagesWait(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	a, b := f.configMap("a"), f.configMap("b")
	f.Delete(f.usage("plain", "of: %s, by: %s", ref(a), ref(b)))
	f.Must(f.Client.Delete(t.Context(), a, client.DryRunAll))

	u := f.usage("composed", "of: %s, by: %s", ref(a), ref(b))
	f.patch(u, "metadata: {labels: {crossplane.io/composite: x}}")
	f.Must(f.Client.Delete(t.Context(), u))
	f.WaitConditionMessage(u, "Ready", `Waiting for ConfigMap "b"`)
	f.waitEvent(u, "WaitingUsingDeleted")
	f.assertDenied(a)
	f.Delete(b)
	f.waitDeleted(u)
	f.Delete(a)
}

func TestCycles(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	a, b, c, d := f.configMap("a"), f.configMap("b"), f.configMap("c"), f.configMap("d")
	f.WaitConditionMessage(f.create(usageKind, "self", "spec: {of: %s, by: %s}", ref(d), ref(d)), "Ready", "uses itself")

	ab, bc := f.usage("ab", "of: %s, by: %s", ref(a), ref(b)), f.usage("bc", "of: %s, by: %s", ref(b), ref(c))
	ca := f.create(usageKind, "ca", "spec: {of: %s, by: %s}", ref(c), ref(a))
	first := f.create(usageKind, "first", "spec: {of: %s, reason: mutual}", ref(f.Object(usageKind, "second")))
	second := f.create(usageKind, "second", "spec: {of: %s, reason: mutual}", ref(first))
	for _, u := range []object{ab, bc, ca, first, second} {
		f.WaitConditionMessage(u, "Ready", "cycle")
	}
	for _, obj := range []object{a, b, c, d, first, second} {
		f.assertDenied(obj)
	}
	f.Delete(ca)
	f.waitAvailable(ab, bc)
	f.assertIntact(a, b, c, d)
}

func TestUserRoles(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	for role, canWrite := range map[string]bool{"view": false, "edit": false, "admin": false, "crosswatch-edit": true} {
		f.Create(&rbacv1.RoleBinding{
			ObjectMeta: metav1.ObjectMeta{Namespace: f.Namespace, Name: role},
			RoleRef:    rbacv1.RoleRef{Kind: "ClusterRole", Name: role}, Subjects: []rbacv1.Subject{{Kind: "User", Name: role}},
		})
		can := func(verb string) bool {
			review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
				User: role, ResourceAttributes: &authorizationv1.ResourceAttributes{Namespace: f.Namespace, Verb: verb, Group: usageKind.Group, Resource: "usages"},
			}}
			f.Must(f.Client.Create(t.Context(), review))
			return review.Status.Allowed
		}
		f.Eventually(role+" to list Usages", func() (bool, string) { return can("list"), "" })
		for _, verb := range []string{"create", "update", "patch", "delete"} {
			if can(verb) != canWrite {
				t.Errorf("%s can %s Usages: %t, want %t", role, verb, !canWrite, canWrite)
			}
		}
	}
}
