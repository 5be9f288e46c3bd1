// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package install

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/examples/scheduler/function/scheduler"
	"github.com/crosswatch-io/crosswatch/examples/scheduler/function/server"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

const (
	exampleDir = "../../../examples/scheduler/manifests"
	// confirmation is part of each denial of a deletion that would destroy data.
	confirmation = "crosswatch.io/allow-deletion=true"
)

// testCluster is a control plane on which a test runs the commands in docs/start/install.md.
type testCluster struct {
	t     *testing.T
	plane *controlplane.ControlPlane
	stop  func() // stops the operator
}

func newTestCluster(t *testing.T, auditLog string) *testCluster {
	t.Helper()
	plane := framework.StartControlPlane(t, controlplane.Config{ControllerManager: true, AuditLog: auditLog})
	s := &testCluster{t: t, plane: plane, stop: func() {}}
	t.Cleanup(func() { s.stop() })
	return s
}

func (c *testCluster) kubectl(args ...string) string {
	c.t.Helper()
	out, err := c.plane.Kubectl(c.t.Context(), args...)
	if err != nil {
		c.t.Fatal(err)
	}
	return out
}

// eventually waits until kubectl's output satisfies isWanted, and returns the output.
func (c *testCluster) eventually(isWanted func(string) bool, args ...string) string {
	c.t.Helper()
	var got string
	framework.Eventually(c.t, "kubectl "+strings.Join(args, " "), func() (bool, string) {
		out, err := c.plane.Kubectl(c.t.Context(), args...)
		got = strings.TrimSpace(out)
		return err == nil && isWanted(got), fmt.Sprintf("%q, error %v", got, err)
	})
	return got
}

// waitCreated replaces kubectl wait --for=create, which kubectl 1.30 lacks.
func (c *testCluster) waitCreated(args ...string) {
	c.t.Helper()
	c.eventually(func(string) bool { return true }, append([]string{"get"}, args...)...)
}

func (c *testCluster) protectAll() {
	c.t.Helper()
	c.bash(".", `kubectl create -f - <<<'{"apiVersion": "crosswatch.io/v1alpha1", "kind": "ProtectionPolicy", "metadata": {"name": "all"}, "spec": {"protect": [{"resourceName": "*"}]}}'`)
}

// waitDenied waits until a dry run of the deletion fails with the text. Admission changes take effect after a delay.
func (c *testCluster) waitDenied(text string, object ...string) {
	c.t.Helper()
	framework.Eventually(c.t, fmt.Sprintf("a denial of deleting %s with %q", object, text), func() (bool, string) {
		_, err := c.plane.Kubectl(c.t.Context(), append([]string{"delete", "--dry-run=server"}, object...)...)
		return strings.Contains(fmt.Sprint(err), text), fmt.Sprint(err)
	})
}

func (c *testCluster) waitDeletable(object ...string) {
	c.t.Helper()
	c.eventually(func(string) bool { return true }, append([]string{"delete", "--dry-run=server"}, object...)...)
}

func equals(want string) func(string) bool { return func(got string) bool { return got == want } }

// startOperator runs the operator in-process under its ServiceAccount.
func (c *testCluster) startOperator() {
	c.t.Helper()
	o := framework.OperatorOptions()
	o.LeaderElect = true
	o.AllowDevelopmentFunctions = true
	c.run(c.serviceAccount(), o)
}

func (c *testCluster) serviceAccount() *rest.Config {
	c.t.Helper()
	cfg, err := c.plane.ServiceAccountConfig(c.t.Context(), namespace, name)
	if err != nil {
		c.t.Fatal(err)
	}
	return cfg
}

// run starts an operator and its RBAC manager with all listeners disabled, to avoid port conflicts.
func (c *testCluster) run(cfg *rest.Config, o app.Options) {
	c.t.Helper()
	o.MetricsBindAddress, o.HealthProbeBindAddress, o.WebhookBindAddress, o.QueryBindAddress = "0", "0", "0", "0"
	o.LogLevel = app.LogLevelError
	o.StatusInterval = time.Second
	o.PodName = ""
	operator := framework.RunOperator(cfg, o, c.t.Errorf)
	stopRBAC, err := installation.StartRBACManager(c.t.Context(), c.plane, o)
	framework.Must(c.t, err)
	c.stop = func() {
		operator.Stop()
		framework.Must(c.t, stopRBAC())
	}
}

// serveScheduler serves the example's function and returns its address.
func (c *testCluster) serveScheduler() string {
	c.t.Helper()
	listener, err := (&net.ListenConfig{}).Listen(c.t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		c.t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- server.Serve(ctx, listener, scheduler.Server{}, server.Options{Insecure: true}) }()
	c.t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			c.t.Errorf("the function ended with an error: %v", err)
		}
	})
	return listener.Addr().String()
}

