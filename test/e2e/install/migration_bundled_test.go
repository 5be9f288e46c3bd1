// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package install

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/crosswatch-io/crosswatch/cmd/kubectl-crosswatch/app"
	"github.com/crosswatch-io/crosswatch/internal/migration"
)

const (
	keep       = "annotations: {helm.sh/resource-policy: keep}"
	ownSecrets = `
---
{apiVersion: v1, kind: Secret, metadata: {namespace: crossplane-system, name: crossplane-root-ca}}
---
{apiVersion: v1, kind: Secret, metadata: {namespace: crossplane-system, name: crossplane-tls-server}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: unprotected}}`
)

func provider(name, metadata string) string {
	return fmt.Sprintf("{apiVersion: pkg.crossplane.io/v1, kind: Provider, metadata: {name: %s, %s}}", name, metadata)
}

// upgrade stores a newer revision of a release, which also has the documents.
func (m *migrating) upgrade(release string, documents ...string) {
	revisions := len(strings.Fields(m.cluster.kubectl("get", "secrets", "-n", crossplaneNamespace, "-l", "name="+release, "-o", "name")))
	m.storeManifest(release, revisions+1, "deployed", m.manifest(release)+"---\n"+strings.Join(documents, "\n---\n"))
}

// dryRun returns the output and the exit code of a migration that accepts the findings of the fixture.
func (m *migrating) dryRun(args ...string) string {
	var out strings.Builder
	args = slices.Concat([]string{"migrate"}, args, []string{"--dry-run", "--kubeconfig", m.cluster.plane.Kubeconfig(), "--cache-dir", m.T.TempDir()})
	code := app.Run(m.T.Context(), args, genericiooptions.IOStreams{Out: &out, ErrOut: &out})
	return fmt.Sprint(out.String(), "exit ", code)
}

// expectOutput checks that the output contains each phrase, or lacks it if the phrase starts with "!".
func expectOutput(t *testing.T, output string, phrases ...string) {
	t.Helper()
	for _, phrase := range phrases {
		if text, unwanted := strings.CutPrefix(phrase, "!"); strings.Contains(output, text) == unwanted {
			t.Errorf("want %q, got:\n%s", phrase, output)
		}
	}
}

