// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package install

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	ctrlclient "sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/opstest"
)

// shellBlocks returns the sh code blocks under a second-level heading of a page in docs.
func shellBlocks(t *testing.T, page, heading string) []string {
	t.Helper()
	document, err := os.ReadFile(framework.Path("docs/" + page))
	framework.Must(t, err)
	_, section, _ := strings.Cut(string(document), "\n## "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n## ")
	matches := regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(section, -1)
	if len(matches) == 0 {
		t.Fatalf("%s has no commands under %q", page, heading)
	}
	blocks := make([]string, len(matches))
	for i, match := range matches {
		blocks[i] = match[1]
	}
	return blocks
}

// Neither Crossplane nor Helm runs, so the test skips Helm's commands. The interop suite runs them.
func TestMigrationGuideCommands(t *testing.T) {
	s, dir := newTakeover(t), t.TempDir()
	c := s.cluster
	for _, link := range []string{"config", "hack"} {
		s.Must(os.Symlink(framework.Path(link), filepath.Join(dir, link)))
	}
	s.Must(os.WriteFile(filepath.Join(dir, "test.yaml"), []byte(`{"apiVersion": "recorded.example.org/v1", "kind": "App", "metadata": {"name": "test"}, "spec": {}}`), 0o600))
	follow := func(heading string) {
		for _, block := range shellBlocks(t, "migrate/replace-crossplane.md", heading) {
			if !strings.Contains(block, "helm ") {
				c.bash(dir, block)
			}
		}
	}
	for _, deployment := range []string{"crossplane", "crossplane-rbac-manager"} {
		c.kubectl("create", "deployment", deployment, "-n", crossplaneNamespace, "--image=crossplane")
	}

	follow("Prepare")
	inventory, err := os.ReadFile(filepath.Join(dir, "before.txt"))
	s.Must(err)
	for _, want := range []string{
		`Provider /recorded-provider-a uid=\S+ Healthy=True$`, `ProviderRevision `, `Archive recorded/recorded-invoices uid=.* Synced=True`,
		`XArchive /recorded-invoices-`, `App recorded/manual uid=\S+ revision=recorded-app-\w+ Synced=True Ready=True$`, `Bucket /`,
	} {
		if !regexp.MustCompile("(?m)^" + want).Match(inventory) {
			t.Errorf("the inventory has no line like %q:\n%s", want, inventory)
		}
	}
	follow("Take over")
	s.startOperator()
	follow("Verify")
	c.stop()
	s.Must(s.Client.Create(t.Context(), (&opstest.Fixture{Env: s.Env}).Build("Operation", "stored", opstest.Steps(opstest.PlainStep))))
	checkConditions := c.addStaleConditions("apps", "archives", "xarchives", "xrds", "configurations", "configurationrevisions", "operations")
	follow("Roll back")
	s.checkRemoved()
	checkConditions()
	s.checkObservedGenerationIsDropped()
}

// addStaleConditions makes one object of each resource Reconciling and Stalled. The returned function
// checks that all objects have lost the conditions that Crossplane does not maintain, and no others.
func (c *testCluster) addStaleConditions(resources ...string) (check func()) {
	c.t.Helper()
	condition := func(conditionType string) map[string]any {
		return map[string]any{"type": conditionType, "status": "True", "reason": "Test", "lastTransitionTime": "2026-01-01T00:00:00Z"}
	}
	for _, resource := range resources {
		first := &unstructured.Unstructured{}
		framework.Must(c.t, first.UnmarshalJSON([]byte(c.kubectl("get", resource, "-A", "-o", "jsonpath={.items[0]}"))))
		conditions, _, _ := unstructured.NestedSlice(first.Object, "status", "conditions")
		for _, conditionType := range []string{"Reconciling", "Set by a function", "Stalled"} {
			if len(framework.FindCondition(first, conditionType)) == 0 {
				conditions = append(conditions, condition(conditionType))
			}
		}
		patch, err := json.Marshal(map[string]any{"status": map[string]any{"conditions": conditions}})
		framework.Must(c.t, err)
		c.kubectl("patch", resource, first.GetName(), "--namespace="+first.GetNamespace(), "--subresource=status", "--type=merge", "-p", string(patch))
	}
	list := func() string {
		return c.kubectl("get", strings.Join(resources, ","), "-A", "-o", `jsonpath={range .items[*]}{.apiVersion} {.metadata.name} {.status.conditions[*].type}{"\n"}{end}`)
	}
	want := regexp.MustCompile(` Reconciling| Stalled`).ReplaceAllString(list(), "")
	want = regexp.MustCompile(`(example\.org/.*) Healthy`).ReplaceAllString(want, "$1")
	return func() {
		c.t.Helper()
		if got := list(); got != want {
			c.t.Errorf("the conditions after the rollback are\n%s\nwant\n%s", got, want)
		}
	}
}

// checkObservedGenerationIsDropped restores the recorded CRDs, as Crossplane does when it starts.
func (s *takeover) checkObservedGenerationIsDropped() {
	for _, crd := range readRecording(s.T, s.registry.Host) {
		if crd.GetKind() == "CustomResourceDefinition" {
			spec, err := json.Marshal(crd.Object["spec"].(map[string]any)["versions"])
			s.Must(err)
			s.MergePatch(crd, `{"spec":{"versions":%s}}`, spec)
		}
	}
	s.cluster.eventually(equals(""), "get", "apps,archives,xarchives", "-A", "-o", "jsonpath={.items[*].status.observedGeneration}")
}

// Nothing of the installation remains, except for its CRDs and the webhook of Usages.
func (s *takeover) checkRemoved() {
	t, c := s.T, s.cluster
	for _, object := range render(t, replaceDir) {
		if object.GetKind() == "CustomResourceDefinition" || object.GetName() == "crossplane-no-usages" {
			continue
		}
		left := object.DeepCopy()
		// The aggregation controller can recreate the rules of a shared role, which Helm then restores.
		err := s.Client.Get(t.Context(), ctrlclient.ObjectKeyFromObject(left), left)
		if !apierrors.IsNotFound(err) && (len(left.GetLabels()) > 0 || strings.Contains(left.GetName(), name)) {
			t.Errorf("%s %s remains after the rollback (error: %v)", left.GetKind(), left.GetName(), err)
		}
	}
	if roles := c.kubectl("get", "clusterroles", "-o", "name"); strings.Contains(roles, "xr-edit") {
		t.Errorf("roles that only Crosswatch generates remain:\n%s", roles)
	}
}
