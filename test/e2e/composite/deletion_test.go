// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package composite

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"
	"k8s.io/client-go/rest"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

// deletionEnv is an operator with one Composition and the ConfigMap "settings".
type deletionEnv struct {
	*framework.Env
	operator    *framework.Operator
	options     []framework.OperatorOption
	kind        schema.GroupVersionKind
	composition *v1.Composition
}

func newDeletionEnv(t *testing.T, function functions.Handler, options ...framework.OperatorOption) *deletionEnv {
	t.Helper()
	label.Mark(t, label.Safety)
	env := &deletionEnv{Env: framework.New(t), options: options}
	env.operator = env.StartOperator(options...)
	env.kind = env.SharedKind(framework.Sample)
	env.ServeFunction("parts", function)
	env.composition = env.CreateComposition(env.kind, framework.Step("parts", nil))
	env.Create(env.settings("one"))
	return env
}

func (env *deletionEnv) restart() {
	env.operator.Stop()
	env.operator = env.StartOperator(env.options...)
}

func (env *deletionEnv) settings(value string) *corev1.ConfigMap {
	return env.ConfigMap("settings", nil, map[string]string{"value": value})
}

func (env *deletionEnv) createXRs(count, parts int) *framework.XRSet {
	env.T.Helper()
	xrs := env.CreateXRs(env.kind, "xr", count, func(int) map[string]any { return map[string]any{"parts": int64(parts)} })
	xrs.WaitReady()
	return xrs
}

// expectDeletions checks the number of ConfigMaps that the operator has deleted in this test.
func (env *deletionEnv) expectDeletions(want int) {
	env.T.Helper()
	var got int
	env.Eventually(fmt.Sprint(want, " deletions"), func() (bool, string) {
		requests, _ := env.Requests("configmaps")
		got = len(slices.DeleteFunc(requests, func(e auditv1.Event) bool { return e.Verb != "delete" }))
		return got >= want, strconv.Itoa(got)
	})
	if got != want {
		env.T.Fatalf("the operator deleted %d objects, want %d", got, want)
	}
}

// waitEvents waits for count events with the reason, whose "type: note" contains the text.
func (env *deletionEnv) waitEvents(count int, reason, text string) {
	env.T.Helper()
	env.Eventually(fmt.Sprintf("%d %s events with %q", count, reason, text), func() (bool, string) {
		list := &eventsv1.EventList{}
		env.Must(env.Client.List(env.T.Context(), list, client.InNamespace(env.Namespace), client.MatchingFields{"reason": reason}))
		var all strings.Builder
		for _, e := range list.Items {
			fmt.Fprintf(&all, "%s: %s\n", e.Type, e.Note)
		}
		return strings.Count(all.String(), text) == count, all.String()
	})
}

// withManualGrace makes the grace period pass only when the test steps the clock.
func withManualGrace() (*clocktesting.FakeClock, framework.OperatorOption) {
	clock := clocktesting.NewFakeClock(time.Now())
	return clock, func(o *app.Options, _ *rest.Config) { o.Clock = clock }
}

func TestReplacingRequiredResourceDeletesNothing(t *testing.T) {
	clock, option := withManualGrace()
	env := newDeletionEnv(t, framework.PartsFunction, option)
	xrs := env.createXRs(20, 5)

	// This is the worst case of kubectl replace --force: every XR observes the gap.
	env.Delete(env.settings("one"))
	xrs.WaitValue("none")
	env.waitEvents(20, "DeletionScheduled", "due for deletion in 10s")
	env.Create(env.settings("one"))
	xrs.WaitValue("one")

	clock.Step(time.Minute)
	env.Must(env.Client.Update(t.Context(), env.settings("two")))
	xrs.WaitValue("two")
	env.expectDeletions(0)
}

func TestGracePeriod(t *testing.T) {
	clock, option := withManualGrace()
	env := newDeletionEnv(t, framework.PartsFunction, option)
	xrs := env.createXRs(1, 3)
	xr := xrs.XR(0)

	t.Log("An edit waits too")
	env.MergePatch(xr, `{"spec":{"parts":2}}`)
	env.waitEvents(1, "DeletionScheduled", "because of an edit of the XR")
	env.Reconcile(xr)
	env.expectDeletions(0)
	clock.Step(time.Minute)
	env.Reconcile(xr)
	env.waitEvents(1, "ResourceDeleted", "because of an edit of the XR")

	t.Log("The Composition sets the period")
	env.MergePatch(env.composition, `{"metadata":{"annotations":{%q:"soon"}}}`, v1.AnnotationDeletionGracePeriod)
	env.WaitSyncError(xr, v1.AnnotationDeletionGracePeriod, "soon")
	env.MergePatch(env.composition, `{"metadata":{"annotations":{%q:"1s"}}}`, v1.AnnotationDeletionGracePeriod)
	xrs.WaitReady()
	env.Settle()
	env.Delete(env.settings("one"))
	xrs.WaitValue("none")
	env.expectDeletions(1)
	clock.Step(time.Second)
	env.waitEvents(2, "ResourceDeleted", "because of a change to ConfigMap "+env.Namespace+"/settings")
	env.Eventually("empty references", env.HasField(xr, []any{}, "spec", "crossplane", "resourceRefs"))

	t.Log("A restart does not skip the period")
	env.Create(env.settings("one"))
	xrs.WaitValue("one")
	env.Delete(env.settings("one"))
	xrs.WaitValue("none")
	env.restart()
	env.Reconcile(xr)
	env.expectDeletions(3)
	clock.Step(time.Second)
	env.expectDeletions(5)
}

func TestCachedResponseDoesNotVerifyDeletion(t *testing.T) {
	var faulty atomic.Bool
	clock, option := withManualGrace()
	env := newDeletionEnv(t, func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		if faulty.Load() {
			return respond.To(req), nil
		}
		return framework.PartsFunction(req)
	}, option, func(o *app.Options, _ *rest.Config) { o.DeletionGracePeriod = time.Second })
	xrs := env.createXRs(1, 1)

	faulty.Store(true)
	env.Reconcile(xrs.XR(0))
	env.Settle()
	faulty.Store(false)
	clock.Step(time.Second)
	xrs.WaitValue("one")
	env.expectDeletions(0)
}
