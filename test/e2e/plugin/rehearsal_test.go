// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package plugin

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/pflag"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"k8s.io/client-go/tools/portforward"
	"k8s.io/streaming/pkg/httpstream"
	"k8s.io/streaming/pkg/httpstream/spdy"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	protectionv1beta1 "github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
	operatorapp "github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/internal/plugin/app"
	"github.com/crosswatch-io/crosswatch/internal/plugin/cli"
	"github.com/crosswatch-io/crosswatch/internal/plugin/predict"
	"github.com/crosswatch-io/crosswatch/internal/plugin/rehearse"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/certificates"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/rehearsal"
)

// rehearsalFunction is FromSpecFunction. It also copies spec.value to the status, derives a claim's
// password from it, and requires a Secret in spec.secretNamespace. For "*", it selects Secrets by label.
// With the value "unconfirmed", it only repeats the resource "placed".
func rehearsalFunction(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp, err := framework.FromSpecFunction(req)
	xr := respond.Observed(req)
	value, _, _ := unstructured.NestedString(xr, "spec", "value")
	if value != "" {
		respond.Status(rsp, map[string]any{"value": value})
	}
	if err == nil && value == "unconfirmed" {
		// Like function-patch-and-transform after a required patch has lost its source.
		if observed, exists := respond.ObservedComposed(req, "placed"); exists {
			respond.Desire(rsp, "placed", observed, fnv1.Ready_READY_TRUE)
		} else {
			delete(rsp.GetDesired().GetResources(), "placed")
		}
	}
	if xr["kind"] == "XDatabase" {
		respond.Connection(rsp, "password", []byte("password-"+value))
	}
	if namespace, _, _ := unstructured.NestedString(xr, "spec", "secretNamespace"); namespace != "" {
		selector := framework.ConfigMapSelector(namespace, "token")
		selector.Kind = "Secret"
		if namespace == "*" {
			selector = respond.Selector{APIVersion: "v1", Kind: "Secret", Labels: map[string]string{"login": "true"}}
		}
		respond.Require(rsp, "token", selector)
	}
	return rsp, err
}

// A rehearsalCluster has its own control plane, because a rehearsal reads the whole cluster. An
// operator stands in for Crossplane here. test/e2e/interop uses the real one.
type rehearsalCluster struct {
	crossplaneCluster

	installation *installation.Installation
	function     *functions.Server
}

func startRehearsalCluster(t *testing.T) *rehearsalCluster {
	t.Helper()
	c := &rehearsalCluster{t: t, audit: controlplane.AuditLog{Path: filepath.Join(t.TempDir(), "audit.log")}}
	c.plane = framework.StartControlPlane(t, controlplane.Config{AuditLog: c.audit.Path, ControllerManager: true})
	var err error
	c.installation, err = installation.Install(t.Context(), c.plane, framework.Path("config/default"))
	framework.Must(t, err)

	// The function's certificate must also be valid for the name of its Service.
	ca, err := certificates.NewCA("functions")
	framework.Must(t, err)
	bundle, err := ca.Issue(certificates.Request{Name: "render", DNSNames: []string{installation.FunctionHost, "render.crossplane-system"}})
	framework.Must(t, err)
	secret := &corev1.Secret{Namespace: installation.Namespace, Name: installation.ClientSecret, Type: corev1.SecretTypeTLS}
	secret.Data = bundle.SecretData()
	framework.Must(t, c.installation.Admin.Update(t.Context(), secret))
	secure, err := bundle.ServerConfig()
	framework.Must(t, err)
	c.function = functions.Serve(t, rehearsalFunction, functions.Options{TLS: secure})
	_, err = c.installation.RegisterFunction(t.Context(), "render", c.function.Target())
	framework.Must(t, err)
	return c
}

func (c *rehearsalCluster) startOperator() *framework.Operator {
	c.t.Helper()
	cfg, err := c.installation.OperatorConfig(c.t.Context())
	framework.Must(c.t, err)
	o := framework.OperatorOptions()
	o.DisablePackageManager = true
	o.DeletionGracePeriod = 0
	operator := framework.RunOperator(cfg, o, c.t.Errorf)
	c.t.Cleanup(operator.Stop)
	return operator
}

