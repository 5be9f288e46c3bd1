// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package plugin

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/plugin/predict"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/rehearsal"
)

func blueTeam(int) map[string]any { return map[string]any{"team": "blue"} }

func withDeletionPolicy(composition *unstructured.Unstructured, policy string) *unstructured.Unstructured {
	composition.Object["spec"].(map[string]any)["deletionPolicy"] = policy
	return composition
}

func TestPreviewRunsTheTeardownPipeline(t *testing.T) {
	env := newPreviewEnv(t, "RetiredFleet")
	env.function.Handle(func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp, err := fleetFunction(env.Namespace)(req)
		if (&unstructured.Unstructured{Object: respond.Observed(req)}).GetDeletionTimestamp() != nil {
			respond.Desire(rsp, "backup", framework.Gadget("backup", map[string]any{}), fnv1.Ready_READY_TRUE)
		}
		return rsp, err
	})
	composition, xr := env.composition("red"), env.xr("one", map[string]any{"team": "blue", "flagship": "a"})
	env.apply(withDeletionPolicy(composition, "Pipeline"), xr)
	defer env.apply(withDeletionPolicy(env.composition("red"), "Background")) // releases the XR
	env.expect(proposeDelete(xr), "added backup, removed flagship (waits until the pipeline of the deleted XR no longer desires it)")

	env.Must(env.Client.Delete(t.Context(), xr))
	env.WaitConditionMessage(xr, "Ready", "Gadget/backup")
	env.expect(proposeApply(env.site("east", "blue", nil)), "added east")
	env.expect(proposeApply(env.composition("red")), "pinned")
	env.expect(proposeApply(withDeletionPolicy(env.composition("red"), "Background")), "removed backup, removed flagship")
}

// This test is not parallel, because it reads process-wide metrics.
func TestPreviewHasNoSideEffects(t *testing.T) {
	label.Mark(t, label.Safety)
	env := newPreviewEnv(t, "AuditedFleet")
	env.function.Handle(func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp, err := fleetFunction(env.Namespace)(req)
		if team, _, _ := unstructured.NestedString(respond.Observed(req), "spec", "team"); team == "green" {
			respond.Require(rsp, "unwatched", respond.Selector{APIVersion: "autoscaling/v2", Kind: "HorizontalPodAutoscaler"})
		}
		return rsp, err
	})
	xr := env.xr("one", map[string]any{"team": "blue", "flagship": "a"})
	env.apply(env.site("east", "blue", nil), env.site("west", "green", nil), xr)
	env.WaitReady(xr)
	reconciles := func() int { return int(framework.Metric(t, "crosswatch_reconciles_total", nil)) }
	env.Settle()
	state := func() string {
		var text strings.Builder
		fmt.Fprint(&text, reconciles(), framework.Metric(t, "engine_watches_started_total", nil),
			framework.Metric(t, "function_run_function_response_cache_hits_total", nil),
			framework.Metric(t, "function_run_function_response_cache_misses_total", nil), env.list(env.kind), env.list(framework.GadgetKind))
		for _, site := range []string{"east", "west"} {
			tracked, err := env.queries.Dependents(t.Context(), v1alpha1.DependentsSpec{
				Object: v1alpha1.ObjectReference{APIVersion: "v1", Kind: "ConfigMap", Namespace: env.Namespace, Name: site},
			})
			env.Must(err)
			fmt.Fprintln(&text, site, len(tracked.Items))
		}
		return text.String()
	}
	before := state()
	audit, err := env.AuditLog.FromNow()
	env.Must(err)

	env.expect(proposeDelete(xr), "removed east, removed flagship")
	env.expect(proposeApply(env.xr("one", map[string]any{"team": "green"}), env.composition("teal")), "added west, removed east, removed flagship")
	env.expect(proposeApply(env.composition("teal"), env.xr("two", blueTeam(0))), "modified flagship", "added east")

	if after := state(); after != before || !strings.HasSuffix(after, "east 1\nwest 0\n") {
		t.Errorf("the state changed from\n%s\nto\n%s", before, after)
	}
	env.Must(rehearsal.VerifyAudit(audit))
}

