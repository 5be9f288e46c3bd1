// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package integration

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	watchv1alpha1 "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

// rbacUser impersonates a user who is bound to the role in the test's namespace, or cluster-wide.
func rbacUser(env *framework.Env, name, role string, clusterWide bool) client.Client {
	env.T.Helper()
	name = env.Namespace + "-" + name
	subjects := []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: "User", Name: name}}
	ref := rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: role}
	if clusterWide {
		env.Create(&rbacv1.ClusterRoleBinding{Name: name, Subjects: subjects, RoleRef: ref})
	} else {
		env.Create(&rbacv1.RoleBinding{Namespace: env.Namespace, Name: name, Subjects: subjects, RoleRef: ref})
	}
	cfg := env.Cluster.AdminConfig()
	cfg.Impersonate.UserName = name
	return env.ClientFor(cfg)
}

func rbacForbids(try func() error, wantText ...string) func() (bool, string) {
	return func() (bool, string) {
		err := try()
		lacks := func(wantText string) bool { return !strings.Contains(err.Error(), wantText) }
		return apierrors.IsForbidden(err) && !slices.ContainsFunc(wantText, lacks), fmt.Sprint(err)
	}
}

func TestXRPermissionsFollowXRDLifecycle(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.Parallel(t)
	env.ServeFunction("reader", framework.ReaderFunction)
	const plural = "granteds"
	xrd, kind := defineOwnXRD(env, "Granted")
	env.CreateComposition(kind, framework.Step("reader", nil))
	xr := env.CreateXR(kind, "xr", nil)
	env.WaitReady(xr)

	read, all := []string{"get", "list", "watch"}, []string{"*"}
	want := map[string][]string{"crossplane " + plural + "/finalizers": {"update"}}
	verbsByRole := map[string][]string{"crossplane": all, "crossplane-admin": all, "crossplane-edit": all, "crossplane-view": read, "crossplane-browse": read}
	for role, verbs := range verbsByRole {
		want[role+" "+plural], want[role+" "+plural+"/status"] = verbs, verbs
	}
	env.Eventually("the roles to be aggregated", func() (bool, string) {
		got := map[string][]string{}
		for role := range verbsByRole {
			for _, resource := range []string{plural, plural + "/status", plural + "/finalizers", plural + "/scale", "*"} {
				if verbs := env.GrantedVerbs(role, kind.Group, resource); verbs != nil {
					got[role+" "+resource] = verbs
				}
			}
		}
		diff := cmp.Diff(want, got)
		return diff == "", diff
	})

	env.AllowCascade(xrd)
	env.Delete(xrd)
	for _, role := range []string{"crossplane", "crossplane-view", "crossplane-edit"} {
		env.Eventually(role+" to be revoked", func() (bool, string) {
			verbs := env.GrantedVerbs(role, kind.Group, plural)
			return verbs == nil, fmt.Sprint(verbs)
		})
	}
	requests, forbidden := env.Requests(plural)
	if len(requests) == 0 {
		t.Error("the audit log has no request about the XRs")
	}
	if len(forbidden) > 0 {
		t.Errorf("the API server denied requests about the XRs: %v", forbidden)
	}
}

func TestClusterRoleDriftIsCorrected(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.Parallel(t)
	env.ExpectForbidden("kepts") // while the operator's own role has drifted
	xrd, _ := defineOwnXRD(env, "Kept")
	for _, to := range []string{"crossplane", "view", "edit"} {
		name := "crossplane:composite:" + xrd.Name + ":aggregate-to-" + to
		env.Eventually(name+" to exist", env.HasField(framework.ClusterRole(name), name, "metadata", "name"))
		want := env.RulesOf(name)
		framework.Update(env, framework.ClusterRole(name), func(r *rbacv1.ClusterRole) {
			r.Rules = []rbacv1.PolicyRule{{APIGroups: []string{"example.org"}, Resources: []string{"others"}, Verbs: []string{"get"}}}
		})
		env.Eventually(name+"'s correction", func() (bool, string) {
			diff := cmp.Diff(want, env.RulesOf(name))
			return diff == "", diff
		})
	}
}

