// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package install

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/scripted"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

const (
	besideDir           = "overlays/beside-crossplane"
	besideNamespace     = "crosswatch-system"
	crossplaneNamespace = "crossplane-system"
)

// This test runs the commands in docs/migrate/beside-crossplane.md. An operator with the default
// API group and admin permissions stands in for Crossplane. Only one operator runs at a time.
func TestMigrateXRKindFromCrossplaneAndBack(t *testing.T) {
	migrateAndBack(t, "testdata/moved", "databases.example.org")
}

// In this test, Database is the claim kind.
func TestMigrateKindWithClaimsFromCrossplaneAndBack(t *testing.T) {
	migrateAndBack(t, "testdata/moved-claims", "xdatabases.example.org", "databases.example.org")
}

// migrateAndBack moves the XRD in the directory manifests. The CRD of the XRs must come first.
func migrateAndBack(t *testing.T, manifests string, crds ...string) {
	variables := fmt.Sprintf("xrd=%s crds=(%s)\n", crds[0], strings.Join(crds, " "))
	log := controlplane.AuditLog{Path: filepath.Join(t.TempDir(), "audit.log")}
	s := newTestCluster(t, log.Path)
	s.installCrossplane()
	s.kubectl("apply", "-k", filepath.Join(configDir, besideDir))
	crossplane, crosswatch := s.startCrossplane, s.startBeside

	crossplane()
	s.kubectl("apply", "-f", "testdata/moved/objects.yaml", "-f", manifests+"/definition.yaml", "-f", manifests+"/compositions.yaml")
	s.kubectl("wait", "--for=condition=Established", "--timeout=2m", "xrd/"+crds[0])
	if len(crds) > 1 {
		s.kubectl("wait", "--for=condition=Offered", "--timeout=2m", "xrd/"+crds[0])
	}
	s.kubectl("apply", "-f", "testdata/moved/databases.yaml")
	s.waitDatabases("small")
	s.pinToEarlierRevision()
	composed := s.composed()

	over := s.commands(root, variables, "Moving an XR kind over", "xrd", "hack", "scale", "uid", "old")
	over["hack"]()
	s.stop()
	over["scale"]()
	crosswatch()
	s.eventually(equals("NotControlled"), "get", "compositeresourcedefinitions.apiextensions.crosswatch.io", "-o",
		`jsonpath={.items[*].status.conditions[?(@.type=="Established")].reason}`)
	over["uid"]()
	s.resize("medium")
	over["old"]()
	s.stop()
	crossplane()
	s.eventually(equals(""), "get", "compositeresourcedefinitions.apiextensions.crossplane.io", "-o", "name")
	s.stop()
	crosswatch()
	s.resize("large")

	// Adoption needs permissions that the default installation also gets from the package manager's role.
	revision := strings.Fields(s.kubectl("get", "compositionrevisions.apiextensions.crosswatch.io", "-o", "name"))[0]
	s.kubectl("patch", revision, "--type=merge", "-p", `{"metadata":{"ownerReferences":null}}`)
	s.eventually(equals("Composition"), "get", revision, "-o", "jsonpath={.metadata.ownerReferences[*].kind}")

	back := s.commands(root, variables, "Moving it back", "hack", "scale", "uid", "old")
	back["hack"]()
	s.stop()
	checkConditions := s.addStaleConditions(crds...)
	s.kubectl("patch", "database/one", "--subresource=status", "--type=merge", "-p", `{"status":{"crosswatch":{"protectedData":{"count":1,"resources":["Bucket/data"]}}}}`)
	probe := []string{"database/one", "--as=dry-run", "--as-group=system:masters"} // The audit log does not mark a dry run.
	s.waitDenied(confirmation, probe...)
	back["scale"]()
	checkConditions()
	s.waitDeletable(probe...)
	crossplane()
	back["uid"]()
	s.resize("huge")
	back["old"]()
	s.stop()
	crosswatch()
	s.eventually(equals(""), "get", "compositeresourcedefinitions.apiextensions.crosswatch.io", "-o", "name")
	s.kubectl("wait", "--for=delete", "--timeout=2m", "validatingadmissionpolicy/crosswatch-in-use", "validatingadmissionpolicy/crosswatch-protected-data")
	s.stop()
	crossplane()
	s.resize("small")

	if now := s.composed(); now != composed {
		t.Errorf("composed objects were\n%s, and are\n%s", composed, now)
	}
	usageRequests, err := log.Entries(framework.IsOperatorRequest, "usages")
	if err != nil || len(usageRequests) > 0 {
		t.Errorf("the operator made %d requests for Usages beside Crossplane (error: %v)", len(usageRequests), err)
	}
	deletions, err := log.Entries(func(e *auditv1.Event) bool {
		return strings.HasPrefix(e.Verb, "delete") && e.ObjectRef != nil && (e.ImpersonatedUser == nil || e.ImpersonatedUser.Username != "dry-run") &&
			slices.Contains([]string{"databases", "xdatabases", "configmaps", "customresourcedefinitions"}, e.ObjectRef.Resource)
	}, "delete")
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range deletions {
		t.Errorf("%s attempted to %s %s %s", e.User.Username, e.Verb, e.ObjectRef.Resource, e.ObjectRef.Name)
	}

	s.commands(root, variables, "Removing it", "delete")["delete"]()
	s.resize("tiny")
	s.kubectl("delete", "-f", "testdata/moved/databases.yaml", "--timeout=2m")
}

