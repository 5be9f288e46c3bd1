// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package controlplane

import (
	"net"
	"net/netip"
	"os/exec"
	"sync"
	"testing"
)

func TestFreeAddressIsReservedBeforeAServerListens(t *testing.T) {
	address, err := FreeAddress(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := reserve(t.Context(), int(netip.MustParseAddrPort(address).Port())); err == nil {
		t.Errorf("%s was reserved twice", address)
	}
}

func TestPortWithAListenerIsNotBindable(t *testing.T) {
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	if checkBindable(listener.Addr().(*net.TCPAddr).Port) == nil {
		t.Errorf("%s is reported as free", listener.Addr())
	}
}

func TestFreeAddressIsUsableWhileProcessesStart(t *testing.T) {
	var starters sync.WaitGroup
	t.Cleanup(starters.Wait)
	for range 4 {
		starters.Go(func() {
			for t.Context().Err() == nil {
				_ = exec.CommandContext(t.Context(), "true").Run()
			}
		})
	}
	for range 500 {
		address, err := FreeAddress(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		_ = listener.Close()
	}
}
