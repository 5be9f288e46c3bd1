// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package plugin

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/plugin/cli"
	"github.com/crosswatch-io/crosswatch/internal/plugin/predict"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

// addComposition adds a second Composition with its own function, and returns its name.
func (env *previewEnv) addComposition(handler functions.Handler) (string, *functions.Server) {
	name := env.Namespace + "-other"
	server := env.ServeFunction(name, handler)
	return env.AddComposition(env.kind, name, framework.Step(name, nil)), server
}

func (env *previewEnv) xrOf(composition, name string, fields map[string]any) *unstructured.Unstructured {
	spec := framework.ComposedBy(composition)
	maps.Copy(spec, fields)
	return env.xr(name, spec)
}

func TestDiffOfACompositionOnlySamplesUnrelatedXRs(t *testing.T) {
	diffAmongUnrelatedXRs(t, "SampledFleet", 3, 2*predict.SampleSize)
}

// diffAmongUnrelatedXRs previews a repository in which only a Composition changes. It checks the number
// of function calls, and returns the duration of the command.
func diffAmongUnrelatedXRs(t *testing.T, kind string, related, unrelated int) time.Duration {
	t.Helper()
	env := newPreviewEnv(t, kind)
	env.allowDiff()
	other, otherFunction := env.addComposition(fleetFunction(env.Namespace))
	t.Cleanup(func() { env.DeleteAll(env.kind) })
	xrs := make([]*unstructured.Unstructured, related+unrelated)
	sites := []*unstructured.Unstructured{env.site("east", "blue", nil), env.site("west", "blue", nil)}
	env.apply(sites...)
	env.Concurrently(len(xrs), func(i int) error {
		composition := other
		if i < related {
			composition = env.Namespace
		}
		xrs[i] = env.xrOf(composition, fmt.Sprint("xr-", i), map[string]any{"team": "blue", "flagship": "a"})
		return env.Client.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(xrs[i].DeepCopy()), client.FieldOwner("gitops"))
	})
	base := append(slices.Concat(sites, xrs), env.composition("red"))
	next := append(slices.Concat(sites, xrs), env.composition("teal"))
	for _, xr := range xrs {
		env.WaitReady(xr.DeepCopy())
	}
	env.Settle()
	env.function.Reset()
	otherFunction.Reset()

	started := time.Now()
	got := env.diffCommit(base, next)
	took := time.Since(started)
	if got.code != cli.ExitOK || len(got.report.XRs) != related {
		t.Fatalf("got exit code %d and %d XRs, want 0 and %d:\n%s", got.code, len(got.report.XRs), related, got.output)
	}
	const callsPerRun = 2 // The first call returns the requirements.
	if calls := env.function.TotalCalls(); calls != 2*related*callsPerRun {
		t.Errorf("got %d calls for %d XRs, want one run with the change and one without", calls, related)
	}
	if calls := otherFunction.TotalCalls(); calls != predict.SampleSize*callsPerRun {
		t.Errorf("got %d calls for %d unrelated XRs, want %d runs", calls, unrelated, predict.SampleSize)
	}
	return took
}

// followerFunction composes a Gadget while something is red: an object of the kind spec.follows that
// belongs to the XR "leader", or the XR in spec.resources.child.
func followerFunction(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp, err := framework.FromSpecFunction(req)
	if kind, ok, _ := unstructured.NestedString(respond.Observed(req), "spec", "follows"); ok {
		respond.Require(rsp, "leader", respond.Selector{
			APIVersion: framework.Group + "/v1", Kind: kind, Namespace: functions.XR(req).Namespace, Labels: map[string]string{"crossplane.io/composite": "leader"},
		})
	}
	found, _ := respond.Required(req, "leader")
	child, _ := respond.ObservedComposed(req, "child")
	for _, obj := range append(found, child) {
		color, _, _ := unstructured.NestedString(obj, "spec", "color")
		digest, _, _ := unstructured.NestedString(obj, "status", "value")
		if color == "red" || strings.Contains(digest, "/red/") {
			name := functions.XR(req).Name
			respond.Desire(rsp, name, framework.Gadget(name, map[string]any{}), fnv1.Ready_READY_TRUE)
		}
	}
	return rsp, err
}

