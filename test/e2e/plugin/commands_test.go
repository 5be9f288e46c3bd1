// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package plugin

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/plugin/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/golden"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

// pluginRunner runs the plugin in one namespace of a cluster.
type pluginRunner struct {
	t     *testing.T
	flags []string
	stdin string
}

func newPluginRunner(t *testing.T, plane *controlplane.ControlPlane, namespace string) pluginRunner {
	return pluginRunner{t: t, flags: []string{"--kubeconfig=" + plane.Kubeconfig(), "--cache-dir=" + t.TempDir(), "--namespace=" + namespace}}
}

// args adds the runner's flags to a command line. The word to complete must remain the last one.
func (r pluginRunner) args(line string) []string {
	words := strings.Fields(line)
	if words[0] == "__complete" {
		return slices.Insert(words, 2, r.flags...)
	}
	return append(words, r.flags...)
}

// expect runs a command until it has the exit code and prints the texts, and returns its stdout. It
// retries because results are partial while parallel tests start their XR controllers.
func (r pluginRunner) expect(line string, wantCode int, want ...string) (stdout string) {
	r.t.Helper()
	framework.Eventually(r.t, fmt.Sprintf("%q to exit with %d and print %q", line, wantCode, want), func() (bool, string) {
		streams, in, out, errOut := genericiooptions.NewTestIOStreams()
		in.WriteString(r.stdin)
		code := app.Run(r.t.Context(), r.args(line), streams)
		stdout = out.String()
		all := stdout + errOut.String()
		missing := slices.ContainsFunc(want, func(text string) bool { return !strings.Contains(all, text) })
		return code == wantCode && !missing, fmt.Sprintf("exit code %d\n%s", code, all)
	})
	return stdout
}

// siteFunction composes a Gadget for each ConfigMap with the label role=page.
func siteFunction(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp, site := respond.To(req), functions.XR(req)
	respond.Require(rsp, "theme", framework.ConfigMapSelector(site.Namespace, "theme"))
	respond.Require(rsp, "pages", respond.Selector{APIVersion: "v1", Kind: "ConfigMap", Namespace: site.Namespace, Labels: map[string]string{"role": "page"}})
	theme, _ := respond.Required(req, "theme")
	pages, _ := respond.Required(req, "pages")
	for _, page := range pages {
		name := page["metadata"].(map[string]any)["name"].(string)
		respond.Desire(rsp, name, framework.Gadget(site.Name+"-"+name, map[string]any{"color": framework.Value(theme)}), fnv1.Ready_READY_TRUE)
	}
	return rsp, nil
}

