// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package plugin

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/plugin/queryclient"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/scripted"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

// specAsScript runs the scripted function with the XR's spec.script as its input.
func specAsScript(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	req.Input = req.GetObserved().GetComposite().GetResource().GetFields()["spec"].GetStructValue().GetFields()["script"].GetStructValue()
	rsp, err := scripted.Handle(req)
	if err == nil {
		respond.Ready(rsp, fnv1.Ready_READY_TRUE)
	}
	return rsp, err
}

// requiringSpec returns a spec for specAsScript. The requirements are named r0, r1 and so on.
func requiringSpec(targets ...any) map[string]any {
	required := map[string]any{}
	for i, target := range targets {
		required[fmt.Sprint("r", i)] = target
	}
	return map[string]any{"script": map[string]any{"require": required}}
}

func defineQueriedKind(env *framework.Env, name string, handler functions.Handler) schema.GroupVersionKind {
	env.ServeFunction(strings.ToLower(name), handler)
	kind := env.DefineKind(name)
	env.CreateComposition(kind, framework.Step(strings.ToLower(name), nil))
	return kind
}

func configMapReference(env *framework.Env, name string) v1alpha1.ObjectReference {
	return v1alpha1.ObjectReference{APIVersion: "v1", Kind: "ConfigMap", Namespace: env.Namespace, Name: name}
}

func createTeamConfigMap(env *framework.Env, name, team string) {
	env.Create(&corev1.ConfigMap{Namespace: env.Namespace, Name: name, Labels: map[string]string{"team": team}})
}

func teamSelector(team string) scripted.Requirement {
	return scripted.Requirement{APIVersion: "v1", Kind: "ConfigMap", Labels: map[string]string{"team": team}}
}

// expectEdges reads the dependents in pages of one.
func expectEdges(env *framework.Env, c *queryclient.Client, spec v1alpha1.DependentsSpec, want ...string) {
	env.T.Helper()
	var got []string
	for spec.Limit = 1; ; {
		page, err := c.Dependents(env.T.Context(), spec)
		env.Must(err)
		for _, item := range page.Items {
			line := fmt.Sprintf("%s %s %s", item.Object.Name, item.Relation, item.Via.Name)
			if item.Cycle {
				line += " (cycle)"
			}
			got = append(got, line)
		}
		if spec.Continue = page.Continue; spec.Continue == "" {
			break
		}
	}
	if !slices.Equal(got, want) {
		env.T.Errorf("dependents of %s = %q, want %q", spec.Object, got, want)
	}
}