func TestDiffPreviewsTheReactionsOfOtherXRs(t *testing.T) {
	label.Mark(t, label.Safety)
	env := newPreviewEnv(t, "LeadingFleet")
	other, _ := env.addComposition(followerFunction)
	t.Cleanup(func() { env.DeleteAll(env.kind) })
	for i := range predict.SampleSize { // These sort before the followers.
		env.apply(env.xrOf(other, fmt.Sprint("bystander-", i), nil))
	}
	env.apply(
		env.xrOf(env.Namespace, "leader", map[string]any{"flagship": "a"}),
		env.xrOf(other, "of-child", map[string]any{"resources": map[string]any{"child": env.xrOf(env.Namespace, "nested", nil).Object}}),
		env.xrOf(other, "of-resource", map[string]any{"follows": "Gadget"}),
		env.xrOf(other, "of-status", map[string]any{"follows": env.kind.Kind}),
	)
	const delay = " (waits for the deletion grace period of 10s)"
	env.expect(proposeApply(env.composition("teal")),
		"modified flagship", "", "removed of-child"+delay, "removed of-resource"+delay, "removed of-status"+delay)
	env.expect(proposeApply(env.xrOf(env.Namespace, "leader", map[string]any{"flagship": "b"})), "modified flagship", "")

	env.apply(env.composition("teal"))
	for _, name := range []string{"of-child", "of-resource", "of-status"} {
		env.Eventually("the predicted deletion", env.Gone(env.Object(framework.GadgetKind, name)))
	}
}

// expectProblems waits until the preview has these XRs, problems and warnings.
func (env *previewEnv) expectProblems(manifest *unstructured.Unstructured, want ...string) {
	env.T.Helper()
	env.Eventually(fmt.Sprintf("the problems %q", want), func() (bool, string) {
		result, err := env.tryDiff(env.T.Context(), proposeApply(manifest))
		env.Must(err)
		var got []string
		for _, xr := range result.XRs {
			state := "works"
			switch {
			case xr.FailedBefore:
				state = "failed before"
			case xr.Error != "":
				state = "fails"
			case xr.Incomplete != "":
				state = "is unknown"
			}
			got = append(append(got, xr.XR.Name+" "+state), xr.Warnings...)
		}
		got = append(got, result.Warnings...)
		return slices.EqualFunc(got, want, strings.Contains), fmt.Sprintf("%q", got)
	})
}

func TestDiffBlamesOnlyNewFailuresOnTheChange(t *testing.T) {
	env := newPreviewEnv(t, "FailingFleet")
	env.function.Handle(func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp, err := fleetFunction(env.Namespace)(req)
		color := req.GetInput().GetFields()["color"].GetStringValue()
		respond.Warning(rsp, "%s is deprecated", color)
		if sites, resolved := respond.Required(req, "sites"); resolved && len(sites) == 0 {
			respond.Fatal(rsp, "the team has no site")
		}
		return rsp, err
	})
	other, otherFunction := env.addComposition(fleetFunction(env.Namespace))
	t.Cleanup(func() { env.DeleteAll(env.kind) })
	xr := func(name, team string) *unstructured.Unstructured {
		return env.xrOf(env.Namespace, name, map[string]any{"team": team, "flagship": "a"})
	}
	remote := env.xrOf(other, "remote", nil)
	edited := env.xrOf(env.Namespace, "good", map[string]any{"team": "blue", "flagship": "b"})
	env.apply(env.site("east", "blue", nil), xr("good", "blue"), xr("bad", "green"), remote)
	env.WaitReady(xr("good", ""), remote.DeepCopy())
	env.WaitSyncError(xr("bad", ""), "no site")

	env.expectProblems(env.composition("teal"), "bad failed before", "teal is deprecated", "good works", "teal is deprecated")
	env.expectProblems(env.site("east", "green", nil), "bad works", "good fails")
	unrelated := env.site("north", "none", nil)
	env.expectProblems(unrelated, "FailingFleet/bad")
	env.Delete(xr("bad", ""))

	t.Log("A function that only the preview cannot reach may require anything.")
	env.Settle()
	otherFunction.Handle(func(*fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		return nil, status.Error(codes.Unavailable, "no connection")
	})
	env.expectProblems(unrelated, "remote is unknown")
	env.expectProblems(edited, "good works", "remote is unknown")
	env.expectProblems(env.composition("teal"), "good works", "teal is deprecated")

	t.Log("An outage in the cluster does not block the changes to other XRs.")
	env.apply(env.xrOf(other, "remote", blueTeam(0)))
	env.WaitSyncError(remote.DeepCopy(), "no connection")
	env.expectProblems(unrelated, "remote is unknown")
	env.expectProblems(edited, "good works", "FailingFleet/remote")

	paused := remote.DeepCopy()
	paused.SetAnnotations(map[string]string{v1.AnnotationPaused: "true"})
	env.apply(paused)
	defer env.apply(remote) // A paused XR cannot be deleted.
	env.expectProblems(unrelated, "FailingFleet/remote")
}
