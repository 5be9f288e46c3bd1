// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package operator

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	watchv1alpha1 "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

// Aggregated ClusterRoles.
const (
	roleComposites = "crossplane"
	roleView       = "crossplane-view"
	roleEdit       = "crossplane-edit"
)

func (env *testEnv) rulesOf(role string) []rbacv1.PolicyRule {
	env.T.Helper()
	r := framework.ClusterRole(role)
	env.Must(env.Client.Get(env.T.Context(), client.ObjectKeyFromObject(r), r))
	return r.Rules
}

// grantedVerbs returns the verbs that the role grants on a resource of the test API group.
func (env *testEnv) grantedVerbs(role, resource string) []string {
	env.T.Helper()
	var verbs []string
	for _, r := range env.rulesOf(role) {
		if slices.Contains(r.APIGroups, framework.Group) && slices.Contains(r.Resources, resource) {
			verbs = append(verbs, r.Verbs...)
		}
	}
	return verbs
}

func (env *testEnv) clientFor(cfg *rest.Config) client.Client {
	env.T.Helper()
	c, err := client.New(cfg, client.Options{Scheme: env.Cluster.Scheme, Mapper: env.Client.RESTMapper()})
	env.Must(err)
	return c
}

// userClient impersonates a user who is bound to the role in the test's namespace, or cluster-wide.
func (env *testEnv) userClient(name, role string, clusterWide bool) client.Client {
	env.T.Helper()
	name = env.Namespace + "-" + name
	subjects := []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: "User", Name: name}}
	ref := rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: role}
	if clusterWide {
		env.Create(&rbacv1.ClusterRoleBinding{ObjectMeta: metav1.ObjectMeta{Name: name}, Subjects: subjects, RoleRef: ref})
	} else {
		env.Create(&rbacv1.RoleBinding{ObjectMeta: metav1.ObjectMeta{Namespace: env.Namespace, Name: name}, Subjects: subjects, RoleRef: ref})
	}
	cfg := env.Cluster.Plane.AdminConfig()
	cfg.Impersonate.UserName = name
	return env.clientFor(cfg)
}

func isForbidden(try func() error, wantText ...string) func() (bool, string) {
	return func() (bool, string) {
		err := try()
		lacks := func(wantText string) bool { return !strings.Contains(err.Error(), wantText) }
		return apierrors.IsForbidden(err) && !slices.ContainsFunc(wantText, lacks), fmt.Sprint(err)
	}
}

