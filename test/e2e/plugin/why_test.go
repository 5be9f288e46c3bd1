// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package plugin

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/plugin/app"
	"github.com/crosswatch-io/crosswatch/internal/plugin/cli"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

// whyUser runs the why command with one user's kubeconfig.
type whyUser struct {
	env                  *framework.Env
	kubeconfig, cacheDir string
}

// newWhyUsers returns an administrator, and a user who may get one resource in the test's namespace.
func newWhyUsers(env *framework.Env, resource string) (admin, tenant whyUser) {
	dir := env.T.TempDir()
	kubeconfig := filepath.Join(dir, "kubeconfig")
	rule := rbacv1.PolicyRule{APIGroups: []string{framework.Group}, Resources: []string{resource}, Verbs: []string{"get"}}
	env.Must(env.Cluster.Plane.WriteKubeconfig(kubeconfig, userConfig(env, "tenant", rule)))
	return whyUser{env, env.Cluster.Plane.Kubeconfig(), dir}, whyUser{env, kubeconfig, dir}
}

// waitFor repeats the command until it exits with the code and its output matches the pattern.
func (u whyUser) waitFor(code int, pattern string, args ...string) (output string) {
	u.env.T.Helper()
	args = append([]string{"why", "--kubeconfig", u.kubeconfig, "--cache-dir", u.cacheDir, "-n", u.env.Namespace}, args...)
	u.env.Eventually("output that matches "+pattern, func() (bool, string) {
		streams, _, stdout, stderr := genericiooptions.NewTestIOStreams()
		got := app.Run(u.env.T.Context(), args, streams)
		output = stdout.String() + stderr.String()
		return got == code && regexp.MustCompile(pattern).MatchString(output), output
	})
	return output
}

func TestWhy(t *testing.T) {
	label.Mark(t, label.Safety)
	t.Parallel()
	env, other := framework.New(t), framework.New(t)
	settings := other.ConfigMap("private-settings", nil, map[string]string{"value": "small"})
	other.Create(settings)
	set := func(value string) {
		framework.Update(other, settings, func(c *corev1.ConfigMap) { c.Data["value"] = value })
	}
	env.ServeFunction("why", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		respond.Require(rsp, "settings", framework.ConfigMapSelector(other.Namespace, "private-settings"))
		found, _ := respond.Required(req, "settings")
		switch value := framework.Value(found); value {
		case "none":
		case "fatal":
			respond.Fatal(rsp, "no capacity")
		case "invalid":
			respond.Desire(rsp, "gadget", framework.Gadget("private-gadget", map[string]any{"private-field": "x"}), fnv1.Ready_READY_TRUE)
		default:
			respond.Desire(rsp, "gadget", framework.Gadget("private-gadget", map[string]any{"size": value}), fnv1.Ready_READY_TRUE)
		}
		return rsp, nil
	})
	kind := env.DefineKind("Journal")
	env.CreateComposition(kind, framework.Step("why", nil))
	env.WaitReady(env.CreateXR(kind, "shop", nil))
	admin, tenant := newWhyUsers(env, "journals")
	const shop = "journal/shop"

	admin.waitFor(cli.ExitOK, `Journal/shop \S+ was created.*\n +Priority: Urgent`, shop)
	admin.waitFor(cli.ExitOK, `Create Gadget/private-gadget .*\n +Update status of Journal/shop`, shop)
	admin.waitFor(cli.ExitOK, `(?s)^Reconciles of Journal/shop.* is controlled by Journal/shop`, "gadget/private-gadget")
	tenant.waitFor(cli.ExitFailure, `forbidden`, "gadget/private-gadget")
	gadget := env.Object(framework.GadgetKind, "private-gadget")
	env.Must(env.Client.Get(t.Context(), client.ObjectKeyFromObject(gadget), gadget))
	part := env.ConfigMap("part", nil, nil)
	part.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(gadget, framework.GadgetKind)}
	env.Create(part)
	admin.waitFor(cli.ExitOK, `^Reconciles of Journal/shop`, "configmap/part")
	userConfig(env, "reader", rbacv1.PolicyRule{APIGroups: []string{framework.GadgetKind.Group}, Resources: []string{"gadgets"}, Verbs: []string{"get"}})
	admin.waitFor(cli.ExitFailure, `"shop" is forbidden`, "gadget/private-gadget", "--as=system:serviceaccount:"+env.Namespace+":reader")

	set("large")
	admin.waitFor(cli.ExitOK, `ConfigMap/private-settings \S+ was changed`, shop)
	admin.waitFor(cli.ExitOK, `why \(why\): \S+, 1 call, 0 cache hits\n.*Update Gadget/private-gadget`, shop)
	tenant.waitFor(cli.ExitOK, `a change to an object that you are not allowed to read`, shop)
	tenant.waitFor(cli.ExitOK, `Create Gadget/<hidden>.*\n +Update status of Journal/shop`, shop)
	framework.Update(env, env.Object(framework.GadgetKind, "private-gadget"), func(u *unstructured.Unstructured) {
		u.Object["spec"] = map[string]any{"size": "drifted"}
	})
	admin.waitFor(cli.ExitOK, `CorrectDrift Gadget/private-gadget`, shop)

	set("invalid")
	admin.waitFor(cli.ExitOK, `(?s)private-gadget [^\n]*failed \(.*Error: [^\n]*private-field`, shop)
	output := tenant.waitFor(cli.ExitOK, `cannot write an object that you are not allowed to read`, shop, "-o=json")
	for _, hidden := range []string{"private", "ConfigMap", "priority", other.Namespace} {
		if strings.Contains(output, hidden) {
			t.Errorf("the tenant sees %q:\n%s", hidden, output)
		}
	}
	set("fatal")
	tenant.waitFor(cli.ExitOK, `^.+\n\n[^#].* fatal in (.+\n)+.*, failed\n(.+\n)+.*no capacity\n$`, shop, "--limit=1")
	other.Delete(settings)
	admin.waitFor(cli.ExitOK, `ConfigMap/private-settings \S+ was deleted`, shop)
	t.Log(admin.waitFor(cli.ExitOK, `Delete Gadget/private-gadget`, shop))

	other.WaitReady(other.CreateXR(kind, "shop", nil))
	tenant.waitFor(cli.ExitFailure, `forbidden`, shop, "-n", other.Namespace)
	tenant.waitFor(cli.ExitFailure, `forbidden`, "journal/missing", "-n", other.Namespace)
	tenant.waitFor(cli.ExitFailure, `"missing" not found`, "journal/missing")
	admin.waitFor(cli.ExitFailure, `"any" not found`, "configmap/any")
	env.Create(env.ConfigMap("any", nil, nil))
	admin.waitFor(cli.ExitFailure, `no XR controls .* not reconciling kind "ConfigMap"`, "configmap/any")
}

