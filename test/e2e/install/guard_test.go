// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package install

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/webhooks"
)

const validationConfiguration = "validatingwebhookconfiguration/" + webhooks.ValidationName

// startWithWebhooks runs an operator at a new address, and waits until it has registered that address.
// The operator cannot update its validation webhooks while the result is set to true.
func (c *testCluster) startWithWebhooks() (blocked *atomic.Bool) {
	c.t.Helper()
	o := framework.OperatorOptions()
	o.AllowDevelopmentFunctions = true
	o.WebhookBindAddress = framework.FreeAddress(c.t)
	o.WebhookURL = "https://" + strings.Replace(o.WebhookBindAddress, "127.0.0.1", "localhost", 1)
	blocked = &atomic.Bool{}
	cfg := c.serviceAccount()
	cfg.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return framework.RoundTripperFunc(func(r *http.Request) (*http.Response, error) {
			if blocked.Load() && strings.HasSuffix(r.URL.Path, webhooks.ValidationName) {
				return nil, errors.New("blocked by the test")
			}
			return next.RoundTrip(r)
		})
	})
	c.stop = framework.RunOperator(cfg, o, c.t.Errorf).Stop
	c.eventually(contains(o.WebhookURL), "get", validationConfiguration, "-o", "jsonpath={..url}")
	return blocked
}

func contains(want string) func(string) bool {
	return func(got string) bool { return strings.Contains(got, want) }
}

func (c *testCluster) create(manifest string, args ...any) {
	c.t.Helper()
	c.bash(".", "kubectl create --validate=false -f - <<EOF\n---\n"+fmt.Sprintf(manifest, args...)+"\nEOF")
}

func TestNamespacesAreGuardedFromTheFirstXRDOrProvider(t *testing.T) {
	label.Mark(t, label.Safety)
	c := newTestCluster(t, "")
	framework.Must(t, c.plane.ApplyKustomize(t.Context(), framework.Path("config/default")))
	stopRBAC, err := installation.StartRBACManager(t.Context(), c.plane, framework.OperatorOptions())
	framework.Must(t, err)
	defer func() { framework.Must(t, stopRBAC()) }()
	function, err := functions.Start(framework.FromSpecFunction, functions.Options{})
	framework.Must(t, err)
	defer function.Stop()
	c.kubectl("create", "namespace", "team")
	c.protectAll()

	t.Log("The guide's dry run finds an unreachable webhook, and an unused installation blocks no namespace.")
	dryRun := "check() {\n" + shellBlocks(t, "start/install.md", "Check the webhooks")[0] + "}\n"
	c.startWithWebhooks()
	c.bash(".", dryRun+"until [[ $(check 2>&1) == *Warning*WebhookCheck* ]]; do ((SECONDS < 120)) || exit 1; done")
	c.stop()
	c.bash(".", dryRun+"[[ $(check 2>&1) == watchpolicy*created* ]]")
	c.kubectl("delete", "--dry-run=server", "namespace/team")

	t.Log("The first XRD waits for the check.")
	blocked := c.startWithWebhooks()
	blocked.Store(true)
	const xrd = "xrd/vaults.example.org"
	c.create(`{apiVersion: apiextensions.crossplane.io/v2, kind: CompositeResourceDefinition, metadata: {name: vaults.example.org},
  spec: {group: example.org, names: {kind: Vault, plural: vaults}, versions: [{name: v1, served: true, referenceable: true,
  schema: {openAPIV3Schema: {type: object, properties: {spec: {type: object, x-kubernetes-preserve-unknown-fields: true,
  properties: {resources: {type: object, x-kubernetes-preserve-unknown-fields: true}}}}}}}]}}
---
{apiVersion: pkg.crossplane.io/v1, kind: Function, spec: {package: "registry.example.org/spec:v1"}, metadata: {name: spec,
  annotations: {render.crossplane.io/runtime: Development, render.crossplane.io/runtime-development-target: %q}}}
---
{apiVersion: apiextensions.crossplane.io/v1, kind: Composition, metadata: {name: vaults}, spec: {mode: Pipeline,
  compositeTypeRef: {apiVersion: example.org/v1, kind: Vault}, pipeline: [{step: spec, functionRef: {name: spec}}]}}`, function.Target())
	c.eventually(contains("not registered"), "get", xrd, "-o", "jsonpath={.status.conditions}")
	if started := c.kubectl("get", xrd, "-o", "jsonpath={.status.controllers}"); strings.Contains(started, "Vault") {
		t.Errorf("a controller has started: %s", started)
	}
	blocked.Store(false)
	c.kubectl("label", xrd, "retry=now") // ends the backoff
	c.kubectl("wait", "--for=condition=Established", "--timeout=2m", xrd)

	t.Log("The first protected resource is guarded as soon as it exists.")
	c.eventually(contains("vaults"), "api-resources", "--api-group=example.org")
	c.create(`{apiVersion: example.org/v1, kind: Vault, metadata: {namespace: team, name: first},
  spec: {resources: {key: {apiVersion: v1, kind: Secret, metadata: {name: key}}}}}`)
	c.eventually(equals("secret/key"), "get", "-n", "team", "secret/key", "-o", "name")
	guarded := []string{"secret/key", "namespace/team"}
	for _, object := range guarded {
		if _, err := c.plane.Kubectl(t.Context(), "delete", "--wait=false", "-n", "team", object); !framework.NeedsConfirmation(err) {
			t.Fatalf("deleting %s: got the error %v, want a denial", object, err)
		}
	}

	t.Log("It stays guarded without its XR and XRD, also after a restart.")
	c.kubectl("wait", "--for=condition=Synced", "--timeout=2m", "-n", "team", "vault/first")
	framework.Must(t, c.plane.RestartControllerManager(t.Context())) // to discover the XR's kind
	c.kubectl("delete", "--timeout=2m", "--cascade=orphan", "-n", "team", "vault/first")
	c.kubectl("delete", "--timeout=2m", xrd)
	c.stop()
	c.startWithWebhooks()
	c.waitDenied("which an XR composed", "-n", "team", "secret/key")
	c.waitDenied("1 Secret", "namespace/team")

	t.Log("A Provider also registers the check. If that is unreachable, the error names the annotation.")
	c.kubectl("patch", validationConfiguration, "--type=merge", "-p", `{"webhooks":null}`)
	c.eventually(contains("teardown"), "get", validationConfiguration, "-o", "jsonpath={..url}")
	c.waitDeletable("namespace/team")
	c.create(`{apiVersion: pkg.crossplane.io/v1, kind: Provider, spec: {package: "registry.example.org/sql:v1"},
  metadata: {name: sql, annotations: {crossplane.io/paused: "true"}}}`)
	c.waitDenied(confirmation, "namespace/team")
	c.stop()
	for _, object := range []string{"namespace/team", "provider/sql"} {
		c.waitDenied(v1alpha1.AnnotationAllowDeletion, object)
		c.kubectl("annotate", object, confirmation)
		c.waitDeletable(object)
	}
}
