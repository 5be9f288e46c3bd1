// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package function

import (
	"context"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
	"k8s.io/apimachinery/pkg/util/wait"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework/fakefunction"
	"github.com/crosswatch-io/crosswatch/test/framework/sample"
)

func TestCallOverMutualTLS(t *testing.T) {
	ca := newTestCA(t)
	s := fakefunction.Serve(t, fakefunction.ServerConfig{Creds: ca.server("localhost", time.Now().Add(time.Hour))}, fakefunction.Empty)
	i := fakefunction.NewInstalled()
	i.SetSecret(ca.secret())
	i.Revise("f", 1, "dns:///"+s.Address)
	c := connect(t, i, nil)

	var calls sync.WaitGroup
	for range 20 {
		calls.Go(func() {
			if _, err := c.Call(t.Context(), "f", request(t, &fnv1.RunFunctionRequest{})); err != nil {
				t.Error(err)
			}
		})
	}
	calls.Wait()
	if got := s.Calls.Load(); got != 20 {
		t.Errorf("the server was called %d times, want 20", got)
	}
	if got := s.Listener.Accepted.Load(); got != 1 {
		t.Errorf("the server saw %d connections, want 1", got)
	}
}

func TestCallFollowsTheActiveRevision(t *testing.T) {
	started, finish := make(chan struct{}), make(chan struct{})
	ca := newTestCA(t)
	creds := func() fakefunction.ServerConfig {
		return fakefunction.ServerConfig{Creds: ca.server("localhost", time.Now().Add(time.Hour))}
	}
	before := fakefunction.Serve(t, creds(), func(ctx context.Context, req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		close(started)
		<-finish
		return fakefunction.Empty(ctx, req)
	})
	after := fakefunction.Serve(t, creds(), fakefunction.Empty)
	i := fakefunction.NewInstalled()
	i.SetSecret(ca.secret())
	i.Revise("f", 1, "dns:///"+before.Address)
	c := connect(t, i, nil)

	var slow sync.WaitGroup
	slow.Go(func() {
		if _, err := c.Call(t.Context(), "f", request(t, &fnv1.RunFunctionRequest{})); err != nil {
			t.Errorf("a call that had begun before the function was revised failed: %v", err)
		}
	})
	<-started
	i.Revise("f", 2, "dns:///"+after.Address)
	if _, err := c.Call(t.Context(), "f", request(t, &fnv1.RunFunctionRequest{})); err != nil {
		t.Fatal(err)
	}
	close(finish)
	slow.Wait()
	if got := after.Calls.Load(); got != 1 {
		t.Errorf("the new revision was called %d times, want 1", got)
	}
	if len(c.open) != 1 {
		t.Errorf("%d connections are open, want 1", len(c.open))
	}
}

func TestCallUsesARotatedCertificate(t *testing.T) {
	before, after := newTestCA(t), newTestCA(t)
	i := fakefunction.NewInstalled()
	i.SetSecret(before.secret())
	old := fakefunction.Serve(t, fakefunction.ServerConfig{Creds: before.server("localhost", time.Now().Add(time.Hour))}, fakefunction.Empty)
	i.Revise("f", 1, "dns:///"+old.Address)
	c := connect(t, i, nil)
	if _, err := c.Call(t.Context(), "f", request(t, &fnv1.RunFunctionRequest{})); err != nil {
		t.Fatal(err)
	}

	i.SetSecret(after.secret())
	old.GRPC.GracefulStop() // returns when our side has noticed
	fakefunction.Serve(t, fakefunction.ServerConfig{Creds: after.server("localhost", time.Now().Add(time.Hour)), Address: old.Address}, fakefunction.Empty)
	if _, err := c.Call(t.Context(), "f", request(t, &fnv1.RunFunctionRequest{})); err != nil {
		t.Errorf("with the rotated certificate: %v", err)
	}
}