func TestWhyExplainsATeardown(t *testing.T) {
	t.Parallel()
	env := newPreviewEnv(t, "ScrappedFleet")
	env.function.Handle(func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp, name := respond.To(req), "data"
		if (&unstructured.Unstructured{Object: respond.Observed(req)}).GetDeletionTimestamp() != nil {
			name = "backup"
		}
		respond.Desire(rsp, name, framework.Gadget(name, map[string]any{}), fnv1.Ready_READY_TRUE)
		return rsp, nil
	})
	composition, xr := env.composition("red"), env.xr("one", map[string]any{"team": "blue"})
	env.apply(withDeletionPolicy(composition, "Pipeline"), xr)
	defer env.apply(withDeletionPolicy(env.composition("red"), "Background")) // releases the XR
	env.Eventually("the record", env.HasField(xr, "Pipeline", "status", "crossplane", "deletionPolicy"))
	env.WaitReady(xr)
	env.Must(env.Client.Delete(t.Context(), xr))

	admin := whyUser{env.Env, env.Cluster.Plane.Kubeconfig(), t.TempDir()}
	admin.waitFor(cli.ExitOK, ` deleting in (.+\n)+ +Steps: +fleet `, "scrappedfleet/one")
	admin.waitFor(cli.ExitOK, `Create Gadget/backup`, "scrappedfleet/one")
	admin.waitFor(cli.ExitOK, `Delete Gadget/data`, "scrappedfleet/one")
}

func TestWhyFollowsClaim(t *testing.T) {
	label.Mark(t, label.Safety)
	t.Parallel()
	env := framework.New(t)
	env.ServeFunction("why-claim", framework.ReaderFunction)
	xrd := framework.XRD("XLogbook", v1.ScopeLegacyCluster, framework.OpenSchema)
	xrd.Spec.ClaimNames = &apiextensionsv1.CustomResourceDefinitionNames{Kind: "Logbook", Plural: "logbooks"}
	env.Create(xrd)
	kind := env.WaitEstablished("XLogbook")
	env.WaitCondition(xrd, "Offered", "True", "WatchingCompositeResourceClaim")
	env.CreateComposition(kind, framework.Step("why-claim", nil))
	env.CreateXR(kind.GroupVersion().WithKind("Logbook"), "shop", nil)

	admin, tenant := newWhyUsers(env, "logbooks")
	admin.waitFor(cli.ExitOK, `(?s)^Reconciles of XLogbook/shop-.* synced in`, "logbook/shop")
	tenant.waitFor(cli.ExitFailure, `cannot get xlogbooks`, "logbook/shop")
}
