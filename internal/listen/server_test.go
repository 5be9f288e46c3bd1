// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package listen

import (
	"bufio"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/util/cert"
	ctrl "sigs.k8s.io/controller-runtime"
)

const (
	pod, kubelet, apiServer = "10.0.0.1", "10.0.0.2", "10.0.0.3"

	get        = "GET / HTTP/1.1\r\nHost: a\r\n\r\n"
	unfinished = "GET / HTTP/1.1\r\nHost: a\r\n"
)

func init() { ctrl.SetLogger(logr.Discard()) }

// A port is a server on connections in memory. Its tests run in simulated time.
type port struct {
	t        *testing.T
	incoming chan net.Conn
	closed   chan struct{}
	clients  sync.WaitGroup
	stop     func()
}

func (p *port) Addr() net.Addr { return &net.TCPAddr{} }

func (p *port) Close() error {
	close(p.closed)
	return nil
}

func (p *port) Accept() (net.Conn, error) {
	select {
	case c := <-p.incoming:
		return c, nil
	case <-p.closed:
		return nil, net.ErrClosed
	}
}

type fromAddress struct {
	net.Conn

	ip string
}

func (c fromAddress) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.ParseIP(c.ip)} }

// serve runs a test against a server whose handler, unless the config has one, ignores the request.
func serve(t *testing.T, c Config, test func(*port)) {
	t.Helper()
	if c.Handler == nil {
		c.Handler = http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})
	}
	synctest.Test(t, func(t *testing.T) {
		p := &port{t: t, incoming: make(chan net.Conn), closed: make(chan struct{})}
		s := newServer(t.Context(), p, c)
		ctx, cancel := context.WithCancel(t.Context())
		result := make(chan error)
		go func() { result <- s.Start(ctx) }()
		p.stop = sync.OnceFunc(func() {
			cancel()
			if err := <-result; err != nil {
				t.Error(err)
			}
			s.Close()
			p.clients.Wait()
			<-time.After(time.Second) // net/http lingers after some responses.
		})
		defer p.stop()
		test(p)
	})
}

func (p *port) dial(ip string) net.Conn {
	client, server := net.Pipe()
	p.incoming <- fromAddress{server, ip}
	return client
}

// send returns the response, whose status is 0 if the server closes the connection instead.
func (p *port) send(c net.Conn, request string) (status int, closes bool) {
	p.clients.Go(func() { _, _ = io.WriteString(c, request) })
	response, err := http.ReadResponse(bufio.NewReader(c), nil)
	if err != nil {
		return 0, true
	}
	defer response.Body.Close()
	return response.StatusCode, response.Close
}

// stall opens connections that send the text, and then only read.
func (p *port) stall(n int, ip, text string) {
	for range n {
		c := p.dial(ip)
		p.clients.Go(func() { _, _ = io.WriteString(c, text) })
		p.clients.Go(func() { _, _ = io.Copy(io.Discard, c) })
	}
	synctest.Wait()
}

func TestHeadersAreLimited(t *testing.T) {
	group := "X-Remote-Group: " + strings.Repeat("g", 36) + "\r\n"
	for name, tc := range map[string]struct {
		limits Limits
		header string
		want   int
	}{
		"LargeToken":           {Default(), "Authorization: " + strings.Repeat("t", 15<<10) + "\r\n", http.StatusOK},
		"TooLarge":             {Default(), "Authorization: " + strings.Repeat("t", 16<<10) + "\r\n", http.StatusRequestHeaderFieldsTooLarge},
		"TooManyLines":         {Default(), strings.Repeat("A: b\r\n", 100), http.StatusRequestHeaderFieldsTooLarge},
		"ManyGroups":           {Aggregated(), strings.Repeat(group, 1050), http.StatusOK},
		"TooManyGroups":        {Aggregated(), strings.Repeat("X-Remote-Group: g\r\n", 1400), http.StatusRequestHeaderFieldsTooLarge},
		"TooLargeForAnyServer": {Aggregated(), "A: " + strings.Repeat("t", 64<<10) + "\r\n", http.StatusRequestHeaderFieldsTooLarge},
	} {
		t.Run(name, func(t *testing.T) {
			serve(t, Config{Limits: tc.limits}, func(p *port) {
				if got, _ := p.send(p.dial(pod), unfinished+tc.header+"\r\n"); got != tc.want {
					p.t.Errorf("got status %d, want %d", got, tc.want)
				}
			})
		})
	}
}

