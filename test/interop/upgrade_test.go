// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build interop

package interop

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// upgradeFixture fills in the names of one run. NAME is a namespace, and starts the API group.
type upgradeFixture struct{ name string }

func (f upgradeFixture) expand(format string, args ...any) string {
	return strings.ReplaceAll(fmt.Sprintf(format, args...), "NAME", f.name)
}

const upgradeDefinition = `
apiVersion: apiextensions.crossplane.io/%[4]s
kind: CompositeResourceDefinition
metadata: {name: %[1]s.NAME.example.org}
spec:
  group: NAME.example.org
  names: {plural: %[1]s, kind: %[2]s}
  %[3]s
  defaultCompositionRef: {name: NAME-%[1]s}
  versions:
  - name: v1
    served: true
    referenceable: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties:
              id: {type: string}
              data: {type: object, additionalProperties: {type: string}}
---`

// upgradeComposition composes a ConfigMap for each of the listed suffixes.
const upgradeComposition = `
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata: {name: NAME-%[1]s}
spec:
  compositeTypeRef: {apiVersion: NAME.example.org/v1, kind: %[2]s}
  writeConnectionSecretsToNamespace: NAME
  pipeline:
  - step: render
    functionRef: {name: function-go-templating}
    input:
      apiVersion: gotemplating.fn.crossplane.io/v1beta1
      kind: GoTemplate
      source: Inline
      inline:
        template: |
          {{ range $suffix := list %[3]s }}
          ---
          apiVersion: v1
          kind: ConfigMap
          metadata:
            namespace: NAME
            name: {{ $.observed.composite.resource.spec.id }}-{{ $suffix }}
            labels: {composed: "true"}
            annotations:
              gotemplating.fn.crossplane.io/composition-resource-name: {{ $suffix }}
              gotemplating.fn.crossplane.io/ready: "True"
          data: {{ toJson $.observed.composite.resource.spec.data }}
          {{ end }}
---`

const upgradeXR = `
apiVersion: NAME.example.org/v1
kind: %s
metadata: {namespace: NAME, name: %s}
spec: {id: %[2]s, data: {a: "1", b: "2"}, %[3]s}
---`

// upgradeState prints what a rollback must not change.
const upgradeState = `kubectl get -n NAME apps.NAME.example.org,dbs.NAME.example.org,xdbs.NAME.example.org -o jsonpath='{range .items[*]}` +
	`{.metadata.name} {.metadata.uid} {.metadata.finalizers} {.metadata.labels} {.spec}{"\n"}{end}'
kubectl get -n NAME configmaps -l composed -o jsonpath='{range .items[*]}{.metadata.name} {.metadata.uid} {.metadata.deletionTimestamp}{"\n"}{end}'
kubectl get compositionrevisions -l 'crossplane.io/composition-name in (NAME-apps,NAME-xdbs)' -o jsonpath='{range .items[*]}{.metadata.name} {.spec.revision}{"\n"}{end}'`

func (f upgradeFixture) compose(t *testing.T, suffixes string) {
	t.Helper()
	apply(t, f.expand(upgradeComposition, "apps", "App", suffixes)+f.expand(upgradeComposition, "xdbs", "XDB", suffixes))
}

func (f upgradeFixture) waitFor(t *testing.T, objects, condition string) {
	t.Helper()
	waitForOutput(t, f.expand("kubectl wait -n NAME --timeout=10s %s --for=%s", objects, condition), "")
}

func (f upgradeFixture) delete(t *testing.T) {
	t.Helper()
	run(t, f.expand(`kubectl annotate -n NAME apps.NAME.example.org --all crossplane.io/paused-
kubectl delete -n NAME apps.NAME.example.org,dbs.NAME.example.org --all
kubectl delete xdbs.NAME.example.org --all
kubectl delete composition/NAME-apps composition/NAME-xdbs xrd/apps.NAME.example.org xrd/xdbs.NAME.example.org
kubectl delete namespace NAME --wait=false`))
}

// setOperatorImage returns when only pods with the image remain.
func setOperatorImage(t *testing.T, image string) {
	t.Helper()
	run(t, "kubectl set image -n crossplane-system deployment/crosswatch --field-manager=kubectl-client-side-apply crosswatch="+image)
	run(t, "kubectl rollout status -n crossplane-system deployment/crosswatch --timeout=5m")
	waitForOutput(t, `kubectl get pods -n crossplane-system -l app.kubernetes.io/name=crosswatch -o jsonpath='{.items[*].spec.containers[0].image}'`,
		"^"+regexp.QuoteMeta(image)+"$")
}