func TestPreviewFollowsNestedXRs(t *testing.T) {
	env := newPreviewEnv(t, "NestedFleet")
	parent := func(team string) *unstructured.Unstructured {
		return env.xr("parent", map[string]any{"child": map[string]any{"team": team}})
	}
	env.apply(env.site("east", "blue", nil))
	env.expect(proposeApply(parent("blue")), "added child", "added east")
	env.apply(parent("blue"))
	// The child is affected both directly and through its parent, and appears once.
	env.expect(proposeApply(parent("green"), env.site("east", "green", map[string]any{"size": "b"})), "modified child", "modified east")
	env.expect(proposeDelete(parent("")), "removed child", "removed east")
	env.expect(proposeDelete(&env.list(framework.GadgetKind)[0]), "added east")
	env.expect(proposeDelete(&env.list(env.kind)[1]), "removed east", "added child", "added east")

	request := proposeApply(env.xr("loop", map[string]any{"child": "again"}))
	request.MaxNestedDepth = 2
	if got := env.diff(request); len(got) != 4 || !strings.Contains(got[3].Incomplete, "more than 2 levels deep: NestedFleet/loop -> ") {
		t.Errorf("got %+v, want three XRs and then the depth limit", got)
	}
	request.MaxNestedDepth = 0
	if got := env.diff(request); len(got) != 10 || !strings.Contains(got[9].Error, "more than 8 of the XRs above") {
		t.Errorf("got %+v, want nine XRs and then one that fails", got)
	}
}

func TestPreviewOfNamespaces(t *testing.T) {
	env := newPreviewEnv(t, "TenantFleet")
	xr := env.xr("one", map[string]any{"flagship": "a"})
	env.apply(xr)
	namespace := env.Object(corev1.SchemeGroupVersion.WithKind("Namespace"), env.Namespace)
	env.expect(proposeDelete(namespace), "removed flagship")

	namespace.SetName(env.Namespace + "-new")
	xr.SetNamespace(namespace.GetName())
	env.function.Handle(fleetFunction(namespace.GetName()))
	env.expect(proposeApply(namespace, xr), "added flagship")
}

func TestPreviewReportsHolds(t *testing.T) {
	env := newPreviewEnv(t, "HeldFleet")
	graceful := env.composition("red")
	graceful.SetAnnotations(map[string]string{v1.AnnotationDeletionGracePeriod: "1h"})
	site := env.site("east", "blue", nil)
	automatic := env.xr("automatic", map[string]any{"team": "blue", "flagship": "a"})
	manual := env.xr("manual", map[string]any{"team": "blue", "flagship": "a", "crossplane": map[string]any{"compositionUpdatePolicy": "Manual"}})
	paused := env.xr("paused", blueTeam(0))
	env.apply(site, automatic, manual, paused)
	env.WaitReady(automatic, manual, paused)
	paused.SetAnnotations(map[string]string{v1.AnnotationPaused: "true"})
	env.apply(paused, graceful)

	request := proposeDelete(site)
	env.expect(request, "removed east (waits for the deletion grace period of 1h0m0s)", "removed east")
	env.expect(proposeApply(env.xr("automatic", map[string]any{"team": "none"})),
		"removed east (waits for the deletion grace period of 1h0m0s), removed flagship (waits for the deletion grace period of 1h0m0s)")

	request = proposeApply(env.composition("teal"))
	env.expect(request, "modified flagship", "pinned", "paused")
	request.IncludeManual = true
	env.expect(request, "modified flagship", "modified flagship", "paused")
	missing := fmt.Sprintf("cannot find Composition %q: create it, or set spec.crossplane.compositionRef.name of the XR to a Composition for %s",
		env.Namespace, paused.GetAPIVersion())
	env.expect(proposeDelete(graceful), missing, missing+", and spec.crossplane.compositionRevisionRef.name to one of its revisions", "paused")
	env.apply(env.xr("paused", blueTeam(0))) // A paused XR cannot be deleted.
}

func TestPreviewOfClaims(t *testing.T) {
	env := newPreviewEnv(t, "ClaimedFleet", func(xrd *v1.CompositeResourceDefinition) {
		xrd.Spec.Scope = new(v1.ScopeLegacyCluster)
		xrd.Spec.ClaimNames = &extv1.CustomResourceDefinitionNames{Kind: "FleetClaim", Plural: "fleetclaims"}
	})
	env.WaitCondition(framework.XRD(env.kind.Kind, v1.ScopeLegacyCluster, framework.OpenSchema), "Offered", "True", "WatchingCompositeResourceClaim")
	claim := func(size string) *unstructured.Unstructured {
		obj := env.xr("mine", map[string]any{"flagship": size})
		obj.SetKind("FleetClaim")
		return obj
	}
	env.expect(proposeApply(claim("a")), "added ClaimedFleet", "added flagship")
	env.apply(claim("a"))
	env.WaitReady(claim("a"))
	env.expect(proposeApply(claim("a")))
	env.expect(proposeApply(claim("b")), "modified ClaimedFleet", "modified flagship")
	env.expect(proposeDelete(claim("a")), "removed ClaimedFleet", "removed flagship")
}

