// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package function

import (
	"context"
	"errors"
	"net"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/test/bufconn"
	"google.golang.org/protobuf/types/known/structpb"
	"k8s.io/apimachinery/pkg/util/wait"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/test/framework/fakefunction"
	"github.com/crosswatch-io/crosswatch/test/framework/nameserver"
)

// tally counts the calls that reach a function's servers, by tag.
type tally struct {
	mu    sync.Mutex // guards times
	times map[string]int
}

func newTally() *tally { return &tally{times: map[string]int{}} }

func (c *tally) count(body fakefunction.Handler) fakefunction.Handler {
	return func(ctx context.Context, req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		c.mu.Lock()
		c.times[req.GetMeta().GetTag()]++
		c.mu.Unlock()
		return body(ctx, req)
	}
}

func (c *tally) expectOnce(t *testing.T, calls int) {
	t.Helper()
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.times) != calls {
		t.Errorf("%d calls reached a server, want all %d", len(c.times), calls)
	}
	for tag, times := range c.times {
		if times != 1 {
			t.Errorf("call %q reached a server %d times", tag, times)
		}
	}
}

// numbered requests each have a tag of their own.
func numbered(t *testing.T, n int) *pipeline.Request {
	t.Helper()
	return request(t, &fnv1.RunFunctionRequest{Context: &structpb.Struct{Fields: map[string]*structpb.Value{
		"number": structpb.NewNumberValue(float64(n)),
	}}})
}

func TestGracefulRestartFailsNoCalls(t *testing.T) {
	const replacements, callers = 5, 4
	arrived := newTally()
	s := fakefunction.Serve(t, fakefunction.ServerConfig{}, arrived.count(fakefunction.Empty))
	i := fakefunction.NewInstalled()
	i.Development("f", s.Address)
	c := connect(t, i, nil)

	done := make(chan struct{})
	sent := make([]int, callers)
	var calling sync.WaitGroup
	for caller := range callers {
		calling.Go(func() {
			for ; ; sent[caller]++ {
				select {
				case <-done:
					return
				default:
				}
				if _, err := c.Call(t.Context(), "f", numbered(t, sent[caller]*callers+caller)); err != nil {
					t.Errorf("call %d: %v", sent[caller], err)
				}
			}
		})
	}
	for range replacements {
		before := s.Calls.Load()
		eventually(t, func() bool { return s.Calls.Load() > before+20 })
		s.GRPC.GracefulStop()
		s = fakefunction.Serve(t, fakefunction.ServerConfig{Address: s.Address}, arrived.count(fakefunction.Empty))
	}
	eventually(t, func() bool { return s.Calls.Load() > 20 })
	close(done)
	calling.Wait()
	calls := 0
	for _, n := range sent {
		calls += n
	}
	arrived.expectOnce(t, calls)
}

func TestDeliveredCallIsNotRetried(t *testing.T) {
	const calls = 5
	arrived := newTally()
	var s *fakefunction.Server
	s = fakefunction.Serve(t, fakefunction.ServerConfig{}, arrived.count(func(ctx context.Context, _ *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		s.Listener.BreakAll()
		<-ctx.Done()
		return nil, ctx.Err()
	}))
	i := fakefunction.NewInstalled()
	i.Development("f", s.Address)
	c := connect(t, i, nil)
	for n := range calls {
		call := &CallError{}
		if _, err := c.Call(t.Context(), "f", numbered(t, n)); !errors.As(err, &call) || call.Code != codes.Unavailable {
			t.Errorf("got %v, want a broken connection", err)
		}
	}
	arrived.expectOnce(t, calls)
}

func TestBlackholedConnectionIsReplaced(t *testing.T) {
	s := fakefunction.Serve(t, fakefunction.ServerConfig{}, fakefunction.Empty)
	p := newProxy(t, s.Address)
	i := fakefunction.NewInstalled()
	i.Development("f", p.address)
	c := connect(t, i, func(config *ConnectionsConfig) { config.CallTimeout = 500 * time.Millisecond })
	call := func() error {
		_, err := c.Call(t.Context(), "f", request(t, &fnv1.RunFunctionRequest{}))
		return err
	}
	if err := call(); err != nil {
		t.Fatal(err)
	}
	p.blackhole()
	failed := &CallError{}
	if err := call(); !errors.As(err, &failed) || failed.Cause != "no response within 500ms" {
		t.Errorf("got %v, want a timeout", err)
	}
	for range 3 {
		if err := call(); err != nil {
			t.Errorf("after that: %v", err)
		}
	}
	if got := s.Listener.Accepted.Load(); got != 2 {
		t.Errorf("the server saw %d connections, want 2", got)
	}
}

// A proxy forwards TCP connections. After blackhole, existing connections stay open but drop all
// data.
type proxy struct {
	address string

	mu   sync.Mutex // guards open
	open []*proxied
}

type proxied struct {
	near, far net.Conn
	forgotten chan struct{}
}