// A long-lived connection must not keep using a replaced certificate.
func TestCertificateRotationRedials(t *testing.T) {
	ca := newTestCA(t)
	s := fakefunction.Serve(t, fakefunction.ServerConfig{Creds: ca.server("localhost", time.Now().Add(time.Hour))}, fakefunction.Empty)
	i := fakefunction.NewInstalled()
	i.Revise("f", 1, "dns:///"+s.Address)
	c := connect(t, i, nil)
	for range 3 {
		i.SetSecret(ca.secret())
		for range 3 {
			if _, err := c.Call(t.Context(), "f", request(t, &fnv1.RunFunctionRequest{})); err != nil {
				t.Error(err)
			}
		}
	}
	if got := s.Listener.Accepted.Load(); got != 3 {
		t.Errorf("the server saw %d connections, want one for each certificate", got)
	}
}

func TestCallWithoutTrust(t *testing.T) {
	t.Parallel()
	const connectTimeout = time.Second
	soon := time.Now().Add(time.Hour)
	ours, theirs := newTestCA(t), newTestCA(t)
	mixed := ours.secret()
	mixed[keyCA] = theirs.pem()
	expired := ours.secret()
	expired[keyCertificate], expired[keyPrivate] = ours.issue("crosswatch", time.Now().Add(-time.Minute))

	cases := map[string]struct {
		server fakefunction.ServerConfig
		secret map[string][]byte
		want   string
	}{
		"UnknownAuthority": {
			server: fakefunction.ServerConfig{Creds: theirs.server("localhost", soon)},
			secret: ours.secret(),
			want:   "unknown authority",
		},
		"Expired": {
			server: fakefunction.ServerConfig{Creds: ours.server("localhost", time.Now().Add(-time.Minute))},
			secret: ours.secret(),
			want:   "has expired",
		},
		"OtherHost": {
			server: fakefunction.ServerConfig{Creds: ours.server("elsewhere", soon)},
			secret: ours.secret(),
			want:   "elsewhere",
		},
		"UntrustedClient": {
			server: fakefunction.ServerConfig{Creds: theirs.server("localhost", soon)},
			secret: mixed,
			want:   messageHandshake,
		},
		"ExpiredClient": {
			server: fakefunction.ServerConfig{Creds: ours.server("localhost", soon)},
			secret: expired,
			want:   messageHandshake,
		},
		"PlainTextServer": {
			server: fakefunction.ServerConfig{},
			secret: ours.secret(),
			want:   "does not look like a TLS handshake",
		},
		"NoSecret": {
			server: fakefunction.ServerConfig{Creds: ours.server("localhost", soon)},
			want:   fakefunction.Namespace + "/" + ClientSecretName,
		},
		"EmptySecret": {
			server: fakefunction.ServerConfig{Creds: ours.server("localhost", soon)},
			secret: map[string][]byte{},
			want:   "tls.crt",
		},
		"NoAuthority": {
			server: fakefunction.ServerConfig{Creds: ours.server("localhost", soon)},
			secret: map[string][]byte{keyCertificate: mixed[keyCertificate], keyPrivate: mixed[keyPrivate]},
			want:   "ca.crt",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := fakefunction.Serve(t, tc.server, fakefunction.Empty)
			i := fakefunction.NewInstalled()
			if tc.secret != nil {
				i.SetSecret(tc.secret)
			}
			i.Revise("f", 1, "dns:///"+s.Address)

			var texts []string
			for range 2 {
				c := connect(t, i, func(config *ConnectionsConfig) { config.ConnectTimeout = connectTimeout })
				_, err := c.Call(t.Context(), "f", request(t, &fnv1.RunFunctionRequest{}))
				call := &CallError{}
				if !errors.As(err, &call) || call.Code != codes.Unavailable || !strings.Contains(call.Cause, tc.want) {
					t.Fatalf("got %v, want a CallError containing %q", err, tc.want)
				}
				texts = append(texts, err.Error())
			}
			if diff := cmp.Diff(texts[0], texts[1]); diff != "" {
				t.Errorf("the text changes: %s", diff)
			}
			if got := s.Calls.Load(); got != 0 {
				t.Errorf("the function was called %d times, want none", got)
			}
		})
	}
}