func (c *rehearsalCluster) output(args ...string) string {
	c.t.Helper()
	out, err := c.plane.Kubectl(c.t.Context(), args...)
	framework.Must(c.t, err)
	return out
}

func (c *rehearsalCluster) eventually(args ...string) {
	c.t.Helper()
	framework.Eventually(c.t, strings.Join(args, " "), framework.Succeeds(func() error {
		_, err := c.plane.Kubectl(c.t.Context(), args...)
		return err
	}))
}

func (c *rehearsalCluster) patch(object, patch string) {
	c.t.Helper()
	c.kubectl("patch", "-n", "shop", object, "--type=merge", "-p", patch)
}

func (c *rehearsalCluster) snapshot() rehearsal.Snapshot {
	c.t.Helper()
	snapshot, err := rehearsal.ParseSnapshot(c.output("get", "-n", "shop", "-o", "json",
		"apps,databases,xdatabases,configmaps,secrets,networkpolicies,limitranges,resourcequotas"))
	framework.Must(c.t, err)
	return snapshot
}

// setEndpoint sets the function's endpoint, and returns the previous one.
func (c *rehearsalCluster) setEndpoint(endpoint string) string {
	c.t.Helper()
	name, previous, _ := strings.Cut(c.output("get", "functionrevisions", "-o", "jsonpath={.items[0].metadata.name} {.items[0].status.endpoint}"), " ")
	c.kubectl("patch", "functionrevision", name, "--subresource=status", "--type=merge", "-p", fmt.Sprintf(`{"status":{"endpoint":%q}}`, endpoint))
	return strings.TrimSpace(previous)
}

// serveKubelet makes the function the pod of Service crossplane-system/render, which has no DNS name here.
func (c *rehearsalCluster) serveKubelet() {
	c.t.Helper()
	kubelet := httptest.NewTLSServer(http.HandlerFunc(c.forwardPort))
	c.t.Cleanup(kubelet.Close)
	node := &corev1.Node{Name: "node"}
	node.Status.Addresses = []corev1.NodeAddress{{Type: corev1.NodeInternalIP, Address: "127.0.0.1"}}
	node.Status.DaemonEndpoints.KubeletEndpoint.Port = int32(kubelet.Listener.Addr().(*net.TCPAddr).Port)
	meta := metav1.ObjectMeta{Namespace: installation.Namespace, Name: "render-pod", Labels: map[string]string{discoveryv1.LabelServiceName: "render"}}
	pod := &corev1.Pod{ObjectMeta: meta, Spec: corev1.PodSpec{NodeName: node.Name, Containers: []corev1.Container{{Name: "render", Image: "render"}}}}
	slice := &discoveryv1.EndpointSlice{ObjectMeta: meta, AddressType: discoveryv1.AddressTypeIPv4, Endpoints: []discoveryv1.Endpoint{
		{Addresses: []string{"10.0.0.1"}, TargetRef: &corev1.ObjectReference{Kind: "Pod", Name: "starting"}, Conditions: discoveryv1.EndpointConditions{Ready: new(bool)}},
		{Addresses: []string{"10.0.0.2"}, TargetRef: &corev1.ObjectReference{Kind: "Pod", Name: pod.Name}},
	}}
	framework.Must(c.t, c.installation.Admin.Create(c.t.Context(), node))
	framework.Must(c.t, c.installation.Admin.Create(c.t.Context(), pod))
	framework.Must(c.t, c.installation.Admin.Create(c.t.Context(), slice))
}

