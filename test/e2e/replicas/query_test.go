// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package replicas

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/kube/shard"
	plugin "github.com/crosswatch-io/crosswatch/internal/plugin/app"
	"github.com/crosswatch-io/crosswatch/internal/plugin/queryclient"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

// installQueryAPI installs the API for one test, and returns the address that it is routed to.
func (env *testEnv) installQueryAPI() string {
	kubectl := func(verb string) {
		args := []string{verb}
		for _, file := range []string{"api_service.yaml", "operator_roles.yaml", "user_roles.yaml"} {
			args = append(args, "-f", framework.Path("config/components/query-api/"+file))
		}
		_, err := env.Cluster.Plane.Kubectl(framework.CleanupContext(env.T), args...)
		env.Must(err)
	}
	kubectl("create")
	env.T.Cleanup(func() { kubectl("delete") })
	address, err := env.Cluster.RouteQueryAPI(env.T.Context())
	env.Must(err)
	return address
}

// tenantConfig returns a user who has the comma-separated verbs in the test's namespace.
func (env *testEnv) tenantConfig(verbs string, resources ...string) *rest.Config {
	meta := metav1.ObjectMeta{Namespace: env.Namespace, Name: "tenant"}
	env.Create(&corev1.ServiceAccount{ObjectMeta: meta})
	env.Create(&rbacv1.Role{ObjectMeta: meta, Rules: []rbacv1.PolicyRule{{APIGroups: []string{"*"}, Resources: resources, Verbs: strings.Split(verbs, ",")}}})
	env.Create(&rbacv1.RoleBinding{
		ObjectMeta: meta,
		RoleRef:    rbacv1.RoleRef{Kind: "Role", Name: meta.Name},
		Subjects:   []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: meta.Namespace, Name: meta.Name}},
	})
	cfg, err := env.Cluster.Plane.ServiceAccountConfig(env.T.Context(), meta.Namespace, meta.Name)
	env.Must(err)
	return cfg
}

// randomUID matches the UIDs that a preview generates for new objects.
var randomUID = regexp.MustCompile(`uid: \S+`)

// A pluginCase is a command line with its expected exit code and parts of its output.
type pluginCase struct {
	line, stdin string
	code        int
	want        []string
	// mayWarn accepts a result with a warning.
	mayWarn bool
}

// runPlugin repeats a command until its result is as expected, and returns its stdout. After a start or a
// handoff, a result is partial and has a warning until the shard has reconciled its XRs.
func (env *testEnv) runPlugin(c pluginCase) (stdout string) {
	env.T.Helper()
	args := append(strings.Fields(c.line), "--kubeconfig="+env.Cluster.Plane.Kubeconfig(), "--cache-dir="+env.T.TempDir(), "--namespace="+env.Namespace)
	env.Eventually(fmt.Sprintf("%q to exit with %d and print %q", c.line, c.code, c.want), func() (bool, string) {
		streams, in, out, errOut := genericiooptions.NewTestIOStreams()
		in.WriteString(c.stdin)
		code := plugin.Run(env.T.Context(), args, streams)
		stdout = randomUID.ReplaceAllString(out.String(), "uid")
		all := stdout + errOut.String()
		return code == c.code && containsAll(all, c.want) && (c.mayWarn || !strings.Contains(errOut.String(), "Warning:")), fmt.Sprintf("exit code %d\n%s", code, all)
	})
	return stdout
}

func proposeValue(configMap, value string) string {
	return fmt.Sprintf("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: %s}\ndata: {value: %s}\n---\n", configMap, value)
}

