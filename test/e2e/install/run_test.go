// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package install

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"
	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/internal/version"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

// operatorTest runs operators on a control plane with config/overlays/quickstart installed.
type operatorTest struct {
	plane  *controlplane.ControlPlane
	config *rest.Config
}

func newOperatorTest(t *testing.T) *operatorTest {
	t.Helper()
	plane := framework.StartControlPlane(t, controlplane.Config{ControllerManager: true})
	if err := plane.ApplyKustomize(t.Context(), "../../../config/overlays/quickstart"); err != nil {
		t.Fatal(err)
	}
	config, err := plane.ServiceAccountConfig(t.Context(), "crossplane-system", "crosswatch")
	if err != nil {
		t.Fatal(err)
	}
	return &operatorTest{plane: plane, config: config}
}

func (o *operatorTest) kubectl(t *testing.T, args ...string) string {
	t.Helper()
	out, err := o.plane.Kubectl(context.Background(), args...)
	if err != nil {
		t.Fatalf("kubectl %s: %v", strings.Join(args, " "), err)
	}
	return out
}

// expect waits until kubectl prints want.
func (o *operatorTest) expect(t *testing.T, want string, args ...string) {
	t.Helper()
	framework.Eventually(t, fmt.Sprintf("kubectl %s to print %q", strings.Join(args, " "), want), func() (bool, string) {
		got, err := o.plane.Kubectl(t.Context(), args...)
		return err == nil && strings.TrimSpace(got) == want, fmt.Sprintf("%q, error %v", got, err)
	})
}

func TestRun(t *testing.T) {
	o := newOperatorTest(t)
	options := framework.OperatorOptions()
	options.LeaderElect = true
	options.StatusInterval = 200 * time.Millisecond
	inspectFile := filepath.Join(t.TempDir(), "iterations.jsonl")
	options.Inspect = "file:" + inspectFile

	leaks := []goleak.Option{
		goleak.IgnoreCurrent(),
		// client-go leaks this goroutine if a metadata informer stops with an event in flight.
		goleak.IgnoreTopFunction("k8s.io/apimachinery/pkg/watch.(*filteredWatch).loop"),
	}
	// The second operator must tolerate the process and cluster state that the first leaves behind.
	for _, operator := range []string{"First", "Second"} {
		t.Run(operator, func(t *testing.T) {
			stopRBAC, err := installation.StartRBACManager(t.Context(), o.plane, options)
			framework.Must(t, err)
			defer func() { framework.Must(t, stopRBAC()) }()
			stop := framework.RunOperator(o.config, options, t.Errorf).Stop
			func() {
				defer stop()
				o.waitLeader(t)
				o.lifecycle(t)
				o.fixInvalidXRD(t)
			}()
			o.expect(t, "", holder...) // the Lease is released on shutdown
		})
	}
	goleak.VerifyNone(t, leaks...)
	if _, err := os.Stat(inspectFile); err != nil {
		t.Errorf("the inspect file was not created: %v", err)
	}
}

var holder = []string{"get", "lease", "-n", "crossplane-system", "crosswatch-leader-election", "-o", "jsonpath={.spec.holderIdentity}"}

// waitLeader waits until the operator holds the Lease and publishes the same identity.
func (o *operatorTest) waitLeader(t *testing.T) {
	t.Helper()
	host, err := os.Hostname()
	if err != nil {
		t.Fatal(err)
	}
	var identity string
	framework.Eventually(t, "this host to hold the lease", func() (bool, string) {
		identity, err = o.plane.Kubectl(t.Context(), holder...)
		return err == nil && strings.HasPrefix(identity, host+"_"), fmt.Sprintf("%q, error %v", identity, err)
	})
	o.expect(t, version.Get()+" "+identity, "get", "dws", "cluster", "-o", "jsonpath={.status.operator.version} {.status.operator.leader}")
}

// lifecycle defines an XR kind, uses it, and deletes it.
func (o *operatorTest) lifecycle(t *testing.T) {
	t.Helper()
	const xrd = "greetings.samples.crosswatch.io"
	known := []string{"get", "dws", "cluster", "-o", "jsonpath={.status.composites.known}"}
	o.kubectl(t, "apply", "-f", samples+"access.yaml",
		"-f", samples+"apiextensions_v2_compositeresourcedefinition.yaml", "-f", samples+"apiextensions_v1_composition.yaml")
	o.expect(t, "True", "get", "xrd", xrd, "-o", statusOf("Established"))
	o.expect(t, "True", "get", "comprev", "-l", "crossplane.io/composition-name=greetings", "-o",
		"jsonpath={.items[*].status.conditions[?(@.type=='ValidPipeline')].status}")

	o.kubectl(t, "apply", "-f", samples+"greeting.yaml")
	o.expect(t, "1", known...)
	o.expect(t, "ReconcileError", "get", "greetings", "world", "-o", fieldOf("Synced", "reason")) // the function is missing
	o.expect(t, xrd, "get", "dws", xrd, "-o", "jsonpath={.metadata.ownerReferences[0].name}")

	o.kubectl(t, "annotate", "xrd", xrd, "crosswatch.io/cascade-deletion=true")
	o.kubectl(t, "delete", "xrd", xrd, "--timeout=2m")
	o.expect(t, "", "get", "crd,dws", xrd, "--ignore-not-found")
	o.expect(t, "0", known...)
	o.kubectl(t, "delete", "composition", "greetings")
}

// fixInvalidXRD creates an XRD with an invalid schema and then corrects it.
func (o *operatorTest) fixInvalidXRD(t *testing.T) {
	t.Helper()
	const xrd = "broken.samples.crosswatch.io"
	file := filepath.Join(t.TempDir(), "xrd.yaml")
	apply := func(fieldType string) {
		if err := os.WriteFile(file, fmt.Appendf(nil, brokenXRD, fieldType), 0o600); err != nil {
			t.Fatal(err)
		}
		o.kubectl(t, "apply", "-f", file)
	}
	apply("text")
	o.expect(t, "InvalidDefinition", "get", "xrd", xrd, "-o", fieldOf("Established", "reason"))
	apply("string")
	o.expect(t, "True", "get", "xrd", xrd, "-o", statusOf("Established"))
	o.kubectl(t, "delete", "xrd", xrd, "--timeout=2m")
}

const (
	samples = "../../../config/samples/"

	brokenXRD = `
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata:
  name: broken.samples.crosswatch.io
spec:
  group: samples.crosswatch.io
  names: {kind: Broken, plural: broken}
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
              field: {type: %s}
`
)