// forwardPort is the kubelet's side of port forwarding, for one connection to port 9443.
func (c *rehearsalCluster) forwardPort(w http.ResponseWriter, r *http.Request) {
	if _, err := httpstream.Handshake(r, w, []string{portforward.PortForwardProtocolV1Name}); err != nil {
		return
	}
	session := spdy.NewResponseUpgrader().UpgradeResponse(w, r, func(stream httpstream.Stream, replied <-chan struct{}) error {
		if stream.Headers().Get(corev1.StreamType) != corev1.StreamTypeData || stream.Headers().Get(corev1.PortHeader) != "9443" {
			return nil
		}
		pod, err := net.Dial("tcp", c.function.Target())
		if err != nil {
			return err
		}
		for _, ends := range [][2]io.ReadWriteCloser{{pod, stream}, {stream, pod}} {
			go func() {
				<-replied
				_, _ = io.Copy(ends[0], ends[1])
				_ = ends[0].Close()
			}()
		}
		return nil
	})
	if session != nil {
		<-session.CloseChan()
	}
}

func (c *rehearsalCluster) rehearse(wantCode int, stdin string, args ...string) string {
	c.t.Helper()
	var out, errOut bytes.Buffer
	args = append([]string{"rehearse", "--kubeconfig", c.plane.Kubeconfig(), "--crossplane-namespace", installation.Namespace}, args...)
	if code := app.Run(c.t.Context(), args, genericiooptions.IOStreams{In: strings.NewReader(stdin), Out: &out, ErrOut: &errOut}); code != wantCode {
		c.t.Fatalf("got exit code %d, want %d:\n%s%s", code, wantCode, &out, &errOut)
	}
	if out.Len() == 0 {
		return errOut.String()
	}
	return out.String()
}

func (c *rehearsalCluster) report(wantCode int, stdin string, args ...string) *rehearsal.Report {
	c.t.Helper()
	out, report := c.rehearse(wantCode, stdin, append(args, "-o=json")...), &rehearsal.Report{}
	framework.Must(c.t, json.Unmarshal([]byte(out), report))
	for _, password := range []string{"password-first", "password-second", "password-foreign"} {
		if strings.Contains(out, password) || strings.Contains(out, base64.StdEncoding.EncodeToString([]byte(password))) {
			c.t.Errorf("the output contains %s:\n%s", password, out)
		}
	}
	return report
}