func TestXRPermissionsFollowXRDLifecycle(t *testing.T) {
	env := newEnv(t)
	env.StartOperator()
	env.ServeFunction("reader", framework.ReaderFunction)
	const plural = "granteds"
	kind := env.DefineKind("Granted")
	env.CreateComposition(kind, framework.Step("reader", nil))
	xr := env.CreateXR(kind, "xr", nil)
	env.WaitReady(xr)

	read, all := []string{"get", "list", "watch"}, []string{"*"}
	want := map[string][]string{roleComposites + " " + plural + "/finalizers": {"update"}}
	verbsByRole := map[string][]string{roleComposites: all, "crossplane-admin": all, roleEdit: all, roleView: read, "crossplane-browse": read}
	for role, verbs := range verbsByRole {
		want[role+" "+plural], want[role+" "+plural+"/status"] = verbs, verbs
	}
	env.Eventually("the roles to be aggregated", func() (bool, string) {
		got := map[string][]string{}
		for role := range verbsByRole {
			for _, resource := range []string{plural, plural + "/status", plural + "/finalizers", plural + "/scale", "*"} {
				if verbs := env.grantedVerbs(role, resource); verbs != nil {
					got[role+" "+resource] = verbs
				}
			}
		}
		diff := cmp.Diff(want, got)
		return diff == "", diff
	})

	xrd := framework.XRD("Granted", v1.ScopeNamespaced, framework.OpenSchema)
	env.AllowCascade(xrd)
	env.Delete(xrd)
	for _, role := range []string{roleComposites, roleView, roleEdit} {
		env.Eventually(role+" to be revoked", func() (bool, string) {
			verbs := env.grantedVerbs(role, plural)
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

// The ClusterRoles are rewritten repeatedly. The operator must never send a request before RBAC
// allows it.
func TestXRDChurnCausesNoForbiddenRequests(t *testing.T) {
	env := newEnv(t)
	env.StartOperator()
	var xrds []*v1.CompositeResourceDefinition
	for i := range 8 {
		xrd := framework.XRD(fmt.Sprintf("Churn%d", i), v1.ScopeNamespaced, framework.OpenSchema)
		env.Create(xrd)
		xrds = append(xrds, xrd)
	}
	for _, xrd := range xrds {
		env.WaitCondition(xrd, "Established", "True", "WatchingCompositeResource")
	}
	for _, xrd := range xrds {
		env.Must(env.Client.Delete(t.Context(), xrd))
	}
	for _, xrd := range xrds {
		env.Delete(xrd)
		env.Eventually("the permissions to be revoked", func() (bool, string) {
			verbs := env.grantedVerbs(roleEdit, xrd.Spec.Names.Plural)
			return verbs == nil, fmt.Sprint(verbs)
		})
		requests, forbidden := env.Requests(xrd.Spec.Names.Plural)
		if len(requests) == 0 || len(forbidden) > 0 {
			t.Errorf("%s: of %d requests, these were denied: %v", xrd.Name, len(requests), forbidden)
		}
	}
}

func TestXRDInReservedGroupIsRejected(t *testing.T) {
	env := newEnv(t)
	env.StartOperator()
	env.DefineKind("Harmless")
	xrd := framework.XRD("Harmful", v1.ScopeNamespaced, framework.OpenSchema)
	xrd.Name, xrd.Spec.Group = "harmfuls.apps.k8s.io", "apps.k8s.io"
	env.Create(xrd)
	if message := env.WaitCondition(xrd, "Established", "False", "InvalidDefinition"); !strings.Contains(message, `"apps.k8s.io" is reserved`) {
		t.Errorf("the message does not say why: %s", message)
	}
	env.DefineKind("Later") // the invalid XRD must not block later grants
	for _, rule := range env.rulesOf(roleComposites) {
		if slices.Contains(rule.APIGroups, xrd.Spec.Group) {
			t.Errorf("the operator was granted %v", rule)
		}
	}
}

// An XRD named after a CRD that it does not control must not give XR editors access to that CRD's
// objects.
func TestXRDGrantsNoAccessToUncontrolledCRD(t *testing.T) {
	env := newEnv(t)
	env.StartOperator()
	xrd := framework.XRD("Gadget", v1.ScopeNamespaced, framework.OpenSchema)
	env.Create(xrd)
	env.WaitCondition(xrd, "Established", "False", "NotControlled")
	env.DefineKind("Beside")
	for _, role := range []string{roleComposites, roleView, roleEdit} {
		if verbs := env.grantedVerbs(role, "gadgets"); verbs != nil {
			t.Errorf("%s grants %v of gadgets", role, verbs)
		}
	}
}

// serveAggregatedAPI registers an aggregated API server for projects in version v1 of the group.
// The returned function lists the paths requested so far.
func (env *testEnv) serveAggregatedAPI(group string) (service *unstructured.Unstructured, requested func() []string) {
	env.T.Helper()
	var mu sync.Mutex
	var paths []string
	server := httptest.NewTLSServer(http.HandlerFunc(func(rw http.ResponseWriter, req *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		paths = append(paths, req.URL.Path)
		rw.Header().Set("Content-Type", "application/json")
		_, _ = fmt.Fprintf(rw, `{"kind":"APIResourceList","apiVersion":"v1","groupVersion":"%s/v1","resources":[`+
			`{"name":"projects","kind":"Project","namespaced":true,"verbs":["get","list","delete"]}]}`, group)
	}))
	env.T.Cleanup(server.Close)
	port := server.Listener.Addr().(*net.TCPAddr).Port

	env.Create(&corev1.Service{
		ObjectMeta: metav1.ObjectMeta{Namespace: env.Namespace, Name: "aggregated"},
		Spec:       corev1.ServiceSpec{Type: corev1.ServiceTypeExternalName, ExternalName: "localhost"},
	})
	service = &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{
		"group": group, "version": "v1", "groupPriorityMinimum": int64(1000), "versionPriority": int64(10), "insecureSkipTLSVerify": true,
		"service": map[string]any{"namespace": env.Namespace, "name": "aggregated", "port": int64(port)},
	}}}
	service.SetAPIVersion("apiregistration.k8s.io/v1")
	service.SetKind("APIService")
	service.SetName("v1." + group)
	env.Create(service)
	return service, func() []string {
		mu.Lock()
		defer mu.Unlock()
		return slices.Clone(paths)
	}
}

// An aggregated API has no CRD that would reveal the conflict.
func TestXRDGrantsNoAccessToAggregatedAPI(t *testing.T) {
	env := newEnv(t)
	env.StartOperator()
	const group = "aggregated.crosswatch.io"
	service, requested := env.serveAggregatedAPI(group)
	env.Eventually("the aggregated API to be served", func() (bool, string) {
		content, err := env.getRaw(t.Context(), "/apis/"+group+"/v1")
		return err == nil && strings.Contains(content, "projects"), fmt.Sprint(content, err)
	})
	xrd := framework.XRD("Project", v1.ScopeNamespaced, framework.OpenSchema)
	xrd.Name, xrd.Spec.Group = "projects."+group, group
	env.Create(xrd)
	if message := env.WaitCondition(xrd, "Established", "False", "NotControlled"); !strings.Contains(message, `APIService "v1.aggregated.crosswatch.io" serves "projects"`) {
		t.Errorf("the message does not name the conflicting APIService: %s", message)
	}
	env.expectNoRulesForGroup(group)

	env.Delete(xrd.DeepCopy())
	for _, path := range requested() {
		if strings.Contains(path, "projects") {
			t.Errorf("the aggregated API received a request for %s", path)
		}
	}
	xrd.ResourceVersion = ""
	env.Create(xrd)
	env.WaitCondition(xrd, "Established", "False", "NotControlled")
	env.DeleteInstance(service)
	env.WaitCondition(xrd, "Established", "True", "WatchingCompositeResource")
}

// An unreachable aggregated API server might serve any resource.
func TestXRDGrantsNoAccessToUnreachableAPIGroup(t *testing.T) {
	env := newEnv(t)
	env.StartOperator()
	const group = "unreachable.crosswatch.io"
	service := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{
		"group": group, "version": "v1", "groupPriorityMinimum": int64(1000), "versionPriority": int64(10),
		"service": map[string]any{"namespace": env.Namespace, "name": "absent"},
	}}}
	service.SetAPIVersion("apiregistration.k8s.io/v1")
	service.SetKind("APIService")
	service.SetName("v1." + group)
	env.Create(service)
	env.Eventually("the API group to be known", func() (bool, string) {
		content, err := env.getRaw(t.Context(), "/apis/"+group)
		return err == nil, fmt.Sprint(content, err)
	})
	xrd := framework.XRD("Project", v1.ScopeNamespaced, framework.OpenSchema)
	xrd.Name, xrd.Spec.Group = "projects."+group, group
	env.Create(xrd)
	if message := env.WaitCondition(xrd, "Established", "False", "WaitingForPermission"); !strings.Contains(message, `APIService "v1.unreachable.crosswatch.io"`) {
		t.Errorf("the message does not name the unreachable APIService: %s", message)
	}
	env.expectNoRulesForGroup(group)
	env.DeleteInstance(service)
	env.WaitCondition(xrd, "Established", "True", "WatchingCompositeResource")
}

