// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package admission

import (
	"net"
	"regexp"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/webhooks"
)

// createApps creates a namespace with XRs that require a ConfigMap in a second namespace.
func createApps(t *testing.T, name string, xrs ...string) {
	t.Helper()
	waitForXRKind(t)
	create(t, namespace(name))
	create(t, namespace(name+"-common"))
	create(t, configMap(name+"-common", "settings"))
	for _, xr := range xrs {
		create(t, newApp(name, xr, name+"-common/settings"))
	}
}

// deletedFrom matches the namespace in kubectl's confirmation, which kubectl 1.30 omits.
var deletedFrom = regexp.MustCompile(`deleted from \S+ namespace`)

// dryRunDelete returns the output of kubectl delete --dry-run=server.
func dryRunDelete(t *testing.T, args ...string) string {
	t.Helper()
	output, _ := cluster.Plane.KubectlCombinedOutput(t.Context(), append([]string{"delete", "--dry-run=server"}, args...)...)
	return deletedFrom.ReplaceAllString(output, "deleted")
}

func TestDeletionWarnings(t *testing.T) {
	op := startOperator(t, framework.ExactCounts)
	createApps(t, "shop", "art", "books", "coins", "dolls")
	op.waitForWebhooks("configmaps", "namespaces")
	waitForTracked(t, 4)
	cases := map[string][]string{
		"required":      {"configmap", "settings", "-n", "shop-common"},
		"composed":      {"configmap", "art-page", "-n", "shop"},
		"collection":    {"--raw", "/api/v1/namespaces/shop-common/configmaps?dryRun=All&fieldSelector=metadata.name=settings"},
		"namespace":     {"namespace", "shop-common"},
		"by-kubernetes": {"configmap", "settings", "-n", "shop-common", "--as=system:serviceaccount:kube-system:generic-garbage-collector", "--as-group=system:masters"},
		"no-dependents": {"configmap", "kube-root-ca.crt", "-n", "shop", "--ignore-not-found"},
	}
	framework.Eventually(t, "the deletion webhook to be called", func() (bool, string) {
		output := dryRunDelete(t, cases["required"]...)
		return strings.Contains(output, "Warning:"), output
	})
	for name, args := range cases {
		t.Run(name, func(t *testing.T) {
			expectGolden(t, "testdata/deletion/"+name+".txt", func() string {
				output := dryRunDelete(t, args...)
				if name == "collection" {
					output, _, _ = strings.Cut(output, "{") // drop the response body
				}
				return output
			})
		})
	}

	t.Run("ignored", func(t *testing.T) {
		create(t, ignoreDeletions())
		framework.Eventually(t, "the warning to end", func() (bool, string) {
			output := dryRunDelete(t, cases["required"]...)
			return !strings.Contains(output, "Warning:") && strings.Contains(output, "deleted"), output
		})
	})
}

func TestDeletionWebhookCoversOnlyReferencedKinds(t *testing.T) {
	op := startOperator(t)
	op.waitForWebhooks()
	waitForXRKind(t)
	framework.Eventually(t, "the deletion webhook to be removed", func() (bool, string) { return len(configuration(t, webhooks.DeletionName)) == 0, "" })
	t.Run("while an XR exists", func(t *testing.T) {
		createApps(t, "follow", "art")
		op.waitForWebhooks("configmaps")
	})
	framework.Eventually(t, "the deletion webhook to be removed again", func() (bool, string) { return len(configuration(t, webhooks.DeletionName)) == 0, "" })
}

// A stopped or unresponsive operator must not block deletions.
func TestDeletionWebhookFailsOpen(t *testing.T) {
	op := startOperator(t)
	createApps(t, "away", "art")
	op.waitForWebhooks("configmaps")
	framework.Eventually(t, "the deletion webhook to be called", func() (bool, string) {
		output := dryRunDelete(t, "configmap", "settings", "-n", "away-common")
		return strings.Contains(output, "required by App away/art"), output
	})
	op.Stop()

	try := func() {
		framework.Must(t, cluster.Admin.Delete(t.Context(), configMap("away-common", "settings"), client.DryRunAll))
	}
	try()
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", strings.TrimPrefix(op.url, "https://"))
	framework.Must(t, err)
	defer listener.Close()
	try()
	for _, webhook := range configuration(t, webhooks.DeletionName) {
		if got := *webhook.TimeoutSeconds; got != 1 {
			t.Errorf("webhook %s has a timeout of %d seconds, want 1", webhook.Name, got)
		}
	}

	startOperator(t) // finalizing the XR needs an operator
	remove(t, newApp("away", "art", ""))
}