func TestRehearsalPredictsTheTakeover(t *testing.T) {
	label.Mark(t, label.Safety)
	t.Parallel()
	c := startRehearsalCluster(t)
	predecessor := c.startOperator()
	c.eventually("apply", "--server-side", "-f", "testdata/rehearsal.yaml")
	c.eventually("wait", "--for=condition=Ready", "--timeout=20s", "-n", "shop", "apps,databases", "--all")
	c.eventually("wait", "--for=condition=Ready", "--timeout=20s", "-n", "shop", "app/nested")
	predecessor.Stop()
	c.kubectl("delete", "validatingadmissionpolicybindings", "--all")
	c.eventually("delete", "crd", "--ignore-not-found", "watchpolicies.crosswatch.io", "protectionpolicies.crosswatch.io", "rolloutpolicies.crosswatch.io",
		"dependencywatchstatuses.crosswatch.io")
	c.kubectl("delete", "validatingwebhookconfigurations", "--all")
	c.kubectl("delete", "clusterrolebindings", "crosswatch", "crosswatch-composed", "crosswatch-crossplane")
	c.serveKubelet()
	direct := c.setEndpoint("dns:///render.crossplane-system:9443")

	// The options that the XR gains for Argo CD are not a change, nor is the mark of a Usage that it loses.
	c.labelAsClaimController("xdatabase/orders-xr", protectionv1beta1.LabelInUse)
	c.kubectl("annotate", "-n", "shop", "database/orders", "xdatabase/orders-xr", "argocd.argoproj.io/sync-wave=1")
	const protected = `Becomes protected: resource "data" (PersistentVolumeClaim) of Composition "apps"` + "\n  App/steady (shop)\n\n"
	if out := c.rehearse(cli.ExitOK, ""); out != protected+"Summary: 0 removed, 0 added, 0 modified. XRs and claims: 0 changed, 13 unchanged, 0 failed.\n" {
		t.Errorf("got output for a cluster that a takeover leaves alone:\n%s", out)
	}
	if out := c.rehearse(cli.ExitFailure, "", "--as=guest"); !strings.Contains(out, "You are not allowed to read") {
		t.Errorf("got no remedy for a user without permissions:\n%s", out)
	}

	c.kubectl("annotate", "-n", "shop", "database/orders", "xdatabase/orders-xr", "argocd.argoproj.io/sync-wave-")
	c.kubectl("label", "xdatabase/orders-xr", protectionv1beta1.LabelInUse+"-")
	c.patch("app/edited", `{"spec":{"resources":{"dropped":null,"changed":{"data":{"size":"large","stale":null}},
		"new":{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"new"},"data":{"size":"small"}}}}}`)
	c.patch("database/orders", `{"spec":{"value":"second"}}`)
	c.kubectl("delete", "-n", "shop", "secret/users")
	c.patch("app/paused", `{"metadata":{"annotations":{"crossplane.io/paused":"true"}},"spec":{"resources":null}}`)
	c.patch("app/spy", `{"spec":{"secretNamespace":"kube-system"}}`)
	// The XR now looks as if its predecessor had composed from a Secret of another namespace.
	c.patch("app/collector", `{"spec":{"secretNamespace":"*","resources":{"inherited":null,"copy":{"data":{"login":null}}}}}`)
	c.patch("app/undeletable", `{"spec":{"resources":null}}`)
	c.patch("clusterrole/policies", `{"rules":[
		{"apiGroups":["networking.k8s.io"],"resources":["networkpolicies"],"verbs":["get","list","create","patch","delete"]},
		{"apiGroups":[""],"resources":["limitranges","resourcequotas"],"verbs":["get","list","watch"]}]}`)
	c.kubectl("create", "clusterrolebinding", "only-crossplane", "--clusterrole=cluster-admin", "--serviceaccount", installation.Namespace+":crossplane")

	before := c.snapshot()
	report := c.report(cli.ExitFailure, "")
	framework.Must(t, rehearsal.VerifyAudit(c.audit))
	changes := report.Changes()
	for object, want := range map[string]predict.ChangeType{
		"ConfigMap/dropped (shop)": predict.ChangeRemoved, "ConfigMap/new (shop)": predict.ChangeAdded,
		"ConfigMap/changed (shop)": predict.ChangeModified, "XDatabase/orders-xr": predict.ChangeModified,
		"Secret/orders (shop)": predict.ChangeModified, "Secret/users (shop)": predict.ChangeAdded,
		"ConfigMap/copy (shop)": predict.ChangeModified, "ConfigMap/inherited (shop)": predict.ChangeRemoved,
	} {
		if changes[object] != want {
			t.Errorf("%s is not %s in %v", object, want, changes)
		}
	}
	if x := report.Of("collector"); len(x.Changes) == 0 || x.Changes[0].Name != "inherited" || len(x.Changes[0].Holds) > 0 {
		t.Errorf("got %+v, want the deletion of the inherited resource", x)
	}
	failures := report.Failures()
	causes := map[string]string{
		"spy": "requirableFrom: Cluster", "unwatched": "forbidden to watch", "undeletable": "forbidden to delete resourcequotas",
		"collector": "would be withheld",
	}
	for name, cause := range causes {
		if !strings.Contains(failures[name], cause) || len(failures) != len(causes) {
			t.Errorf("got failures %q, want %d, with %q for %s", failures, len(causes), cause, name)
		}
	}
	if x := report.Of("read-only"); len(x.Warnings) != 1 || !strings.Contains(x.Warnings[0], "create, patch, delete limitranges") {
		t.Errorf("got %+v, want a warning about the verbs that a later change needs", x)
	}
	if x := report.Of("paused"); !strings.Contains(x.Skipped, "paused") {
		t.Errorf("got %+v, want it to be skipped", x)
	}

	c.checkAcceptedFindings()

	// The second policy must not hide the XRs in other namespaces.
	allowed := c.report(cli.ExitFailure, `
{apiVersion: crosswatch.io/v1alpha1, kind: WatchPolicy, metadata: {name: secrets}, spec: {kinds: [{group: "", kind: Secret}], requirableFrom: Cluster}}
---
{apiVersion: crosswatch.io/v1alpha1, kind: WatchPolicy, metadata: {name: shop}, spec: {kinds: [{group: shop.example.org, kind: "*"}], namespaces: [other]}}`,
		"--watch-policy=-")
	if x := allowed.Of("spy"); x.Status != "unchanged" {
		t.Errorf("got %+v and %q, want the WatchPolicy to allow the Secret", x, allowed.Failures())
	}
	c.setEndpoint("")
	if r := c.report(cli.ExitFailure, ""); !strings.Contains(r.Failures()["edited"], `function "render"`) || r.Changes()["ConfigMap/dropped (shop)"] != "" {
		t.Errorf("got %q and %v, want an unreachable function to fail its XRs and delete nothing", r.Failures(), r.Changes())
	}
	c.setEndpoint(direct)
	if diff := cmp.Diff(report.Changes(), c.report(cli.ExitFailure, "").Changes()); diff != "" {
		t.Errorf("changes (-port forwarding +direct connection):\n%s", diff)
	}
	if diff := cmp.Diff(before, c.snapshot()); diff != "" {
		t.Fatalf("the rehearsals changed the cluster (-before +after):\n%s", diff)
	}

	framework.Must(t, c.plane.ApplyKustomize(t.Context(), framework.Path("config/default")))
	c.startOperator()
	framework.Eventually(t, "the predicted XRs fail", func() (bool, string) {
		failing := strings.Fields(c.output("get", "-n", "shop", "apps", "-o",
			`jsonpath={range .items[*]}{.metadata.name}={.status.conditions[?(@.type=="Synced")].reason} {end}`))
		failing = slices.DeleteFunc(failing, func(xr string) bool { return !strings.HasSuffix(xr, "=ReconcileError") })
		return slices.Equal(failing, []string{"spy=ReconcileError", "undeletable=ReconcileError", "unwatched=ReconcileError"}), fmt.Sprint(failing)
	})
	c.eventually("wait", "--for=condition=Converged", "--timeout=20s", "dependencywatchstatus/cluster")
	framework.Eventually(t, "the predicted changes", framework.Succeeds(func() error { return report.Verify(before, c.snapshot()) }))
	c.checkWithheldMatchesHoldNothing()
	c.checkStoredPolicyIsUsed()
	c.checkOtherNamespaceIsRefused()
	c.checkUnconfirmedPlaceIsListed()
	c.checkWithheldDetailsAreListed()
}

