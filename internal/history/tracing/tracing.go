// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package tracing configures the export of OpenTelemetry spans from the variables in
// https://opentelemetry.io/docs/specs/otel/configuration/sdk-environment-variables/.
package tracing

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"go.opentelemetry.io/contrib/instrumentation/google.golang.org/grpc/otelgrpc"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracegrpc"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracehttp"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/sdk/resource"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/trace"
	"google.golang.org/grpc"
)

// flushTimeout limits how long an unreachable collector delays shutdown.
const flushTimeout = 5 * time.Second

// A Provider exports spans in the background, and drops them if the collector falls behind. The
// zero value is disabled.
type Provider struct {
	// Tracer is nil if tracing is disabled.
	Tracer trace.Tracer
	// DialOptions trace gRPC calls and propagate the trace context in their metadata.
	DialOptions []grpc.DialOption

	sdk *sdktrace.TracerProvider
}

// FromEnvironment returns a Provider, which is disabled on error and unless the environment names an
// exporter or an endpoint. It does not wait for the collector. The caller must call Shutdown.
func FromEnvironment(ctx context.Context, version, instance string) (Provider, error) {
	if !isEnabled() {
		return Provider{}, nil
	}
	service, err := resource.New(ctx,
		resource.WithAttributes(
			attribute.String("service.name", "crosswatch"),
			attribute.String("service.version", version),
			attribute.String("service.instance.id", instance),
		),
		resource.WithTelemetrySDK(),
		resource.WithFromEnv(), // last, so that it overrides the defaults
	)
	if err != nil {
		return Provider{}, fmt.Errorf("invalid OTEL_RESOURCE_ATTRIBUTES: %w", err)
	}
	exporter, err := newExporter(ctx)
	if err != nil {
		return Provider{}, err
	}
	sdk := sdktrace.NewTracerProvider(sdktrace.WithBatcher(exporter), sdktrace.WithResource(service))
	handler := otelgrpc.NewClientHandler(otelgrpc.WithTracerProvider(sdk), otelgrpc.WithPropagators(newPropagator()))
	return Provider{
		Tracer:      sdk.Tracer("github.com/crosswatch-io/crosswatch"),
		DialOptions: []grpc.DialOption{grpc.WithStatsHandler(handler)},
		sdk:         sdk,
	}, nil
}

// Shutdown exports the remaining spans, even if ctx is canceled, and stops the Provider.
func (p Provider) Shutdown(ctx context.Context) error {
	if p.sdk == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), flushTimeout)
	defer cancel()
	return p.sdk.Shutdown(ctx)
}

func isEnabled() bool {
	exporter := setting("OTEL_TRACES_EXPORTER")
	if exporter == "none" || setting("OTEL_SDK_DISABLED") == "true" {
		return false
	}
	return exporter != "" || otlpSetting("ENDPOINT") != ""
}

// newExporter selects the exporter, which reads the other OTEL_EXPORTER_OTLP_* variables itself.
func newExporter(ctx context.Context) (sdktrace.SpanExporter, error) {
	if exporter := setting("OTEL_TRACES_EXPORTER"); exporter != "" && exporter != "otlp" {
		return nil, fmt.Errorf("unsupported OTEL_TRACES_EXPORTER %q: use otlp or none", exporter)
	}
	switch protocol := otlpSetting("PROTOCOL"); protocol {
	case "", "http/protobuf":
		return otlptracehttp.New(ctx)
	case "grpc":
		return otlptracegrpc.New(ctx)
	default:
		return nil, fmt.Errorf("unsupported OTLP protocol %q: use http/protobuf or grpc", protocol)
	}
}

// newPropagator supports only W3C Trace Context. Reconciles have no baggage.
func newPropagator() propagation.TextMapPropagator {
	if names := setting("OTEL_PROPAGATORS"); names != "" && !strings.Contains(names, "tracecontext") {
		return propagation.NewCompositeTextMapPropagator()
	}
	return propagation.TraceContext{}
}

func otlpSetting(name string) string {
	return cmp.Or(setting("OTEL_EXPORTER_OTLP_TRACES_"+name), setting("OTEL_EXPORTER_OTLP_"+name))
}

// setting reads a variable whose value is case-insensitive.
func setting(name string) string { return strings.ToLower(strings.TrimSpace(os.Getenv(name))) }