// allowSecrets lets the operator read Secrets. The permission outlives the test, as does the shared
// operator's watch.
func allowSecrets(env *framework.Env) {
	env.T.Helper()
	role := framework.ClusterRole("")
	role.Name, role.Labels = env.Namespace, map[string]string{"crosswatch.io/aggregate-to-crosswatch": "true"}
	role.Rules = []rbacv1.PolicyRule{{APIGroups: []string{""}, Resources: []string{"secrets"}, Verbs: []string{"get", "list", "watch"}}}
	env.Must(env.Client.Create(env.T.Context(), role))
	env.WaitAllowed("watch", "", "secrets")
}

func TestPreviewProtectsSecrets(t *testing.T) {
	label.Mark(t, label.Safety)
	allowSecrets(framework.New(t))
	env := newPreviewEnv(t, "SecretFleet")
	env.function.Handle(framework.LoginFunction)
	login := func(user string) *unstructured.Unstructured {
		secret := env.Object(corev1.SchemeGroupVersion.WithKind("Secret"), "login")
		secret.Object["stringData"] = map[string]any{"user": user}
		return secret
	}
	env.Create(login("first-value"))
	env.WaitReady(env.CreateXR(env.kind, "one", nil))

	env.Eventually("a redacted change of the Secret and of the XR's status", func() (bool, string) {
		result, err := env.tryDiff(t.Context(), proposeApply(login("second-value")))
		env.Must(err)
		encoded, err := json.Marshal(result)
		env.Must(err)
		text := string(encoded)
		for _, value := range []string{"first-value", "second-value"} {
			if strings.Contains(text, value) || strings.Contains(text, base64.StdEncoding.EncodeToString([]byte(value))) {
				t.Fatalf("the response reveals %q: %s", value, text)
			}
		}
		return strings.Count(text, "[redacted: old value]") == 2 && strings.Count(text, "[redacted: new value]") == 2, text
	})
	got := env.diff(proposeApply(env.xr("one", map[string]any{"settings": "kube-system"})))
	if len(got) != 1 || !strings.Contains(got[0].Error, "requirableFrom") {
		t.Errorf("got %+v, want the denial of a Secret in another namespace", got)
	}
}

func TestPreviewRejectsBadInput(t *testing.T) {
	label.Mark(t, label.Safety)
	env := newPreviewEnv(t, "InvalidFleet")
	site := env.site("east", "blue", nil)
	env.expectInvalid(proposeApply(site, env.site("east", "green", nil)), "more than once")
	env.expectInvalid(proposeDelete(site), "does not exist")
	env.expectInvalid(proposeApply(env.Object(schema.GroupVersionKind{Group: "example.org", Version: "v1", Kind: "Typo"}, "a")), "does not serve")
	env.expectInvalid(proposeApply(env.xr("a", map[string]any{"crossplane": map[string]any{"compositionUpdatePolicy": "Sometimes"}})), "Sometimes")
	env.Eventually("an invalid composed resource", func() (bool, string) {
		got := env.diff(proposeApply(env.xr("a", map[string]any{"flagship": true})))
		return len(got) == 1 && strings.Contains(got[0].Error, "spec.size"), fmt.Sprint(got)
	})

	stored := env.xr("stored", map[string]any{"team": "private"})
	env.apply(stored)
	stored.Object["spek"] = "typo"
	if message := env.expectInvalid(proposeApply(stored), `unknown field "spek"`); strings.Contains(message, "private") {
		t.Errorf("got %q, want the unknown field without the object's content", message)
	}
}

// expectInvalid returns the message for the request's only invalid manifest.
func (env *previewEnv) expectInvalid(request predict.Request, want string) string {
	env.T.Helper()
	result, err := env.tryDiff(env.T.Context(), request)
	env.Must(err)
	if len(result.Invalid) != 1 || !strings.Contains(result.Invalid[0].Message, want) {
		env.T.Fatalf("got the invalid manifests %v, want one with %q", result.Invalid, want)
	}
	return result.Invalid[0].Message
}
