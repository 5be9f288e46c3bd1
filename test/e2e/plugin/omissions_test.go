// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package plugin

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/plugin/cli"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

// bindUser binds the ClusterRoles to a user, and returns the flag that impersonates it.
func bindUser(env *framework.Env, roles ...string) string {
	for _, role := range roles {
		env.Create(&rbacv1.ClusterRoleBinding{
			Name:     env.Namespace + "-" + role,
			RoleRef:  rbacv1.RoleRef{Kind: "ClusterRole", Name: role},
			Subjects: []rbacv1.Subject{{Kind: rbacv1.UserKind, Name: env.Namespace}},
		})
	}
	return " --as=" + env.Namespace
}

// This test is not parallel, because it restarts the operator.
func TestDeclaredRequirementsOfPausedAndFailingXRsAreKnownAfterARestart(t *testing.T) {
	label.Mark(t, label.Safety)
	env, shared := framework.New(t), framework.New(t)
	kind := env.DefineKind("Stalled")
	server := env.ServeFunction("stalled", framework.FromSpecFunction)
	second := framework.Step("stalled", nil)
	second.Step = "second"
	second.Credentials = []v1.FunctionCredentials{{Name: "token", Source: v1.CredentialsSourceSecret}}
	env.Must(json.Unmarshal(fmt.Appendf(nil, `{"namespace": %q, "name": "token"}`, shared.Namespace), &second.Credentials[0].SecretRef))
	env.Must(json.Unmarshal(fmt.Appendf(nil, `{"requiredResources": [
		{"requirementName": "key", "apiVersion": "v1", "kind": "Secret", "namespace": %q, "name": "key"},
		{"requirementName": "zone", "apiVersion": "apiextensions.crossplane.io/v1beta1", "kind": "EnvironmentConfig", "name": "zone"}]}`, shared.Namespace), &second.Requirements))
	composition := env.CreateComposition(kind, framework.Step("stalled", nil), second)
	for _, name := range []string{"token", "key", "later"} {
		shared.Create(shared.PlainSecret(name, map[string]string{"value": "hunter2"}))
	}
	failing, paused := env.CreateXR(kind, "failing", nil), env.CreateXR(kind, "paused", nil)
	for _, xr := range []*unstructured.Unstructured{failing, paused} {
		env.WaitCondition(xr, "Synced", "True", "ReconcileSuccess")
	}
	const pause = `{"metadata":{"annotations":{"crossplane.io/paused":%s}}}`
	env.MergePatch(paused, pause, `"true"`)
	defer env.MergePatch(paused, pause, "null") // A paused XR cannot be deleted.
	env.WaitCondition(paused, "Synced", "False", "ReconcilePaused")
	r := newPluginRunner(t, env.Cluster.Plane, shared.Namespace)
	expectComplete := func() {
		env.Eventually("a complete answer", func() (bool, string) {
			out := r.expect("dependents secret/key -o json", cli.ExitOK, `"name": "failing"`, `"name": "paused"`)
			return !strings.Contains(out, "partial"), out
		})
	}
	expectComplete()

	server.Handle(func(*fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) { return nil, errors.New("broken") })
	sharedOperator.Stop()
	env.Must(startSharedOperator(t.Context(), env.Cluster))
	for _, object := range []string{"secret/key", "secret/token", "environmentconfig/zone", "namespace/" + shared.Namespace, "namespace/" + env.Namespace} {
		r.expect("dependents "+object, cli.ExitOK, "Stalled/failing", "Stalled/paused", "partial", "2 XRs")
	}
	r.expect("dependents secret/later", cli.ExitOK, "Cannot tell", "2 XRs")

	t.Log("A viewer sees the EnvironmentConfig, and the number of the Secrets.")
	role := framework.ClusterRole(env.Namespace)
	role.Rules = []rbacv1.PolicyRule{{APIGroups: []string{kind.Group}, Resources: []string{"*"}, Verbs: []string{"get", "list"}}}
	env.Create(role)
	newPluginRunner(t, env.Cluster.Plane, env.Namespace).expect("trace stalled/paused"+bindUser(env, role.Name, "crosswatch-view"), cli.ExitOK,
		"requires EnvironmentConfig/zone", "requires (2 hidden)", "may have further requirements")

	t.Log("A paused XR follows its Composition.")
	framework.Update(env, composition, func(c *v1.Composition) { c.Spec.Pipeline[1].Credentials[0].SecretRef.Name = "later" })
	r.expect("dependents secret/later", cli.ExitOK, "Stalled/failing", "Stalled/paused")
	r.expect("dependents secret/token", cli.ExitOK, "Cannot tell")

	server.Handle(framework.FromSpecFunction)
	env.MergePatch(paused, pause, "null")
	env.MergePatch(failing, `{"spec":{"value":"repaired"}}`)
	expectComplete()
}

