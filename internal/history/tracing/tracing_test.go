// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package tracing

import (
	"context"
	"os"
	"strings"
	"testing"

	"github.com/crosswatch-io/crosswatch/test/framework/otlp"
)

func TestFromEnvironment(t *testing.T) {
	const toHTTP, toGRPC = "OTEL_EXPORTER_OTLP_ENDPOINT=$HTTP ", "OTEL_EXPORTER_OTLP_ENDPOINT=$GRPC "
	cases := map[string]struct {
		env              string
		enabled, invalid bool
		service          string // of the exported span, or empty if there is none
	}{
		"Default":        {},
		"HTTP":           {env: toHTTP, enabled: true, service: "crosswatch"},
		"GRPC":           {env: toGRPC + "OTEL_EXPORTER_OTLP_PROTOCOL=grpc", enabled: true, service: "crosswatch"},
		"TracesEndpoint": {env: "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT=$HTTP/v1/traces", enabled: true, service: "crosswatch"},
		"TracesProtocol": {
			env: toGRPC + "OTEL_EXPORTER_OTLP_PROTOCOL=http/protobuf OTEL_EXPORTER_OTLP_TRACES_PROTOCOL=grpc", enabled: true, service: "crosswatch",
		},
		"ServiceName":     {env: toHTTP + "OTEL_SERVICE_NAME=platform", enabled: true, service: "platform"},
		"Sampler":         {env: toHTTP + "OTEL_TRACES_SAMPLER=always_off", enabled: true},
		"Disabled":        {env: toHTTP + "OTEL_SDK_DISABLED=TRUE"},
		"NoExporter":      {env: toHTTP + "OTEL_TRACES_EXPORTER=none"},
		"UnknownExporter": {env: "OTEL_TRACES_EXPORTER=zipkin", invalid: true},
		"UnknownProtocol": {env: toHTTP + "OTEL_EXPORTER_OTLP_PROTOCOL=http/json", invalid: true},
	}
	for _, entry := range os.Environ() {
		if name, _, _ := strings.Cut(entry, "="); strings.HasPrefix(name, "OTEL_") {
			t.Setenv(name, "")
		}
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			receiver := otlp.Serve(t)
			for entry := range strings.FieldsSeq(strings.NewReplacer("$HTTP", receiver.HTTPEndpoint, "$GRPC", receiver.GRPCEndpoint).Replace(tc.env)) {
				key, value, _ := strings.Cut(entry, "=")
				t.Setenv(key, value)
			}
			ctx, cancel := context.WithCancel(t.Context())
			p, err := FromEnvironment(ctx, "v1", "pod")
			cancel() // as at shutdown
			if (err != nil) != tc.invalid || (p.Tracer != nil) != tc.enabled {
				t.Fatalf("got tracer %v and error %v", p.Tracer, err)
			}
			if tc.enabled {
				_, span := p.Tracer.Start(ctx, "test")
				span.End()
			}
			if err := p.Shutdown(ctx); err != nil {
				t.Fatal(err)
			}
			var services []string
			for _, span := range receiver.Spans() {
				services = append(services, span.Strings["service.name"])
			}
			if got := strings.Join(services, ","); got != tc.service {
				t.Errorf("got spans of %q, want %q", got, tc.service)
			}
		})
	}
}

func TestPropagators(t *testing.T) {
	for value, want := range map[string]bool{"": true, "tracecontext,baggage": true, "none": false} {
		t.Setenv("OTEL_PROPAGATORS", value)
		if got := len(newPropagator().Fields()) > 0; got != want {
			t.Errorf("OTEL_PROPAGATORS=%s propagates: %t, want %t", value, got, want)
		}
	}
}
