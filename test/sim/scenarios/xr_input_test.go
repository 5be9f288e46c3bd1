// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"strings"
	"testing"

	eventsv1 "k8s.io/api/events/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/claimtest"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

// expectWarnings waits until the object has exactly one warning event for each text, and none of them was repeated.
// Call Settle before creating the object, which gets another warning if the operator has not seen its Composition.
func expectWarnings(env *framework.Env, obj *unstructured.Unstructured, texts ...string) {
	env.T.Helper()
	uid := env.WaitUID(obj)
	env.Settle()
	env.Eventually("one warning each for "+strings.Join(texts, ", "), func() (bool, string) {
		var notes []string
		events := &eventsv1.EventList{}
		env.Must(env.Client.List(env.T.Context(), events, client.MatchingFields{"regarding.uid": string(uid)}))
		for _, e := range events.Items {
			if e.Type == "Warning" {
				notes = append(notes, e.Note)
				if e.Series != nil {
					return false, "repeated: " + e.Note
				}
			}
		}
		all := strings.Join(notes, "\n")
		ok := len(notes) == len(texts)
		for _, text := range texts {
			ok = ok && strings.Count(all, text) == 1
		}
		return ok, all
	})
}

func TestAnnotationWithoutAnEffectGetsOneEvent(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := framework.Parallel(t)
		env.ServeFunction("render", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
			rsp := respond.To(req)
			for name, health := range map[string]string{"a": "ignore", "b": "ignore", "c": "Ignore"} {
				metadata := map[string]any{"annotations": map[string]any{v1.AnnotationHealth: health}}
				respond.Desire(rsp, name, map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata}, fnv1.Ready_READY_TRUE)
			}
			return rsp, nil
		})
		env.CreateComposition(framework.AppKind, framework.Step("render", nil))
		env.Settle()
		x := env.CreateXR(framework.AppKind, "app", nil)
		env.WaitReady(x)
		env.MergePatch(x, `{"metadata":{"annotations":{%q:"True",%q:"1d"}}}`, v1.AnnotationPaused, v1.AnnotationPollInterval)
		env.Settle()
		env.Reconcile(x)
		expectWarnings(env, x, `paused has the value "True"`, `poll-interval has the value "1d"`, `"a", "b": annotation crosswatch.io/health`)
		env.WaitCondition(x, "Synced", "True", "ReconcileSuccess")
	})
}

func TestClaimReportsAnIgnoredPauseAndSelector(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := claimtest.NewTeams(t)
		other := claimtest.Composition(env.Namespace+"-other", env.XRKind, env.Function)
		other.Labels = map[string]string{"test": other.Name}
		env.Create(other)
		env.Settle()
		claim := env.CreateClaim("db", map[string]any{"size": "s"})
		env.WaitReady(claim)
		x := env.XROf(claim)
		env.Merge(claim, `{metadata: {annotations: {%s: "True"}}, spec: {compositionSelector: {matchLabels: {test: %s}}}}`, v1.AnnotationPaused, other.Name)
		const remedy = "set spec.compositionRef.name of the claim"
		expectWarnings(env.Env.Env, x, remedy)

		env.Merge(claim, `spec: {compositionRef: {name: %s}}`, other.Name)
		env.WaitField(x, other.Name, "spec", "compositionRef", "name")
		expectWarnings(env.Env.Env, claim, remedy, `paused has the value "True"`)
	})
}

func TestEditedSelectorSaysHowToSelectAgain(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := framework.Parallel(t)
		env.ServeFunction("reader", framework.ReaderFunction)
		var names []string
		for _, name := range []string{"aws", "gcp"} {
			c := &v1.Composition{Name: env.AddComposition(framework.AppKind, name, framework.Step("reader", nil))}
			env.MergePatch(c, `{"metadata":{"labels":{"cloud":%q}}}`, env.Namespace+name)
			names = append(names, c.Name)
		}
		env.Settle()
		x := env.CreateXR(framework.AppKind, "app", env.ParseYAML(`crossplane: {compositionSelector: {matchLabels: {cloud: %saws}}}`, env.Namespace))
		env.WaitReady(x)
		env.MergePatch(x, `{"spec":{"crossplane":{"compositionSelector":{"matchLabels":{"cloud":"%sgcp"}}}}}`, env.Namespace)
		env.Settle()
		env.Reconcile(x)
		expectWarnings(env, x, "To select again, remove spec.crossplane.compositionRef")
		env.Eventually("the first Composition", env.HasField(x, names[0], "spec", "crossplane", "compositionRef", "name"))

		env.MergePatch(x, `{"spec":{"crossplane":{"compositionRef":null}}}`)
		env.Eventually("the second Composition", env.HasField(x, names[1], "spec", "crossplane", "compositionRef", "name"))
	})
}

func TestTextOfAFunctionIsEscapedAndShortened(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := framework.Parallel(t)
		const text, escaped = "a\x1b[2J\u202eb", `a\x1b[2J\u202eb`
		env.ServeFunction("render", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
			rsp := respond.To(req)
			respond.Condition(rsp, "Checked", fnv1.Status_STATUS_CONDITION_TRUE, "Done", text)
			respond.Warning(rsp, "%s", text)
			rsp.Results[0].Reason = new(strings.Repeat("A", 129))
			return rsp, nil
		})
		env.CreateComposition(framework.AppKind, framework.Step("render", nil))
		env.Settle()
		x := env.CreateXR(framework.AppKind, "app", nil)
		if got := env.WaitCondition(x, "Checked", "True", "Done"); got != escaped {
			t.Errorf("got the message %q, want %q", got, escaped)
		}
		expectWarnings(env, x, escaped)
	})
}

// Admission cannot know the spelling of a kind that is installed after the policy.
func TestWatchPolicyNamesTheSpellingOfItsKind(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := framework.Parallel(t)
		group := env.Namespace + ".example.org"
		policy := &v1alpha1.WatchPolicy{Name: env.Namespace}
		policy.Spec.Kinds = []v1alpha1.KindSelector{{Group: group, Kind: "ledger"}}
		env.Create(policy)
		env.WaitCondition(policy, "Accepted", "True", "PolicyActive")
		env.Create(installation.Definition(group, "Ledger", v1.ScopeNamespaced, framework.OpenSchema))
		env.Eventually("the right spelling", func() (bool, string) {
			message := env.WaitCondition(policy, "Accepted", "True", "PolicyActive")
			return strings.Contains(message, "kind: Ledger"), message
		})
	})
}