func TestCallUnavailableFunction(t *testing.T) {
	const connectTimeout = time.Second
	s := fakefunction.Serve(t, fakefunction.ServerConfig{}, fakefunction.Empty)
	s.GRPC.Stop()
	i := fakefunction.NewInstalled()
	i.Development("f", s.Address)
	c := connect(t, i, func(config *ConnectionsConfig) { config.ConnectTimeout = connectTimeout })

	_, err := c.Call(t.Context(), "f", request(t, &fnv1.RunFunctionRequest{}))
	want := &CallError{
		Function: "f", Endpoint: s.Address, Code: codes.Unavailable, Unreachable: true,
		Cause: `connection error: desc = "transport: Error while dialing: connect: connection refused"`,
	}
	got := &CallError{}
	if !errors.As(err, &got) || !cmp.Equal(got, want) {
		t.Fatalf("got %v, want %v", err, want)
	}

	// A call that waits for the connection either replaces it or schedules a new retry.
	conn, later := c.open["f"], time.Now().Add(time.Hour)
	conn.retryAt = later
	_, again := c.Call(t.Context(), "f", request(t, &fnv1.RunFunctionRequest{}))
	if !c.open["f"].retryAt.Equal(later) {
		t.Error("the next call waited for a connection, although the function was known to be down")
	}
	conn.retryAt = time.Now()
	if again == nil || again.Error() != err.Error() {
		t.Errorf("got %v from the next call, want %v again", again, err)
	}

	fakefunction.Serve(t, fakefunction.ServerConfig{Address: s.Address}, fakefunction.Empty)
	eventually(t, func() bool {
		_, err := c.Call(t.Context(), "f", request(t, &fnv1.RunFunctionRequest{}))
		return err == nil
	})
}

func TestCallFindsAFunctionThatMoved(t *testing.T) {
	// A failed connection is replaced on retry.
	s := fakefunction.Serve(t, fakefunction.ServerConfig{}, fakefunction.Empty)
	s.GRPC.Stop()
	i := fakefunction.NewInstalled()
	i.Development("f", s.Address)
	c := connect(t, i, func(config *ConnectionsConfig) { config.ConnectTimeout = 50 * time.Millisecond })
	if _, err := c.Call(t.Context(), "f", request(t, &fnv1.RunFunctionRequest{})); err == nil {
		t.Fatal("calling a function that is down did not fail")
	}
	first := c.open["f"]
	eventually(t, func() bool {
		_, _ = c.Call(t.Context(), "f", request(t, &fnv1.RunFunctionRequest{}))
		return c.open["f"] != first
	})
}