// getRaw sends a GET request as an administrator and returns the response body.
func (env *testEnv) getRaw(ctx context.Context, path string) (string, error) {
	env.T.Helper()
	c, err := discovery.NewDiscoveryClientForConfig(env.Cluster.Plane.AdminConfig())
	env.Must(err)
	content, err := c.RESTClient().Get().AbsPath(path).DoRaw(ctx)
	return string(content), err
}

func (env *testEnv) expectNoRulesForGroup(group string) {
	env.T.Helper()
	env.DefineKind("Following") // ensures that the roles have been reconciled
	for _, role := range []string{roleComposites, roleView, roleEdit} {
		for _, rule := range env.rulesOf(role) {
			if slices.Contains(rule.APIGroups, group) {
				env.T.Errorf("%s grants %v", role, rule)
			}
		}
	}
}

func TestClusterRoleDriftIsCorrected(t *testing.T) {
	env := newEnv(t)
	env.StartOperator()
	env.DefineKind("Kept")
	for _, to := range []string{"crossplane", "view", "edit"} {
		name := "crossplane:composite:kepts." + framework.Group + ":aggregate-to-" + to
		env.Eventually(name+" to exist", env.HasField(framework.ClusterRole(name), name, "metadata", "name"))
		want := env.rulesOf(name)
		framework.Update(env.Env, framework.ClusterRole(name), func(r *rbacv1.ClusterRole) {
			r.Rules = []rbacv1.PolicyRule{{APIGroups: []string{"example.org"}, Resources: []string{"others"}, Verbs: []string{"get"}}}
		})
		env.Eventually(name+"'s correction", func() (bool, string) {
			diff := cmp.Diff(want, env.rulesOf(name))
			return diff == "", diff
		})
	}
}