// For objects that commit 2577b17 wrote. PREVIOUS_IMG is an image of that commit.
func TestRollbackAfterUpgradeFromEarlierManagers(t *testing.T) {
	previous := os.Getenv("PREVIOUS_IMG")
	if previous == "" {
		t.Skip("PREVIOUS_IMG is not set")
	}
	f := upgradeFixture{name: "upgrade-" + runID}
	const apps, claims, manual = "apps.NAME.example.org", "dbs.NAME.example.org", "compositionUpdatePolicy: Manual"
	use(t, crosswatch)
	t.Cleanup(func() {
		if current(t) == crosswatch {
			setOperatorImage(t, os.Getenv("IMG"))
		}
	})
	setOperatorImage(t, previous)

	t.Log("The earlier version pins XRs, whose Compositions then drop a resource")
	run(t, f.expand("kubectl create namespace NAME"))
	apply(t, f.expand(upgradeDefinition, "apps", "App", "scope: Namespaced", "v2")+
		f.expand(upgradeDefinition, "xdbs", "XDB", "claimNames: {plural: dbs, kind: DB}", "v1"))
	f.compose(t, `"settings" "database"`)
	t.Cleanup(func() { f.delete(t) })
	apply(t, f.expand(upgradeXR, "App", "automatic", "")+f.expand(upgradeXR, "App", "pinned", "crossplane: {"+manual+"}")+
		f.expand(upgradeXR, "App", "paused", "crossplane: {"+manual+"}")+f.expand(upgradeXR, "DB", "claimed", manual))
	f.waitFor(t, apps+","+claims+" --all", "condition=Ready")
	f.compose(t, `"settings"`)
	f.waitFor(t, "configmap/automatic-database", "delete")
	waitForOutput(t, f.expand("kubectl get -n NAME "+apps+"/automatic -o jsonpath='{.spec.crossplane.resourceRefs[*].name}'"), "^automatic-settings$")
	run(t, f.expand("kubectl annotate -n NAME "+apps+"/paused crossplane.io/paused=true"))
	f.waitFor(t, apps+"/paused", "condition=Synced=False")
	unmigrated := shellBlocks(t, "composition/applying.md", "Field managers")[0]
	waitForOutput(t, unmigrated, f.expand("App NAME/pinned"))
	want := run(t, f.expand(upgradeState))

	t.Log("This version migrates the XRs, and Crossplane takes them back")
	setOperatorImage(t, os.Getenv("IMG"))
	waitForOutput(t, unmigrated, "^$")
	run(t, f.expand("kubectl annotate -n NAME "+apps+",xdbs.NAME.example.org --all crossplane.io/reconcile-requested-at=upgraded"))
	f.waitFor(t, apps+"/automatic "+apps+"/pinned", "jsonpath={.status.lastHandledReconcileAt}=upgraded")
	f.waitFor(t, "xdbs.NAME.example.org --all", "jsonpath={.status.lastHandledReconcileAt}=upgraded")
	use(t, crossplane)
	run(t, f.expand("kubectl annotate -n NAME "+apps+"/paused crossplane.io/paused-"))

	// The second edit shows that Crossplane has also reconciled the result of its first apply. The
	// resources of a paused XR are not migrated, so only the other XRs must lose the key b.
	for _, value := range []string{"3", "1"} {
		for name, kind := range map[string]string{"automatic": apps, "pinned": apps, "paused": apps, "claimed": claims} {
			run(t, f.expand(`kubectl patch -n NAME `+kind+`/%s --type=merge -p '{"spec":{"data":{"a":%q,"b":null}}}'`, name, value))
			pattern := fmt.Sprintf(`^\{"a":%q\}$`, value)
			if name == "paused" {
				pattern = fmt.Sprintf(`"a":%q`, value)
			}
			waitForOutput(t, f.expand("kubectl get -n NAME configmap/%s-settings -o jsonpath='{.data}'", name), pattern)
		}
	}
	f.waitFor(t, apps+","+claims+" --all", "condition=Synced")
	if diff := cmp.Diff(strings.ReplaceAll(want, `,"b":"2"`, ""), run(t, f.expand(upgradeState))); diff != "" {
		t.Errorf("the rollback changed objects (-before +after):\n%s", diff)
	}
}