// installExample installs the scheduler example and creates an XR with two replicas.
func (c *testCluster) installExample() {
	c.t.Helper()
	c.kubectl("apply", "-k", filepath.Join(exampleDir, "local"))
	c.kubectl("annotate", "--overwrite", "functions.pkg.crossplane.io/scheduler",
		"render.crossplane.io/runtime-development-target="+c.serveScheduler())
	c.kubectl("wait", "--for=condition=Established", "--timeout=2m", "xrd", "--all")
	c.kubectl("apply", "-k", filepath.Join(exampleDir, "samples"))
	c.kubectl("apply", "-f", filepath.Join(exampleDir, "samples", "chat.yaml"))
	c.waitScheduled(1)
	c.kubectl("wait", "--for=condition=Synced", "--timeout=2m", "-A", "--all", "modeldeployments,modelreplicas")
	// The garbage collector discovers new kinds only every 30 seconds.
	if err := c.plane.RestartControllerManager(c.t.Context()); err != nil {
		c.t.Fatal(err)
	}
}

// waitScheduled waits until the given number of replicas is scheduled.
func (c *testCluster) waitScheduled(replicas int) {
	c.t.Helper()
	c.eventually(equals(strconv.Itoa(replicas)), "get", "-n", "team-a", "modeldeployment/chat", "-o", "jsonpath={.status.scheduled}")
}

// waitConverged waits until a leader other than before reports Converged, and returns its identity.
func (c *testCluster) waitConverged(before string) string {
	c.t.Helper()
	output := c.eventually(func(got string) bool {
		leader, ok := strings.CutPrefix(got, "True ")
		return ok && leader != before
	}, "get", "dws/cluster", "-o", "jsonpath={.status.conditions[?(@.type=='Converged')].status} {.status.operator.leader}")
	return strings.TrimPrefix(output, "True ")
}

// resourceVersions lists the example's objects with their resource versions.
func (c *testCluster) resourceVersions() string {
	c.t.Helper()
	return c.kubectl("get", "-A", "modeldeployments,modelreplicas,modelservers,compositionrevisions,crds,clusterroles", "-o",
		`jsonpath={range .items[*]}{.kind} {.metadata.name} {.metadata.resourceVersion}{"\n"}{end}`)
}

// warmWatchCaches lists each custom resource to initialize the watch cache. Otherwise, CRD
// finalization can fail and is retried only after five minutes (seen in Kubernetes 1.37).
// Terminating CRDs are skipped because listing them may fail.
func (c *testCluster) warmWatchCaches() {
	c.t.Helper()
	api := kubernetes.NewForConfigOrDie(c.plane.AdminConfig()).RESTClient()
	for crd := range strings.SplitSeq(strings.TrimSpace(c.kubectl("get", "crds", "-o", `jsonpath={range .items[*]}`+
		`/apis/{.spec.group}/{.spec.versions[?(@.storage==true)].name}/{.spec.names.plural} {.metadata.deletionTimestamp}{"\n"}{end}`)), "\n") {
		if list, deleted, _ := strings.Cut(crd, " "); deleted == "" {
			framework.Eventually(c.t, "a list of "+list, framework.Succeeds(func() error {
				return api.Get().AbsPath(list).Param("resourceVersion", "0").Do(c.t.Context()).Error()
			}))
		}
	}
}

// uninstall deletes the manifests twice without the documented selector, and then runs the
// documented commands on a new installation. Neither may delete the namespace.
func (c *testCluster) uninstall() {
	c.t.Helper()
	dir := filepath.Join(configDir, "default")
	c.kubectl("create", "secret", "generic", "credentials", "-n", namespace)
	c.warmWatchCaches()
	for range 2 {
		_, err := c.plane.Kubectl(c.t.Context(), "delete", "-k", dir, "--ignore-not-found", "--timeout=2m")
		if err == nil || !strings.Contains(err.Error(), keepNamespace) {
			c.t.Fatalf("got error %v, want a denial by the admission policy", err)
		}
	}
	framework.Must(c.t, c.plane.ApplyKustomize(c.t.Context(), dir))
	c.warmWatchCaches()
	c.bash(framework.Path("."), shellBlocks(c.t, "start/install.md", "Uninstall")[1])
	c.kubectl("get", "secret", "credentials", "-n", namespace)
	if phase := c.kubectl("get", "namespace", namespace, "-o", "jsonpath={.status.phase}"); phase != "Active" {
		c.t.Errorf("the namespace is %s after the uninstallation", phase)
	}
}

// deleteInstallationByMistake deletes the manifests twice while the operator is stopped, and then
// recovers as documented.
func (c *testCluster) deleteInstallationByMistake() {
	c.t.Helper()
	snapshot := func() string {
		return c.kubectl("get", "-A", "crds,namespaces,xrds,compositions,compositionrevisions,functions,modeldeployments,modelreplicas,modelservers,"+
			"managedresourcedefinitions,buckets.storage.example.org", "-o",
			`jsonpath={range .items[*]}{.kind} {.metadata.name} {.metadata.uid} {.metadata.deletionTimestamp}{"\n"}{end}`)
	}
	before := snapshot()
	for range 2 {
		_, err := c.plane.Kubectl(c.t.Context(), "delete", "-k", filepath.Join(configDir, "default"), "--ignore-not-found", "--wait=false")
		if err == nil || !strings.Contains(err.Error(), "crosswatch-in-use") {
			c.t.Fatalf("got error %v, want a denial by the admission policy", err)
		}
	}
	c.bash(framework.Path("."), shellBlocks(c.t, "start/install.md", "Recover from a deleted installation")[0])
	c.startOperator()
	c.kubectl("annotate", "-n", "team-a", "modeldeployment/chat", "crossplane.io/reconcile-requested-at=recovered")
	c.eventually(equals("recovered"), "get", "-n", "team-a", "modeldeployment/chat", "-o", "jsonpath={.status.lastHandledReconcileAt}")
	if diff := cmp.Diff(before, snapshot()); diff != "" {
		c.t.Errorf("objects were deleted (-before +after):\n%s", diff)
	}
}