func TestOperatorWorksWithoutRBACManager(t *testing.T) {
	env := newEnv(t)
	env.Must(env.Cluster.StopRBACManager())
	t.Cleanup(func() { env.Must(env.Cluster.RestartRBACManager(framework.CleanupContext(t))) })
	env.StartOperator()
	xrd := framework.XRD("Manual", v1.ScopeNamespaced, framework.OpenSchema)
	env.Create(xrd)
	env.WaitCondition(xrd, "Established", "False", "WaitingForPermission")
	env.WaitConditionMessage(xrd, "Established", "crosswatch-rbac-manager", "[manuals, manuals/status, manuals/finalizers]")

	env.Grant(rbacv1.PolicyRule{
		APIGroups: []string{framework.Group}, Resources: []string{"manuals", "manuals/status", "manuals/finalizers"}, Verbs: []string{"*"},
	})
	env.ServeFunction("reader", framework.ReaderFunction)
	kind := env.WaitEstablished("Manual")
	env.CreateComposition(kind, framework.Step("reader", nil))
	env.WaitReady(env.CreateXR(kind, "xr", nil))
	env.AllowCascade(xrd)
	env.Delete(xrd) // while the grant exists
}

// Argo CD deletes in the foreground, which deletes the XRD's roles before its XRs are finalized.
func TestXRDForegroundDeletionCompletes(t *testing.T) {
	env := newEnv(t)
	env.ExpectForbidden("pruneds") // until the RBAC manager has recreated the role
	env.Must(env.Cluster.Plane.RestartControllerManager(t.Context()))
	env.StartOperator()
	env.ServeFunction("reader", framework.ReaderFunction)
	kind := env.DefineKind("Pruned")
	env.CreateComposition(kind, framework.Step("reader", nil))
	xr := env.CreateXR(kind, "xr", nil)
	env.WaitReady(xr)
	const hold = "example.org/hold"
	framework.Update(env.Env, xr, func(xr *unstructured.Unstructured) { controllerutil.AddFinalizer(xr, hold) })

	xrd := framework.XRD("Pruned", v1.ScopeNamespaced, framework.OpenSchema)
	role := framework.ClusterRole("crossplane:composite:" + xrd.Name + ":aggregate-to-crossplane")
	env.AllowCascade(xrd)
	env.Must(env.Client.Delete(t.Context(), xrd, client.PropagationPolicy(metav1.DeletePropagationForeground)))
	env.Eventually("the role to exist without an owner", func() (bool, string) {
		live := env.Get(role)
		return live.GetName() != "" && len(live.GetOwnerReferences()) == 0, fmt.Sprint(live)
	})
	framework.Update(env.Env, xr, func(xr *unstructured.Unstructured) { controllerutil.RemoveFinalizer(xr, hold) })
	env.Eventually("the XRD to be deleted", env.HasField(xrd, nil, "metadata", "name"))
	env.Eventually("the role to be deleted", env.HasField(role, nil, "metadata", "name"))
}