func (c *rehearsalCluster) checkWithheldDetailsAreListed() {
	c.t.Helper()
	c.patch("database/users", `{"spec":{"resources":{"source":{"apiVersion":"shop.example.org/v1","kind":"XDatabase","metadata":{"name":"source"},
		"spec":{"writeConnectionSecretToRef":{"namespace":"default","name":"login"}}}}}}`)
	c.eventually("get", "xdatabase/source")
	const warning = `Warning: the pipeline does not get the connection details of resource "source"`
	if out := c.rehearse(cli.ExitFailure, ""); !strings.Contains(out, warning) {
		c.t.Errorf("the output omits the XR whose details are withheld:\n%s", out)
	}
}

func (c *rehearsalCluster) checkUnconfirmedPlaceIsListed() {
	c.t.Helper()
	c.patch("database/orders", `{"spec":{"value":"unconfirmed"}}`)
	c.eventually("wait", "--for=jsonpath={.status.value}=unconfirmed", "--timeout=20s", "xdatabase/orders-xr")
	c.eventually("wait", "--for=condition=Synced", "--timeout=20s", "xdatabase/orders-xr")
	c.kubectl("patch", "xdatabase/orders-xr", "--subresource=status", "--type=merge", "-p", `{"status":{"crosswatch":null}}`)
	if failures := c.report(cli.ExitFailure, "").Failures(); !strings.Contains(failures["orders-xr"], "required patch") {
		c.t.Errorf("got failures %q, want one with the remedy for an XR without records", failures)
	}
}

