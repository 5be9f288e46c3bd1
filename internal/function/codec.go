// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package function

import (
	"fmt"

	"google.golang.org/grpc/encoding/proto"
	"google.golang.org/grpc/mem"

	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
)

// A codec sends pre-encoded requests and retains the encoded bytes of responses. The wire format is
// plain protobuf.
type codec struct{}

// Marshal returns the bytes of a *pipeline.Request without copying them.
func (codec) Marshal(v any) (mem.BufferSlice, error) {
	req, ok := v.(*pipeline.Request)
	if !ok {
		return nil, fmt.Errorf("cannot send a %T", v)
	}
	buffers := make(mem.BufferSlice, 0, len(req.Encoded()))
	for _, chunk := range req.Encoded() {
		if len(chunk) > 0 {
			buffers = append(buffers, mem.SliceBuffer(chunk)) // gRPC never recycles a SliceBuffer.
		}
	}
	return buffers, nil
}

// Unmarshal decodes into a *pipeline.Response.
func (codec) Unmarshal(data mem.BufferSlice, v any) error {
	out, ok := v.(*pipeline.Response)
	if !ok {
		return fmt.Errorf("cannot receive a %T", v)
	}
	resp, err := pipeline.NewResponse(data.Materialize())
	if err != nil {
		return err
	}
	*out = *resp
	return nil
}

// Name returns the name of the protobuf codec, which the server uses.
func (codec) Name() string { return proto.Name }
