// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package operator

import (
	"bytes"
	"slices"
	"strconv"
	"testing"

	"go.opentelemetry.io/contrib/instrumentation/google.golang.org/grpc/otelgrpc"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracegrpc"
	"go.opentelemetry.io/otel/propagation"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	tracev1 "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/grpc"
	corev1 "k8s.io/api/core/v1"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/otlp"
)

func TestReconcileIsExportedAsTrace(t *testing.T) {
	receiver := otlp.Serve(t)
	t.Setenv("OTEL_EXPORTER_OTLP_ENDPOINT", receiver.GRPCEndpoint)
	t.Setenv("OTEL_EXPORTER_OTLP_PROTOCOL", "grpc")
	t.Setenv("OTEL_BSP_SCHEDULE_DELAY", "3600000") // only the shutdown flushes
	env := newEnv(t)
	operator := env.StartOperator(framework.ExactCounts)
	server := env.serveTracedFunction("traced", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		respond.Require(rsp, "settings", framework.ConfigMapSelector(env.Namespace, "settings"))
		// This Gadget starts the kind's watch, so that the traced reconcile does not wait for it.
		respond.Desire(rsp, "first", framework.Gadget("first", map[string]any{"size": "small"}), fnv1.Ready_READY_TRUE)
		if found, _ := respond.Required(req, "settings"); framework.Value(found) == "compose" {
			respond.Desire(rsp, "gadget", framework.Gadget("gadget", map[string]any{"size": "small"}), fnv1.Ready_READY_TRUE)
		}
		return rsp, nil
	})
	env.ServeFunction("constant", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) { return respond.To(req), nil })
	kind := env.SharedKind(framework.Sample)
	env.CreateComposition(kind, framework.Step("constant", nil), framework.Step("traced", nil))
	settings := env.ConfigMap("settings", nil, map[string]string{"value": "none"})
	env.Create(settings)
	env.WaitReady(env.CreateXR(kind, "shop", nil))
	// The first changes let the XR's own events drain, so that the last has a reconcile to itself.
	for i := range 3 {
		calls := server.TotalCalls()
		framework.Update(env.Env, settings, func(c *corev1.ConfigMap) { c.Data["value"] = strconv.Itoa(i) })
		env.Eventually("a call for the change", func() (bool, string) { return server.TotalCalls() > calls, "" })
	}
	framework.Update(env.Env, settings, func(c *corev1.ConfigMap) { c.Data["value"] = "compose" })
	env.Eventually("the Gadget", env.HasField(env.Object(framework.GadgetKind, "gadget"), "small", "spec", "size"))
	operator.Stop()
	t.Setenv("OTEL_SDK_DISABLED", "true")
	env.StartOperator() // removes finalizers during cleanup

	spans := receiver.Spans()
	find := func(what string, matches func(otlp.Span) bool) otlp.Span {
		t.Helper()
		i := slices.IndexFunc(spans, matches)
		if i < 0 {
			t.Fatalf("no span for %s in %v", what, spans)
		}
		return spans[i]
	}
	child := func(parent otlp.Span, name string) otlp.Span {
		t.Helper()
		return find(name, func(s otlp.Span) bool {
			return s.Name == name && bytes.Equal(s.ParentSpanId, parent.SpanId) && bytes.Equal(s.TraceId, parent.TraceId)
		})
	}
	apply := find("the apply", func(s otlp.Span) bool {
		return s.Name == "apply Gadget" && s.Strings["crosswatch.write.name"] == "gadget" && s.Strings["crosswatch.write.action"] == "Create"
	})
	root := find("the reconcile", func(s otlp.Span) bool {
		return s.Name == "reconcile Sample" && bytes.Equal(s.SpanId, apply.ParentSpanId) && len(s.ParentSpanId) == 0
	})
	for key, want := range map[string]string{
		"service.name": "crosswatch", "crosswatch.xr.name": "shop",
		"crosswatch.trigger.reason": "Changed", "crosswatch.trigger.kind": "ConfigMap", "crosswatch.trigger.name": "settings",
	} {
		if got := root.Strings[key]; got != want {
			t.Errorf("%s = %q, want %q", key, got, want)
		}
	}
	// The response was cached in another trace.
	if got := child(root, "step constant").Ints; got["crosswatch.step.cache_hits"] != 1 || got["crosswatch.step.calls"] != 0 {
		t.Errorf("want one cache hit and no call, got %v", got)
	}
	method := fnv1.FunctionRunnerService_RunFunction_FullMethodName[1:]
	call := child(child(root, "step traced"), method)
	env.Eventually("the function's span as a child of the call", func() (bool, string) {
		return slices.ContainsFunc(receiver.Spans(), func(s otlp.Span) bool {
			return s.Kind == tracev1.Span_SPAN_KIND_SERVER && bytes.Equal(s.ParentSpanId, call.SpanId) && bytes.Equal(s.TraceId, root.TraceId)
		}), ""
	})
}

// serveTracedFunction serves a function that exports its spans with its own tracer provider.
func (env *testEnv) serveTracedFunction(name string, handler functions.Handler) *functions.Server {
	t := env.T
	t.Helper()
	exporter, err := otlptracegrpc.New(t.Context())
	env.Must(err)
	provider := sdktrace.NewTracerProvider(sdktrace.WithSyncer(exporter))
	t.Cleanup(func() { env.Must(provider.Shutdown(framework.CleanupContext(t))) })
	tlsConfig, err := env.Cluster.FunctionTLS()
	env.Must(err)
	stats := otelgrpc.NewServerHandler(otelgrpc.WithTracerProvider(provider), otelgrpc.WithPropagators(propagation.TraceContext{}))
	server := functions.Serve(t, handler, functions.Options{TLS: tlsConfig, ServerOptions: []grpc.ServerOption{grpc.StatsHandler(stats)}})
	env.RegisterFunction(name, server.Target())
	return server
}