func TestQueryDependentsAndRequirements(t *testing.T) {
	t.Parallel()
	env := framework.New(t)
	kind := defineQueriedKind(env, "Queried", specAsScript)
	admin := newQueryClient(env, env.Cluster.Plane.AdminConfig())
	a, b := v1alpha1.NewObjectReference(kind, env.Namespace, "a"), v1alpha1.NewObjectReference(kind, env.Namespace, "b")
	missing, one, two := configMapReference(env, "missing"), configMapReference(env, "one"), configMapReference(env, "two")
	team := teamSelector(env.Namespace)
	createTeamConfigMap(env, "one", env.Namespace)
	createTeamConfigMap(env, "two", env.Namespace)
	env.WaitReady(
		env.CreateXR(kind, "a", requiringSpec(missing, team, b)),
		env.CreateXR(kind, "b", requiringSpec(a)),
		env.CreateXR(kind, "c", map[string]any{"script": scripted.Input{Desire: map[string]scripted.Resource{
			"gadget": {Object: framework.Gadget("gadget", map[string]any{"size": "small"})},
		}}}),
	)

	expectEdges(env, admin, v1alpha1.DependentsSpec{Object: one}, "a Requires one")
	expectEdges(env, admin, v1alpha1.DependentsSpec{Object: missing, Transitive: true}, "a Requires missing", "b Requires a", "a Requires b (cycle)")
	expectEdges(env, admin, v1alpha1.DependentsSpec{Object: configMapReference(env, "new")})
	expectEdges(env, admin, v1alpha1.DependentsSpec{Object: configMapReference(env, "new"), Labels: team.Labels}, "a Requires new")
	expectEdges(env, admin, v1alpha1.DependentsSpec{Object: v1alpha1.NewObjectReference(framework.GadgetKind, env.Namespace, "gadget")}, "c Composes gadget")

	requirement := func(name string, selector v1alpha1.Selector, matches ...v1alpha1.ObjectReference) v1alpha1.Requirement {
		return v1alpha1.Requirement{Step: "queried", Name: name, Source: "Resources", Selector: selector, Matches: matches}
	}
	want := []v1alpha1.Requirement{
		requirement("r0", v1alpha1.Selector{APIVersion: "v1", Kind: "ConfigMap", Namespace: env.Namespace, Name: "missing"}),
		requirement("r1", v1alpha1.Selector{APIVersion: "v1", Kind: "ConfigMap", MatchLabels: team.Labels}, one, two),
		requirement("r2", v1alpha1.Selector{APIVersion: b.APIVersion, Kind: b.Kind, Namespace: env.Namespace, Name: "b"}, b),
	}
	for limit := range 5 {
		got, err := admin.Requirements(t.Context(), v1alpha1.RequirementsSpec{Object: a, Limit: limit})
		env.Must(err)
		if diff := cmp.Diff(want, got.Items); diff != "" {
			t.Errorf("requirements with limit %d (-want +got):\n%s", limit, diff)
		}
	}

	for message, spec := range map[string]v1alpha1.DependentsSpec{
		`does not serve kind "Unknown"`: {Object: v1alpha1.ObjectReference{APIVersion: "example.org/v1", Kind: "Unknown", Name: "a"}},
		`in API version "../version"`:   {Object: v1alpha1.ObjectReference{APIVersion: "../version", Kind: "Node", Name: "a"}},
		"is cluster-scoped":             {Object: v1alpha1.ObjectReference{APIVersion: "v1", Kind: "Node", Namespace: "a", Name: "a"}},
		"is namespaced":                 {Object: v1alpha1.ObjectReference{APIVersion: "v1", Kind: "Pod", Name: "a"}},
		"continue token is invalid":     {Object: one, PageRequest: v1alpha1.PageRequest{Continue: "?"}},
	} {
		if _, err := admin.Dependents(t.Context(), spec); !apierrors.IsBadRequest(err) || !strings.Contains(err.Error(), message) {
			t.Errorf("error = %v, want BadRequest with %q", err, message)
		}
	}
	if got := framework.Metric(t, "crosswatch_query_requests_total", map[string]string{"resource": "dependentsqueries", "code": "400"}); got < 5 {
		t.Errorf("counted %v bad requests, want at least 5", got)
	}
}

func TestQueryIncludesClaims(t *testing.T) {
	t.Parallel()
	env := framework.New(t)
	xrd := framework.XRD("XQueryOrder", v1.ScopeLegacyCluster, framework.OpenSchema)
	xrd.Spec.ClaimNames = &extv1.CustomResourceDefinitionNames{Kind: "QueryOrder", Plural: "queryorders"}
	env.ServeFunction("query-order", specAsScript)
	env.Create(xrd)
	kind := env.WaitEstablished("XQueryOrder")
	env.CreateComposition(kind, framework.Step("query-order", nil))
	env.WaitCondition(xrd, "Offered", "True", "WatchingCompositeResourceClaim")
	settings := configMapReference(env, "settings")
	claim := env.CreateXR(kind.GroupVersion().WithKind("QueryOrder"), "order", requiringSpec(settings))
	env.WaitReady(claim)

	xr := fmt.Sprint(env.Field(claim, "spec", "resourceRef", "name"))
	expectEdges(env, newQueryClient(env, env.Cluster.Plane.AdminConfig()), v1alpha1.DependentsSpec{Object: settings, Transitive: true},
		xr+" Requires settings", "order Claims "+xr)
}

