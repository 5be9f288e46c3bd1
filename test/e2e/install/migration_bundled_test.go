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

	"github.com/crosswatch-io/crosswatch/internal/plugin/app"
	"github.com/crosswatch-io/crosswatch/internal/plugin/migration"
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

func (m *migrating) dryTakeover(args ...string) string {
	return m.dryRun(append([]string{"takeover", "--image=example.org/crosswatch:v1", "--ignore=*/*,*/*/*"}, args...)...)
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
	takeover := m.dryTakeover
	live := strings.Fields(m.cluster.kubectl("get", "providers", "-o", "jsonpath={.items[*].metadata.name}"))

	t.Log("Flux uninstalls what the stored manifest does not keep.")
	kubectl("label", "deployment/crossplane", "helm.toolkit.fluxcd.io/name=crossplane", "helm.toolkit.fluxcd.io/namespace=flux-system")
	m.upgrade("crossplane", ownSecrets)
	expectOutput(t, takeover(), "![release]", "exit 0")
	m.upgrade("crossplane", ownSecrets, provider(live[0], ""), provider("kept", keep),
		"{apiVersion: v1, kind: List, items: ["+provider("listed", keep)+"]}",
		"{apiVersion: v1, kind: List, metadata: {"+keep+"}, items: ["+provider("in-kept-list", "")+"]}",
		provider("capitalized", "annotations: {helm.sh/resource-policy: Keep}"),
		"{apiVersion: v1, kind: Namespace, metadata: {name: team}}",
		"{apiVersion: v1, kind: Secret, metadata: {namespace: team, name: crossplane-root-ca}}",
		"{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: cache}}",
		"{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: things.example.org}}")
	kubectl("annotate", "provider/"+live[0], "helm.sh/resource-policy=keep")
	expectOutput(t, takeover(), "BLOCKER [release]", "- Provider "+live[0], "- Provider listed", "- Namespace team", "- Secret team/crossplane-root-ca",
		"- Provider in-kept-list", "- Provider capitalized", "- PersistentVolumeClaim cache", "- CustomResourceDefinition things.example.org",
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
	expectOutput(t, takeover(), "BLOCKER [release] Application engine", "- Namespace recorded\n  - Provider "+live[0]+"\n  Fix:", "exit 1")
	kubectl("annotate", "namespace/recorded", "argocd.argoproj.io/sync-options=Delete=false,Prune=false")
	expectOutput(t, takeover(), "- Provider "+live[0], "!- Namespace recorded")
	kubectl("annotate", "deployment/crossplane", "argocd.argoproj.io/tracking-id-")
	kubectl("label", "deployment/crossplane", "provider/"+live[1], "argocd.argoproj.io/instance=labeled")
	expectOutput(t, takeover(), "BLOCKER [release] Application labeled", "it.\n  - Provider "+live[1]+"\n  Fix:")
	kubectl("label", "deployment/crossplane", "argocd.argoproj.io/instance-")
	kubectl("label", "deployment/crossplane", "provider/"+live[2], "example.org/application=custom", "--field-manager=argocd-controller")
	expectOutput(t, takeover(), "BLOCKER [release] Application with the label ", "example.org/application=custom", "it.\n  - Provider "+live[2]+"\n  Fix:")
	kubectl("label", "deployment/crossplane", "example.org/application-")

	t.Log("A Kustomization of Flux prunes rendered manifests in the same way.")
	const kustomization = "kustomize.toolkit.fluxcd.io/"
	kubectl("label", "deployment/crossplane", "provider/"+live[0], "provider/"+live[1], kustomization+"name=engine", kustomization+"namespace=flux-system")
	kubectl("label", "provider/"+live[2], kustomization+"name=engine", kustomization+"namespace=team")
	kubectl("annotate", "provider/"+live[1], kustomization+"prune=disabled")
	expectOutput(t, takeover(), "BLOCKER [release] Kustomization engine", "it.\n  - Provider "+live[0]+"\n  Fix:", "exit 1")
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

const helmReleaseCRD = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: helmreleases.helm.toolkit.fluxcd.io}
spec:
  group: helm.toolkit.fluxcd.io
  names: {kind: HelmRelease, plural: helmreleases}
  scope: Namespaced
  versions: [{name: v2, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]`

func TestMigrationsRefuseTheHooksThatFluxWouldRun(t *testing.T) {
	m := newMigrating(t)
	// Without the separator, kubectl 1.30 takes a document that starts with a brace for JSON.
	apply := func(document string) { m.cluster.bash(t.TempDir(), "kubectl apply -f - <<EOF\n---\n"+document+"\nEOF") }
	configure := func(spec string) {
		apply("{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {namespace: default, name: engine}, spec: {" + spec + "}}")
	}
	label := func(deployment string, labels ...string) {
		m.cluster.kubectl(append([]string{"label", "-n", crossplaneNamespace, "deployment/" + deployment}, labels...)...)
	}
	hook := func(event, manifest string) map[string]any {
		return map[string]any{"events": []string{event}, "manifest": manifest}
	}
	job := func(name string) string { return "{apiVersion: batch/v1, kind: Job, metadata: {name: " + name + "}}" }
	const inPlace = "chartNameChangeStrategy: InPlaceUpdate"
	ofFlux := []string{"helm.toolkit.fluxcd.io/name=engine", "helm.toolkit.fluxcd.io/namespace=default"}
	deleteHooks := []map[string]any{hook("pre-delete", job("before")), hook("post-delete", job("after")), hook("pre-install", job("setup"))}

	t.Log("A HelmRelease in another cluster is taken to have the defaults.")
	label("crossplane", ofFlux...)
	m.hooks = deleteHooks
	m.upgrade("crossplane")
	expectOutput(t, m.dryTakeover(), "BLOCKER [release]", "- Job before", "- Job after", "!Job setup", "InPlaceUpdate", "exit 1")

	apply(helmReleaseCRD)
	m.cluster.kubectl("wait", "--for=condition=Established", "--timeout=2m", "crd/helmreleases.helm.toolkit.fluxcd.io")
	m.cluster.eventually(contains("helmreleases"), "api-resources", "--api-group=helm.toolkit.fluxcd.io") // Discovery lags behind the condition.
	configure("upgrade: {" + inPlace + "}")
	expectOutput(t, m.dryTakeover(), "![release]", "exit 0")
	configure("uninstall: {disableHooks: true}")
	expectOutput(t, m.dryTakeover(), "![release]", "exit 0")
	configure("upgrade: {" + inPlace + ", remediation: {retries: 1, strategy: uninstall}}")
	expectOutput(t, m.dryTakeover(), "- Job before", "exit 1")

	t.Log("An upgrade in place runs no install hook, but still deletes the objects that the new chart lacks.")
	m.hooks = []map[string]any{hook("post-install", provider("on-install", "")), hook("post-upgrade", provider("on-upgrade", ""))}
	m.upgrade("crossplane", provider("unkept", ""))
	configure("upgrade: {" + inPlace + "}")
	expectOutput(t, m.dryTakeover(), "- Provider unkept", "- Provider on-upgrade", "!Provider on-install", "exit 1")
	configure("upgrade: {disableHooks: true}")
	expectOutput(t, m.dryTakeover(), "- Provider on-install", "!Provider on-upgrade", "exit 1")

	t.Log("The return switches charts too.")
	label("crossplane", "helm.toolkit.fluxcd.io/name-")
	m.hooks = deleteHooks
	m.upgrade("crossplane")
	m.migrate(takeOver)
	label(name, ofFlux...)
	expectOutput(t, m.dryRun("rollback"), "Blocker [Release]", "- Job before", "--ignore=Release\nexit 1")
	configure("upgrade: {" + inPlace + "}")
	expectOutput(t, m.dryRun("rollback"), "![Release]", "exit 0")
}

func TestMigrationsRefuseUntilASharedSourceCannotPrune(t *testing.T) {
	m := newMigrating(t)
	kubectl := func(args ...string) { m.cluster.kubectl(append(args, "-n", crossplaneNamespace)...) }
	live := m.cluster.kubectl("get", "providers", "-o", "jsonpath={.items[0].metadata.name}")
	const trackingID, syncOptions = "argocd.argoproj.io/tracking-id", "argocd.argoproj.io/sync-options"
	kubectl("annotate", "provider/"+live, trackingID+"=engine:pkg.crossplane.io/Provider:crossplane-system/"+live)
	expectRefusalUntilKept := func(deployment string, run func() string) {
		t.Helper()
		kubectl("annotate", "deployment/"+deployment, trackingID+"=engine:apps/Deployment:crossplane-system/"+deployment)
		kubectl("annotate", "provider/"+live, syncOptions+"=Delete=false", "--overwrite")
		expectOutput(t, run(), "- Provider "+live, "Prune=false", "exit 1")
		kubectl("annotate", "provider/"+live, syncOptions+"=Delete=false,Prune=false", "--overwrite")
		expectOutput(t, run(), "!Application engine", "exit 0")
		kubectl("annotate", "deployment/"+deployment, trackingID+"-")
	}
	expectRefusalUntilKept("crossplane", func() string { return m.dryTakeover() })
	m.migrate(takeOver)
	expectRefusalUntilKept(name, func() string { return m.dryRun("rollback") })
}

func TestRefusalOfAnUmbrellaChartSaysWhenToGoOn(t *testing.T) {
	m := newMigrating(t)
	const dependency = "# Source: platform/charts/engine/templates/extra-objects.yaml\n"
	refusal := func(plan planner) string {
		_, err := plan(t.Context(), m.config, m.options)
		return fmt.Sprint(err)
	}
	m.upgrade("crossplane", dependency+provider("storage", ""))
	expectOutput(t, refusal(takeOver), "Stay at step 1", "- Provider storage", "!Go on")
	m.upgrade("crossplane", dependency+provider("storage", keep))
	expectOutput(t, refusal(takeOver), "Go on with step 2", "!Provider storage")

	m.upgrade("crossplane")
	m.migrate(takeOver)
	m.storeManifest(name, 2, "failed", dependency+provider("storage", keep))
	expectOutput(t, refusal(migration.Rollback), "Stay at step 1", "!Go on")
	m.upgrade(name, dependency+provider("storage", keep))
	expectOutput(t, refusal(migration.Rollback), "Go on with step 2")
}
