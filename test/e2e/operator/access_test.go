// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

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
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	watchv1alpha1 "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

// Aggregated ClusterRoles.
const (
	roleComposites = "crossplane"
	roleView       = "crossplane-view"
	roleEdit       = "crossplane-edit"
)

func TestXRDInReservedGroupIsRejected(t *testing.T) {
	label.Mark(t, label.Safety)
	env := newEnv(t)
	env.StartOperator()
	env.SharedKind(framework.Sample)
	xrd := framework.XRD("Harmful", v1.ScopeNamespaced, framework.OpenSchema)
	xrd.Name, xrd.Spec.Group = "harmfuls.apps.k8s.io", "apps.k8s.io"
	env.Create(xrd)
	if message := env.WaitCondition(xrd, "Established", "False", "InvalidDefinition"); !strings.Contains(message, `"apps.k8s.io" is reserved`) {
		t.Errorf("the message does not say why: %s", message)
	}
	env.DefineKind("Later") // the invalid XRD must not block later grants
	for _, rule := range env.RulesOf(roleComposites) {
		if slices.Contains(rule.APIGroups, xrd.Spec.Group) {
			t.Errorf("the operator was granted %v", rule)
		}
	}
}

// An XRD named after a CRD that it does not control must not give XR editors access to that CRD's
// objects.
func TestXRDGrantsNoAccessToUncontrolledCRD(t *testing.T) {
	label.Mark(t, label.Safety)
	env := newEnv(t)
	env.StartOperator()
	xrd := framework.XRD("Gadget", v1.ScopeNamespaced, framework.OpenSchema)
	env.Create(xrd)
	env.WaitCondition(xrd, "Established", "False", "NotControlled")
	env.DefineKind("Beside")
	for _, role := range []string{roleComposites, roleView, roleEdit} {
		if verbs := env.GrantedVerbs(role, framework.Group, "gadgets"); verbs != nil {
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
		Namespace: env.Namespace, Name: "aggregated",
		Spec: corev1.ServiceSpec{Type: corev1.ServiceTypeExternalName, ExternalName: "localhost"},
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
	label.Mark(t, label.Safety)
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
	label.Mark(t, label.Safety)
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
		for _, rule := range env.RulesOf(role) {
			if slices.Contains(rule.APIGroups, group) {
				env.T.Errorf("%s grants %v", role, rule)
			}
		}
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

// In the shared suite, this test would also see the permissions that other tests grant.
func TestOperatorCannotWriteRBACObjects(t *testing.T) {
	label.Mark(t, label.Safety)
	env := newEnv(t)
	env.WaitAllowed("create", "apps", "deployments") // the roles are aggregated
	cfg, err := env.Cluster.OperatorConfig(t.Context())
	env.Must(err)
	review := &authorizationv1.SelfSubjectRulesReview{Spec: authorizationv1.SelfSubjectRulesReviewSpec{Namespace: installation.Namespace}}
	env.Must(env.ClientFor(cfg).Create(t.Context(), review))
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