func TestLinesAreLimitedInEachHeaderButNotInABody(t *testing.T) {
	count := func(w http.ResponseWriter, r *http.Request) {
		if n, err := io.Copy(io.Discard, r.Body); err != nil || n != r.ContentLength {
			w.WriteHeader(http.StatusInternalServerError)
		}
	}
	post := func(size int) string {
		return fmt.Sprintf("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: %d\r\n\r\n%s", size, strings.Repeat("\n", size))
	}
	serve(t, Config{Limits: Default(), Handler: http.HandlerFunc(count)}, func(p *port) {
		c := p.dial(pod)
		for i := range 200 {
			if status, _ := p.send(c, post(10_000)); status != http.StatusOK {
				p.t.Fatalf("request %d got status %d", i, status)
			}
		}
		if status, _ := p.send(c, unfinished+strings.Repeat("A: b\r\n", 100)+"\r\n"); status != http.StatusRequestHeaderFieldsTooLarge {
			p.t.Errorf("a later header with too many lines got status %d", status)
		}
		if status, _ := p.send(p.dial(pod), post(3*prefixBytes)); status != http.StatusOK {
			p.t.Errorf("a large body got status %d", status)
		}
	})
}

func TestStalledClientsLockNobodyOut(t *testing.T) {
	const largeBody = "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 100000\r\n\r\n"
	for name, text := range map[string]string{
		"Silent":          "",
		"Idle":            get,
		"InHeader":        unfinished,
		"InSecondHeader":  get + unfinished,
		"InBody":          largeBody,
		"LaterInBody":     largeBody + strings.Repeat("b", prefixBytes),
		"InBodyOfOptions": "OPTIONS * HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n\r\n",
	} {
		t.Run(name, func(t *testing.T) {
			serve(t, Config{Limits: Default()}, func(p *port) {
				established := p.dial(kubelet)
				p.send(established, get)
				p.stall(maxOpen+maxQueued+100, pod, text)
				// The kubelet's shortest timeout is one second.
				deadline := time.Now().Add(time.Second + time.Millisecond)
				for _, c := range []net.Conn{established, p.dial(kubelet)} {
					_ = c.SetDeadline(deadline)
					if status, _ := p.send(c, get); status != http.StatusOK {
						p.t.Errorf("got status %d", status)
					}
				}
			})
		})
	}
}

func TestClientThatSharesTheAddressOfAFloodIsServed(t *testing.T) {
	serve(t, Config{Limits: Default()}, func(p *port) {
		p.stall(300, pod, unfinished)
		c := p.dial(pod)
		_ = c.SetDeadline(time.Now().Add(3 * time.Second))
		if status, _ := p.send(c, get); status != http.StatusOK {
			p.t.Errorf("got status %d", status)
		}
	})
}

func TestSlowBurstLosesNoRequest(t *testing.T) {
	slow := func(http.ResponseWriter, *http.Request) { <-time.After(5 * time.Second) }
	serve(t, Config{Limits: Default(), Handler: http.HandlerFunc(slow)}, func(p *port) {
		var burst sync.WaitGroup
		kept := make([]bool, 500)
		for i := range kept {
			c := p.dial(kubelet)
			burst.Go(func() {
				<-time.After(time.Duration(1+i/10) * stallTimeout * 3 / 4)
				status, closes := p.send(c, get)
				if status != http.StatusOK {
					p.t.Errorf("request %d got status %d", i, status)
				}
				kept[i] = !closes
			})
		}
		burst.Wait()
		if n := len(slices.DeleteFunc(kept, func(isKept bool) bool { return !isKept })); n != Default().kept {
			p.t.Errorf("%d connections were kept alive, want %d", n, Default().kept)
		}
	})
}

