// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/runtime/schema"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/function"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/test/framework/fakefunction"
	"github.com/crosswatch-io/crosswatch/test/framework/sample"
)

type recordingInspector struct {
	t          *testing.T
	iterations []iterationSummary
}

type iterationSummary struct {
	Kind      string
	Step      string
	Function  string
	Iteration int
	Cached    bool
	Received  int    // objects under the name "it" in the request
	Tag       string // that the response states; "none" without a response
	Err       string
}

func (i *recordingInspector) Inspect(in function.Inspection) {
	req, err := in.Request.Decode()
	if err != nil {
		i.t.Fatal(err)
	}
	seen := iterationSummary{
		Kind: in.Kind.Kind, Step: in.Step, Function: in.Function, Iteration: in.Iteration, Cached: in.Cached,
		Received: len(req.GetRequiredResources()["it"].GetItems()), Tag: "none",
	}
	if in.Response != nil {
		resp, err := pipeline.NewResponse(in.Response)
		if err != nil {
			i.t.Fatal(err)
		}
		seen.Tag = resp.Message().GetMeta().GetTag()
	}
	if in.Err != nil {
		seen.Err = in.Err.Error()
	}
	i.iterations = append(i.iterations, seen)
}

func TestInspectorReceivesEachIteration(t *testing.T) {
	want := sample.Resources(map[string]*fnv1.ResourceSelector{"it": sample.ByName("ns", "a")})
	base := iterationSummary{Kind: "App", Step: "step", Function: "f"}
	iteration := func(change func(*iterationSummary)) iterationSummary {
		r := base
		change(&r)
		return r
	}
	cases := map[string]struct {
		reply fakefunction.Handler
		runs  int
		want  []iterationSummary
	}{
		"RequiresThenCached": {
			reply: withTTL(time.Hour, want),
			runs:  2,
			want: []iterationSummary{
				iteration(func(r *iterationSummary) { r.Iteration = 1 }),
				iteration(func(r *iterationSummary) { r.Iteration, r.Received = 2, 1 }),
				// The first evaluation seeds the second, even without Track.
				iteration(func(r *iterationSummary) { r.Iteration, r.Received, r.Cached = 1, 1, true }),
			},
		},
		"Fails": {
			reply: func(context.Context, *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
				return nil, errors.New("no")
			},
			runs: 1,
			want: []iterationSummary{iteration(func(r *iterationSummary) { r.Iteration, r.Tag, r.Err = 1, "none", "no" })},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			k := newCacheFixture(t, tc.reply)
			inspector := &recordingInspector{t: t}
			k.config.Inspector = inspector
			in := newCluster(sample.ConfigMap("ns", "a", nil))
			for range tc.runs {
				todo := step(in)
				todo.Kind = schema.GroupVersionKind{Group: "example.org", Version: "v1", Kind: "App"}
				_, _ = k.Run(t.Context(), todo)
			}
			if diff := cmp.Diff(tc.want, inspector.iterations); diff != "" {
				t.Errorf("iterations (-want +got):\n%s", diff)
			}
		})
	}
}