func TestRBACPolicyLimitsRBACManager(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.Parallel(t)
	cfg, err := env.Cluster.Plane.ServiceAccountConfig(t.Context(), installation.Namespace, installation.RBACManagerServiceAccount)
	env.Must(err)
	manager := client.NewDryRunClient(env.ClientFor(cfg))
	create := func(object client.Object) func() error {
		return func() error { return manager.Create(t.Context(), object.DeepCopyObject().(client.Object)) }
	}
	role := func(name string, rules ...rbacv1.PolicyRule) func() error {
		return create(&rbacv1.ClusterRole{Name: name, Rules: rules})
	}
	rule := func(groups, resources, verbs string) rbacv1.PolicyRule {
		return rbacv1.PolicyRule{APIGroups: strings.Split(groups, ","), Resources: strings.Split(resources, ","), Verbs: strings.Split(verbs, ",")}
	}
	const system, composite = "crossplane:provider:p:system", "crossplane:composite:x:aggregate-to-edit"
	bind := func(role string, subjects ...rbacv1.Subject) func() error {
		return create(&rbacv1.ClusterRoleBinding{
			Name: system, RoleRef: rbacv1.RoleRef{Kind: "ClusterRole", Name: role}, Subjects: subjects,
		})
	}
	rooms, fixed := rule("example.org", "rooms", "*"), rule(",coordination.k8s.io", "secrets,configmaps,events,leases", "*")
	account := rbacv1.Subject{Kind: "ServiceAccount", Namespace: installation.Namespace, Name: "p"}
	aggregated := framework.ClusterRole(composite)
	aggregated.AggregationRule = &rbacv1.AggregationRule{ClusterRoleSelectors: []metav1.LabelSelector{{}}}

	denied := map[string]func() error{
		"another name":           role("other", rooms),
		"fixed rules for an XRD": role(composite, fixed),
		"writing CRDs":           role(system, rule("apiextensions.k8s.io", "customresourcedefinitions", "*")),
		"URLs":                   role(system, rbacv1.PolicyRule{NonResourceURLs: []string{"/metrics"}, Verbs: []string{"get"}}),
		"aggregation":            create(aggregated),
		"binding cluster-admin":  bind("cluster-admin", account),
		"binding a user":         bind(system, rbacv1.Subject{Kind: "User", Name: "u"}),
		"binding a tenant":       bind(system, rbacv1.Subject{Kind: "ServiceAccount", Namespace: "tenant", Name: "p"}),
		"deleting another role":  func() error { return manager.Delete(t.Context(), framework.ClusterRole("view")) },
	}
	for _, group := range []string{
		"*", "", "apps", "example.org,*", rbacv1.GroupName, "x.kubernetes.io", "crosswatch.io",
		"apiextensions.crossplane.io", "pkg.crossplane.io", "ops.crossplane.io", "protection.crossplane.io",
	} {
		denied["group "+group] = role(system, rooms, rule(group, "pods", "get"))
	}
	for name, write := range denied {
		env.Eventually(name+" to be denied", rbacForbids(write, "the RBAC manager may"))
	}
	env.Must(role(composite, rooms)())
	env.Must(role(system, rooms, fixed, rule("apiextensions.k8s.io", "customresourcedefinitions", "get,list,watch"))())
	env.Must(bind(system, account)())
	env.Must(bind(system)())
}

func TestViewAndEditRolesGrantXRAccess(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.Parallel(t)
	elsewhere := framework.New(t)
	kind := framework.AppKind
	env.ServeFunction("reader", framework.ReaderFunction)
	env.CreateComposition(kind, framework.Step("reader", nil))
	env.CreateXR(kind, "there", nil)
	viewer, editor := rbacUser(env, "viewer", "view", false), rbacUser(env, "editor", "edit", false)
	auditor := rbacUser(env, "auditor", "view", true)

	get := func(c client.Client) func() error {
		return func() error {
			return c.Get(t.Context(), client.ObjectKeyFromObject(env.Object(kind, "there")), env.Object(kind, "there"))
		}
	}
	create := func(c client.Client, in *framework.Env) func() error {
		return func() error {
			xr := in.Object(kind, "new")
			xr.Object["spec"] = map[string]any{}
			return c.Create(t.Context(), xr, client.DryRunAll)
		}
	}
	statusPatch := client.RawPatch(types.MergePatchType, []byte(`{"status":{"value":"forged"}}`))
	status := func() error { return editor.Status().Patch(t.Context(), env.Object(kind, "there"), statusPatch) }
	read := func(c client.Client, list client.ObjectList) func() error {
		return func() error { return c.List(t.Context(), list) }
	}
	another := installation.Composition(kind, framework.Step("absent", nil))
	another.Name = "another"

	allowed := map[string]func() error{
		"view an XR with view":                        get(viewer),
		"view an XR with edit":                        get(editor),
		"create an XR with edit":                      create(editor, env),
		"create an XR with admin":                     create(rbacUser(env, "admin", "admin", false), env),
		"view watch statuses with view everywhere":    read(auditor, &watchv1alpha1.DependencyWatchStatusList{}),
		"view XRDs with view everywhere":              read(auditor, &v1.CompositeResourceDefinitionList{}),
		"view Compositions with view everywhere":      read(auditor, &v1.CompositionList{}),
		"view CompositionRevisions, view everywhere":  read(auditor, &v1.CompositionRevisionList{}),
		"view an XR in any namespace with view there": get(auditor),
	}
	for what, try := range allowed {
		env.Eventually("to be allowed to "+what, framework.Succeeds(try))
	}
	denied := map[string]func() error{
		"create an XR with view":           create(viewer, env),
		"create an XR elsewhere with edit": create(editor, elsewhere),
		"write an XR's status with edit":   status,
		"create a Composition with edit":   func() error { return editor.Create(t.Context(), another.DeepCopy(), client.DryRunAll) },
		"create an XRD with edit": func() error {
			return editor.Create(t.Context(), ownXRD(env, "Own"))
		},
		"create a Composition with everything": func() error {
			return rbacUser(env, "all", "edit", true).Create(t.Context(), another.DeepCopy(), client.DryRunAll)
		},
	}
	for what, try := range denied {
		if ok, got := rbacForbids(try)(); !ok {
			t.Errorf("%s: want it to be forbidden, got %s", what, got)
		}
	}
}