func (c *rehearsalCluster) checkOtherNamespaceIsRefused() {
	c.t.Helper()
	const placed = `{"spec":{"resources":{"placed":{"apiVersion":"v1","kind":"ConfigMap","metadata":{"namespace":%q,"name":"placed"}}}}}`
	c.patch("database/orders", fmt.Sprintf(placed, "shop"))
	c.eventually("get", "-n", "shop", "configmap/placed")
	c.patch("database/orders", fmt.Sprintf(placed, "default"))
	c.eventually("wait", "--for=condition=Synced=false", "--timeout=20s", "xdatabase/orders-xr")
	if failures := c.report(cli.ExitFailure, "").Failures(); !strings.Contains(failures["orders-xr"], `desires namespace "default"`) {
		c.t.Errorf("got failures %q, want one for the namespace", failures)
	}
}

// labelAsClaimController adds a label that the next apply of the claim controller removes.
func (c *rehearsalCluster) labelAsClaimController(object, label string) {
	c.t.Helper()
	managers := strings.Fields(c.output("get", object, "--show-managed-fields", "-o", `jsonpath={range .metadata.managedFields[*]}{.manager}@{.subresource} {end}`))
	c.kubectl("label", object, label+"=true")
	managed := strings.Fields(c.output("get", object, "--show-managed-fields", "-o", `jsonpath={range .metadata.managedFields[*]}{.manager}@{.subresource} {end}`))
	claim, kubectl := slices.Index(managed, v1.ClaimFieldManager+"@"), slices.IndexFunc(managed, func(m string) bool { return !slices.Contains(managers, m) })
	c.kubectl("patch", object, "--type=json", "-p", fmt.Sprintf(`[{"op":"add","path":"/metadata/managedFields/%d/fieldsV1/f:metadata/f:labels/f:%s","value":{}},
		{"op":"remove","path":"/metadata/managedFields/%d"}]`, claim, strings.ReplaceAll(label, "/", "~1"), kubectl))
}

func (c *rehearsalCluster) checkAcceptedFindings() {
	c.t.Helper()
	const others = "--ignore=App/shop/un*,App/shop/collector"
	c.rehearse(cli.ExitFailure, "", others)
	if out := c.rehearse(cli.ExitDifferences, "", others, "--ignore=App/shop/spy"); !strings.Contains(out, "App/spy (shop)") {
		c.t.Errorf("the output omits an accepted failure:\n%s", out)
	}

	setSynced := func(status, reason string) {
		types := strings.Fields(c.output("get", "-n", "shop", "app/spy", "-o", "jsonpath={.status.conditions[*].type}"))
		c.kubectl("patch", "-n", "shop", "app/spy", "--subresource=status", "--type=json", "-p", fmt.Sprintf(
			`[{"op":"replace","path":"/status/conditions/%[1]d/status","value":%[2]q},{"op":"replace","path":"/status/conditions/%[1]d/reason","value":%[3]q}]`,
			slices.Index(types, "Synced"), status, reason))
	}
	setSynced("False", "ReconcileError")
	if out := c.rehearse(cli.ExitDifferences, "", others); !strings.Contains(out, "it fails under Crossplane") {
		c.t.Errorf("the output omits an inherited failure:\n%s", out)
	}
	setSynced("True", "ReconcileSuccess")
}

func (c *rehearsalCluster) checkWithheldMatchesHoldNothing() {
	c.t.Helper()
	c.eventually("wait", "--for=delete", "--timeout=20s", "-n", "shop", "configmap/inherited")
}