// An overloaded API server opens many connections at once, and can then use none of them for a while.
func TestPausedBurstLosesNoRequest(t *testing.T) {
	serve(t, Config{Limits: Default()}, func(p *port) {
		var burst sync.WaitGroup
		for i := range 200 {
			c := p.dial(apiServer)
			burst.Go(func() {
				<-time.After(1900 * time.Millisecond)
				if status, _ := p.send(c, get); status != http.StatusOK {
					p.t.Errorf("request %d got status %d", i, status)
				}
			})
		}
		burst.Wait()
	})
}

// A Go client keeps the connections that it has opened for a burst and then not needed, separately for each webhook.
func TestUnusedConnectionsDoNotLockOutTheirOwnClient(t *testing.T) {
	const idlePerWebhook = 25
	serve(t, Config{Limits: Default()}, func(p *port) {
		p.stall(2*idlePerWebhook, apiServer, "")
		c := p.dial(apiServer)
		_ = c.SetDeadline(time.Now().Add(3 * time.Second)) // The timeout of validation.
		if status, _ := p.send(c, get); status != http.StatusOK {
			p.t.Errorf("got status %d", status)
		}
	})
}

func TestFloodGetsNoPauseWhileAnotherClientWaits(t *testing.T) {
	serve(t, Config{Limits: Default()}, func(p *port) {
		p.stall(300, pod, "")
		p.stall(Default().seats/2, apiServer, "")
		c := p.dial(apiServer)
		_ = c.SetDeadline(time.Now().Add(time.Second + time.Millisecond))
		if status, _ := p.send(c, get); status != http.StatusOK {
			p.t.Errorf("got status %d", status)
		}
	})
}

func TestTLSReachesTheHandlerUnlessTheHandshakeIsTooLarge(t *testing.T) {
	certificate, key, err := cert.GenerateSelfSignedCertKey("localhost", nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	pair, err := tls.X509KeyPair(certificate, key)
	if err != nil {
		t.Fatal(err)
	}
	long := pair
	long.Certificate = slices.Repeat(pair.Certificate, 30)
	needsCertificate := func(w http.ResponseWriter, r *http.Request) {
		if r.TLS == nil || len(r.TLS.PeerCertificates) == 0 || r.TLS.NegotiatedProtocol != "http/1.1" {
			w.WriteHeader(http.StatusUnauthorized)
		}
	}
	secure := &tls.Config{Certificates: []tls.Certificate{pair}, ClientAuth: tls.RequestClientCert, SessionTicketsDisabled: true}
	serve(t, Config{Limits: Default(), TLS: secure, Handler: http.HandlerFunc(needsCertificate)}, func(p *port) {
		for want, offered := range map[int]tls.Certificate{http.StatusOK: pair, 0: long} {
			c := tls.Client(p.dial(pod), &tls.Config{InsecureSkipVerify: true, Certificates: []tls.Certificate{offered}, NextProtos: []string{"h2", "http/1.1"}})
			if status, _ := p.send(c, get); status != want {
				p.t.Errorf("%d certificates got status %d, want %d", len(offered.Certificate), status, want)
			}
			_ = c.NetConn().Close()
		}
	})
}

func TestShutdownCancelsRequestsAndClosesWaitingConnections(t *testing.T) {
	untilCanceled := func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }
	serve(t, Config{Limits: Default(), Handler: http.HandlerFunc(untilCanceled)}, func(p *port) {
		c := p.dial(kubelet)
		p.clients.Go(func() {
			if status, _ := p.send(c, get); status != http.StatusOK {
				t.Errorf("the request in progress got status %d", status)
			}
		})
		p.stall(300, pod, unfinished)
		p.stop() // It waits for all clients.
	})
}