func TestPluginCoversAllShards(t *testing.T) {
	label.Mark(t, label.Safety)
	env := newEnv(t)
	env.startShard(shard.Default, "--query-bind-address="+env.installQueryAPI())
	westAddress := framework.FreeAddress(t)
	env.startShard("west", "--query-bind-address="+westAddress)
	east := env.startShard("east", "--query-bind-address="+framework.FreeAddress(t))
	tenant := env.tenantConfig("get,list", "configmaps", "gadgets", "stacks")
	env.Must(env.Cluster.WaitForQueryAPI(t.Context()))
	p := env.createPlatform()

	t.Log("Sharding does not change any result.")
	newXR := "apiVersion: " + p.stack.GroupVersion().String() + "\nkind: %s\nmetadata: {name: %s}\nspec: {}\n---\n"
	cases := []pluginCase{
		{line: "dependents gadget/shop --transitive", want: []string{"Probe/shop", "Tier/shop", "Stack/shop"}},
		{line: "dependents configmap/settings --transitive -o yaml", want: []string{"Tier", "Stack"}},
		{line: "trace stack/shop", want: []string{"settings", "limits", "Gadget/shop"}},
		// The Tier is affected both directly and through the Stack, and the Probe indirectly.
		{line: "diff -f -", stdin: proposeValue("settings", "blue"), want: []string{"blue-blue-low", "~~~ Probe/shop", "3 changed, 0 unchanged"}},
		// Each shard has the root of a tree.
		{
			line: "diff -f - -o yaml", stdin: proposeValue("limits", "high") + fmt.Sprintf(newXR, "Stack", "blog") + fmt.Sprintf(newXR, "Probe", "wiki"),
			want: []string{"red-red-high", "blog", "wiki"},
		},
		{line: "diff --delete namespace/" + env.Namespace, code: 2, want: []string{"--- Stack/shop", "--- Probe/shop", "--- Gadget/shop"}},
		{line: "diff --delete stack/shop", code: 2, want: []string{"--- Tier/shop", "--- Gadget/shop"}},
	}
	unsharded := make([]string, len(cases))
	for i, c := range cases {
		unsharded[i] = env.runPlugin(c)
	}
	p.place("west", "east")
	for i, c := range cases {
		if diff := cmp.Diff(unsharded[i], env.runPlugin(c)); diff != "" {
			t.Errorf("%s (-unsharded +sharded):\n%s", c.line, diff)
		}
	}
	framework.Update(env.Env, env.ConfigMap("limits", nil, nil), func(c *corev1.ConfigMap) { c.Data["value"] = "medium" })
	env.runPlugin(pluginCase{line: "why tier/shop", want: []string{"ConfigMap/limits"}})

	p.checkTenantQueries(tenant)
	env.checkLookupsAreForbidden(tenant, westAddress)

	t.Log("A shard that stops is named, and the others still respond.")
	east.Stop()
	const missing = "shards that did not respond: east;"
	env.runPlugin(pluginCase{line: "dependents configmap/settings", want: []string{"Stack/shop", missing}, mayWarn: true})
	env.runPlugin(pluginCase{line: "trace stack/shop", want: []string{"settings", "Gadget/shop", missing}, mayWarn: true})
	env.runPlugin(pluginCase{line: "diff -f -", stdin: proposeValue("settings", "blue"), want: []string{"blue-blue-medium"}})
	env.runPlugin(pluginCase{line: "why tier/shop", code: 1, want: []string{`shard "east" did not respond`}})

	t.Log("So is a shard that holds its Lease but cannot be reached.")
	env.startShard("east")
	framework.Update(env.Env, env.ConfigMap("limits", nil, nil), func(c *corev1.ConfigMap) { c.Data["value"] = "high" })
	env.Eventually("shard east to reconcile", env.HasField(env.Object(framework.GadgetKind, "shop"), "red-red-high", "spec", "color"))
	env.runPlugin(pluginCase{line: "dependents configmap/settings", want: []string{"Stack/shop", missing}, mayWarn: true})
	env.runPlugin(pluginCase{line: "trace tier/shop", want: []string{missing}, mayWarn: true})
}

// checkTenantQueries queries as a user who may read Stacks, but neither Tiers nor Probes.
func (p *platform) checkTenantQueries(tenant *rest.Config) {
	t := p.T
	c, err := queryclient.New(tenant)
	p.Must(err)
	for object, want := range map[v1alpha1.ObjectReference][]string{
		{APIVersion: "v1", Kind: "ConfigMap", Namespace: p.Namespace, Name: "settings"}: {"Stack"},
		// The path to the Stack leads through the Tier.
		v1alpha1.NewObjectReference(framework.GadgetKind, p.Namespace, "shop"): nil,
	} {
		page, err := c.Dependents(t.Context(), v1alpha1.DependentsSpec{Object: object, Transitive: true, Limit: 1})
		p.Must(err)
		var got []string
		for _, item := range page.Items {
			got = append(got, item.Object.Kind)
		}
		if !cmp.Equal(got, want) || page.Continue != "" || page.Partial {
			t.Errorf("dependents of %s: got %+v, want only %v", object, page, want)
		}
	}
	history := func(object v1alpha1.ObjectReference) error {
		_, err := queryclient.Do[v1alpha1.HistoryStatus](t.Context(), c, v1alpha1.HistoryQueries, v1alpha1.HistorySpec{Object: object})
		return err
	}
	p.Must(history(v1alpha1.NewObjectReference(p.stack, p.Namespace, "shop")))
	if err := history(v1alpha1.NewObjectReference(p.tier, p.Namespace, "shop")); !apierrors.IsForbidden(err) {
		t.Errorf("history of the Tier: got %v, want Forbidden", err)
	}
}

func (env *testEnv) checkLookupsAreForbidden(tenant *rest.Config, westAddress string) {
	direct, err := rest.HTTPClientFor(&rest.Config{BearerToken: tenant.BearerToken, Insecure: true})
	env.Must(err)
	defer direct.CloseIdleConnections()
	response, err := direct.Post("https://"+westAddress+"/shard/v1alpha1/west/dependents", "application/json", strings.NewReader("null"))
	env.Must(err)
	env.Must(response.Body.Close())
	if response.StatusCode != http.StatusForbidden {
		env.T.Errorf("a tenant sent a lookup and got %s, want 403", response.Status)
	}
}