func (c *rehearsalCluster) checkStoredPolicyIsUsed() {
	c.t.Helper()
	const policy = `{apiVersion: crosswatch.io/v1alpha1, kind: WatchPolicy, metadata: {name: stored}, spec: {kinds: [{group: "", kind: %s}], requirableFrom: Cluster}}`
	file := filepath.Join(c.t.TempDir(), "policy.yaml")
	framework.Must(c.t, os.WriteFile(file, fmt.Appendf([]byte("---\n"), policy, "Secret"), 0o600))
	c.eventually("apply", "--server-side", "-f", file)
	c.eventually("wait", "--for=condition=Synced", "--timeout=20s", "-n", "shop", "app/spy")
	if x := c.report(cli.ExitOK, "").Of("spy"); len(x.Warnings) > 0 {
		c.t.Errorf("got %q, want the stored WatchPolicy to allow the Secret", x.Warnings)
	}
	if c.report(cli.ExitFailure, "---\n"+fmt.Sprintf(policy, "ConfigMap"), "--watch-policy=-").Failures()["spy"] == "" {
		c.t.Error("the given WatchPolicy did not replace the stored one")
	}
}

func TestRehearsalFlagsHaveTheOperatorsDefaults(t *testing.T) {
	t.Parallel()
	operator, o := flag.NewFlagSet("", flag.ContinueOnError), operatorapp.NewOptions()
	o.AddFlags(operator)
	shared := 0
	rehearse.NewCommand(cli.NewOptions(genericiooptions.NewTestIOStreamsDiscard())).Flags().VisitAll(func(f *pflag.Flag) {
		if !strings.HasPrefix(f.Usage, "As the operator's flag") {
			return
		}
		shared++
		if theirs := operator.Lookup(f.Name); theirs == nil || theirs.DefValue != f.DefValue {
			t.Errorf("--%s defaults to %s, but the operator has %+v", f.Name, f.DefValue, theirs)
		}
	})
	if shared == 0 {
		t.Error("no flag refers to the operator's")
	}
}

// crossplaneCluster has the objects of a Crossplane installation. It needs its own control plane,
// because check reads the whole cluster and must work without Crosswatch.
type crossplaneCluster struct {
	t     *testing.T
	plane *controlplane.ControlPlane
	audit controlplane.AuditLog
}

func (c *crossplaneCluster) kubectl(args ...string) {
	c.t.Helper()
	_, err := c.plane.Kubectl(c.t.Context(), args...)
	framework.Must(c.t, err)
}

func TestRehearsalNamesTheXRDsThatTakeTurns(t *testing.T) {
	t.Parallel()
	c := startRehearsalCluster(t)
	predecessor := c.startOperator()
	c.eventually("apply", "--server-side", "-f", "testdata/rehearsal.yaml")
	c.eventually("wait", "--for=condition=Ready", "--timeout=20s", "-n", "shop", "apps,databases", "--all")
	c.eventually("wait", "--for=condition=Ready", "--timeout=20s", "-n", "shop", "app/nested")
	predecessor.Stop()

	// expect lets all XRs select the objects. Only Apps compose ConfigMaps, and the XDatabases have a status.
	expect := func(selector respond.Selector, want ...string) {
		t.Helper()
		c.function.Handle(func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
			rsp, err := rehearsalFunction(req)
			respond.Require(rsp, "selected", selector)
			return rsp, err
		})
		out := c.rehearse(cli.ExitOK, "")
		var got []string
		for _, match := range regexp.MustCompile(`XRD "(\w+)\.shop\.example\.org" would take turns`).FindAllStringSubmatch(out, -1) {
			got = append(got, match[1])
		}
		if !slices.Equal(got, want) {
			t.Errorf("with the selector %+v, got the XRDs %q, want %q:\n%s", selector, got, want, out)
		}
	}
	c.serveKubelet()
	c.setEndpoint("dns:///render.crossplane-system:9443")
	configMaps := respond.Selector{APIVersion: "v1", Kind: "ConfigMap", Namespace: "shop"}
	expect(configMaps, "apps")
	expect(respond.Selector{APIVersion: "v1", Kind: "ConfigMap", Namespace: "default"})
	expect(respond.Selector{APIVersion: "shop.example.org/v1", Kind: "XDatabase"}, "xdatabases")
	c.kubectl("annotate", "xrd", "apps.shop.example.org", v1.AnnotationReconcileMode+"="+v1.ReconcileModeParallel)
	expect(configMaps)
}