func TestRBACPolicyLimitsRBACManager(t *testing.T) {
	env := newEnv(t)
	cfg, err := env.Cluster.Plane.ServiceAccountConfig(t.Context(), installation.Namespace, installation.RBACManagerServiceAccount)
	env.Must(err)
	manager := client.NewDryRunClient(env.clientFor(cfg))
	create := func(object client.Object) func() error {
		return func() error { return manager.Create(t.Context(), object.DeepCopyObject().(client.Object)) }
	}
	role := func(name string, rules ...rbacv1.PolicyRule) func() error {
		return create(&rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: name}, Rules: rules})
	}
	rule := func(groups, resources, verbs string) rbacv1.PolicyRule {
		return rbacv1.PolicyRule{APIGroups: strings.Split(groups, ","), Resources: strings.Split(resources, ","), Verbs: strings.Split(verbs, ",")}
	}
	const system, composite = "crossplane:provider:p:system", "crossplane:composite:x:aggregate-to-edit"
	bind := func(role string, subjects ...rbacv1.Subject) func() error {
		return create(&rbacv1.ClusterRoleBinding{
			ObjectMeta: metav1.ObjectMeta{Name: system}, RoleRef: rbacv1.RoleRef{Kind: "ClusterRole", Name: role}, Subjects: subjects,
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
		env.Eventually(name+" to be denied", isForbidden(write, "the RBAC manager may"))
	}
	env.Must(role(composite, rooms)())
	env.Must(role(system, rooms, fixed, rule("apiextensions.k8s.io", "customresourcedefinitions", "get,list,watch"))())
	env.Must(bind(system, account)())
	env.Must(bind(system)())
}

func TestOperatorCannotWriteRBACObjects(t *testing.T) {
	env := newEnv(t)
	env.WaitAllowed("create", "apps", "deployments") // the roles are aggregated
	cfg, err := env.Cluster.OperatorConfig(t.Context())
	env.Must(err)
	review := &authorizationv1.SelfSubjectRulesReview{Spec: authorizationv1.SelfSubjectRulesReviewSpec{Namespace: installation.Namespace}}
	env.Must(env.clientFor(cfg).Create(t.Context(), review))
	var verbs []string
	for _, rule := range review.Status.ResourceRules {
		if slices.Contains(rule.APIGroups, rbacv1.GroupName) || slices.Contains(rule.APIGroups, "*") {
			verbs = append(verbs, rule.Verbs...)
		}
	}
	if diff := cmp.Diff([]string{"list", "watch"}, verbs); diff != "" {
		t.Errorf("the operator's verbs on RBAC objects (-want +got):\n%s", diff)
	}
}

func TestViewAndEditRolesGrantXRAccess(t *testing.T) {
	env := newEnv(t)
	elsewhere := newEnv(t)
	env.StartOperator()
	kind := env.SharedKind(framework.Sample)
	env.CreateComposition(kind, framework.Step("absent", nil))
	env.CreateXR(kind, "there", nil)
	viewer, editor := env.userClient("viewer", "view", false), env.userClient("editor", "edit", false)
	auditor := env.userClient("auditor", "view", true)

	get := func(c client.Client) func() error {
		return func() error {
			return c.Get(t.Context(), client.ObjectKeyFromObject(env.Object(kind, "there")), env.Object(kind, "there"))
		}
	}
	create := func(c client.Client, in *testEnv) func() error {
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
		"create an XR with admin":                     create(env.userClient("admin", "admin", false), env),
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
			return editor.Create(t.Context(), framework.XRD("Own", v1.ScopeCluster, framework.OpenSchema))
		},
		"create a Composition with everything": func() error {
			return env.userClient("all", "edit", true).Create(t.Context(), another.DeepCopy(), client.DryRunAll)
		},
	}
	for what, try := range denied {
		if ok, got := isForbidden(try)(); !ok {
			t.Errorf("%s: want it to be forbidden, got %s", what, got)
		}
	}
}