func TestMigrationsFindWhatTheSwitchOfChartsDeletes(t *testing.T) {
	m := newMigrating(t)
	kubectl := func(args ...string) { m.cluster.kubectl(append(args, "-n", crossplaneNamespace)...) }
	takeover := func(args ...string) string {
		return m.dryRun(append([]string{"takeover", "--image=example.org/crosswatch:v1", "--ignore=*/*,*/*/*"}, args...)...)
	}
	live := strings.Fields(m.cluster.kubectl("get", "providers", "-o", "jsonpath={.items[*].metadata.name}"))

	t.Log("Flux uninstalls what the stored manifest does not keep.")
	kubectl("label", "deployment/crossplane", "helm.toolkit.fluxcd.io/name=crossplane", "helm.toolkit.fluxcd.io/namespace=flux-system")
	m.upgrade("crossplane", ownSecrets)
	expectOutput(t, takeover(), "![release]", "exit 0")
	m.upgrade("crossplane", ownSecrets, provider(live[0], ""), provider("kept", keep),
		"{apiVersion: v1, kind: List, items: ["+provider("listed", keep)+"]}",
		"{apiVersion: v1, kind: Namespace, metadata: {name: team}}",
		"{apiVersion: v1, kind: Secret, metadata: {namespace: team, name: crossplane-root-ca}}",
		"{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: cache}}",
		"{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: things.example.org}}")
	kubectl("annotate", "provider/"+live[0], "helm.sh/resource-policy=keep")
	expectOutput(t, takeover(), "BLOCKER [release]", "- Provider "+live[0], "- Provider listed", "- Namespace team", "- Secret team/crossplane-root-ca",
		"- PersistentVolumeClaim cache", "- CustomResourceDefinition things.example.org",
		"!Provider kept", "!Secret crossplane-system/", "!unprotected", "--ignore=release\nexit 1")
	expectOutput(t, takeover("--ignore=release"), "exit 0")
	m.upgrade("crossplane", ownSecrets, provider(live[0], keep))
	expectOutput(t, takeover(), "![release]", "exit 0")
	m.hooks = []map[string]any{
		{"events": []string{"post-install"}, "manifest": provider("hooked", keep)},
		{"events": []string{"test"}, "manifest": provider("tested", "")},
	}
	m.upgrade("crossplane")
	expectOutput(t, takeover(), "BLOCKER [release]", "- Provider hooked", "!Provider tested", "exit 1")
	m.hooks = nil
	kubectl("annotate", "deployment/crossplane", "meta.helm.sh/release-name=elsewhere", "--overwrite")
	expectOutput(t, takeover(), "BLOCKER [release]", "- HelmRelease flux-system/crossplane", "exit 1")
	kubectl("annotate", "deployment/crossplane", "meta.helm.sh/release-name=crossplane", "--overwrite")
	kubectl("label", "deployment/crossplane", "helm.toolkit.fluxcd.io/name-")

	t.Log("Argo CD prunes what the commit omits.")
	track := func(object, id string) { kubectl("annotate", object, "argocd.argoproj.io/tracking-id="+id) }
	track("deployment/crossplane", "engine:apps/Deployment:crossplane-system/crossplane")
	track("secret/crossplane-root-ca", "engine:/Secret:crossplane-system/crossplane-root-ca")
	track("provider/"+live[1], "engine-extras:pkg.crossplane.io/Provider:crossplane-system/"+live[1])
	track("provider/"+live[2], "engine:example.org/Copied:crossplane-system/"+live[2])
	expectOutput(t, takeover(), "![release]", "exit 0")
	track("provider/"+live[0], "engine:pkg.crossplane.io/Provider:crossplane-system/"+live[0])
	track("namespace/recorded", "engine:/Namespace:crossplane-system/recorded")
	expectOutput(t, takeover(), "WARNING [release] Application engine", "- Namespace recorded\n  - Provider "+live[0]+"\n  Fix:", "exit 0")
	kubectl("annotate", "namespace/recorded", "argocd.argoproj.io/sync-options=Delete=false,Prune=false")
	expectOutput(t, takeover(), "- Provider "+live[0], "!- Namespace recorded")
	kubectl("annotate", "deployment/crossplane", "argocd.argoproj.io/tracking-id-")
	kubectl("label", "deployment/crossplane", "provider/"+live[1], "argocd.argoproj.io/instance=labeled")
	expectOutput(t, takeover(), "WARNING [release] Application labeled", "it.\n  - Provider "+live[1]+"\n  Fix:")
	kubectl("label", "deployment/crossplane", "argocd.argoproj.io/instance-")
	kubectl("label", "deployment/crossplane", "provider/"+live[2], "example.org/application=custom", "--field-manager=argocd-controller")
	expectOutput(t, takeover(), "WARNING [release] Application with the label ", "example.org/application=custom", "it.\n  - Provider "+live[2]+"\n  Fix:")
	kubectl("label", "deployment/crossplane", "example.org/application-")

	t.Log("A Kustomization of Flux prunes rendered manifests in the same way.")
	const kustomization = "kustomize.toolkit.fluxcd.io/"
	kubectl("label", "deployment/crossplane", "provider/"+live[0], "provider/"+live[1], kustomization+"name=engine", kustomization+"namespace=flux-system")
	kubectl("label", "provider/"+live[2], kustomization+"name=engine", kustomization+"namespace=team")
	kubectl("annotate", "provider/"+live[1], kustomization+"prune=disabled")
	expectOutput(t, takeover(), "WARNING [release] Kustomization engine", "it.\n  - Provider "+live[0]+"\n  Fix:", "exit 0")
	owner := m.cluster.kubectl("get", "namespace/recorded", "-o", "jsonpath={.metadata.uid}")
	kubectl("patch", "provider/"+live[0], "--type=merge", "-p",
		`{"metadata": {"ownerReferences": [{"apiVersion": "v1", "kind": "Namespace", "name": "recorded", "uid": "`+owner+`"}]}}`)
	expectOutput(t, takeover(), "![release]")
	kubectl("label", "provider/"+live[0], "applied=true", "--field-manager=kustomize-controller")
	expectOutput(t, takeover(), "- Provider "+live[0])
	kubectl("patch", "provider/"+live[0], "--type=merge", "-p", `{"metadata": {"ownerReferences": null}}`)
	kubectl("label", "deployment/crossplane", kustomization+"name-")

	t.Log("Plain Helm deletes nothing, but cannot carry over an umbrella chart.")
	m.upgrade("crossplane", "# Source: platform/charts/crossplane/templates/secret.yaml\n"+provider(live[0], ""))
	_, err := takeOver(t.Context(), m.config, m.options)
	expectOutput(t, fmt.Sprint(err), "give Crossplane a release of its own", "- Provider "+live[0])
	m.upgrade("crossplane", "# Source: crossplane/templates/extra-objects.yaml\n"+provider(live[0], ""))
	m.migrate(takeOver)

	t.Log("The return switches charts too.")
	kubectl("label", "deployment/crosswatch", "helm.toolkit.fluxcd.io/name=crosswatch")
	expectOutput(t, m.dryRun("rollback"), "![Release]", "exit 0")
	m.upgrade(name, provider(live[0], ""))
	expectOutput(t, m.dryRun("rollback"), "Blocker [Release]", "- Provider "+live[0], "--ignore=Release\nexit 1")
	expectOutput(t, m.dryRun("rollback", "--ignore=Release"), "Warning [Release]", "exit 0")
	kubectl("label", "deployment/crosswatch", "helm.toolkit.fluxcd.io/name-")
	m.upgrade(name, "# Source: platform/charts/crosswatch/templates/operator.yaml")
	_, err = migration.Rollback(t.Context(), m.config, m.options)
	expectOutput(t, fmt.Sprint(err), "give Crosswatch a release of its own")
}