// colorFunction composes a kind that the operator may not use, or fails, depending on the color of its input.
func colorFunction(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp := respond.To(req)
	switch color := req.GetInput().GetFields()["color"].GetStringValue(); color {
	case "red":
	case "ingress":
		respond.Desire(rsp, "ingress", map[string]any{
			"apiVersion": "networking.k8s.io/v1", "kind": "Ingress",
			"metadata": map[string]any{"annotations": map[string]any{"kubernetes.io/ingress.class": "web"}},
			"spec":     map[string]any{"defaultBackend": map[string]any{"service": map[string]any{"name": "web", "port": map[string]any{"number": 80}}}},
		}, fnv1.Ready_READY_TRUE)
	default:
		respond.Fatal(rsp, "no paint is %s", color)
	}
	return rsp, nil
}

func TestDiffPredictsTheOperatorsMissingPermissionsAndNewErrors(t *testing.T) {
	env := newPreviewEnv(t, "Kiosk")
	env.function.Handle(colorFunction)
	kiosk := env.xr("a", map[string]any{})
	env.apply(kiosk)
	env.WaitCondition(kiosk, "Synced", "True", "ReconcileSuccess")
	r := newPluginRunner(t, env.Cluster.Plane, env.Namespace)
	propose := func(manifests ...any) {
		data, err := json.Marshal(map[string]any{"apiVersion": "v1", "kind": "List", "items": manifests})
		env.Must(err)
		r.stdin = string(data)
	}
	const rule = "{apiGroups: [networking.k8s.io], resources: [ingresses]"
	propose(env.composition("ingress"))
	r.expect("diff -f -", cli.ExitFailure, "Verdict: fails", rule)

	reader := framework.ClusterRole(env.Namespace)
	reader.Rules = []rbacv1.PolicyRule{
		{APIGroups: []string{"*"}, Resources: []string{"*"}, Verbs: []string{"get", "list", "watch"}},
		{APIGroups: []string{""}, Resources: []string{"pods/portforward"}, Verbs: []string{"create"}},
	}
	env.Create(reader)
	r.expect("diff -f -"+bindUser(env.Env, reader.Name), cli.ExitOK, "Warning: XRs would start to use ingresses.networking.k8s.io, and", "subjectaccessreviews")

	propose(env.composition("ingress"), env.ParseYAML(`{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole,
		metadata: {name: ingresses, labels: {crosswatch.io/aggregate-to-crosswatch: "true"}}, rules: [%s, verbs: ["*"]}]}`, rule))
	r.expect("diff -f -", cli.ExitOK, "+++ Ingress/", `Warning: Ingress: annotation "kubernetes.io/ingress.class" is deprecated`)

	requiring := env.composition("red")
	requiring.Object["spec"].(map[string]any)["pipeline"].([]any)[0].(map[string]any)["requirements"] = env.ParseYAML(
		`requiredResources: [{requirementName: class, apiVersion: storage.k8s.io/v1, kind: StorageClass, name: fast}]`)
	propose(requiring)
	r.expect("diff -f -", cli.ExitFailure, "resources: [storageclasses]")
	propose(env.ParseYAML(`{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: own, annotations: {kubernetes.io/ingress.class: web}},
		spec: {defaultBackend: {service: {name: web, port: {number: 80}}}}}`))
	r.expect("diff -f -", cli.ExitOK, "Warning: Ingress/own ("+env.Namespace+"): annotation")

	env.apply(env.composition("grey"))
	env.WaitSyncError(kiosk, "no paint is grey")
	propose(env.composition("pink"))
	if out := r.expect("diff -f -", cli.ExitIncomplete, "New error: ", "no paint is pink\n  Previous error: ", "no paint is grey"); strings.Contains(out, "Already failing") {
		t.Errorf("diff shows the new error as an old one:\n%s", out)
	}
	propose(env.xr("a", map[string]any{"team": "other"}))
	r.expect("diff -f -", cli.ExitIncomplete, "Already failing before the change")
}
