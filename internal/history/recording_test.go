// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package history

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"

	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
)

var testXR = &unstructured.Unstructured{Object: map[string]any{
	"apiVersion": "example.org/v1", "kind": "App",
	"metadata": map[string]any{"namespace": "team", "name": "shop", "uid": "xr"},
}}

// recordReconcile records one step, and one write that ends with err.
func recordReconcile(ctx context.Context, r Recorder, err error) {
	ctx, recording := r.Start(ctx, testXR, v1alpha1.Trigger{})
	_, step := StartStep(ctx, "step", "function")
	step.End(1, 0, false)
	StartWrite(ctx, "apply", testXR, "").End(v1alpha1.WriteUpdate, err)
	recording.End(Outcome{})
}

func newRecorder(sampler sdktrace.Sampler) (Recorder, *tracetest.SpanRecorder) {
	spans := tracetest.NewSpanRecorder()
	provider := sdktrace.NewTracerProvider(sdktrace.WithSampler(sampler), sdktrace.WithSpanProcessor(spans))
	return Recorder{Store: NewStore(DefaultBytes, NewMetrics(nil)), Tracer: provider.Tracer("test")}, spans
}

func TestConcurrentWrites(t *testing.T) {
	r, spans := newRecorder(sdktrace.AlwaysSample())
	ctx, recording := r.Start(t.Context(), testXR, v1alpha1.Trigger{})
	var writes sync.WaitGroup
	for range maxWrites + 5 {
		writes.Go(func() { StartWrite(ctx, "apply", testXR, "").End(v1alpha1.WriteUpdate, nil) })
	}
	writes.Wait()
	recording.End(Outcome{})

	got := r.Store.Reconciles("xr")[0]
	if len(got.Writes) != maxWrites || got.OmittedWrites != 5 || len(spans.Ended()) != maxWrites+6 {
		t.Errorf("got %d writes, %d omitted, and %d spans", len(got.Writes), got.OmittedWrites, len(spans.Ended()))
	}
	for _, span := range spans.Ended() {
		if id := span.SpanContext().TraceID().String(); id != got.TraceID {
			t.Fatalf("span %q is in trace %s, want %s", span.Name(), id, got.TraceID)
		}
	}
}

func TestHistoryDoesNotDependOnSampling(t *testing.T) {
	r, _ := newRecorder(sdktrace.NeverSample())
	recordReconcile(t.Context(), r, nil)
	if got := r.Store.Reconciles("xr")[0]; len(got.Steps) != 1 || len(got.Writes) != 1 || got.TraceID != "" {
		t.Errorf("want a step, a write and no trace ID, got %+v", got)
	}
}

func TestWriteErrorTextIsNotRecorded(t *testing.T) {
	r, spans := newRecorder(sdktrace.AlwaysSample())
	recordReconcile(t.Context(), r, &apierrors.StatusError{ErrStatus: metav1.Status{Code: http.StatusForbidden, Reason: "hunter2", Message: "hunter2"}})
	for _, got := range []string{fmt.Sprint(r.Store.Reconciles("xr")), fmt.Sprint(tracetest.SpanStubsFromReadOnlySpans(spans.Ended()))} {
		if strings.Contains(got, "hunter2") || !strings.Contains(got, "Forbidden") {
			t.Errorf("want only the HTTP status, got %s", got)
		}
	}
}

func TestZeroRecorderDoesNotAllocate(t *testing.T) {
	if n := testing.AllocsPerRun(10, func() { recordReconcile(t.Context(), Recorder{}, nil) }); n != 0 {
		t.Errorf("got %v allocations", n)
	}
}