// A tenant's responses must be identical, byte for byte, before and after another namespace is
// filled with objects that are connected to the tenant's.
func TestQueryIsolatesNamespaces(t *testing.T) {
	label.Mark(t, label.Safety)
	t.Parallel()
	env, other := framework.New(t), framework.New(t)
	kind := defineQueriedKind(env, "Isolated", specAsScript)
	cfg := userConfig(env, "tenant", rbacv1.PolicyRule{APIGroups: []string{"*"}, Resources: []string{"*"}, Verbs: []string{"*"}})
	own, foreign := configMapReference(env, "own"), configMapReference(other, "foreign")
	a, hidden := v1alpha1.NewObjectReference(kind, env.Namespace, "a"), v1alpha1.NewObjectReference(kind, other.Namespace, "hidden")
	createTeamConfigMap(env, "own", env.Namespace)
	env.WaitReady(
		env.CreateXR(kind, "a", requiringSpec(own, teamSelector(env.Namespace), foreign)),
		env.CreateXR(kind, "b", requiringSpec(own)),
		env.CreateXR(kind, "indirect", requiringSpec(hidden)),
	)
	raw := kubernetes.NewForConfigOrDie(cfg).RESTClient()
	responses := func(subjects ...v1alpha1.ObjectReference) (all []string) {
		for _, subject := range subjects {
			for limit := range 4 {
				spec := fmt.Sprintf(`"limit":%d,"object":{"apiVersion":%q,"kind":%q,"namespace":%q,"name":%q}`,
					limit, subject.APIVersion, subject.Kind, subject.Namespace, subject.Name)
				dependents, _ := raw.Post().AbsPath(v1alpha1.DependentsQueries.Path()).Body([]byte(`{"spec":{"transitive":true,` + spec + `}}`)).DoRaw(t.Context())
				requirements, _ := raw.Post().AbsPath(v1alpha1.RequirementsQueries.Path()).Body([]byte(`{"spec":{` + spec + `}}`)).DoRaw(t.Context())
				all = append(all, string(dependents), string(requirements))
			}
		}
		return all
	}
	before := responses(own, a, foreign, hidden)

	createTeamConfigMap(other, "foreign", env.Namespace)
	other.WaitReady(other.CreateXR(kind, "hidden", requiringSpec(own, foreign, a)))
	admin := newQueryClient(env, env.Cluster.Plane.AdminConfig())
	env.Eventually("an administrator to see the other namespace", func() (bool, string) {
		dependents, dependentsErr := admin.Dependents(t.Context(), v1alpha1.DependentsSpec{Object: own, Transitive: true})
		required, err := admin.Requirements(t.Context(), v1alpha1.RequirementsSpec{Object: a})
		env.Must(errors.Join(dependentsErr, err))
		return len(dependents.Items) == 5 && len(required.Items) == 3 && len(required.Items[1].Matches) == 2, fmt.Sprint(dependents, required)
	})

	if diff := cmp.Diff(before, responses(own, a, foreign, hidden)); diff != "" {
		t.Errorf("the other namespace changed the tenant's responses (-before +after):\n%s", diff)
	}
	if got := strings.Join(responses(own, a), ""); strings.Contains(got, other.Namespace) || !strings.Contains(got, `"restricted":true`) {
		t.Errorf("want a restricted selector and no mention of namespace %s:\n%s", other.Namespace, got)
	}
	for _, response := range responses(foreign, hidden) {
		if !strings.Contains(response, `"reason":"Forbidden"`) {
			t.Errorf("response about the other namespace = %s, want Forbidden", response)
		}
	}
	expectEdges(env, newQueryClient(env, cfg), v1alpha1.DependentsSpec{Object: own, Transitive: true}, "a Requires own", "b Requires own")
}