// createManagedResource creates a ManagedResourceDefinition and an object of its kind.
func (c *testCluster) createManagedResource() {
	c.t.Helper()
	create := func(manifest string) { c.bash(".", "kubectl create -f - <<<'"+manifest+"'") }
	create(`{"apiVersion": "apiextensions.crossplane.io/v1alpha1", "kind": "ManagedResourceDefinition", "metadata": {"name": "buckets.storage.example.org"},
		"spec": {"state": "Active", "group": "storage.example.org", "scope": "Cluster", "names": {"kind": "Bucket", "plural": "buckets"},
		"versions": [{"name": "v1", "served": true, "storage": true, "schema": {"openAPIV3Schema": {"type": "object"}}}]}}`)
	c.eventually(equals(""), "get", "buckets.storage.example.org", "-o", "name")
	create(`{"apiVersion": "storage.example.org/v1", "kind": "Bucket", "metadata": {"name": "data"}}`)
}

func TestUpgradeAndUninstall(t *testing.T) {
	label.Mark(t, label.Safety)
	s := newTestCluster(t, "")
	s.kubectl("apply", "-k", filepath.Join(configDir, "default"))
	s.startOperator()
	s.installExample()
	first := s.waitConverged("")
	before := s.resourceVersions()

	// An upgrade reapplies the manifests and restarts the operator. It must not modify existing
	// objects.
	s.kubectl("apply", "-k", filepath.Join(configDir, "default"))
	s.stop()
	s.startOperator()
	s.waitConverged(first)
	if diff := cmp.Diff(before, s.resourceVersions()); diff != "" {
		t.Errorf("the upgrade changed something (-before +after):\n%s", diff)
	}
	s.kubectl("label", "inferencecluster", "west", "ready=true", "--overwrite")
	s.waitScheduled(2)
	s.waitCreated("-n", "team-a", "modelserver/chat-1")
	s.createManagedResource()
	s.protectAll()
	s.waitDenied(confirmation, "-n", "team-a", "modeldeployment/chat")

	// Removing the operator leaves composed resources in place.
	s.stop()
	s.kubectl("delete", "-n", namespace, "deployment/"+name)
	if got := len(strings.Fields(s.kubectl("get", "-A", "modelreplicas", "-o", "name", "-l", "crossplane.io/composite=chat"))); got != 2 {
		t.Errorf("%d replicas are left without the operator, want 2", got)
	}

	s.deleteInstallationByMistake()

	// Cascading deletes the XRs and composed resources, although they are protected. Only user-created objects remain.
	s.bash(".", `kubectl create -f - <<<'{"apiVersion": "inference.example.org/v1alpha1", "kind": "ModelServer", "metadata": {"name": "manual", "namespace": "team-a"}}'`)
	s.kubectl("annotate", "xrd", "--all", "crosswatch.io/cascade-deletion=true")
	s.kubectl("delete", "xrd", "--all", "--timeout=2m")
	s.eventually(equals("modelserver.inference.example.org/manual"), "get", "-A", "modelservers", "-o", "name")
	s.eventually(func(got string) bool { return strings.Contains(got, "crosswatch-in-use") }, "get", "validatingadmissionpolicybindings", "-o", "name")
	s.kubectl("delete", "managedresourcedefinitions", "--all")
	s.kubectl("wait", "--for=delete", "--timeout=2m", "crd/buckets.storage.example.org")
	s.kubectl("wait", "--for=delete", "--timeout=2m", "validatingadmissionpolicy/crosswatch-in-use", "validatingadmissionpolicy/crosswatch-protected-data")
	s.stop()
	s.uninstall()
	left := s.kubectl("get", "crds,namespaces,clusterroles,clusterrolebindings,flowschemas,priorityclasses,"+
		"validatingadmissionpolicies,validatingadmissionpolicybindings,validatingwebhookconfigurations", "-o", "name")
	for object := range strings.FieldsSeq(left) {
		if strings.Contains(object, "crosswatch") && !strings.HasSuffix(object, "/crosswatch-example-scheduler") ||
			strings.Contains(object, "crossplane.io") {
			t.Errorf("left behind: %s", object)
		}
	}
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

// statusOf returns a kubectl output format that prints a condition's status.
func statusOf(condition string) string { return fieldOf(condition, "status") }

func fieldOf(condition, field string) string {
	return "jsonpath={.status.conditions[?(@.type=='" + condition + "')]." + field + "}"
}