// installCrossplane creates the relevant parts of a Crossplane installation: the CRDs from
// config/default, a function, and a Deployment to scale down.
func (c *testCluster) installCrossplane() {
	c.t.Helper()
	c.kubectl("create", "namespace", crossplaneNamespace)
	c.kubectl("create", "clusterrolebinding", "stand-in", "--clusterrole=cluster-admin", "--group=system:serviceaccounts:"+crossplaneNamespace)
	c.kubectl("create", "deployment", "crossplane", "--namespace", crossplaneNamespace, "--image=crossplane")
	installed, err := installation.Install(c.t.Context(), c.plane, filepath.Join(configDir, "default"))
	if err != nil {
		c.t.Fatal(err)
	}
	if err := installed.StopRBACManager(); err != nil { // each operator starts its own
		c.t.Fatal(err)
	}
	function, err := installed.Serve(c.t.Context(), scripted.Handle)
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(function.Stop)
	if _, err := installed.RegisterFunction(c.t.Context(), "scripted", function.Target()); err != nil {
		c.t.Fatal(err)
	}
}

// startBeside starts the operator as the overlay configures it.
func (c *testCluster) startBeside() {
	c.t.Helper()
	cfg, err := c.plane.ServiceAccountConfig(c.t.Context(), besideNamespace, name)
	framework.Must(c.t, err)
	c.run(cfg, optionsOf(c.t, podOf(c.t, besideDir)))
}

// startCrossplane starts the operator that stands in for Crossplane.
func (c *testCluster) startCrossplane() {
	o := app.NewOptions()
	o.Namespace = crossplaneNamespace
	o.PackageManager = app.PackageManagerExternal
	// Crossplane maintains no admission policy.
	cfg := c.plane.AdminConfig()
	cfg.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(request *http.Request) (*http.Response, error) {
			if request.Method == http.MethodPatch && strings.Contains(request.URL.Path, "/validatingadmissionpolic") {
				request = request.Clone(request.Context())
				request.URL.RawQuery += "&dryRun=All"
			}
			return next.RoundTrip(request)
		})
	})
	c.run(cfg, o)
}

// commands returns functions that run the shell snippets under a heading in dir. Each is keyed by
// its first word other than kubectl. The test fails unless the keys equal known.
func (c *testCluster) commands(dir, variables, heading string, known ...string) map[string]func() {
	c.t.Helper()
	all := map[string]func(){}
	for _, block := range shellBlocks(c.t, "migrate/beside-crossplane.md", heading) {
		for _, paragraph := range strings.Split(block, "\n\n") {
			word := regexp.MustCompile(`^\s*(kubectl )?(\w+)`).FindStringSubmatch(paragraph)
			all[word[2]] = func() { c.bash(dir, variables+paragraph) }
		}
	}
	for _, word := range known {
		if all[word] == nil {
			c.t.Fatalf("no command %q below %q", word, heading)
		}
	}
	if len(all) != len(known) {
		c.t.Fatalf("%d commands below %q, and the test runs %v", len(all), heading, known)
	}
	return all
}

func (c *testCluster) bash(dir, script string) {
	c.t.Helper()
	cmd := exec.CommandContext(c.t.Context(), "bash", "-euo", "pipefail", "-c", script)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "KUBECONFIG="+c.plane.Kubeconfig(), "PATH="+filepath.Dir(c.plane.KubectlPath())+":"+os.Getenv("PATH"))
	if out, err := cmd.CombinedOutput(); err != nil {
		c.t.Fatalf("%s\n%v: %s", script, err, out)
	}
}

// pinToEarlierRevision pins one XR, and then adds a revision. The XR is Synced only while its
// revision exists.
func (c *testCluster) pinToEarlierRevision() {
	c.t.Helper()
	// Crossplane's schema lacks this field before 2.5.
	c.kubectl("patch", "crd/compositions.apiextensions.crossplane.io", "--type=json", "-p",
		`[{"op": "remove", "path": "/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/unusedRevisionHistoryLimit"}]`)
	first := c.kubectl("get", "compositionrevisions.apiextensions.crossplane.io", "-o", "jsonpath={.items[0].metadata.name}")
	pin := `"compositionUpdatePolicy": "Manual", "compositionRevisionRef": {"name": "` + first + `"}`
	// The API server prunes the form that the kind does not have.
	c.kubectl("patch", "database/one", "--type=merge", "-p", `{"spec": {`+pin+`, "crossplane": {`+pin+`}}}`)
	c.eventually(func(got string) bool { return strings.Contains(got, "Manual") }, "get", "composite", "-o", "jsonpath={..compositionUpdatePolicy}")
	c.kubectl("label", "compositions.apiextensions.crossplane.io/databases", "edited=true")
	c.eventually(func(got string) bool { return strings.Count(got, first) == 1 }, "get", "composite", "-o", "jsonpath={.items[*].spec..compositionRevisionRef.name}")
}

// resize updates the ConfigMap that both XRs require and waits for their status to match.
func (c *testCluster) resize(size string) {
	c.t.Helper()
	c.kubectl("patch", "configmap", "plan", "--type=merge", "--patch", `{"data": {"size": "`+size+`"}}`)
	c.waitDatabases(size)
}

func (c *testCluster) waitDatabases(size string) {
	c.t.Helper()
	one := size + "=True/True"
	c.eventually(equals(one+" "+one), "get", "databases", "-o", `jsonpath={range .items[*]}{.status.shown.size}=`+
		`{.status.conditions[?(@.type=="Synced")].status}/{.status.conditions[?(@.type=="Ready")].status} {end}`)
}

func (c *testCluster) composed() string {
	c.t.Helper()
	return c.kubectl("get", "configmaps", "-l", v1.LabelComposite, "-o", `jsonpath={range .items[*]}{.metadata.name} {.metadata.uid}{"\n"}{end}`)
}
