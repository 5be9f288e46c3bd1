// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package otlp receives OpenTelemetry traces in tests.
package otlp

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"

	collectorv1 "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	tracev1 "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"
)

// A Receiver accepts OTLP over gRPC and HTTP. It is safe for concurrent use.
type Receiver struct {
	collectorv1.UnimplementedTraceServiceServer

	// GRPCEndpoint and HTTPEndpoint are values for OTEL_EXPORTER_OTLP_ENDPOINT.
	GRPCEndpoint, HTTPEndpoint string

	mu    sync.Mutex
	spans []Span // guarded by mu
}

// A Span is a received span.
type Span struct {
	*tracev1.Span
	// Strings and Ints hold the attributes of the span and of its resource.
	Strings map[string]string
	Ints    map[string]int64
}

// Serve runs a Receiver until the test ends.
func Serve(t *testing.T) *Receiver {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	r := &Receiver{GRPCEndpoint: "http://" + listener.Addr().String()}
	grpcServer := grpc.NewServer()
	collectorv1.RegisterTraceServiceServer(grpcServer, r)
	go func() { _ = grpcServer.Serve(listener) }() // clients observe a failure
	t.Cleanup(grpcServer.Stop)

	mux := http.NewServeMux()
	mux.HandleFunc("POST /v1/traces", r.exportHTTP)
	httpServer := httptest.NewServer(mux)
	t.Cleanup(httpServer.Close)
	r.HTTPEndpoint = httpServer.URL
	return r
}

// Spans returns the spans in the order of their arrival.
func (r *Receiver) Spans() []Span {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.spans)
}

// Export implements collectorv1.TraceServiceServer.
func (r *Receiver) Export(_ context.Context, req *collectorv1.ExportTraceServiceRequest) (*collectorv1.ExportTraceServiceResponse, error) {
	r.add(req)
	return &collectorv1.ExportTraceServiceResponse{}, nil
}

func (r *Receiver) exportHTTP(w http.ResponseWriter, req *http.Request) {
	export := &collectorv1.ExportTraceServiceRequest{}
	if body, err := io.ReadAll(req.Body); err != nil || proto.Unmarshal(body, export) != nil {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	r.add(export)
}

func (r *Receiver) add(req *collectorv1.ExportTraceServiceRequest) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, resource := range req.GetResourceSpans() {
		for _, scope := range resource.GetScopeSpans() {
			for _, span := range scope.GetSpans() {
				s := Span{Span: span, Strings: map[string]string{}, Ints: map[string]int64{}}
				for _, a := range slices.Concat(resource.GetResource().GetAttributes(), span.GetAttributes()) {
					s.Strings[a.GetKey()], s.Ints[a.GetKey()] = a.GetValue().GetStringValue(), a.GetValue().GetIntValue()
				}
				r.spans = append(r.spans, s)
			}
		}
	}
}
