// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package rollouttest provides a Composition, a provider and a RolloutPolicy for tests of rollouts.
package rollouttest

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
)

const functionName = "disks"

// Env is one test's Composition and policy.
type Env struct {
	*framework.Env

	Server      *functions.Server
	Composition *v1.Composition
	// Policy is named after the test's namespace. It exists after Govern.
	Policy *unstructured.Unstructured
}

// New serves Function and starts the provider. The caller sets Composition.
func New(env *framework.Env) *Env {
	env.T.Helper()
	RunProvider(env)
	return &Env{Env: env, Server: env.ServeFunction(functionName, Function(env.Namespace, "")), Policy: Policy(env, env.Namespace, "", "")}
}

// Step returns a step that calls Function with the fields of an Input, in YAML flow style.
func (env *Env) Step(input string) v1.PipelineStep {
	return framework.Step(env.FunctionName(functionName), env.ParseYAML("{%s}", input))
}

// ShortenGracePeriod sets a grace period of one second, because some previews count only after it.
func ShortenGracePeriod(c *v1.Composition) {
	metav1.SetMetaDataAnnotation(&c.ObjectMeta, v1.AnnotationDeletionGracePeriod, "1s")
}

// Define creates the Composition, with a short grace period.
func (env *Env) Define(kind schema.GroupVersionKind, step v1.PipelineStep) {
	env.T.Helper()
	env.Composition = env.CreateComposition(kind, step)
	framework.Update(env.Env, env.Composition, ShortenGracePeriod)
}

// CreateFleet creates the XRs or claims "db-0", "db-1" and so on, and waits until they are healthy.
func (env *Env) CreateFleet(kind schema.GroupVersionKind, count int) *framework.XRSet {
	env.T.Helper()
	xrs := env.CreateXRs(kind, "db", count, func(int) map[string]any { return nil })
	// A Gadget without a status counts as healthy, so the provider has to report first.
	env.Eventually("the provider's reports", func() (bool, string) {
		var reported int
		for _, g := range env.List(framework.GadgetKind) {
			if g.Object["status"] != nil {
				reported++
			}
		}
		return reported >= count, fmt.Sprintf("%d so far", reported)
	})
	env.Settle()
	xrs.Eventually("health", func(xr *unstructured.Unstructured) (bool, string) {
		c := framework.FindCondition(xr, commonv1.TypeHealthy)
		return c["status"] == "True" && c["observedGeneration"] == xr.GetGeneration(), fmt.Sprint(c)
	})
	return xrs
}

// Policy returns a RolloutPolicy with further fields of the spec, in YAML flow style. The settling time
// defaults to one second.
func Policy(env *framework.Env, name, composition, spec string) *unstructured.Unstructured {
	if !strings.Contains(spec, "settlingTime") {
		spec = "settlingTime: 1s, " + spec
	}
	p := &unstructured.Unstructured{Object: env.ParseYAML("{metadata: {name: %s}, spec: {compositionRef: {name: %q}, %s}}", name, composition, spec)}
	p.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(v1alpha1.KindRolloutPolicy))
	return p
}

// Govern creates the policy, and returns the stable revision.
func (env *Env) Govern(spec string) string {
	env.T.Helper()
	env.Policy = Policy(env.Env, env.Namespace, env.Composition.Name, spec)
	env.Create(env.Policy)
	policy := env.Policy
	env.T.Cleanup(func() { env.ForceDelete(policy) })
	return env.Wait(v1alpha1.ReasonRolloutComplete).StableRevision
}

// ForceDelete deletes a policy, if it exists, even if XRs have yet to move.
func (env *Env) ForceDelete(policy client.Object) {
	env.T.Helper()
	ctx := framework.CleanupContext(env.T)
	env.Must(client.IgnoreNotFound(env.Client.Delete(ctx, policy)))
	env.Must(client.IgnoreNotFound(env.Client.Patch(ctx, policy, client.RawPatch(types.MergePatchType, []byte(`{"metadata": {"finalizers": null}}`)))))
}

// SetStep replaces the Composition's pipeline.
func (env *Env) SetStep(step v1.PipelineStep) {
	env.T.Helper()
	raw, err := json.Marshal(step)
	env.Must(err)
	env.MergePatch(env.Composition, `{"spec": {"pipeline": [%s]}}`, raw)
}

// Publish changes the function's input, and returns the policy's new target.
func (env *Env) Publish(input string) string {
	env.T.Helper()
	return env.Retarget(func() { env.SetStep(env.Step(input)) })
}

// Retarget calls edit, and returns the policy's new target.
func (env *Env) Retarget(edit func()) (target string) {
	env.T.Helper()
	before := env.Current().Status.TargetRevision
	edit()
	env.Eventually("a new target", func() (bool, string) {
		target = env.Current().Status.TargetRevision
		return target != before, target
	})
	return target
}

// Current reads the policy.
func (env *Env) Current() *v1alpha1.RolloutPolicy {
	env.T.Helper()
	p := &v1alpha1.RolloutPolicy{}
	env.Must(env.Client.Get(env.T.Context(), client.ObjectKeyFromObject(env.Policy), p))
	return p
}

// Wait waits until the RolledOut condition of the policy's current generation has the reason, and a
// message with all the words. It also waits for the end of a rollback.
func (env *Env) Wait(reason string, words ...string) (s v1alpha1.RolloutPolicyStatus) {
	env.T.Helper()
	env.Eventually(fmt.Sprintf("the policy to report %s with %q", reason, words), func() (bool, string) {
		p := env.Current()
		s = p.Status
		c := s.GetCondition(v1alpha1.TypeRolledOut)
		ok := c.Reason == reason && c.ObservedGeneration == p.Generation && s.Phase != v1alpha1.RolloutRollingBack
		for _, word := range words {
			ok = ok && strings.Contains(c.Message, word)
		}
		return ok, fmt.Sprintf("%s: %s; %d of %d updated; moves: %+v; deletions: %+v", c.Reason, c.Message, s.Updated, s.Total, s.Moves, s.Deletions)
	})
	return s
}

