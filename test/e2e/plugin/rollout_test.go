// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package plugin

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/plugin/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
)

// rolloutEnv has a Composition and a policy, which are both named after the namespace.
type rolloutEnv struct {
	*framework.Env
	pluginRunner

	kind   schema.GroupVersionKind
	policy *unstructured.Unstructured
	// function is the Function that the next revision calls.
	function string
	// outage makes the function fail for the size "flaky".
	outage atomic.Bool
}

// newRolloutEnv composes a Gadget with the size in the XR's spec, or else that in the input. The size
// "none" composes nothing, "stuck" never becomes ready, and "double" adds a second Gadget.
func newRolloutEnv(t *testing.T, base *framework.Env, kind schema.GroupVersionKind) *rolloutEnv {
	env := &rolloutEnv{Env: base, pluginRunner: newPluginRunner(t, base.Cluster.Plane, base.Namespace), kind: kind}
	env.serve(env.Namespace)
	env.apply("small")
	t.Cleanup(func() { env.Delete(env.composition("")) })
	env.WaitCreatable(kind)
	return env
}

func (env *rolloutEnv) serve(function string) {
	env.function = function
	env.ServeFunction(function, func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp, size := respond.To(req), req.GetInput().GetFields()["size"].GetStringValue()
		if own, found, _ := unstructured.NestedString(respond.Observed(req), "spec", "size"); found {
			size = own
		}
		respond.Condition(rsp, "Sized", fnv1.Status_STATUS_CONDITION_TRUE, "Composed", size)
		if size == "flaky" && env.outage.Load() {
			respond.Fatal(rsp, "no capacity")
		} else if size != "none" {
			gadget := framework.Gadget("", map[string]any{"size": size})
			gadget["metadata"] = map[string]any{"namespace": env.Namespace, "name": functions.XR(req).Name}
			respond.Desire(rsp, "gadget", gadget, map[bool]fnv1.Ready{false: fnv1.Ready_READY_TRUE, true: fnv1.Ready_READY_FALSE}[size == "stuck"])
		}
		if size == "double" {
			respond.Desire(rsp, "spare", framework.Gadget(functions.XR(req).Name+"-spare", nil), fnv1.Ready_READY_TRUE)
		}
		return rsp, nil
	})
}

func (env *rolloutEnv) composition(size string) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: env.ParseYAML(`{apiVersion: apiextensions.crossplane.io/v1, kind: Composition, metadata: {name: %s}, spec: {
		compositeTypeRef: {apiVersion: %s, kind: %s},
		pipeline: [{step: size, functionRef: {name: %s}, input: {apiVersion: example.org/v1, kind: Input, size: %q}}]}}`,
		env.Namespace, env.kind.GroupVersion(), env.kind.Kind, env.FunctionName(env.function), size)}
}

// file returns the path of the Composition's manifest.
func (env *rolloutEnv) file(size string) string {
	data, err := env.composition(size).MarshalJSON()
	env.Must(err)
	path := filepath.Join(env.t.TempDir(), "composition.json")
	env.Must(os.WriteFile(path, data, 0o600))
	return path
}

func (env *rolloutEnv) apply(size string) {
	_, err := env.Cluster.Plane.Kubectl(env.t.Context(), "apply", "--validate=false", "-f", env.file(size))
	env.Must(err)
}

func (env *rolloutEnv) createHealthy(kind schema.GroupVersionKind, name, spec string) *unstructured.Unstructured {
	xr := env.CreateXR(kind, name, env.ParseYAML("{%s}", spec))
	env.waitHealth(xr, true)
	return xr
}

func (env *rolloutEnv) waitHealth(xr *unstructured.Unstructured, healthy bool) {
	env.Eventually(fmt.Sprintf("the health of %s to be %t", xr.GetName(), healthy), func() (bool, string) {
		c := env.Condition(xr, "Healthy")
		return c["status"] == map[bool]string{true: "True", false: "False"}[healthy], fmt.Sprint(c)
	})
}

// removeFunction breaks the XRs by deleting the Function of their revision. Later revisions call another.
func (env *rolloutEnv) removeFunction(xrs ...*unstructured.Unstructured) {
	env.Delete(&pkgv1.Function{Name: env.FunctionName(env.function)})
	env.Delete(&pkgv1.FunctionRevision{Name: env.FunctionName(env.function) + "-1"})
	env.serve(env.Namespace + "-next")
	for _, xr := range xrs {
		env.waitHealth(xr, false)
	}
}