// The protocol version is detected once per connection.
func TestCallFallsBackOnlyOnUnimplemented(t *testing.T) {
	type calls struct{ V1, V1Beta1 int64 }
	cases := map[string]struct {
		reason   string
		betaOnly bool
		body     fakefunction.Handler
		want     calls
		code     codes.Code // OK if the calls succeed
		wantErr  string     // part of the error
	}{
		"V1": {
			reason: "A v1 server receives only v1 calls.",
			body:   fakefunction.Empty,
			want:   calls{V1: 3},
		},
		"BetaOnly": {
			reason:   "A v1beta1 server is detected once.",
			betaOnly: true,
			body:     fakefunction.Empty,
			want:     calls{V1: 1, V1Beta1: 3},
		},
		"Unavailable": {
			reason: "A server that is busy is not an older one.",
			body: func(context.Context, *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
				return nil, status.Error(codes.Unavailable, "busy")
			},
			want: calls{V1: 3},
			code: codes.Unavailable,
		},
		"Neither": {
			reason: "The server is not a function.",
			body: func(context.Context, *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
				return nil, status.Error(codes.Unimplemented, "Method not found!")
			},
			want:    calls{V1: 3, V1Beta1: 3},
			code:    codes.Unimplemented,
			wantErr: "is it a composition function?",
		},
		"UnimplementedFeature": {
			reason: "An unimplemented feature is not an unknown method.",
			body: func(context.Context, *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
				return nil, status.Error(codes.Unimplemented, "resizing is not implemented yet")
			},
			want:    calls{V1: 3},
			code:    codes.Unimplemented,
			wantErr: "resizing is not implemented yet",
		},
		"ApplicationError": {
			reason: "An application-level Unimplemented error is not retried.",
			body: func(context.Context, *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
				return nil, status.Error(codes.Unimplemented, "this cloud has no GPUs")
			},
			want:    calls{V1: 3},
			code:    codes.Unimplemented,
			wantErr: "this cloud has no GPUs",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			s := fakefunction.Serve(t, fakefunction.ServerConfig{BetaOnly: tc.betaOnly}, tc.body)
			i := fakefunction.NewInstalled()
			i.Development("f", s.Address)
			c := connect(t, i, nil)
			for range 3 {
				_, err := c.Call(t.Context(), "f", request(t, &fnv1.RunFunctionRequest{}))
				call := &CallError{}
				if errors.As(err, &call) != (tc.code != codes.OK) || call.Code != tc.code || !strings.Contains(call.Cause, tc.wantErr) {
					t.Errorf("%s\ngot error %v, want code %s and %q", tc.reason, err, tc.code, tc.wantErr)
				}
			}
			if diff := cmp.Diff(tc.want, calls{V1: s.V1.Load(), V1Beta1: s.V1Beta1.Load()}); diff != "" {
				t.Errorf("%s\ncalls: -want +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func TestProtocolVersionIsPerConnection(t *testing.T) {
	old := fakefunction.Serve(t, fakefunction.ServerConfig{BetaOnly: true}, fakefunction.Empty)
	i := fakefunction.NewInstalled()
	i.Development("f", old.Address)
	c := connect(t, i, nil)
	for range 2 {
		for range 3 {
			if _, err := c.Call(t.Context(), "f", request(t, &fnv1.RunFunctionRequest{})); err != nil {
				t.Fatal(err)
			}
		}
		c.Forget("f")
	}
	if v1, beta := old.V1.Load(), old.V1Beta1.Load(); v1 != 2 || beta != 6 {
		t.Errorf("got %d v1 and %d v1beta1 calls, want 2 and 6", v1, beta)
	}
}

// Older functions receive their resources in extra_resources.
func TestLegacyFunctionReceivesExtraResources(t *testing.T) {
	old := fakefunction.Serve(t, fakefunction.ServerConfig{BetaOnly: true}, func(_ context.Context, req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		received := req.GetExtraResources()["it"].GetItems() //nolint:staticcheck // Older functions use only this field.
		return &fnv1.RunFunctionResponse{
			Results:      []*fnv1.Result{{Message: fmt.Sprintf("received %d", len(received))}},
			Requirements: &fnv1.Requirements{ExtraResources: map[string]*fnv1.ResourceSelector{"it": sample.ByName("ns", "a")}}, //nolint:staticcheck // As above.
		}, nil
	})
	i := fakefunction.NewInstalled()
	i.Development("f", old.Address)
	got, err := runStep(t.Context(), connect(t, i, nil), staticFetcher{sample.ConfigMap("ns", "a", nil)})
	if err != nil {
		t.Fatal(err)
	}
	if message := got.Response.GetResults()[0].GetMessage(); message != "received 1" || got.Iterations != 2 {
		t.Errorf("after %d calls the result is %q, want received 1 after 2", got.Iterations, message)
	}
}

func TestCallMisbehavingFunction(t *testing.T) {
	var s *fakefunction.Server // of the case that runs
	cases := map[string]struct {
		timeout time.Duration // of the call; the default if zero
		body    fakefunction.Handler
		want    CallError
	}{
		"Fails": {
			body: func(context.Context, *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
				return nil, status.Error(codes.Unknown, "read tcp 10.1.2.3:54321->10.0.0.1:443: no route at 0xc000123456")
			},
			want: CallError{Code: codes.Unknown, Cause: "read tcp 10.0.0.1:443: no route at 0x…"},
		},
		"Crashes": {
			body: func(ctx context.Context, _ *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
				s.Listener.BreakAll()
				<-ctx.Done()
				return nil, ctx.Err()
			},
			want: CallError{Code: codes.Unavailable, Cause: "the connection was lost during the call; the function may have crashed"},
		},
		"Hangs": {
			timeout: 300 * time.Millisecond,
			body: func(ctx context.Context, _ *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
				<-ctx.Done()
				return nil, ctx.Err()
			},
			want: CallError{Code: codes.DeadlineExceeded, Cause: "no response within 300ms"},
		},
		"OversizedResponse": {
			body: func(context.Context, *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
				return &fnv1.RunFunctionResponse{Results: []*fnv1.Result{{Message: strings.Repeat("x", 2<<20)}}}, nil
			},
			want: CallError{Code: codes.ResourceExhausted, Cause: "the response is larger than the limit of 1 MiB"},
		},
		"InvalidUTF8": {
			body: func(context.Context, *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
				return &fnv1.RunFunctionResponse{Results: []*fnv1.Result{{Message: "\xff"}}}, nil
			},
			want: CallError{Code: codes.Internal, Cause: "grpc: error while marshaling: string field contains invalid UTF-8"},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			s = fakefunction.Serve(t, fakefunction.ServerConfig{}, tc.body)
			healthy := fakefunction.Serve(t, fakefunction.ServerConfig{}, fakefunction.Empty)
			i := fakefunction.NewInstalled()
			i.Development("f", s.Address)
			i.Development("healthy", healthy.Address)
			c := connect(t, i, func(config *ConnectionsConfig) {
				config.MessageLimit = 1 << 20
				config.CallTimeout = tc.timeout
			})

			_, err := c.Call(t.Context(), "f", request(t, &fnv1.RunFunctionRequest{}))
			tc.want.Function, tc.want.Endpoint = "f", s.Address
			got := &CallError{}
			if !errors.As(err, &got) {
				t.Fatalf("got %v, want a CallError", err)
			}
			if diff := cmp.Diff(&tc.want, got); diff != "" {
				t.Errorf("-want +got:\n%s", diff)
			}
			if _, err := c.Call(t.Context(), "healthy", request(t, &fnv1.RunFunctionRequest{})); err != nil {
				t.Errorf("healthy function failed: %v", err)
			}
		})
	}
}

func TestCallToNonGRPCServer(t *testing.T) {
	cases := map[string]struct {
		accept func(net.Conn)
		want   string
	}{
		"HangsUp":    {accept: func(conn net.Conn) { _ = conn.Close() }, want: messageHandshake},
		"NoResponse": {accept: func(net.Conn) {}, want: messageConnectTimeout},
		"SpeaksHTTP1": {
			accept: func(conn net.Conn) { _, _ = conn.Write([]byte("HTTP/1.1 400 Bad Request\r\n\r\n")) },
			want:   messageHandshake,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			address := listen(t, tc.accept)
			i := fakefunction.NewInstalled()
			i.Development("f", address)
			c := connect(t, i, func(config *ConnectionsConfig) { config.ConnectTimeout = time.Second })
			_, err := c.Call(t.Context(), "f", request(t, &fnv1.RunFunctionRequest{}))
			call := &CallError{}
			if !errors.As(err, &call) || call.Code != codes.Unavailable || !strings.Contains(call.Cause, tc.want) {
				t.Errorf("got %v, want a CallError containing %q", err, tc.want)
			}
		})
	}
}

func TestCallWithoutAnEndpoint(t *testing.T) {
	cases := map[string]struct {
		install func(*fakefunction.Installed)
		want    string
	}{
		"NoFunction":  {install: func(*fakefunction.Installed) {}, want: `function "f": no Function of that name is installed`},
		"NoRevision":  {install: func(i *fakefunction.Installed) { i.Add("f", nil) }, want: `function "f": it has no active FunctionRevision`},
		"NoEndpoint":  {install: func(i *fakefunction.Installed) { i.Revise("f", 1, "") }, want: `function "f": its FunctionRevision "f-1" has no endpoint yet`},
		"Development": {install: func(i *fakefunction.Installed) { i.Development("f", "localhost:1") }, want: `function "f": it is annotated to run on a development server, which the operator calls only with --allow-development-functions, and which the plugin cannot call`},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			i := fakefunction.NewInstalled()
			tc.install(i)
			c := connect(t, i, func(config *ConnectionsConfig) { config.AllowDevelopment = false })
			_, err := c.Call(t.Context(), "f", request(t, &fnv1.RunFunctionRequest{}))
			if err == nil || err.Error() != tc.want {
				t.Errorf("got %v, want %s", err, tc.want)
			}
		})
	}
}

