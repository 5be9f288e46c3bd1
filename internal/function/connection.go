// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package function

import (
	"context"
	"fmt"
	"path"
	"regexp"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
)

const (
	methodV1      = fnv1.FunctionRunnerService_RunFunction_FullMethodName
	methodV1Beta1 = "/apiextensions.fn.proto.v1beta1.FunctionRunnerService/RunFunction"
)

// deadlineSlack is how much earlier the deadline may expire on the server than on the client.
const deadlineSlack = 20 * time.Millisecond

// By default, gRPC servers disconnect clients that ping more often than every five minutes; the
// extra minute allows for network delay. Timeout also sets TCP_USER_TIMEOUT, which detects a host
// that disappears during a call.
var keepaliveParams = keepalive.ClientParameters{Time: 6 * time.Minute, Timeout: 10 * time.Second}

// A headless Service has an address for each Pod: use them all.
const serviceConfig = `{"loadBalancingConfig":[{"round_robin":{}}]}`

// A connection to one function at one target.
type connection struct {
	target         target
	client         *grpc.ClientConn
	dns            *dnsRefresher
	limiter        *limiter
	callTimeout    time.Duration
	connectTimeout time.Duration
	messageLimit   int

	// beta is true if the function serves only v1beta1.
	beta atomic.Bool

	// Guarded by Connections.mu.
	calls    int
	draining bool // takes no new calls, and is closed after the last one
	suspect  bool // a call timed out, so later calls use a new connection

	mu      sync.Mutex // guards the fields below
	down    *callError // last connection error; nil if reachable or not yet tried
	retryAt time.Time  // when to redial, if down is set
}

// dial creates a connection without blocking. down is the previous connection's error, if any.
func (c *Connections) dial(at target, l *limiter, down *callError) (*connection, error) {
	conn := &connection{
		dns:            newDNSRefresher(),
		target:         at,
		limiter:        l,
		callTimeout:    c.config.CallTimeout,
		connectTimeout: c.config.ConnectTimeout,
		messageLimit:   c.config.MessageLimit,
		down:           down,
		retryAt:        time.Now().Add(c.config.ConnectTimeout),
	}
	retry := backoff.Config{BaseDelay: 100 * time.Millisecond, Multiplier: 1.6, Jitter: 0.2, MaxDelay: c.config.ConnectTimeout}
	options := []grpc.DialOption{
		grpc.WithTransportCredentials(c.credentials(at)),
		grpc.WithResolvers(conn.dns),
		grpc.WithNoProxy(), // HTTPS_PROXY must not apply to functions.
		grpc.WithConnectParams(grpc.ConnectParams{Backoff: retry, MinConnectTimeout: c.config.ConnectTimeout}),
		grpc.WithKeepaliveParams(keepaliveParams),
		// DNS records must not be able to configure the client.
		grpc.WithDisableServiceConfig(),
		grpc.WithDefaultServiceConfig(serviceConfig),
		// Transparent retries still apply to calls that never reached the server.
		grpc.WithDisableRetry(),
		grpc.WithDefaultCallOptions(
			grpc.ForceCodecV2(codec{}),
			grpc.MaxCallSendMsgSize(c.config.MessageLimit),
			grpc.MaxCallRecvMsgSize(c.config.MessageLimit),
		),
	}
	endpoint := at.endpoint
	if c.config.Dial != nil {
		endpoint = "passthrough:///" + path.Base(endpoint)
		options = append(options, grpc.WithContextDialer(c.config.Dial))
	}
	client, err := grpc.NewClient(endpoint, slices.Concat(options, c.config.DialOptions)...)
	if err != nil {
		return nil, fmt.Errorf("cannot use the endpoint: %w", err)
	}
	conn.client = client
	return conn, nil
}

// close is idempotent, and does nothing to a nil connection.
func (c *connection) close() {
	if c != nil {
		_ = c.client.Close() // fails only if it is closed already
	}
}

// redialCause returns the last connection error if a redial is due, or nil.
func (c *connection) redialCause() *callError {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.down == nil || time.Now().Before(c.retryAt) || c.client.GetState() == connectivity.Ready {
		return nil
	}
	return c.down
}

// prepare waits for the connection, and checks that it can carry the request.
func (c *connection) prepare(ctx context.Context, req *pipeline.Request, probe bool) *callError {
	ctx, cancel := context.WithTimeout(ctx, c.callTimeout)
	defer cancel()
	if callErr := c.waitReady(ctx, probe); callErr != nil {
		return callErr
	}
	c.dns.refresh()
	if req.Size() > c.messageLimit {
		return &callError{code: codes.ResourceExhausted, cause: "the request is larger than the limit of " + formatSize(c.messageLimit)}
	}
	return nil
}

