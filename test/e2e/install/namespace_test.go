// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package install

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/rest"
	ctrlclient "sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

const (
	formerNamespace = "crosswatch-system"
	// formerCommit installs in formerNamespace, and marks nothing against pruning.
	formerCommit  = "2577b17"
	keepNamespace = "crosswatch-keep-namespace"
	moveGuide     = "migrate/namespace.md"

	pruneFlags = " --prune --all --prune-allowlist=core/v1/Namespace --prune-allowlist=core/v1/Secret" +
		" --prune-allowlist=apiextensions.k8s.io/v1/CustomResourceDefinition --prune-allowlist=rbac.authorization.k8s.io/v1/ClusterRole"
)

// No operator runs on the shared cluster, as when Crossplane keeps it from starting.
func TestManifestsKeepTheNamespaceWithoutAnOperator(t *testing.T) {
	isDenied := func(namespace string) bool {
		_, err := plane.Kubectl(t.Context(), "delete", "namespace", namespace, "--dry-run=server")
		if err != nil && !strings.Contains(err.Error(), "crosswatch.io/keep=false") {
			t.Fatal(err)
		}
		return err != nil
	}
	kubectl(t, "create", "namespace", "unrelated")
	if !isDenied(namespace) || isDenied("unrelated") {
		t.Errorf("want only the deletion of %s to be denied", namespace)
	}
	kubectl(t, "label", "namespace", namespace, "--overwrite", "crosswatch.io/keep=false")
	defer kubectl(t, "label", "namespace", namespace, "--overwrite", "crosswatch.io/keep=true")
	if isDenied(namespace) {
		t.Error("the label does not allow the deletion")
	}
}

func TestKustomizationStaysInTheFormerNamespace(t *testing.T) {
	guide, err := os.ReadFile(framework.Path("docs/" + moveGuide))
	framework.Must(t, err)
	dir := t.TempDir()
	framework.Must(t, os.Symlink(framework.Path("."), filepath.Join(dir, "crosswatch")))
	overlay := filepath.Join(dir, "overlay")
	framework.Must(t, os.Mkdir(overlay, 0o700))
	kustomization := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindSubmatch(guide)[1]
	framework.Must(t, os.WriteFile(filepath.Join(overlay, "kustomization.yaml"), kustomization, 0o600))

	for object := range strings.SplitSeq(kubectl(t, "kustomize", overlay), "\n---\n") {
		if strings.Contains(object, namespace) && !strings.Contains(object, "name: "+keepNamespace) {
			t.Errorf("this object refers to %s:\n%s", namespace, object)
		}
	}
}

// move is a cluster with the manifests of formerCommit, and a provider from a private registry.
type move struct {
	*framework.Env

	cluster  *testCluster
	options  app.Options
	revision string
	crd      string
}

func newMove(t *testing.T) *move {
	t.Helper()
	if err := exec.CommandContext(t.Context(), "git", "cat-file", "-e", formerCommit+"^{commit}").Run(); err != nil {
		t.Skipf("the test needs a clone that has commit %s: %v", formerCommit, err)
	}
	c := newTestCluster(t, "")
	c.bash(t.TempDir(), fmt.Sprintf("git -C %q archive %s config | tar -x\nkubectl apply --validate=false -k config/default", framework.Path("."), formerCommit))
	// This version stands in for the former operator, and does not start without its newer CRDs.
	c.kubectl("apply", "--validate=false", "-f", configDir+"/crd/bases/crosswatch.io_rolloutpolicies.yaml")
	c.kubectl("apply", "--validate=false", "-f", configDir+"/crd/bases/crosswatch.io_protectionpolicies.yaml")
	c.eventually(equals(""), "get", "pkg,pkgrev,mrd,xrd,rolloutpolicies,protectionpolicies", "-o", "name")
	scheme, err := app.NewScheme(v1.DefaultGroup)
	framework.Must(t, err)
	admin, err := ctrlclient.NewWithWatch(c.plane.AdminConfig(), ctrlclient.Options{Scheme: scheme})
	framework.Must(t, err)
	m := &move{
		Env:     &framework.Env{T: t, Cluster: &framework.Cluster{Installation: &installation.Installation{Plane: c.plane}}, Client: admin, Namespace: "move"},
		cluster: c, options: framework.OperatorOptions(),
	}
	m.options.LeaderElect = true
	m.options.Registry.CABundlePath, err = registry.WriteCA(t.TempDir())
	m.Must(err)

	// The stand-in also needs more than the former roles.
	c.kubectl("create", "clusterrolebinding", "stand-in", "--clusterrole=cluster-admin", "--group=system:serviceaccounts:"+formerNamespace)
	former := m.options
	former.Namespace = formerNamespace
	c.run(c.plane.AdminConfig(), former)
	m.installProvider()
	c.stop()

	// The former operator created no admission policy.
	c.kubectl("delete", "validatingadmissionpolicybinding,validatingadmissionpolicy", "crosswatch-in-use", keepNamespace, "--ignore-not-found")
	c.eventually(func(string) bool { return true }, "delete", "namespace", formerNamespace, "--dry-run=server")
	return m
}

