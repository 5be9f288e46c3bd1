// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package integration

import (
	"crypto/rand"
	"strconv"
	"strings"
	"testing"

	authorizationv1 "k8s.io/api/authorization/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

func TestReferenceToAnotherXRsOrphanStopsTheXR(t *testing.T) {
	label.Mark(t, label.Safety)
	env, _ := scenario.NewApp(t, "parts", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		observed, _ := respond.ObservedComposed(req, "0")
		if name, _, _ := unstructured.NestedString(observed, "metadata", "name"); name == "victim-0" && functions.XR(req).Name != "victim" {
			t.Errorf("XR %s observed the orphan", functions.XR(req))
		}
		return framework.PartsFunction(req)
	})
	env.Create(env.ConfigMap("settings", nil, map[string]string{"value": "one"}))
	victim := env.CreateXR(framework.AppKind, "victim", map[string]any{"parts": int64(1)})
	env.WaitReady(victim)
	env.MergePatch(victim, `{"metadata":{"annotations":{%q:"true"}}}`, v1.AnnotationPaused)
	env.WaitCondition(victim, "Synced", "False", "ReconcilePaused")
	defer env.MergePatch(victim, `{"metadata":{"annotations":null}}`)
	orphan := env.ConfigMap("victim-0", nil, nil)
	env.MergePatch(orphan, `{"metadata":{"ownerReferences":null}}`)

	for name, labels := range map[string]map[string]string{"plain": nil, "copied-label": {v1.LabelComposite: "victim"}} {
		xr := env.Object(framework.AppKind, name)
		xr.SetLabels(labels)
		xr.Object["spec"] = map[string]any{"parts": int64(1), "crossplane": map[string]any{
			"compositionRef": env.Field(victim, "spec", "crossplane", "compositionRef"),
			"resourceRefs":   []any{map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "name": orphan.Name}},
		}}
		env.Create(xr)
		env.WaitSyncError(xr, orphan.Name, v1.AnnotationApproveRestore)
		if env.Get(orphan).GetResourceVersion() != orphan.ResourceVersion {
			t.Fatalf("XR %s changed the orphan: %v", name, env.Get(orphan))
		}
	}
}

func TestEventsOmitNamesFromOtherNamespaces(t *testing.T) {
	label.Mark(t, label.Safety)
	// Each selected ConfigMap replaces the composed resource, and the event of a deletion gives its cause.
	env, _ := scenario.NewApp(t, "reader", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp, err := framework.ReaderFunction(req)
		found, _ := respond.Required(req, "colored")
		respond.Desire(rsp, strconv.Itoa(len(found)), map[string]any{"apiVersion": "v1", "kind": "ConfigMap"}, fnv1.Ready_READY_TRUE)
		return rsp, err
	})
	other := framework.New(t)
	xr := env.CreateXR(framework.AppKind, "curious", map[string]any{"color": env.Namespace})
	env.WaitReady(xr)

	var events string
	// A reconcile that is already running may read an object before its event arrives.
	env.Eventually("an event for a ConfigMap", func() (bool, string) {
		other.Create(other.ConfigMap("hidden-"+strings.ToLower(rand.Text()), map[string]string{"color": env.Namespace}, nil))
		env.Settle(other.Namespace)
		events = strings.Join(env.EventsFor(xr), "\n")
		return strings.Contains(events, "because of a change to ConfigMap in another namespace"), events
	})
	if strings.Contains(events, "hidden") || strings.Contains(events, other.Namespace) {
		t.Errorf("events name an object in another namespace:\n%s", events)
	}
}

// The threat model in docs/operate/security.md relies on these limits of the edit role.
func TestTenantCannotWriteStatusOrUsages(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.Parallel(t)
	env.Create(&rbacv1.RoleBinding{
		Namespace: env.Namespace, Name: "tenant",
		RoleRef:  rbacv1.RoleRef{Kind: "ClusterRole", Name: "edit"},
		Subjects: []rbacv1.Subject{{Kind: rbacv1.UserKind, Name: "tenant"}},
	})
	may := func(verb, group, resource, subresource string) bool {
		review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
			User: "tenant",
			ResourceAttributes: &authorizationv1.ResourceAttributes{
				Namespace: env.Namespace, Verb: verb, Group: group, Resource: resource, Subresource: subresource,
			},
		}}
		env.Must(env.Client.Create(t.Context(), review))
		return review.Status.Allowed
	}
	env.Eventually("access to XRs", func() (bool, string) { return may("create", framework.Group, "apps", ""), "denied" })
	for _, verb := range []string{"create", "update", "patch", "delete"} {
		if may(verb, framework.Group, "apps", "status") || may(verb, "protection.crossplane.io", "usages", "") {
			t.Errorf("a tenant may %s the status of an XR, or a Usage", verb)
		}
		if may(verb, "crosswatch.io", "protectionpolicies", "") {
			t.Errorf("a tenant may %s a ProtectionPolicy", verb)
		}
	}
}

func TestReplaceOverlayDoesNotExtendBuiltInRoles(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.Parallel(t)
	for dir, want := range map[string]bool{"config/default": true, "config/overlays/replace-crossplane": false} {
		manifests, err := env.Cluster.Plane.Kubectl(t.Context(), "kustomize", framework.Path(dir))
		env.Must(err)
		if got := strings.Contains(manifests, "  rbac.authorization.k8s.io/aggregate-to-"); got != want {
			t.Errorf("%s aggregates into built-in roles: got %t, want %t", dir, got, want)
		}
	}
}