// Approve approves a step of the current rollout, whose target must be the revision.
func (env *Env) Approve(revision string, step int) {
	env.T.Helper()
	if target := env.Current().Status.TargetRevision; target != revision {
		env.T.Fatalf("the target is %s, want %s", target, revision)
	}
	env.Promote(func(a *v1alpha1.RolloutApproval) { a.Step = step })
}

// ApproveDeletions adds the resource names to the approval of the current rollout.
func (env *Env) ApproveDeletions(names ...string) {
	env.T.Helper()
	env.Promote(func(a *v1alpha1.RolloutApproval) { a.Deletions = append(a.Deletions, names...) })
}

// Promote edits the approval of the current rollout.
func (env *Env) Promote(edit func(*v1alpha1.RolloutApproval)) {
	env.T.Helper()
	p := env.Current()
	approval := p.CurrentApproval()
	approval.Rollout = p.Status.ID
	edit(&approval)
	raw, err := json.Marshal(approval)
	env.Must(err)
	env.Must(env.Client.Patch(env.T.Context(), p, client.RawPatch(types.JSONPatchType, fmt.Appendf(nil, `[{"op": "add", "path": "/spec/approval", "value": %s}]`, raw))))
}

// Resume ends a halt, and waits until the controller has seen that.
func (env *Env) Resume() {
	env.T.Helper()
	token := env.Current().Status.LastHandledReconcileAt + "x"
	env.MergePatch(env.Policy, `{"metadata": {"annotations": {%q: %q}}}`, v1.AnnotationReconcileRequestedAt, token)
	env.Eventually("the policy to resume", env.HasField(env.Policy, token, "status", "lastHandledReconcileAt"))
}

// Abort aborts the revision, and waits until the XRs have returned.
func (env *Env) Abort(revision string) {
	env.T.Helper()
	env.MergePatch(env.Policy, `{"spec": {"abort": {"revision": %q}}}`, revision)
	env.Wait(v1alpha1.ReasonAborted)
}

// List returns the objects of a kind in the test's namespace, sorted by name.
func (env *Env) List(kind schema.GroupVersionKind) []unstructured.Unstructured {
	env.T.Helper()
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(kind)
	env.Must(env.Client.List(env.T.Context(), list, client.InNamespace(env.Namespace)))
	return list.Items
}

// WaitSizes waits until the Gadgets have the sizes, which are separated by commas.
func (env *Env) WaitSizes(want string) {
	env.T.Helper()
	env.Eventually("the sizes "+want, func() (bool, string) {
		gadgets := env.List(framework.GadgetKind)
		sizes := make([]string, len(gadgets))
		for i := range gadgets {
			sizes[i] = sizeOf(&gadgets[i])
		}
		return strings.Join(sizes, ",") == want, fmt.Sprint(sizes)
	})
}

// RecordWrites returns a function that checks the names of the Gadgets and ConfigMaps that the
// operator has written since the call, in order and separated by commas. Dry runs do not count.
func (env *Env) RecordWrites() (expect func(names string)) {
	env.T.Helper()
	requests := env.RecordObjectRequests()
	return func(want string) {
		env.T.Helper()
		env.Settle()
		var names []string
		for _, r := range requests() {
			isComposed := r.ObjectRef.Resource == "gadgets" || r.ObjectRef.Resource == "configmaps"
			if isComposed && r.Verb != "get" && r.Verb != "list" && !strings.Contains(r.RequestURI, "dryRun") && r.ResponseStatus.Code < 300 {
				names = append(names, r.ObjectRef.Name)
			}
		}
		if got := strings.Join(names, ","); got != want {
			env.T.Errorf("the operator wrote the composed resources %q, want %q", got, want)
		}
	}
}

// ExpectRest checks that requests for the test's objects and function calls come to an end. Settle does
// not cover the rollout controller, so the quiet period exceeds its polling intervals.
func (env *Env) ExpectRest() {
	env.T.Helper()
	requests := env.RecordObjectRequests()
	count, since := 0, time.Now()
	env.Eventually("no request and no function call", func() (bool, string) {
		if n := len(requests()) + env.Server.TotalCalls(); n != count {
			count, since = n, time.Now()
		}
		return time.Since(since) > 3*time.Second, fmt.Sprint(count, " so far")
	})
}

// RecordObjectRequests returns a function that lists the
// operator's requests for the test's objects from now on.
func (env *Env) RecordObjectRequests() func() []auditv1.Event {
	env.Settle()
	log, err := env.Cluster.AuditLog.FromNow()
	env.Must(err)
	return func() []auditv1.Event {
		entries, err := log.Entries(func(e *auditv1.Event) bool {
			return framework.IsOperatorRequest(e) && e.ObjectRef != nil && e.ResponseStatus != nil && e.Verb != "watch"
		}, env.Namespace, framework.OperatorUser)
		env.Must(err)
		return entries
	}
}

// Policy specs for Govern.
const (
	OneCanary          = "maxInFlight: 5, steps: [{count: 1}]"
	CanaryThenApproval = "maxInFlight: 5, steps: [{count: 1}, {approval: Manual}]"
)

// NewFleet creates three healthy Apps, and no policy yet.
func NewFleet(t *testing.T, input string) (*Env, *framework.XRSet) {
	t.Helper()
	env := New(framework.Parallel(t))
	env.Define(framework.AppKind, env.Step(input))
	return env, env.CreateFleet(framework.AppKind, 3)
}
