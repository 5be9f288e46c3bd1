// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package function

import (
	"context"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/structpb"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework/fakefunction"
	"github.com/crosswatch-io/crosswatch/test/framework/sample"
)

// A pipeline of 5 to 10 MiB works if the client and the server allow that size. Otherwise, the
// error names the step, the size, the limit, and the largest part of the message.
func TestLargeRequestsAndResponses(t *testing.T) {
	const many, each = 250, 32 << 10
	names := map[string]*structpb.Value{"x": structpb.NewStringValue(strings.Repeat("x", each))}
	var in staticFetcher
	for i := range many {
		obj := sample.ConfigMap("ns", string(rune('a'+i%26))+strings.Repeat("b", i/26+1), map[string]string{"big": "yes"})
		obj.Object["data"] = map[string]any{"x": strings.Repeat("x", each)}
		in = append(in, obj)
	}
	want := sample.Resources(map[string]*fnv1.ResourceSelector{"big": sample.ByLabels(map[string]string{"big": "yes"})})

	cases := map[string]struct {
		server []grpc.ServerOption
		limit  int
		reply  fakefunction.Handler
		want   string // empty if it works
	}{
		"BothAllowIt": {
			reply: func(_ context.Context, req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
				found := &fnv1.Resource{Resource: &structpb.Struct{Fields: names}}
				resp := &fnv1.RunFunctionResponse{Requirements: want, Context: &structpb.Struct{Fields: map[string]*structpb.Value{}}}
				for i := range req.GetRequiredResources()["big"].GetItems() {
					resp.Context.Fields[string(rune('a'+i%26))+strings.Repeat("b", i/26)] = structpb.NewStructValue(found.GetResource())
				}
				return resp, nil
			},
		},
		"SDKLimit": {
			server: []grpc.ServerOption{grpc.MaxRecvMsgSize(sdkMessageLimit)},
			reply:  fakefunction.Requires(want),
			want: `step "step": function "f" at passthrough:///ADDRESS: resource exhausted: the function accepts requests of at most 4 MiB; ` +
				`the function's author can raise this limit; ` +
				`the request exceeds 4 MiB, and its largest part is requirement "big" in resources: reduce its size`,
		},
		"RequestOverOurLimit": {
			limit: 6 << 20,
			reply: fakefunction.Requires(want),
			want: `step "step": function "f" at passthrough:///ADDRESS: resource exhausted: the request is larger than the limit of 6 MiB; ` +
				`the request exceeds 4 MiB, and its largest part is requirement "big" in resources: reduce its size`,
		},
		"ResponseOverOurLimit": {
			limit: 2 << 20,
			reply: func(context.Context, *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
				return &fnv1.RunFunctionResponse{Context: &structpb.Struct{Fields: map[string]*structpb.Value{
					"x": structpb.NewStringValue(strings.Repeat("x", 3<<20)),
				}}}, nil
			},
			want: `step "step": function "f" at passthrough:///ADDRESS: resource exhausted: the response is larger than the limit of 2 MiB`,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			s := fakefunction.Serve(t, fakefunction.ServerConfig{Options: tc.server}, tc.reply)
			i := fakefunction.NewInstalled()
			i.Development("f", "passthrough:///"+s.Address)
			connections := connect(t, i, func(c *ConnectionsConfig) { c.MessageLimit = tc.limit })
			_, err := runStep(t.Context(), connections, in)
			got := ""
			if err != nil {
				got = strings.ReplaceAll(err.Error(), s.Address, "ADDRESS")
			}
			if got != tc.want {
				t.Errorf("got error %q\nwant %q", got, tc.want)
			}
		})
	}
}