// send makes a call whose timeout began at start, and releases its permit.
func (c *connection) send(ctx context.Context, req *pipeline.Request, permit *permit, start time.Time) (*pipeline.Response, *callError) {
	ctx, cancel := context.WithDeadline(ctx, start.Add(c.callTimeout))
	defer cancel()
	result := &callError{code: codes.Canceled} // reported to the limiter if the call is not sent, or panics
	defer func() { c.limiter.release(permit, result) }()
	// The connection may have been lost while the call waited for its permit.
	if lost := c.waitReady(ctx, false); lost != nil {
		return nil, lost
	}
	resp, callErr := c.callWithFallback(ctx, req)
	if callErr == nil || !callErr.unreachable {
		result = callErr
	}
	return resp, callErr
}

// unknownMethod matches the unknown-method errors of gRPC servers in various languages. The code
// alone is ambiguous, because a function can also return Unimplemented.
var unknownMethod = regexp.MustCompile(`(?i)unknown (service|method)|method not found|not implement the method|(service|method) is unimplemented|^` + noReason + `$`)

// method returns the gRPC method of the protocol version that last worked.
func (c *connection) method() string {
	if c.beta.Load() {
		return methodV1Beta1
	}
	return methodV1
}

// callWithFallback uses the protocol version that last worked, and falls back to the other one.
func (c *connection) callWithFallback(ctx context.Context, req *pipeline.Request) (*pipeline.Response, *callError) {
	method := methodV1
	other := methodV1Beta1
	if c.beta.Load() {
		method, other = other, method
	}
	resp, callErr := c.invoke(ctx, method, req)
	if callErr == nil || callErr.code != codes.Unimplemented || !unknownMethod.MatchString(callErr.cause) {
		return resp, callErr
	}
	resp, callErr = c.invoke(ctx, other, req)
	if callErr == nil {
		c.beta.Store(other == methodV1Beta1)
	}
	if callErr != nil && callErr.code == codes.Unimplemented {
		callErr.cause = "the server does not implement FunctionRunnerService v1 or v1beta1: is it a composition function?"
	}
	return resp, callErr
}

func (c *connection) invoke(ctx context.Context, method string, req *pipeline.Request) (*pipeline.Response, *callError) {
	resp := &pipeline.Response{}
	trailer := metadata.MD{}
	server := peer.Peer{} // gRPC sets it only if the call has found a connection.
	err := c.client.Invoke(ctx, method, req, resp, grpc.Trailer(&trailer), grpc.Peer(&server), grpc.WaitForReady(true))
	if err == nil {
		return resp, nil
	}
	// The connection can break before gRPC reports it, so that the call waits in vain for another.
	if server.Addr == nil && status.Code(err) == codes.DeadlineExceeded {
		return nil, &callError{code: codes.Unavailable, cause: c.connectError(ctx), unreachable: true}
	}
	// The server has the same deadline. Return the same error whichever side times out first.
	if deadline, ok := ctx.Deadline(); ok && time.Until(deadline) < deadlineSlack {
		return nil, c.clientError(codes.DeadlineExceeded)
	}
	// Server errors have a trailer. Errors without one originate in the gRPC client.
	if len(trailer) > 0 {
		st := status.Convert(err)
		// DeadlineExceeded may come from a proxy rather than from the function.
		responded := st.Code() != codes.DeadlineExceeded
		return nil, &callError{code: st.Code(), cause: stable(req.Secrets().Text(st.Message())), responded: responded}
	}
	return nil, c.clientError(status.Code(err))
}

// waitReady waits up to connectTimeout for the connection. If the function is known to be down,
// calls other than probes fail immediately.
func (c *connection) waitReady(ctx context.Context, probe bool) *callError {
	if down := c.lastError(); down != nil && !probe {
		return down
	}

	limited, cancel := context.WithTimeout(ctx, c.connectTimeout)
	defer cancel()
	for {
		state := c.client.GetState()
		switch state {
		case connectivity.Ready:
			c.markReachable()
			return nil
		case connectivity.Shutdown:
			return &callError{code: codes.Canceled, cause: "the connection was closed"}
		case connectivity.Idle:
			c.client.Connect()
		case connectivity.Connecting, connectivity.TransientFailure:
		}
		if c.client.WaitForStateChange(limited, state) {
			continue
		}
		callErr := &callError{code: codes.Unavailable, cause: c.connectError(ctx), unreachable: true}
		if ctx.Err() == nil {
			c.markUnreachable(callErr)
		}
		return callErr
	}
}

// connectError returns the reason why the connection is not ready. gRPC exposes it only as the
// status of a fail-fast RPC. No message is sent, even if the connection has just become ready.
func (c *connection) connectError(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
	defer cancel()
	if c.client.GetState() == connectivity.TransientFailure {
		if _, err := c.client.NewStream(ctx, &grpc.StreamDesc{}, methodV1); err != nil {
			return stableConnectError(status.Convert(err).Message())
		}
	}
	return messageConnectTimeout
}

// lastError returns the last connection error, or nil if the connection has recovered.
func (c *connection) lastError() *callError {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.client.GetState() == connectivity.Ready {
		c.down = nil
	}
	return c.down
}

func (c *connection) markReachable() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.down = nil
}

func (c *connection) markUnreachable(callErr *callError) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.down = callErr
	c.retryAt = time.Now().Add(c.connectTimeout)
}