func (env *rolloutEnv) govern(steps string) {
	env.policy = &unstructured.Unstructured{Object: env.ParseYAML(
		"{metadata: {name: %[1]s}, spec: {compositionRef: {name: %[1]s}, settlingTime: 0s, steps: [%s]}}", env.Namespace, steps)}
	env.policy.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(v1alpha1.KindRolloutPolicy))
	env.Create(env.policy)
	env.t.Cleanup(func() { // A policy with XRs left to move would outlast its deletion.
		ctx, release := framework.CleanupContext(env.T), client.RawPatch(types.MergePatchType, []byte(`{"metadata": {"finalizers": null}}`))
		env.Must(env.Client.Delete(ctx, env.policy))
		env.Must(client.IgnoreNotFound(env.Client.Patch(ctx, env.policy, release)))
	})
	env.rollout("status", 0, "Complete:")
}

func (env *rolloutEnv) target() string {
	return env.Field(env.policy, "status", "targetRevision").(string)
}

// once runs a command without retries, which would hide a stale result. Flags in the line take precedence.
func (env *rolloutEnv) once(line string) (code int, output string) {
	streams, _, out, errOut := genericiooptions.NewTestIOStreams()
	code = app.Run(env.t.Context(), slices.Insert(strings.Fields(line), 2, env.flags...), streams)
	return code, out.String() + errOut.String()
}

func (env *rolloutEnv) rollout(line string, wantCode int, want ...string) string {
	env.t.Helper()
	code, output := env.once("rollout " + strings.Replace(line, "status", "status --timeout="+framework.Timeout.String(), 1) + " " + env.Namespace)
	env.t.Logf("$ rollout %s\n%s", line, output)
	if code != wantCode || slices.ContainsFunc(want, func(text string) bool { return !strings.Contains(output, text) }) {
		env.t.Fatalf("got exit code %d, want %d and %q", code, wantCode, want)
	}
	return output
}

// interfering returns a flag that makes the plugin use a proxy, which calls do before each patch.
func (env *rolloutEnv) interfering(do func()) string {
	config := env.Cluster.Plane.AdminConfig()
	target, err := url.Parse(config.Host)
	env.Must(err)
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.Transport, err = rest.TransportFor(config)
	env.Must(err)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPatch {
			do()
		}
		proxy.ServeHTTP(w, r)
	}))
	env.t.Cleanup(server.Close)
	return " --server=" + server.URL
}

func TestRolloutCommands(t *testing.T) {
	label.Mark(t, label.Safety)
	t.Parallel()
	base := framework.New(t)
	env := newRolloutEnv(t, base, base.DefineKind("Convoy"))
	env.createHealthy(env.kind, "a", "")
	env.createHealthy(env.kind, "b", "")
	env.rollout("status", 1, "not found")
	env.govern("{count: 1}, {approval: Manual}")
	env.rollout("abort", 1, "already stable")
	env.rollout("promote", 1, "no step", "Complete")
	env.rollout("resume", 0, "neither paused nor halted")
	if _, output := env.once("__complete rollout status " + env.Namespace[:3]); !strings.Contains(output, env.Namespace+"\n") {
		t.Errorf("the policy is not completed: %s", output)
	}

	t.Log("Unpausing does not dismiss a halt.")
	env.outage.Store(true)
	env.apply("flaky")
	env.rollout("status", 3, "Halted:", "/a  PreviewFailed", "/b  PreviewFailed", "no capacity")
	env.rollout("promote --yes", 1, "--waive-previews")
	env.rollout("promote --waive-previews", 1, "Failed XRs: 2 of 2", "no capacity", "not a terminal")
	if approval := env.Field(env.policy, "spec", "approval"); approval != nil {
		t.Errorf("promote approved %v without a confirmation", approval)
	}
	env.rollout("pause", 0)
	env.rollout("resume", 0, "still halted")
	if annotations := env.Get(env.policy).GetAnnotations(); len(annotations) > 0 {
		t.Errorf("unpausing requested a retry: %v", annotations)
	}
	env.rollout("status", 3)
	env.rollout("resume", 0, "Retrying")
	env.rollout("status", 3)
	env.outage.Store(false)
	env.rollout("resume", 0, "Retrying")
	env.rollout("status", 4, "step 2/3", "1/2 XRs", "AwaitingApproval:")

	t.Log("A write fails if the rollout changes, but not if only the resource version does.")
	env.rollout("promote --revision other", 1, env.target())
	env.rollout("promote --step 4", 1, "between 1 and 3")
	env.rollout("abort --yes"+env.interfering(func() { env.apply("medium"); env.rollout("status", 4) }), 1, "has just changed")
	env.rollout("promote --yes"+env.interfering(func() { env.apply("tiny"); env.rollout("status", 4); env.apply("medium"); env.rollout("status", 4) }), 1, "has just changed")
	env.rollout("promote --yes"+env.interfering(func() { env.MergePatch(env.policy, `{"metadata": {"labels": {"a": "b"}}}`) }), 0, "step 2 of 3", "left to move: 1 of 2")
	env.rollout("status", 0, "2/2 XRs", env.Field(env.policy, "status", "id").(string))

	t.Log("Deletions and steps are approved separately.")
	env.apply("none")
	env.rollout("status", 3, "Deletions:", `would delete 2 objects of resource "gadget"`)
	env.rollout("promote --yes --deletions=", 1, "nothing to approve")
	env.rollout("promote --yes --deletions other", 1, "lists no deletion")
	if shown := env.rollout("promote --yes", 0); !regexp.MustCompile(`gadget +Gadget +Destroys +2 +0 +Halts +no +no`).MatchString(shown) {
		t.Error("promote did not show the totals of the deletions")
	}
	env.rollout("status", 4)
	env.rollout("pause", 0)
	env.rollout("promote --yes --step 2", 0, "step 2 of 3")
	env.rollout("status", 4, "Paused:")
	env.rollout("promote --full", 1, "paused")
	env.rollout("abort --yes", 0, env.target(), "XRs that return: 1.", "late initialization")
	env.rollout("status", 3, "RolledBack:", "0/2 XRs")
	env.rollout("resume", 0, "Unpaused")
	env.rollout("resume", 1, "was aborted")
	env.rollout("promote --full", 1, "was aborted")
	env.rollout("history", 0, "Complete", "AwaitingApproval (superseded)", "RolledBack")

	env.MergePatch(env.policy, `{"spec": {"steps": [{"soak": "1h"}]}}`)
	env.apply("large")
	var printed v1alpha1.RolloutPolicy
	env.Must(json.Unmarshal([]byte(env.rollout("status --watch=false -o json", 5)), &printed))
	if printed.Status.TargetRevision != env.target() {
		t.Errorf("status printed the target %q, want %q", printed.Status.TargetRevision, env.target())
	}
	env.expect("rollout status --timeout 1s "+env.Namespace, 5, "soaking for 1h", "left: waiting for the end of the soak", "timed out")
	env.Delete(env.composition(""))
	env.rollout("status", 2, "Waiting:", "does not exist")
}