func TestForbiddenWatchRecoversAfterGrant(t *testing.T) {
	env := newEnv(t)
	env.ExpectForbidden("cronjobs")
	address := framework.FreeAddress(env.T)
	env.StartOperator(framework.RetryAfter(time.Hour), func(o *app.Options, _ *rest.Config) { o.HealthProbeBindAddress = address })
	env.ServeFunction("planner", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		respond.Require(rsp, "jobs", respond.Selector{APIVersion: "batch/v1", Kind: "CronJob"})
		respond.Ready(rsp, fnv1.Ready_READY_TRUE)
		return rsp, nil
	})
	kind := env.SharedKind(framework.Sample)
	env.CreateComposition(kind, framework.Step("planner", nil))
	xr := env.CreateXR(kind, "xr", nil)
	remedy := []string{
		"{apiGroups: [batch], resources: [cronjobs], verbs: [get, list, watch]}",
		"ClusterRole with the label crosswatch.io/aggregate-to-crosswatch=true",
	}
	env.WaitSyncError(xr, append([]string{`"planner"`, "CronJob"}, remedy...)...)
	env.WaitHTTPStatus("http://"+address+"/readyz", "", http.StatusOK) // a forbidden kind does not affect readiness
	env.Eventually("the watch to be Forbidden, with the remedy", func() (bool, string) {
		dws := framework.WatchStatus(kind)
		env.Must(client.IgnoreNotFound(env.Client.Get(t.Context(), client.ObjectKeyFromObject(dws), dws)))
		i := slices.IndexFunc(dws.Status.Kinds, func(k watchv1alpha1.KindStatus) bool { return k.Kind == "CronJob" })
		if i < 0 {
			return false, fmt.Sprint(dws.Status.Kinds)
		}
		k := dws.Status.Kinds[i]
		lacks := slices.ContainsFunc(remedy, func(wantText string) bool { return !strings.Contains(k.Message, wantText) })
		return k.Watch == watchv1alpha1.WatchForbidden && !lacks, fmt.Sprint(k)
	})

	// The watch must recover even after repeated failures.
	env.Eventually("seven attempts", func() (bool, string) {
		_, forbidden := env.Requests("cronjobs")
		lists := slices.DeleteFunc(forbidden, func(r auditv1.Event) bool { return r.Verb != "list" })
		return len(lists) >= 7, strconv.Itoa(len(lists))
	})
	env.Grant(rbacv1.PolicyRule{APIGroups: []string{"batch"}, Resources: []string{"cronjobs"}, Verbs: []string{"get", "list", "watch"}})
	env.Eventually("the XR to be reconciled", func() (bool, string) {
		c := env.Condition(xr, "Synced")
		return c["status"] == "True", fmt.Sprint(c)
	})
	env.WaitReady(xr)
}
