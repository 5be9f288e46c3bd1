// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"strconv"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

// A function failure is reported on the XRs that use it, does not affect other XRs, and clears when
// the function is fixed.
func TestFunctionFailureIsReportedAndRecovers(t *testing.T) {
	sound := framework.Parallel(t).Compose(framework.AppKind, "sound", framework.ReaderFunction)
	cases := map[string]struct {
		injectFault func(*functions.Server)
		wantText    []string
	}{
		"cannot be reached": {
			injectFault: func(s *functions.Server) { s.Stop() },
			wantText:    []string{"broken", "." + installation.Namespace},
		},
		"returns an invalid response": {
			injectFault: func(s *functions.Server) {
				s.Handle(func(*fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
					return &fnv1.RunFunctionResponse{Requirements: &fnv1.Requirements{Resources: map[string]*fnv1.ResourceSelector{"empty": {}}}}, nil
				})
			},
			wantText: []string{"broken", "api_version"},
		},
		"panics": {
			injectFault: func(s *functions.Server) {
				s.Handle(func(*fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
					s.Stop() // simulates the process exiting
					return nil, nil
				})
			},
			wantText: []string{"broken", "unavailable"},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			env := framework.Parallel(t)
			broken := env.ServeFunction("broken", framework.ReaderFunction)
			tc.injectFault(broken)
			kind := framework.AppKind
			env.CreateComposition(kind, framework.Step("broken", nil))
			xr := env.CreateXR(kind, "xr", nil)
			env.WaitSyncError(xr, tc.wantText...)

			env.Create(env.ConfigMap("settings", nil, map[string]string{"value": "one"}))
			spec := framework.ComposedBy(sound)
			spec["settings"] = "settings"
			unrelated := env.CreateXR(kind, "beside", spec)
			env.Eventually("the unrelated XR to be reconciled", env.HasField(unrelated, "one", "status", "value"))

			broken.Handle(framework.ReaderFunction)
			env.Must(broken.Restart())
			env.WaitReady(xr)
		})
	}
}

func TestCompositionKindMismatchIsReported(t *testing.T) {
	env := framework.Parallel(t)
	env.ServeFunction("reader", framework.ReaderFunction)
	kind, other := framework.AppKind, framework.ClusterAppKind
	elsewhere := env.CreateComposition(other, framework.Step("reader", nil)).Name
	xr := env.CreateXR(kind, "xr", map[string]any{"crossplane": map[string]any{"compositionRef": map[string]any{"name": elsewhere}}})
	env.WaitSyncError(xr, strconv.Quote(elsewhere), other.Kind)

	matched := env.CreateComposition(kind, framework.Step("reader", nil)).Name
	framework.Update(env, xr, func(u *unstructured.Unstructured) {
		env.Must(unstructured.SetNestedField(u.Object, matched, "spec", "crossplane", "compositionRef", "name"))
	})
	env.WaitReady(xr)
}

func TestDeletedCompositionIsReportedDespiteRevisions(t *testing.T) {
	env := framework.Parallel(t)
	env.ServeFunction("reader", framework.ReaderFunction)
	kind := framework.AppKind
	composition := env.CreateComposition(kind, framework.Step("reader", nil))
	xr := env.CreateXR(kind, "xr", nil)
	env.WaitReady(xr)

	env.T.Cleanup(func() {
		env.Must(env.Client.DeleteAllOf(framework.CleanupContext(t), &v1.CompositionRevision{}, client.MatchingLabels{v1.LabelCompositionName: composition.Name}))
	})
	env.Must(env.Client.Delete(t.Context(), composition, client.PropagationPolicy(metav1.DeletePropagationOrphan)))
	env.WaitSyncError(xr, "cannot find Composition", strconv.Quote(composition.Name))
}

func TestIncompleteRequirementIsReported(t *testing.T) {
	t.Parallel()
	cases := map[string]struct {
		selector respond.Selector
		wantText []string
	}{
		"no apiVersion": {respond.Selector{Kind: "ConfigMap", Name: "x"}, []string{"vague", `"it"`, "api_version"}},
		"no kind":       {respond.Selector{APIVersion: "v1", Name: "x"}, []string{"vague", `"it"`, "kind"}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			env := framework.Parallel(t)
			server := env.ServeFunction("vague", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
				rsp := respond.To(req)
				respond.Require(rsp, "it", tc.selector)
				return rsp, nil
			})
			env.CreateComposition(framework.AppKind, framework.Step("vague", nil))
			xr := env.CreateXR(framework.AppKind, "xr", nil)
			env.WaitSyncError(xr, tc.wantText...)
			server.Handle(framework.ReaderFunction)
			env.WaitReady(xr)
		})
	}
}