func (m *move) installProvider() {
	m.T.Helper()
	r, crd := registry.NewPrivate(m.T), pkgtest.DetailedCRD(m.Env)
	webhooks := m.ParseYAML(`{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: {name: provider},
		webhooks: [{name: move.example.org, sideEffects: None, admissionReviewVersions: [v1], clientConfig: {service: {name: a, namespace: b}}}]}`)
	image := r.MustPush(m.T, "acme/provider:v1.0.0", registry.Package(registry.Meta(pkgv1.KindProvider, nil), crd, webhooks))
	m.Must(m.Client.Create(m.T.Context(), r.PullSecret(formerNamespace, "acme")))
	m.cluster.kubectl("create", "secret", "generic", "cloud-credentials", "-n", formerNamespace)
	m.cluster.bash(".", `kubectl create -f - <<<'{"apiVersion": "pkg.crossplane.io/v1", "kind": "Provider", "metadata": {"name": "provider"},
		"spec": {"package": "`+image+`", "packagePullSecrets": [{"name": "acme"}]}}'`)
	m.crd = crd.Name
	m.revision = m.cluster.eventually(func(got string) bool { return got != "" }, "get", "provider/provider", "-o", "jsonpath={.status.currentRevision}")
	m.waitProviderIn(formerNamespace)
}

// waitProviderIn waits until the provider's Deployment, binding and webhooks are in the namespace.
func (m *move) waitProviderIn(namespace string) {
	m.T.Helper()
	c, isThere := m.cluster, equals(namespace)
	c.eventually(isThere, "get", "deployments", "-A", "-l", "pkg.crossplane.io/provider", "-o", "jsonpath={.items[*].metadata.namespace}")
	c.eventually(isThere, "get", "clusterrolebinding", "crossplane:provider:"+m.revision+":system", "-o", "jsonpath={.subjects[*].namespace}")
	c.eventually(isThere, "get", "crd", m.crd, "-o", "jsonpath={.spec.conversion.webhook.clientConfig.service.namespace}")
	m.Eventually("the provider's admission webhook", func() (bool, string) {
		list := &admissionv1.ValidatingWebhookConfigurationList{}
		m.Must(m.Client.List(m.T.Context(), list))
		for _, configuration := range list.Items {
			if w := configuration.Webhooks; len(w) == 1 && w[0].Name == "move.example.org" {
				return w[0].ClientConfig.Service.Namespace == namespace, w[0].ClientConfig.Service.Namespace
			}
		}
		return false, "it does not exist"
	})
}

func (m *move) objects() sets.Set[string] {
	return sets.New(strings.Split(m.cluster.kubectl("get", "-A", "crds,namespaces,secrets,pkg,pkgrev,mrd", "-o",
		`jsonpath={range .items[*]}{.kind} {.metadata.name} {.metadata.uid} {.metadata.deletionTimestamp}{"\n"}{end}`), "\n")...)
}

// expectRefusal checks that a process does not start, because the provider would run twice.
func (m *move) expectRefusal(account string, run func(context.Context, *rest.Config, app.Options) error) {
	m.T.Helper()
	ctx, cancel := context.WithTimeout(m.T.Context(), framework.Timeout)
	defer cancel()
	cfg, err := m.cluster.plane.ServiceAccountConfig(ctx, namespace, account)
	m.Must(err)
	if err := run(ctx, cfg, m.options); err == nil || !strings.Contains(err.Error(), m.revision+`" in namespace "crosswatch-system" runs a provider`) {
		m.T.Errorf("%s: got error %v, want a refusal to start that names the provider", account, err)
	}
}

// The test first syncs the new manifests without reading the guide, and then follows it. Both
// prune.
func TestMoveFromTheFormerNamespace(t *testing.T) {
	m := newMove(t)
	c, before := m.cluster, m.objects()
	expectKept := func(when string) {
		if lost := before.Difference(m.objects()); len(lost) > 0 {
			t.Fatalf("%s, these objects are deleted: %q", when, sets.List(lost))
		}
	}

	_, err := c.plane.Kubectl(t.Context(), append([]string{"apply", "-k", configDir + "/default"}, strings.Fields(pruneFlags)...)...)
	if err == nil || !strings.Contains(err.Error(), "keep-namespace") {
		t.Errorf("got error %v, want the pruning of %s to be denied", err, formerNamespace)
	}
	m.expectRefusal(name, app.Run)
	m.expectRefusal(installation.RBACManagerServiceAccount, app.RunRBACManager)
	expectKept("after a sync")

	// After the guide's commands, pruning does not even try to delete the namespace.
	apply := strings.Replace(shellBlocks(t, moveGuide, "Start")[0], "config/default", "config/default"+pruneFlags, 1)
	c.bash(framework.Path("."), strings.Join(append(shellBlocks(t, moveGuide, "Prepare"), shellBlocks(t, moveGuide, "Stop")[0], apply), ""))
	c.run(c.serviceAccount(), m.options)
	m.waitProviderIn(namespace)
	expectKept("after the move")
	pullSecret := func(namespace string) string {
		return c.kubectl("get", "secret/acme", "-n", namespace, "-o", "jsonpath={.type} {.data}")
	}
	if got, want := pullSecret(namespace), pullSecret(formerNamespace); got != want {
		t.Errorf("the copy of the pull secret is %s, want %s", got, want)
	}
}
