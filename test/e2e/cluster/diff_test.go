// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build external

package cluster

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
)

// checkDiff previews a change to the running sample, with only the permissions in config/diff.
func checkDiff(t *testing.T) {
	run(t, "make build-plugin && kubectl apply -k config/diff")
	// Kubernetes can recreate an aggregated ClusterRole that is deleted together with its sources.
	defer run(t, "kubectl delete clusterrole/crosswatch-diff && kubectl delete --ignore-not-found -k config/diff")
	kubeconfig := " --kubeconfig=" + serviceAccountKubeconfig(t, "crosswatch-diff")
	waitForPermission := func(request, answer string) {
		waitForOutput(t, "kubectl auth can-i "+request+kubeconfig+" || true", "(?m)^"+answer)
	}
	// It does not retry, because a pull-request check does not either.
	expect := func(pattern string) {
		t.Helper()
		out := run(t, "set +e; bin/kubectl-crosswatch diff --base config/samples/apiextensions_v1beta1_environmentconfig.yaml"+
			" -f "+testdata+"environmentconfig.yaml"+kubeconfig+"; echo exit code $?")
		if !regexp.MustCompile("(?s)" + pattern).MatchString(out) {
			t.Errorf("the output does not match %q", pattern)
		}
	}
	for _, resource := range []string{"greetings", "customresourcedefinitions", "secrets"} {
		waitForPermission("list -A "+resource, "yes")
	}
	waitForPermission("patch -n default configmaps", "no")
	run(t, "kubectl wait --for=condition=Synced --timeout=5m -n default greeting/world")

	// Only the function can produce this text.
	const predicted = `Verdict: changes\n.*Howdy, world!.*exit code 0$`
	expect(predicted)

	rule := portForwardRule(t)
	const patch = "kubectl patch -n crossplane-system role/crosswatch-diff --type=json -p "
	const portForward = " -n crossplane-system pods --subresource=portforward"

	t.Log("WebSocket needs the verb get, so the plugin falls back to SPDY without it")
	run(t, patch+`'[{"op": "replace", "path": "`+rule+`/verbs", "value": ["create"]}]'`)
	waitForPermission("get"+portForward, "no")
	expect(predicted)

	t.Log("the plugin has no other way to reach the function")
	run(t, patch+`'[{"op": "remove", "path": "`+rule+`"}]'`)
	waitForPermission("create"+portForward, "no")
	expect(`Verdict: incomplete\n.*pods/portforward.*exit code 3$`)
}

// portForwardRule returns the JSON pointer of the Role's rule for port forwarding.
func portForwardRule(t *testing.T) string {
	t.Helper()
	resources := run(t, "kubectl get -n crossplane-system role/crosswatch-diff -o jsonpath='{.rules[*].resources[0]}'")
	index := slices.Index(strings.Fields(resources), "pods/portforward")
	if index < 0 {
		t.Fatal("the Role has no rule for pods/portforward")
	}
	return "/rules/" + strconv.Itoa(index)
}

// serviceAccountKubeconfig returns the path of a kubeconfig whose only credential is a token of a
// ServiceAccount in crossplane-system.
func serviceAccountKubeconfig(t *testing.T, name string) string {
	t.Helper()
	// run would log the token.
	token, err := shell(t, "kubectl create token -n crossplane-system "+name)
	must(t, err)
	config, err := clientcmd.LoadFromFile(os.Getenv("KUBECONFIG"))
	must(t, err)
	config.AuthInfos[config.Contexts[config.CurrentContext].AuthInfo] = &clientcmdapi.AuthInfo{Token: token}
	path := filepath.Join(t.TempDir(), "kubeconfig")
	must(t, clientcmd.WriteToFile(*config, path))
	return path
}
