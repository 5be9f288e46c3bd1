// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"maps"
	"slices"
	"strings"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/types/known/structpb"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/function"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/test/framework/sample"
)

// required returns a requirement for one ConfigMap.
func required(as, name string) []dependency.Requirement {
	return []dependency.Requirement{{
		Step: "step", Name: as, From: dependency.Resources, Reference: dependency.Reference{GVK: kindConfigMap, Namespace: "ns", Name: name},
	}}
}

// Functions merge required resources into the context. Stale seeds must not leak into it.
func TestStaleSeedDoesNotLeakIntoContext(t *testing.T) {
	fn := &fakeCaller{body: func(_ context.Context, req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		environment := maps.Clone(req.GetContext().GetFields())
		if environment == nil {
			environment = map[string]*structpb.Value{}
		}
		for _, name := range summarize(req).Resources["environment"] {
			environment[name] = structpb.NewBoolValue(true)
		}
		return &fnv1.RunFunctionResponse{
			Context:      &structpb.Struct{Fields: environment},
			Requirements: sample.Resources(map[string]*fnv1.ResourceSelector{"environment": sample.ByName("ns", "new")}),
		}, nil
	}}
	in := newCluster(sample.ConfigMap("ns", "old", nil), sample.ConfigMap("ns", "new", nil))
	in.tracker.Track(testXR, nil, required("environment", "old"))
	got, err := seeded(t, newRunner(t, fn), in).Run(t.Context(), step(in))
	if err != nil {
		t.Fatal(err)
	}
	if fields := contextFields(t, got); fields["ns/old"] != nil || fields["ns/new"] == nil {
		t.Errorf("the context has %v, want the currently required resources", fields)
	}
}

// A function may report a missing resource before it returns its new requirements.
func TestFatalResultFromStaleSeedIsIgnored(t *testing.T) {
	fn := &fakeCaller{body: func(_ context.Context, req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		if found, ok := req.GetRequiredResources()["settings"]; ok && len(found.GetItems()) == 0 {
			return &fnv1.RunFunctionResponse{Results: []*fnv1.Result{{Severity: fnv1.Severity_SEVERITY_FATAL, Message: "no settings"}}}, nil
		}
		return &fnv1.RunFunctionResponse{Requirements: sample.Resources(map[string]*fnv1.ResourceSelector{"settings": sample.ByName("ns", "new")})}, nil
	}}
	in := newCluster(sample.ConfigMap("ns", "new", nil))
	in.tracker.Track(testXR, nil, required("settings", "deleted"))
	got, err := seeded(t, newRunner(t, fn), in).Run(t.Context(), step(in))
	if err != nil {
		t.Fatal(err)
	}
	if pipeline.IsFatal(got.Response) {
		t.Errorf("unexpected fatal result: %v", got.Response.GetResults())
	}
}

// Requirements that were derived from a stale seed must be discarded with it.
func TestDerivedStaleSeedDoesNotLeakIntoContext(t *testing.T) {
	fn := &fakeCaller{body: func(_ context.Context, req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		seen := maps.Clone(req.GetContext().GetFields())
		if seen == nil {
			seen = map[string]*structpb.Value{}
		}
		wanted := map[string]*fnv1.ResourceSelector{"class": sample.ByName("ns", "new")}
		for _, name := range summarize(req).Resources["details"] {
			seen[name] = structpb.NewBoolValue(true)
		}
		for _, class := range summarize(req).Resources["class"] {
			wanted["details"] = sample.ByName("ns", "details-of-"+strings.TrimPrefix(class, "ns/"))
		}
		return &fnv1.RunFunctionResponse{Context: &structpb.Struct{Fields: seen}, Requirements: sample.Resources(wanted)}, nil
	}}
	in := newCluster(sample.ConfigMap("ns", "old", nil), sample.ConfigMap("ns", "details-of-old", nil), sample.ConfigMap("ns", "new", nil), sample.ConfigMap("ns", "details-of-new", nil))
	in.tracker.Track(testXR, nil, append(required("class", "old"), required("details", "details-of-old")...))
	got, err := seeded(t, newRunner(t, fn), in).Run(t.Context(), step(in))
	if err != nil {
		t.Fatal(err)
	}
	if fields := contextFields(t, got); fields["ns/details-of-old"] != nil || fields["ns/details-of-new"] == nil {
		t.Errorf("the context has %v, want the new details only", fields)
	}
	for _, r := range got.Requirements {
		if r.Reference.Name != "new" && r.Reference.Name != "details-of-new" {
			t.Errorf("the XR is recorded to require %s", r.Reference.Name)
		}
	}
}

// Otherwise every retry would send the same seeds and fail.
func TestFailedSeededCallIsRetriedUnseeded(t *testing.T) {
	for name, fail := range map[string]func() (*fnv1.RunFunctionResponse, error){
		"WithAnError": func() (*fnv1.RunFunctionResponse, error) { return nil, &function.CallError{Code: codes.Unknown} },
		"WithAnInvalidRequirement": func() (*fnv1.RunFunctionResponse, error) {
			return &fnv1.RunFunctionResponse{Requirements: sample.Resources(map[string]*fnv1.ResourceSelector{"settings": {Kind: "Incomplete"}})}, nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			fn := &fakeCaller{body: func(_ context.Context, req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
				if len(req.GetRequiredResources()) > 0 {
					return fail()
				}
				return &fnv1.RunFunctionResponse{}, nil
			}}
			in := newCluster()
			in.tracker.Track(testXR, nil, required("settings", "huge"))
			if _, err := seeded(t, newRunner(t, fn), in).Run(t.Context(), step(in)); err != nil {
				t.Error(err)
			}
		})
	}
}