func TestCallHonorsContext(t *testing.T) {
	started := make(chan struct{})
	s := fakefunction.Serve(t, fakefunction.ServerConfig{}, func(ctx context.Context, _ *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		close(started)
		<-ctx.Done()
		return nil, ctx.Err()
	})
	i := fakefunction.NewInstalled()
	i.Development("f", s.Address)
	c := connect(t, i, nil)
	ctx, cancel := context.WithCancel(t.Context())
	go func() {
		<-started
		cancel()
	}()
	if _, err := c.Call(ctx, "f", request(t, &fnv1.RunFunctionRequest{})); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want the context's error", err)
	}
}

func TestForgetAndClose(t *testing.T) {
	s := fakefunction.Serve(t, fakefunction.ServerConfig{}, fakefunction.Empty)
	i := fakefunction.NewInstalled()
	i.Development("f", s.Address)
	c := connect(t, i, nil)
	for range 2 {
		if _, err := c.Call(t.Context(), "f", request(t, &fnv1.RunFunctionRequest{})); err != nil {
			t.Fatal(err)
		}
		c.Forget("f")
		c.Forget("f")
	}
	if got := s.Listener.Accepted.Load(); got != 2 {
		t.Errorf("the server saw %d connections, want one before the function was forgotten and one after", got)
	}
	c.Close()
	c.Close()
	if _, err := c.Call(t.Context(), "f", request(t, &fnv1.RunFunctionRequest{})); !errors.Is(err, errConnectionsClosed) {
		t.Errorf("got %v after Close, want %v", err, errConnectionsClosed)
	}
}