// This test is not parallel, because the XRs of other tests can require ConfigMaps in all namespaces.
func TestTraceDependentsAndDiffCommands(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.New(t)
	kind := env.DefineKind("Site")
	env.ServeFunction("site", siteFunction)
	env.CreateComposition(kind, framework.Step("site", nil))
	for _, name := range []string{"about", "home"} {
		env.Create(env.ConfigMap(name, map[string]string{"role": "page"}, nil))
	}
	shop := env.CreateXR(kind, "shop", nil)
	env.WaitReady(shop, env.CreateXR(kind, "blog", nil))
	r := newPluginRunner(t, env.Cluster.Plane, env.Namespace)
	assertGolden := func(name, output string) {
		// The replacement has the same length, so tables stay aligned.
		golden.Assert(t, name, strings.ReplaceAll(output, env.Namespace, "namespace"))
	}

	assertGolden("trace", r.expect("trace site/shop -o wide", 0, "2 matches"))
	for _, target := range []string{"sites", "Site shop", "site.v1/shop", "Site." + kind.Group + "/shop", "sites.v1." + kind.Group + " shop"} {
		r.expect("trace "+target, 0, "Gadget/shop-home")
	}
	r.expect("trace site/missing", 1, "cannot get Site/missing", "not found")
	r.expect("trace function/site", 0, "INSTALLED", "└─ FunctionRevision/site")
	assertGolden("dependents", r.expect("dependents cm/theme", 0, "Site/blog", "Site/shop"))
	r.expect("dependents gadget/shop-home", 0, "Composes Gadget/shop-home")
	r.expect("dependents cm/new --labels role=page", 0, "Site/shop")
	r.expect("dependents cm/hoem", 1, "ConfigMap/hoem ("+env.Namespace+") does not exist")
	r.expect("dependents function/stie -o json", 1, "Function/stie does not exist")
	r.expect("dependents cm/theme -o json", 0, "does not exist", `"notFound": true`, `"name": "shop"`)
	r.expect("dependents cm/new --labels role=none", 0, "does not exist", "No XR or claim")
	r.expect("dependents site/shop", 0, "No XR or claim")
	for _, command := range []string{"trace", "dependents", "diff --delete"} {
		r.expect(command+" unicorn/a", 1, `the cluster has no resource type "unicorn"`)
	}

	r.expect("__complete trace sit", 0, "sites."+kind.Group+"/\n")
	r.expect("__complete trace site/s", 0, "site/shop\n")
	r.expect("__complete dependents cm h", 0, "home\n")
	r.expect("__complete diff --delete cm/a", 0, "cm/about\n")

	r.stdin = `{apiVersion: v1, kind: ConfigMap, metadata: {name: theme}, data: {value: dark}}`
	assertGolden("diff", r.expect("diff -f - --delete cm/about", 2, "Previewed 2 of 2 XRs"))
	r.stdin = `{apiVersion: v1, kind: ConfigMap, metadata: {name: home, labels: {role: page}}}`
	r.expect("diff -f -", 0, "0 removed, 0 added, 0 modified")
	r.stdin = `{apiVersion: ` + kind.GroupVersion().String() + `, kind: Site, metadata: {name: wiki}, spec: {}}`
	r.expect("diff -f - -o json", 0, `"added": 3`, `"name": "wiki-home"`)
	r.stdin = `{apiVersion: v1, kind: ConfigMap, metadata: {name: Not_Valid}}`
	r.expect("diff -f -", 1, "Not_Valid")
	r.stdin = "a: [\n---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: theme}, data: {value: dark}}"
	r.expect("diff -f -", 1, "Verdict: fails\n", "standard input: document 1", "~~~ Gadget/shop-home")
	r.stdin = `{apiVersion: example.org/v1, kind: Unicorn, metadata: {name: a}}`
	r.expect("diff -f -", 1, "Unicorn")

	userConfig(env, "tenant", rbacv1.PolicyRule{APIGroups: []string{kind.Group}, Resources: []string{"sites"}, Verbs: []string{"get"}})
	asTenant := " --as=system:serviceaccount:" + env.Namespace + ":tenant"
	r.expect("trace site/shop -o wide"+asTenant, 0, `"shop-home" is forbidden`)
	r.expect("dependents cm/hoem"+asTenant, 1, "forbidden")
	r.expect("diff --delete cm/about"+asTenant, 3, "you lack these permissions")

	waitForOutput := r.start("trace site/shop --watch")
	waitForOutput("no matches")
	env.Create(env.ConfigMap("theme", nil, map[string]string{"value": "dark"}))
	waitForOutput("└─ ConfigMap/theme")
	env.Delete(shop)
	waitForOutput("was deleted.\nexit code 0")
}

// start runs a command in the background. The returned function waits for a text in its output,
// which ends with the exit code.
func (r pluginRunner) start(line string) (waitForOutput func(string)) {
	out, err := os.Create(filepath.Join(r.t.TempDir(), "output"))
	framework.Must(r.t, err)
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer out.Close()
		fmt.Fprintln(out, "exit code", app.Run(r.t.Context(), r.args(line), genericiooptions.IOStreams{Out: out, ErrOut: out}))
	}()
	r.t.Cleanup(func() { <-done })
	return func(want string) {
		r.t.Helper()
		framework.Eventually(r.t, want, func() (bool, string) {
			text, err := os.ReadFile(out.Name())
			framework.Must(r.t, err)
			return strings.Contains(string(text), want), string(text)
		})
	}
}