// A previously required resource crashes the function.
func TestSeedsAreDroppedAfterCrash(t *testing.T) {
	isDown := false
	fn := &fakeCaller{body: func(_ context.Context, req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		switch {
		case isDown:
			return nil, &function.CallError{Code: codes.Unavailable}
		case len(summarize(req).Resources["settings"]) > 0:
			return nil, &function.CallError{Code: codes.Unavailable}
		}
		return &fnv1.RunFunctionResponse{}, nil
	}}
	in := newCluster(sample.ConfigMap("ns", "huge", nil))
	in.tracker.Track(testXR, nil, required("settings", "huge"))
	runner := seeded(t, newRunner(t, fn), in)
	for _, isDown = range []bool{false, true} {
		before := len(fn.requests)
		if _, err := runner.Run(t.Context(), step(in)); err == nil || len(fn.requests) != before+1 {
			t.Errorf("down: %t: got error %v after %d calls, want one after one", isDown, err, len(fn.requests)-before)
		}
		in.tracker.Fail(testXR)
	}
	isDown = false
	if _, err := runner.Run(t.Context(), step(in)); err != nil {
		t.Errorf("after the function recovered: %v", err)
	}
}

// A function that lists candidates and then requires only one would never reconsider if it were
// seeded.
func TestSeedingDoesNotPinSelection(t *testing.T) {
	candidate := map[string]string{"candidate": "yes"}
	for name, tc := range map[string]struct {
		candidates string // requirement name
		isFailed   bool   // the reconcile fails
		isFatal    bool   // the function returns a fatal result with its choice
	}{
		"AfterASuccess":                  {candidates: "candidates"},
		"AfterASuccessUnderOneName":      {candidates: "chosen"},
		"AfterAFailure":                  {candidates: "candidates", isFailed: true},
		"AfterAFailureUnderOneName":      {candidates: "chosen", isFailed: true},
		"AfterItsOwnFailure":             {candidates: "candidates", isFailed: true, isFatal: true},
		"AfterItsOwnFailureUnderOneName": {candidates: "chosen", isFailed: true, isFatal: true},
	} {
		t.Run(name, func(t *testing.T) {
			fn := &fakeCaller{body: func(_ context.Context, req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
				for _, name := range []string{"chosen", tc.candidates} {
					if found := summarize(req).Resources[name]; len(found) > 0 {
						chosen := sample.ByName("ns", strings.TrimPrefix(found[0], "ns/"))
						resp := &fnv1.RunFunctionResponse{Requirements: sample.Resources(map[string]*fnv1.ResourceSelector{"chosen": chosen})}
						if tc.isFatal {
							resp.Results = []*fnv1.Result{{Severity: fnv1.Severity_SEVERITY_FATAL}}
						}
						return resp, nil
					}
				}
				return &fnv1.RunFunctionResponse{Requirements: sample.Resources(map[string]*fnv1.ResourceSelector{tc.candidates: sample.ByLabels(candidate)})}, nil
			}}
			in := newCluster()
			runner := seeded(t, newRunner(t, fn), in)
			for i, best := range []string{"c", "b", "a"} {
				object := sample.ConfigMap("ns", best, candidate)
				if i > 0 {
					expectDependency(t, in, object)
				}
				in.add(object)
				got, err := runner.Run(t.Context(), step(in))
				if err != nil {
					t.Fatal(err)
				}
				if !slices.ContainsFunc(got.Requirements, func(r dependency.Requirement) bool { return r.Name == "chosen" && r.Reference.Name == best }) {
					t.Errorf("want %q to be chosen, which comes first now, got %v", best, got.Requirements)
				}
				if tc.isFailed {
					in.tracker.Fail(testXR)
				} else {
					in.tracker.Track(testXR, nil, got.Requirements)
				}
			}
		})
	}
}

// A schema seed still matches if its CRD has an irregular name.
func TestSchemaIsSeededAfterFailure(t *testing.T) {
	apiVersion, kind := kindWidget.ToAPIVersionAndKind()
	fn := &fakeCaller{body: func(_ context.Context, req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		requirements := &fnv1.Requirements{}
		if len(req.GetRequiredSchemas()) > 0 {
			requirements = sample.Resources(map[string]*fnv1.ResourceSelector{"settings": sample.ByName("ns", "settings")})
		}
		requirements.Schemas = map[string]*fnv1.SchemaSelector{"schema": {ApiVersion: apiVersion, Kind: kind}}
		return &fnv1.RunFunctionResponse{Requirements: requirements}, nil
	}}
	in := newCluster(widgets("widgetry.example.org"), sample.ConfigMap("ns", "settings", nil))
	runner := seeded(t, newRunner(t, fn), in)
	for _, want := range []int{3, 1} {
		got, err := runner.Run(t.Context(), step(in))
		if err != nil {
			t.Fatal(err)
		}
		if got.Iterations != want {
			t.Errorf("got %d iterations, want %d", got.Iterations, want)
		}
		in.tracker.Fail(testXR)
	}
}
