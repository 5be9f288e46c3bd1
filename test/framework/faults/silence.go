// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package faults

import (
	"net"
	"sync/atomic"
)

// Silence discards all further data of the open connections in both directions, including HTTP/2
// pings, and does not close them. New connections work. A load balancer that has lost its connection
// table behaves like this. It has no effect on a proxy from InProcess.
func (p *Proxy) Silence() { p.silences.Add(1) }

// silenceableListener accepts connections that work until silences increases.
type silenceableListener struct {
	net.Listener

	silences *atomic.Int64
}

func (l silenceableListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	atAccept := l.silences.Load()
	return silenceableConn{Conn: conn, isSilent: func() bool { return l.silences.Load() > atAccept }}, nil
}

type silenceableConn struct {
	net.Conn

	isSilent func() bool
}

func (c silenceableConn) Read(b []byte) (int, error) {
	for {
		n, err := c.Conn.Read(b)
		if !c.isSilent() {
			return n, err
		}
		if err != nil {
			return 0, err
		}
	}
}

func (c silenceableConn) Write(b []byte) (int, error) {
	if c.isSilent() {
		return len(b), nil
	}
	return c.Conn.Write(b)
}