func newProxy(t *testing.T, to string) *proxy {
	t.Helper()
	p := &proxy{}
	var passing sync.WaitGroup
	p.address = listen(t, func(near net.Conn) {
		far, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", to)
		if err != nil {
			_ = near.Close()
			return
		}
		c := &proxied{near: near, far: far, forgotten: make(chan struct{})}
		p.mu.Lock()
		p.open = append(p.open, c)
		p.mu.Unlock()
		passing.Go(func() { c.pass(near, far) })
		passing.Go(func() { c.pass(far, near) })
	})
	t.Cleanup(func() {
		p.mu.Lock()
		for _, c := range p.open {
			_, _ = c.near.Close(), c.far.Close()
		}
		p.mu.Unlock()
		passing.Wait()
	})
	return p
}

func (p *proxied) pass(from, to net.Conn) {
	buffer := make([]byte, 4096)
	for {
		n, err := from.Read(buffer)
		if err != nil {
			return
		}
		select {
		case <-p.forgotten: // read, but not passed on
		default:
			_, _ = to.Write(buffer[:n])
		}
	}
}

func (p *proxy) blackhole() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range p.open {
		close(c.forgotten)
	}
}

// gRPC servers disconnect clients that ping too often.
func TestPingsAreTolerated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		listener := bufconn.Listen(1 << 16)
		s := &fakefunction.Server{Body: func(context.Context, *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
			<-time.After(3 * time.Hour)
			return &fnv1.RunFunctionResponse{}, nil
		}}
		serving := grpc.NewServer()
		fnv1.RegisterFunctionRunnerServiceServer(serving, s)
		go func() { _ = serving.Serve(listener) }()
		defer serving.Stop()

		client, err := grpc.NewClient("passthrough:///f",
			grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) { return listener.DialContext(ctx) }),
			grpc.WithTransportCredentials(insecure.NewCredentials()),
			grpc.WithKeepaliveParams(keepaliveParams),
		)
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = client.Close() }()
		if _, err := fnv1.NewFunctionRunnerServiceClient(client).RunFunction(t.Context(), &fnv1.RunFunctionRequest{}); err != nil {
			t.Errorf("a call of hours failed: %v", err)
		}
	})
}

func TestCallsUseEachAddressOfAName(t *testing.T) {
	names := nameserver.Start(t)
	one := fakefunction.Serve(t, fakefunction.ServerConfig{Address: "127.0.0.2:0"}, fakefunction.Empty)
	_, port, _ := net.SplitHostPort(one.Address)
	other := fakefunction.Serve(t, fakefunction.ServerConfig{Address: "127.0.0.3:" + port}, fakefunction.Empty)
	names.Set("f.test", "127.0.0.2", "127.0.0.3")
	i := fakefunction.NewInstalled()
	i.Development("f", "dns:///f.test:"+port)
	c := connect(t, i, nil)
	call := func() {
		if _, err := c.Call(t.Context(), "f", request(t, &fnv1.RunFunctionRequest{})); err != nil {
			t.Error(err)
		}
	}
	bothAreCalled := func(a, b *fakefunction.Server) {
		t.Helper()
		beforeA, beforeB := a.Calls.Load(), b.Calls.Load()
		eventually(t, func() bool {
			call()
			return a.Calls.Load() > beforeA && b.Calls.Load() > beforeB
		})
	}

	bothAreCalled(one, other)
	other.GRPC.GracefulStop()
	before := one.Calls.Load()
	for range 50 {
		call()
	}
	if got := one.Calls.Load() - before; got != 50 {
		t.Errorf("the server that is left was called %d times, want 50", got)
	}
	bothAreCalled(one, fakefunction.Serve(t, fakefunction.ServerConfig{Address: "127.0.0.3:" + port}, fakefunction.Empty))
}

// This test waits for gRPC's minimum interval between lookups, which is 30 seconds.
func TestNewReplicaReceivesCalls(t *testing.T) {
	names := nameserver.Start(t)
	first := fakefunction.Serve(t, fakefunction.ServerConfig{Address: "127.0.0.2:0"}, fakefunction.Empty)
	_, port, _ := net.SplitHostPort(first.Address)
	added := fakefunction.Serve(t, fakefunction.ServerConfig{Address: "127.0.0.3:" + port}, fakefunction.Empty)
	names.Set("f.test", "127.0.0.2")
	i := fakefunction.NewInstalled()
	i.Development("f", "dns:///f.test:"+port)
	c := connect(t, i, nil)

	err := wait.PollUntilContextTimeout(t.Context(), 200*time.Millisecond, time.Minute, true, func(ctx context.Context) (bool, error) {
		_, err := c.Call(ctx, "f", request(t, &fnv1.RunFunctionRequest{}))
		names.Set("f.test", "127.0.0.2", "127.0.0.3") // only after the first lookup
		return added.Calls.Load() > 0, err
	})
	if err != nil {
		t.Fatalf("the new replica received none of %d calls: %v", first.Calls.Load(), err)
	}
}
