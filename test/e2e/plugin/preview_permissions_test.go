// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package plugin

import (
	"encoding/json"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/plugin/cli"
	"github.com/crosswatch-io/crosswatch/internal/plugin/predict"
	"github.com/crosswatch-io/crosswatch/internal/plugin/standalone"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

const (
	diffUser = "system:serviceaccount:" + installation.Namespace + ":crosswatch-diff"

	withEdits = `
apiVersion: shop.example.org/v1
kind: App
metadata: {name: edited, namespace: shop}
spec:
  value: edited
  resources:
    changed: {apiVersion: v1, kind: ConfigMap, metadata: {name: changed}, data: {size: large}}
    login: {apiVersion: v1, kind: Secret, metadata: {name: composed}, stringData: {password: password-composed}}`
	withNewPassword = `{apiVersion: shop.example.org/v1, kind: Database, metadata: {name: users, namespace: shop},
  spec: {value: second, writeConnectionSecretToRef: {name: users}}}`
	withInvalidResource = `{apiVersion: shop.example.org/v1, kind: App, metadata: {name: new, namespace: shop},
  spec: {resources: {bad: {apiVersion: v1, kind: ConfigMap, data: {size: 1}}}}}`
)

// checkShippedRole compares the previews of an administrator with those of config/diff.
func (c *rehearsalCluster) checkShippedRole(t *testing.T) {
	c.kubectl("apply", "-k", framework.Path("config/diff"))
	c.kubectl("apply", "-f", "testdata/diff-roles.yaml")
	r := newPluginRunner(t, c.plane, "shop")
	r.stdin = "---\n" + withInvalidResource
	r.expect("diff -f - --as="+diffUser, cli.ExitFailure, "Verdict: fails\n", "expected string")
	r.stdin = "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: reserved}}"
	r.expect("diff -f -", cli.ExitFailure, "Verdict: fails\n", "denied request")
	r.expect("diff -f - --as="+diffUser, cli.ExitOK, "Verdict: changes\n")

	verbs := c.output("get", "clusterrole/crosswatch-diff", "-o", "jsonpath={.rules[*].verbs[*]}")
	if !regexp.MustCompile(`^((get|list|watch)\s*)+$`).MatchString(verbs) {
		t.Errorf("got the verbs %q, want only reads", verbs)
	}
	reader, err := c.plane.ServiceAccountConfig(t.Context(), installation.Namespace, "crosswatch-diff")
	framework.Must(t, err)
	diff := func(cfg *rest.Config, manifests ...string) predict.Result {
		request := &predict.Request{}
		for _, manifest := range manifests {
			obj := &unstructured.Unstructured{}
			framework.Must(t, yaml.Unmarshal([]byte(manifest), obj))
			request.Apply = append(request.Apply, obj)
		}
		result, err := standalone.Diff(t.Context(), cfg, "", request, func(string, int, int) {})
		framework.Must(t, err)
		return result
	}
	// The function gives a random password to a new ConfigMap that has no data.
	rename := strings.Replace(withRename, "{name: dropped}", "{name: dropped}, data: {size: small}", 1)
	for _, manifests := range [][]string{{withEdits, withNewPassword, withoutVolume, withoutPersistence, withToken}, {rename, withNewRevision}} {
		want := diff(c.plane.AdminConfig(), manifests...)
		got := diff(reader, manifests...)
		if want.AdmissionSkipped || !got.AdmissionSkipped || len(got.XRs) == 0 {
			t.Errorf("got AdmissionSkipped %t for an administrator, and %t with %d XRs for the role", want.AdmissionSkipped, got.AdmissionSkipped, len(got.XRs))
		}
		if diff := cmp.Diff(want, got, cmpopts.IgnoreFields(predict.Result{}, "AdmissionSkipped")); diff != "" {
			t.Errorf("the previews differ (-dry runs +local):\n%s", diff)
		}
	}

	log, err := c.audit.FromNow()
	framework.Must(t, err)
	diff(reader, withoutVolume, withoutPersistence, withRename)
	patches, err := log.Entries(func(e *auditv1.Event) bool {
		return e.User.Username == diffUser && e.Verb == "patch" && e.ObjectRef.Resource == "apps" && e.ObjectRef.Subresource == ""
	}, diffUser)
	framework.Must(t, err)
	if len(patches) != 1 {
		t.Errorf("got %d forbidden patches for three Apps, want one", len(patches))
	}
}

// checkSetupStep runs the first command of the guide. It needs the roles of checkShippedRole.
func (c *rehearsalCluster) checkSetupStep(t *testing.T) {
	guide, err := os.ReadFile(framework.Path("docs/change/diff.md"))
	framework.Must(t, err)
	_, blocks, _ := strings.Cut(string(guide), "```sh\n")
	pipe := regexp.MustCompile(`^kubectl (.+) \|\s+kubectl crosswatch (.+)`).FindStringSubmatch(blocks)
	if pipe == nil {
		t.Fatal("the first command of the guide does not pipe kubectl into the plugin")
	}
	r := newPluginRunner(t, c.plane, "shop")
	r.stdin = c.output(strings.Fields(pipe[1])...)
	command := strings.Replace(pipe[2], "platform", "testdata/sample/main/platform", 1)

	r.expect(command+" --as="+diffUser, cli.ExitOK, "Verdict: changes\n", "0 removed, 1 added, 0 modified")
	r.expect(command+" --as=viewer", cli.ExitIncomplete, "you lack these permissions", "pods/portforward")
	c.setEndpoint("dns:///missing.crossplane-system:9443")
	defer c.setEndpoint("dns:///render.crossplane-system:9443")
	r.expect(command+" --as="+diffUser, cli.ExitIncomplete, `function "render"`)
}

func (c *rehearsalCluster) checkIssuer(t *testing.T) {
	guide, err := os.ReadFile(framework.Path("examples/ci/README.md"))
	framework.Must(t, err)
	for _, command := range regexp.MustCompile(`create \w+ preview-issuer .*`).FindAllString(string(guide), -1) {
		c.kubectl(strings.Fields(command)...)
	}
	c.eventually("create", "token", "crosswatch-diff", "-n", installation.Namespace, "--duration=10m", "--as=preview-issuer")
}

// checkMissingPermissions grants what one run names, and expects the next run to be complete.
func (c *rehearsalCluster) checkMissingPermissions(t *testing.T) {
	const forwarding = "create, get pods/portforward in namespace " + installation.Namespace
	r := newPluginRunner(t, c.plane, "shop")
	r.stdin = "---\n" + withNewRevision
	r.expect("diff -f - --as=guest", cli.ExitIncomplete, "deployments.apps in namespace "+installation.Namespace, "list, watch functions.pkg.crossplane.io",
		"get, list, watch apps.shop.example.org", "list, watch secrets crossplane-tls-client", forwarding)

	out := r.expect("diff -f - --as=reader", cli.ExitIncomplete, "Verdict: incomplete\n", "configmaps", "persistentvolumeclaims", forwarding)
	if strings.Count(out, "you lack these permissions") != 1 || strings.Contains(out, "patch") || strings.Contains(out, "databases") {
		t.Errorf("want one list without writes and unrelated XRs, got:\n%s", out)
	}
	grant := []string{"create", "clusterrole", "named", "--verb=get,list,watch"}
	for _, match := range regexp.MustCompile(`get, list, watch (\S+) cluster-wide`).FindAllStringSubmatch(out, -1) {
		grant = append(grant, "--resource="+match[1])
	}
	c.kubectl(grant...)
	c.kubectl("create", "clusterrolebinding", "named", "--clusterrole=named", "--user=reader")
	c.kubectl("create", "-n", installation.Namespace, "rolebinding", "reader", "--role=crosswatch-diff", "--user=reader")
	r.expect("diff -f - --as=reader", cli.ExitOK, "Verdict: changes\n")
}

func TestDiffShowsNamesAndTemplatesThatOccurInASecret(t *testing.T) {
	label.Mark(t, label.Safety)
	allowSecrets(framework.New(t))
	env := newPreviewEnv(t, "PublicFleet")
	const password = "Xk29fjw1-password"
	env.function.Handle(func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		template := req.GetInput().GetFields()["color"].GetStringValue()
		respond.Require(rsp, "login", respond.Selector{APIVersion: "v1", Kind: "Secret", Namespace: env.Namespace, Name: "login"})
		respond.Desire(rsp, "db", framework.Gadget("orders-database", map[string]any{"color": template, "size": password}), fnv1.Ready_READY_TRUE)
		return rsp, nil
	})
	env.Create(&corev1.Secret{
		Namespace: env.Namespace, Name: "login",
		StringData: map[string]string{"host": "orders-database", "username": "shop_admin", "password": password},
	})
	env.WaitReady(env.CreateXR(env.kind, "one", nil))

	result, err := env.tryDiff(t.Context(), proposeApply(env.composition("user=shop_admin")))
	env.Must(err)
	encoded, err := json.Marshal(result)
	env.Must(err)
	text := string(encoded)
	if strings.Count(text, `"color":"user=shop_admin"`) != 2 || !strings.Contains(text, `"name":"orders-database","namespace"`) || !strings.Contains(text, `"size":"[redacted]"`) {
		t.Errorf("want the Composition's and the Gadget's text, the name and a hidden password, got %s", text)
	}
	if strings.Contains(text, password) {
		t.Errorf("the result reveals the password: %s", text)
	}
}