func TestCallsAreCountedWhileTheFunctionIsInstalled(t *testing.T) {
	t.Parallel()
	const function = "counted"
	s := fakefunction.Serve(t, fakefunction.ServerConfig{}, func(_ context.Context, req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		if req.GetInput().GetFields()["say"].GetStringValue() == "bad" {
			return nil, status.Error(codes.Aborted, "no")
		}
		severity := fnv1.Severity(fnv1.Severity_value[req.GetInput().GetFields()["say"].GetStringValue()])
		return &fnv1.RunFunctionResponse{Results: []*fnv1.Result{{Severity: severity}, {Severity: fnv1.Severity_SEVERITY_NORMAL}}}, nil
	})
	i := fakefunction.NewInstalled()
	i.Development(function, s.Address)
	registry := prometheus.NewPedanticRegistry()
	c, m := connect(t, i, nil), NewMetrics(registry)
	c.config.Metrics = m
	for _, word := range []string{"good", "bad", "good", "SEVERITY_WARNING", "SEVERITY_FATAL"} {
		input := &structpb.Struct{Fields: map[string]*structpb.Value{"say": structpb.NewStringValue(word)}}
		_, err := c.Call(t.Context(), function, request(t, &fnv1.RunFunctionRequest{Input: input}))
		if (err != nil) != (word == "bad") {
			t.Fatal(err)
		}
	}
	labels := prometheus.Labels{
		"function_name": function, "function_package": "", "grpc_target": s.Address,
		"grpc_method": "/apiextensions.fn.proto.v1.FunctionRunnerService/RunFunction",
	}
	if got := testutil.ToFloat64(m.requests.With(labels)); got != 5 {
		t.Errorf("got %v requests, want 5", got)
	}
	got, want := map[string]float64{}, map[string]float64{"OK Normal": 2, "OK Warning": 1, "OK Fatal": 1, "Aborted Normal": 1}
	for outcome := range want {
		labels["grpc_code"], labels["result_severity"], _ = strings.Cut(outcome, " ")
		got[outcome] = testutil.ToFloat64(m.responses.With(labels))
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("responses by code and severity (-want +got):\n%s", diff)
	}

	cache := m.Cache(function)
	c.Remove(function)
	cache.Deletes.Inc()
	if n, err := testutil.GatherAndCount(registry); n != 0 || err != nil {
		t.Errorf("%d series remain after the function was removed; error: %v", n, err)
	}
}