func TestRolloutStatusShowsTheProviderMessageOnlyToItsReaders(t *testing.T) {
	label.Mark(t, label.Safety)
	t.Parallel()
	base := framework.New(t)
	rollouttest.RunProvider(base)
	env := newRolloutEnv(t, base, base.DefineKind("Barge"))
	env.createHealthy(env.kind, "a", "")
	gadget := &unstructured.Unstructured{Object: framework.Gadget("a", nil)}
	gadget.SetNamespace(env.Namespace)
	env.WaitCondition(gadget, "Synced", "True", "ReconcileSuccess")
	env.govern("{count: 1, soak: 1h}")
	env.apply(rollouttest.Rejected)
	const message = "cannot resize the disk"
	env.rollout("status", 3, message+" (ReconcileError at Gadget/a)")

	viewer := metav1.ObjectMeta{Name: env.Namespace + "-viewer"}
	env.Create(&rbacv1.ClusterRole{ObjectMeta: viewer, Rules: []rbacv1.PolicyRule{{
		APIGroups: []string{"*"}, Resources: []string{"rolloutpolicies", "compositions", "compositionrevisions", "barges"}, Verbs: []string{"get"},
	}}})
	env.Create(&rbacv1.ClusterRoleBinding{
		ObjectMeta: viewer, RoleRef: rbacv1.RoleRef{Kind: "ClusterRole", Name: viewer.Name}, Subjects: []rbacv1.Subject{{Kind: rbacv1.UserKind, Name: viewer.Name}},
	})
	if output := env.expect("rollout status "+env.Namespace+" --as="+viewer.Name, 3, "ReconcileError at Gadget/a"); strings.Contains(output, message) {
		t.Errorf("a user who cannot read the Gadget got its message:\n%s", output)
	}

	t.Log("An abort asks even if it cannot list the XRs. Afterwards, the returned XR is not listed as failed.")
	env.expect("rollout abort "+env.Namespace+" --as="+viewer.Name, 1, "cannot show the XRs that return (the status counts 1)", "not a terminal")
	env.rollout("abort --yes", 0)
	if output := env.rollout("status", 3, "RolledBack:"); strings.Contains(output, "✗") {
		t.Error("status lists a failure after the abort")
	}
}

func TestRolloutCommandsExplainConsumers(t *testing.T) {
	label.Mark(t, label.Safety)
	t.Parallel()
	base := framework.New(t)
	rollouttest.RunProvider(base)
	env, consumers := newRolloutEnv(t, base, base.DefineKind("Tug")), base.DefineKind("Raft")
	env.Compose(consumers, "raft", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		respond.Require(rsp, "tug", respond.Selector{APIVersion: env.kind.GroupVersion().String(), Kind: env.kind.Kind, Namespace: env.Namespace, Name: "a"})
		tugs, _ := respond.Required(req, "tug")
		for _, tug := range tugs {
			if size, _ := framework.FindCondition(&unstructured.Unstructured{Object: tug}, "Sized")["message"].(string); size != "tiny" {
				respond.Desire(rsp, "rope", framework.Gadget("rope", map[string]any{"size": strings.Replace(size, "huge", rollouttest.Rejected, 1)}), fnv1.Ready_READY_TRUE)
			}
		}
		return rsp, nil
	})
	env.createHealthy(env.kind, "a", "")
	env.createHealthy(consumers, "r", "")
	env.Create(&v1alpha1.ProtectionPolicy{
		Name: env.Namespace,
		Spec: v1alpha1.ProtectionPolicySpec{Protect: []v1alpha1.ProtectionRule{{Namespaces: []string{env.Namespace}, ResourceName: "rope"}}},
	})
	env.govern("{count: 1, soak: 1h}")

	env.apply("huge")
	env.rollout("status", 3, "consumers: 1", "its consumer Raft", "cannot resize the disk (ReconcileError at Gadget/rope)")

	t.Log("The consumer keeps a protected resource that it omits during a trial.")
	env.apply("tiny")
	env.expect("trace raft/r", 0, "held: prune destroys it")
	env.expect("rollout status --watch=false "+env.Namespace, 3, "Deletions:", `resource "rope" (destroying data)`)
	if shown := env.rollout("promote --yes --deletions rope", 0); !regexp.MustCompile(`rope +Gadget +Destroys +1 +1 +Halts +yes +yes`).MatchString(shown) {
		t.Error("promote did not show the held deletion")
	}
	env.expect("rollout status --watch=false "+env.Namespace, 5, "soaking")
	env.expect("prune raft/r --dry-run", 0, "Gadget/rope")
}

func TestFullPromotionRepairsAllXRs(t *testing.T) {
	label.Mark(t, label.Safety)
	t.Parallel()
	base := framework.New(t)
	env := newRolloutEnv(t, base, base.DefineKind("Ferry"))
	env.apply("double")
	var xrs []*unstructured.Unstructured
	for _, name := range []string{"a", "b", "c", "d"} {
		xrs = append(xrs, env.createHealthy(env.kind, name, ""))
		env.expect("trace ferry/"+name, 0, "Gadget/"+name+"-spare")
	}
	env.govern("{count: 1, soak: 1h}, {percent: 50, soak: 1h}, {approval: Manual}")
	env.rollout("promote --full", 1, "change the Composition")
	env.MergePatch(env.policy, `{"spec": {"settlingTime": "1h"}}`)
	env.removeFunction(xrs...)

	env.apply("large")
	if output := env.rollout("status", 3, `would delete 4 objects of resource "spare"`); strings.Contains(output, "data") {
		t.Error("status calls an unprotected resource data")
	}
	env.rollout("promote --full", 1, "left to move: 4 of 4", "step 2: 50% of XRs, soak of 1h", "step 3: approval", "spare", "not a terminal")
	env.rollout("promote --full --yes", 0)
	env.rollout("status", 0, "4/4 XRs")
	for _, xr := range xrs {
		env.waitHealth(xr, true)
		env.expect("trace ferry/"+xr.GetName(), 0, "deletes Gadget/"+xr.GetName()+"-spare", "Done")
	}
}

func TestAbortShowsItsEffectAndAsks(t *testing.T) {
	label.Mark(t, label.Safety)
	t.Parallel()
	base := framework.New(t)
	env := newRolloutEnv(t, base, base.DefineKind("Dinghy"))
	env.createHealthy(env.kind, "a", "")
	env.createHealthy(env.kind, "b", "")
	env.govern("{count: 1}, {approval: Manual}")
	stable := env.target()
	env.apply("double")
	env.rollout("status", 4)

	env.rollout("abort", 1, "/a returns to revision "+stable, "probably deletes Gadget/a-spare", "XRs that return: 1.", "no preview", "not a terminal")
	if abort := env.Field(env.policy, "spec", "abort"); abort != nil {
		t.Errorf("abort set %v without a confirmation", abort)
	}
	env.rollout("abort --yes", 0)
	env.expect("trace dinghy/a", 0, "deletes Gadget/a-spare", "Done")
}