func TestCallCarriesLargeMessages(t *testing.T) {
	const size = 8 << 20
	s := fakefunction.Serve(t, fakefunction.ServerConfig{}, func(_ context.Context, req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		return &fnv1.RunFunctionResponse{Context: req.GetInput()}, nil
	})
	i := fakefunction.NewInstalled()
	i.Development("f", s.Address)
	c := connect(t, i, nil)
	input := &structpb.Struct{Fields: map[string]*structpb.Value{"x": structpb.NewStringValue(strings.Repeat("x", size))}}
	resp, err := c.Call(t.Context(), "f", request(t, &fnv1.RunFunctionRequest{Input: input}))
	if err != nil {
		t.Fatal(err)
	}
	decoded := &fnv1.RunFunctionResponse{}
	if err := proto.Unmarshal(resp.Encoded(), decoded); err != nil {
		t.Fatal(err)
	}
	if got := len(decoded.GetContext().GetFields()["x"].GetStringValue()); got != size {
		t.Errorf("got %d bytes back, want %d", got, size)
	}
}

// listen accepts connections, which are closed when the test ends.
func listen(t *testing.T, accept func(net.Conn)) (address string) {
	t.Helper()
	l, err := net.Listen("tcp", "localhost:0")
	if err != nil {
		t.Fatal(err)
	}
	counting := &fakefunction.CountingListener{Listener: l}
	var accepting sync.WaitGroup
	accepting.Go(func() {
		for {
			conn, err := counting.Accept()
			if err != nil {
				return
			}
			accept(conn)
		}
	})
	t.Cleanup(func() {
		_ = l.Close()
		accepting.Wait()
		counting.BreakAll()
	})
	return l.Addr().String()
}

// eventually polls a condition that another goroutine brings about.
func eventually(t *testing.T, condition func() bool) {
	t.Helper()
	err := wait.PollUntilContextTimeout(t.Context(), 10*time.Millisecond, 30*time.Second, true, func(context.Context) (bool, error) {
		return condition(), nil
	})
	if err != nil {
		t.Fatalf("waiting for the condition: %v", err)
	}
}

func TestCallOverUnixSocket(t *testing.T) {
	path := filepath.Join(t.TempDir(), "socket")
	listener, err := net.Listen("unix", path)
	if err != nil {
		t.Fatal(err)
	}
	s := fakefunction.Serve(t, fakefunction.ServerConfig{}, fakefunction.Empty)
	go func() { _ = s.GRPC.Serve(listener) }()
	i := fakefunction.NewInstalled()
	i.Development("f", "unix://"+path)
	if _, err := connect(t, i, nil).Call(t.Context(), "f", request(t, &fnv1.RunFunctionRequest{})); err != nil {
		t.Error(err)
	}
}

func TestCertificateMustNameFunctionOrRevision(t *testing.T) {
	ca := newTestCA(t)
	for _, tc := range []struct {
		service       string
		trusted, want bool
	}{{"f", true, true}, {"f-1", true, true}, {"other", true, false}, {"f-1", false, false}} {
		issuer := ca
		if !tc.trusted {
			issuer = newTestCA(t)
		}
		creds := issuer.server(tc.service+"."+fakefunction.Namespace, time.Now().Add(time.Hour))
		s, i := fakefunction.Serve(t, fakefunction.ServerConfig{Creds: creds}, fakefunction.Empty), fakefunction.NewInstalled()
		i.SetSecret(ca.secret())
		c := connect(t, i, nil)
		conn, err := net.Dial("tcp", s.Address)
		if err != nil {
			t.Fatal(err)
		}
		_, _, err = c.credentials(target{serverName: "f." + fakefunction.Namespace}).ClientHandshake(t.Context(), "f-1."+fakefunction.Namespace+":9443", conn)
		_ = conn.Close()
		if (err == nil) != tc.want {
			t.Errorf("%+v: got %v", tc, err)
		}
	}
}
